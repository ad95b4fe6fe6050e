package outboxfeed

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// A test must not relay the outbox that the program's settings name, since that may be the one of production. So the SDK announces each row
// that the test inserts, and a Watch takes only those rows. Tests that share a database leave each other's rows alone.

// A receipt is the text that the SDK's insert returns: the row's key, its transaction, its table, its database and the start of its server.
const (
	identify = `SELECT $1::text::oid::regclass::text FROM pg_database WHERE datname = current_database()
AND concat_ws(' ', oid, extract(epoch FROM pg_postmaster_start_time())) = $2`
	statusOf = `SELECT COALESCE(pg_xact_status($1::text::xid8), 'aborted')`
	takeKeys = `WITH taken AS (DELETE FROM %s WHERE key = ANY (string_to_array($1, ',')::uuid[]) RETURNING *)` + selectTaken
)

const (
	connectPatience = 5 * time.Second
	commitPatience  = 2 * time.Second // before a warning
)

// ErrUncommitted is the warning for a row whose transaction stays open.
var ErrUncommitted = errors.New("a row of the outbox is not sent, because its transaction has not committed. " +
	"If the test runs in a transaction that is rolled back at its end, let this test commit, as Django's TransactionTestCase does")

// Watch follows the announced rows until their transactions end. It is not safe for concurrent use, and uses the real clock.
type Watch struct {
	Open func(url string) (*sql.DB, error)

	tables map[string]*table // by the end of their receipts
	rows   []announced
}

type table struct {
	db   *sql.DB
	name string
}

type announced struct {
	*table
	key, transaction string
	since            time.Time
	isWarnedOf       bool
}

// Announce adds a row. It uses the first of some URLs that leads to the row's database, and changes nothing in any other.
func (w *Watch) Announce(ctx context.Context, receipt string, urls []string) error {
	parts := strings.SplitN(receipt, " ", 4)
	if len(parts) < 4 {
		return fmt.Errorf("%.80q is not the receipt of a row of the outbox", receipt)
	}
	place := parts[2] + " " + parts[3]
	if w.tables[place] == nil {
		t, err := w.find(ctx, urls, parts[2], parts[3])
		if err != nil {
			return fmt.Errorf("a row of the outbox is not sent, because the engine of this test cannot reach its database (%w). "+
				"Set PAWL_OUTBOX, or the option outbox, to the URL of the database that the test writes to", err)
		}
		if w.tables == nil {
			w.tables = map[string]*table{}
		}
		w.tables[place] = t
	}
	w.rows = append(w.rows, announced{table: w.tables[place], key: parts[0], transaction: parts[1], since: time.Now()})
	return nil
}

func (w *Watch) find(ctx context.Context, urls []string, oid, database string) (*table, error) {
	var first error
	for _, url := range slices.DeleteFunc(slices.Clone(urls), func(url string) bool { return url == "" }) {
		db, err := w.Open(url)
		if err == nil {
			t := &table{db: db}
			bounded, cancel := context.WithTimeout(ctx, connectPatience)
			err = db.QueryRowContext(bounded, identify, oid, database).Scan(&t.name)
			if cancel(); err == nil {
				return t, nil
			}
			_ = db.Close() // it is of no use
		}
		if errors.Is(err, sql.ErrNoRows) {
			err = errors.New("the URL of the outbox names another one")
		}
		first = cmp.Or(first, err)
	}
	return nil, cmp.Or(first, errors.New("the library hides its connection"))
}

// IsIdle reports whether no row is waiting.
func (w *Watch) IsIdle() bool { return len(w.rows) == 0 }

// Forget drops the waiting rows, and keeps the connections.
func (w *Watch) Forget() { w.rows = nil }

// Take deletes the rows that are committed by now, and returns them in their order. It also returns ErrUncommitted, once for each row,
// if a transaction has been open for long, or if isAwaited says that the test already looks for the row's effects.
func (w *Watch) Take(ctx context.Context, isAwaited bool) (taken []Row, warning error) {
	status, rows := map[announced]string{}, w.rows
	var committed []announced
	w.rows = nil
	for _, r := range rows {
		of := announced{table: r.table, transaction: r.transaction}
		if status[of] == "" {
			var s string
			if err := r.db.QueryRowContext(ctx, statusOf, r.transaction).Scan(&s); err != nil {
				return nil, fmt.Errorf("the rows of the outbox are not sent: %w", err)
			}
			status[of] = s
		}
		switch status[of] {
		case "committed":
			committed = append(committed, r)
		case "in progress":
			if !r.isWarnedOf && (isAwaited || time.Since(r.since) > commitPatience) {
				r.isWarnedOf, warning = true, ErrUncommitted
			}
			w.rows = append(w.rows, r)
		}
	}
	for len(committed) > 0 {
		var keys []string
		t := committed[0].table
		for ; len(committed) > 0 && committed[0].table == t; committed = committed[1:] {
			keys = append(keys, committed[0].key)
		}
		more, err := take(ctx, t.db, fmt.Sprintf(takeKeys, t.name), strings.Join(keys, ","))
		if taken = append(taken, more...); err != nil {
			return taken, err
		}
	}
	return taken, warning
}
