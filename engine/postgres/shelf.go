package postgres

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// files implements shelf.Shelf on the tables head, files, chunks with its rings, and durable fields.
type files struct {
	*database
	conns     *pgxpool.Pool
	tenure, n int64
	places    places
	arguments arguments

	changed    atomic.Int64 // the bytes that were written or have ended since the last pass of upkeep
	stopUpkeep func()       // nil before Take

	reading chan struct{}  // has a slot for each round trip of reads
	waiting chan *fileRead // hands a read to the next round trip
}

func (d *database) Shelf(context.Context) (shelf.Shelf, error) {
	conns, err := d.pool(shelfReaders+1, nil)
	if err != nil {
		return nil, err
	}
	return &files{database: d, conns: conns, reading: make(chan struct{}, shelfReaders), waiting: make(chan *fileRead)}, nil
}

// failed returns the error of a shelf for one of PostgreSQL, or nil for nil.
func (s *files) failed(verb string, err error) error {
	switch {
	case err == nil:
		return nil
	case code(err) == codeDiskFull:
		err = fmt.Errorf("%w: %w", shelf.ErrFull, err)
	case passing(err):
		s.conns.Reset()
		err = fmt.Errorf("%w: %w", shelf.ErrAway, err)
	}
	return fmt.Errorf("%s the state in %s: %w", verb, s.database, advised(err))
}

func (s *files) Take(ctx context.Context, tenure uint64) ([]shelf.File, error) {
	s.endUpkeep()
	ctx, stop := s.within(ctx, s.answerWait)
	defer stop()
	s.tenure, s.n = int64(tenure), 0
	var taken pgconn.CommandTag
	err := commit(ctx, s.conns, func(conn *pgx.Conn) (err error) {
		taken, err = conn.Exec(ctx, s.sql(`UPDATE pawl.head SET tenure = $1, n = 0 WHERE tenure <= $1`), s.tenure)
		return err
	})
	switch {
	case err != nil:
		return nil, s.failed("take over", err)
	case taken.RowsAffected() == 0:
		return nil, shelf.ErrTaken
	}
	found, err := s.list(ctx)
	if err == nil {
		s.places.reset(found.places)
		err = s.beginUpkeep(ctx, found.tables)
	}
	return found.files, s.failed("take over", err)
}

// beginUpkeep opens a table of each ring for the first writes, and starts the passes.
func (s *files) beginUpkeep(ctx context.Context, newestFirst []string) error {
	u := &fileUpkeep{files: s}
	if err := u.openFirst(ctx, newestFirst); err != nil {
		return err
	}
	life, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		u.snapshots.hindrance = &s.filesHindrance
		defer u.snapshots.forget()
		s.keepUp(life, "the state", u.pass)
	})
	s.stopUpkeep = func() {
		cancel()
		running.Wait()
	}
	return nil
}

func (s *files) endUpkeep() {
	if s.stopUpkeep != nil {
		s.stopUpkeep()
	}
}

const (
	save        = `SELECT pawl.save($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14)`
	saveInRings = `SELECT pawl.save_in_rings($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18)`
	// unflushed leaves the flush to the commit of the frame that refers to the data.
	unflushed = `, set_config('synchronous_commit', 'off', true)`
)

func (s *files) Write(ctx context.Context, changes []shelf.Change) error {
	ctx, stop := s.within(ctx, s.answerWait)
	defer stop()
	w := s.places.place(changes)
	statement, args := save, append([]any{s.tenure, s.n, w.names, w.ids, w.datas}, columns(w.fields)...)
	if w.chunks != nil {
		statement, args = saveInRings, append(args, w.targets, w.files, w.starts, w.chunks)
	}
	if !slices.ContainsFunc(changes, func(c shelf.Change) bool { return !c.IsOfPack }) {
		statement += unflushed
	}
	var result string
	checks := s.shelfChecks.Load()
	err := commit(ctx, s.conns, func(conn *pgx.Conn) error {
		saved := s.arguments.exec(ctx, conn, s.sql(statement), args...)
		if saved.Err == nil {
			result = string(saved.Rows[0][0])
		}
		return saved.Err
	})
	switch {
	case err != nil:
		return s.failed("save", err)
	case result == "taken":
		return shelf.ErrTaken
	case result == "fell back":
		return shelf.ErrFellBack
	}
	if s.written.Store(&shelfHead{s.tenure, s.n + 1}); s.shelfChecks.Load() != checks { // that check has not known of this write, whose answer may be old
		return fmt.Errorf("save the state in %s: %w: the log has a new connection", s.database, shelf.ErrAway)
	}
	s.n++
	s.changed.Add(s.places.noteSaved(w))
	return nil
}

// longestKey fits into an index of PostgreSQL. The view lacks durable fields with longer keys.
const longestKey = 2600

// columns returns the arguments of pawl.save that update the durable fields.
func columns(c *shelf.Fields) []any {
	var begins, ends, keys, values [][]byte
	var types, ids, names []string
	var entries []*string
	var asOf *time.Time
	for _, r := range c.Deleted {
		begins, ends = append(begins, r.Begin), append(ends, r.End)
	}
	for _, x := range c.Set {
		if len(x.Key) > longestKey {
			continue
		}
		var entry *string
		if x.Name.InMap {
			entry = new(text(x.Name.Entry))
		}
		keys, values, entries = append(keys, x.Key), append(values, x.Value), append(entries, entry)
		types, ids, names = append(types, text(x.Actor.Type)), append(ids, text(x.Actor.ID)), append(names, text(x.Name.Field))
	}
	if !c.AsOf.IsZero() {
		asOf = &c.AsOf
	}
	return []any{begins, ends, keys, types, ids, names, entries, values, asOf}
}

// text replaces the bytes that a text of PostgreSQL cannot hold.
func text(s string) string { return strings.ToValidUTF8(strings.ReplaceAll(s, "\x00", "?"), "?") }

func (s *files) ShowsFields() bool { return true }

// IsAsSafeAsLog holds since both are in one WAL, and checkShelf notices a loss that has come between a write and the next frame.
func (s *files) IsAsSafeAsLog() bool { return true }

func (s *files) Room(context.Context) int64 { return math.MaxInt64 }

// shelfHead is the row of the table head after a write.
type shelfHead struct{ tenure, n int64 }

// checkShelf rejects a connection of the log to a server that lacks a write of this process to the shelf, as it may after a crash or a
// failover. The next frame could refer to a large value in that write.
func (d *database) checkShelf(ctx context.Context, conn *pgx.Conn) error {
	d.shelfChecks.Add(1)
	written := d.written.Load()
	if written == nil {
		return nil
	}
	var hasIt bool
	err := conn.QueryRow(ctx, d.sql(`SELECT (tenure, n) >= ($1, $2) FROM pawl.head WHERE one`), written.tenure, written.n).Scan(&hasIt)
	if err == nil && !hasIt {
		return shelf.ErrFellBack
	}
	return err
}

func (s *files) Close() error {
	if written := s.written.Load(); written != nil && written.tenure == s.tenure {
		s.written.CompareAndSwap(written, nil)
	}
	s.endUpkeep()
	s.conns.Close()
	return nil
}
