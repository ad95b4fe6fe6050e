package database

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// now() is the start of the transaction, so it tells whether this transaction has inserted the row. The update changes
// nothing, but it locks and returns a row that exists.
const claimKey = `INSERT INTO pawl_transactions AS t (key, invocation, root) VALUES ($1, $2, $3)
ON CONFLICT (key) DO UPDATE SET root = t.root RETURNING created = now() AND result IS NULL, result, pg_current_xact_id()::text`

// The statement finds no row if the application's code has ended the transaction that has claimed the key.
const storeResult = `UPDATE pawl_transactions SET result = $1 WHERE key = $2 AND pg_current_xact_id()::text = $3 RETURNING true`

// conflictRuns is how often one try runs a transaction that conflicts with others. Such a transaction has certainly not
// committed, whereas a failed try puts the action in doubt.
const conflictRuns = 10

// These are codes of PostgreSQL (SQLSTATE).
var (
	conflict = regexp.MustCompile(`^(40001|40P01)`) // a serialization failure or a deadlock
	// A lost connection, a rollback, a lack of resources, a shutdown or time-out, a system error, a server that has
	// become a replica, and the time-outs of transactions and locks.
	transient = regexp.MustCompile(`^(08|40|53|57|58|25006|25P03|25P04|55P03)`)
)

const undefinedTable = "42P01"

// keyRow is the row of a key, which the open transaction has locked.
type keyRow struct {
	tx       *control
	key      string
	inserted bool           // by this transaction
	result   sql.NullString // as it was found
	xid      string         // the id of this transaction
}

// try makes one try of an action: it runs work in a transaction that holds the row of a key.
func (db *DB[Tx]) try(ctx context.Context, key string, work func(Tx, *keyRow) error) (err error) {
	for range conflictRuns {
		if err = db.run(ctx, key, work); !conflict.MatchString(stateOf(err)) {
			break
		}
	}
	if transient.MatchString(stateOf(err)) {
		return pawl.Retry(err)
	}
	return err
}

func (db *DB[Tx]) run(ctx context.Context, key string, work func(Tx, *keyRow) error) error {
	tx, c, err := db.begin(ctx)
	if err != nil {
		return ownError("begin the transaction", err)
	}
	defer func() { _ = c.rollback(ctx) }() // for errors and panics; it does nothing after the end of the transaction
	if db.isolation != sql.LevelDefault {
		if err := c.exec(ctx, "SET TRANSACTION ISOLATION LEVEL "+strings.ToUpper(db.isolation.String())); err != nil {
			return ownError("set the isolation level "+db.isolation.String(), err)
		}
	}
	row, err := claim(ctx, c, key)
	if err != nil {
		return err
	}
	if err := work(tx, row); err != nil {
		// Drivers have many errors for a lost connection. A rollback that fails is the sign that they share.
		if lost := c.rollback(ctx); lost != nil && !endedByCode(lost) {
			return pawl.Retry(err)
		}
		return err
	}
	return ownError("commit the transaction", c.commit(ctx))
}

func claim(ctx context.Context, c *control, key string) (*keyRow, error) {
	request := dispatch.From(ctx).Request()
	row := &keyRow{tx: c, key: key}
	err := c.queryRow(ctx, claimKey, key, request.ID.String(), dispatch.KeyRoot(request).String()).Scan(&row.inserted, &row.result, &row.xid)
	if stateOf(err) == undefinedTable {
		return nil, fmt.Errorf("create the table pawl_transactions, with database.Schema or pawl database create: %w", err)
	}
	return row, ownError("insert the key of the transaction", err)
}

func (r *keyRow) store(ctx context.Context, result sql.NullString) error {
	err := r.tx.queryRow(ctx, storeResult, result, r.key, r.xid).Scan(new(bool))
	if errors.Is(err, sql.ErrNoRows) || endedByCode(err) {
		return errors.New("the code of the transaction has committed or rolled back: leave that to Pawl")
	}
	return ownError("store the result of the transaction", err)
}

// endedByCode reports whether a driver has refused a transaction because Commit or Rollback was called on it.
func endedByCode(err error) bool {
	return errors.Is(err, sql.ErrTxDone) || err != nil && err.Error() == "tx is closed" // pgx.ErrTxClosed
}

// ownError describes the error of one of Pawl's statements. Unless the server has sent it, the connection has failed.
func ownError(doing string, err error) error {
	if err == nil {
		return nil
	}
	if err = fmt.Errorf("%s: %w", doing, err); stateOf(err) == "" {
		return pawl.Retry(err)
	}
	return err
}

// stateOf returns the SQLSTATE of an error, or "" if the server has not sent it.
func stateOf(err error) string {
	if e, ok := errors.AsType[interface {
		error
		SQLState() string
	}](err); ok {
		return e.SQLState()
	}
	return ""
}
