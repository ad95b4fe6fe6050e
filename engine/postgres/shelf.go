package postgres

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pawl-go/pawl/engine/shelf"
)

// files implements shelf.Shelf on the tables head, files, chunks and cells.
type files struct {
	*database
	conns     *pgxpool.Pool
	tenure, n int64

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
	return s.Files(ctx)
}

func (s *files) Files(ctx context.Context) ([]shelf.File, error) {
	ctx, stop := s.within(ctx, s.answerWait)
	defer stop()
	rows, _ := s.conns.Query(ctx, s.sql(`SELECT name, id, pawl.size_of(id) FROM pawl.files`)) // CollectRows returns the error
	list, err := pgx.CollectRows(rows, pgx.RowToStructByPos[shelf.File])
	return list, s.failed("list", err)
}

func (s *files) Write(ctx context.Context, changes []shelf.Change) error {
	ctx, stop := s.within(ctx, s.answerWait)
	defer stop()
	var names, ids []string
	var data [][]byte
	cells := &shelf.Cells{}
	for _, c := range changes {
		if c.Cells != nil {
			cells = c.Cells
			continue
		}
		names, ids, data = append(names, c.Name), append(ids, c.ID), append(data, c.Data)
	}
	var result string
	args := append([]any{s.tenure, s.n, names, ids, data}, columns(cells)...)
	err := commit(ctx, s.conns, func(conn *pgx.Conn) error {
		return conn.QueryRow(ctx, s.sql(`SELECT pawl.save($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14)`), args...).Scan(&result)
	})
	switch {
	case err != nil:
		return s.failed("save", err)
	case result == "taken":
		return shelf.ErrTaken
	case result == "fell back":
		return shelf.ErrFellBack
	}
	s.n++
	return nil
}

// longestKey fits into an index of PostgreSQL. The view lacks cells with longer keys.
const longestKey = 2600

// columns returns the arguments of pawl.save that update the cells.
func columns(c *shelf.Cells) []any {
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
		types, ids, names = append(types, text(x.Actor.Type)), append(ids, text(x.Actor.ID)), append(names, text(x.Name.Cell))
	}
	if !c.AsOf.IsZero() {
		asOf = &c.AsOf
	}
	return []any{begins, ends, keys, types, ids, names, entries, values, asOf}
}

// text replaces the bytes that a text of PostgreSQL cannot hold.
func text(s string) string { return strings.ToValidUTF8(strings.ReplaceAll(s, "\x00", "?"), "?") }

func (s *files) ShowsCells() bool { return true }

func (s *files) Close() error {
	s.conns.Close()
	return nil
}
