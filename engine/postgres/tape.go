package postgres

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// table implements tape.Tape on the table pawl.log and its ring.
type table struct {
	*database
	writer, readers *pgxpool.Pool

	turnIsKnown atomic.Bool  // the appender need not read which table takes the frames
	appended    atomic.Int64 // bytes since the last pass of upkeep
	trimmed     atomic.Int64 // the place of the last Trim

	handed chan handed   // one slot: package tape has one frame in flight, except for a long entry
	grown  chan struct{} // one slot: the readers are to be notified
	life   context.Context
	stop   context.CancelFunc
	wg     sync.WaitGroup
	leave  func() // ends the use of the listener

	mu     sync.Mutex
	newest tape.Frame // that was written or read here; At is -1 before the first
	warned time.Time  // of an error
	cause  string     // its code
}

func (d *database) Tape(context.Context) (_ tape.Tape, err error) {
	t := &table{database: d, handed: make(chan handed, 1), grown: make(chan struct{}, 1), newest: tape.Frame{At: -1}}
	sameData := func(ctx context.Context, conn *pgx.Conn) error {
		if err := t.sameLog(ctx, conn); err != nil {
			return err
		}
		return d.checkShelf(ctx, conn)
	}
	if t.writer, err = d.pool(1, sameData); err != nil {
		return nil, err
	}
	if t.readers, err = d.pool(2, t.sameLog); err != nil {
		t.writer.Close()
		return nil, err
	}
	t.life, t.stop = context.WithCancel(context.Background())
	t.wg.Go(t.write)
	t.wg.Go(t.announce)
	t.leave = d.Attend()
	return t, nil
}

// sameLog rejects a connection to a server that lacks the newest known frame, as a promoted replica may.
func (t *table) sameLog(ctx context.Context, conn *pgx.Conn) error {
	known := t.known()
	if known.At < 0 {
		return nil
	}
	var f tape.Frame // a later one if the known one was trimmed
	err := conn.QueryRow(ctx, t.sql(`SELECT place, frame FROM pawl.log WHERE place >= $1 ORDER BY place LIMIT 1`), known.At).Scan(&f.At, &f.Data)
	if errors.Is(err, pgx.ErrNoRows) || err == nil && f.At == known.At && !bytes.Equal(f.Data, known.Data) {
		return fmt.Errorf("%w: the server lacks the frame at %d", tape.ErrLost, known.At)
	}
	return err
}

func (t *table) known() tape.Frame {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.newest
}

// note remembers a frame if it is the newest known one.
func (t *table) note(f tape.Frame) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if f.At > t.newest.At {
		t.newest = f
	}
}

// try repeats a statement while the server is away or full, and logs that once a minute.
func (t *table) try(ctx context.Context, pool *pgxpool.Pool, statement func(context.Context) error) error {
	waits := backoff.Doubling{Wait: t.firstWait, Most: t.answerWait}
	for {
		bounded, stop := t.within(ctx, waits.Wait)
		err := statement(bounded)
		if bounded.Err() != nil { // the server may only be slow
			waits.Next()
		}
		stop()
		if !passing(err) || ctx.Err() != nil || t.life.Err() != nil {
			return advised(err)
		}
		pool.Reset() // another server may be the primary now
		t.mu.Lock()
		if time.Since(t.warned) > time.Minute || code(err) != "" && code(err) != t.cause {
			t.warned, t.cause = time.Now(), code(err)
			t.log.Warn("waiting for PostgreSQL", "error", advised(err))
		}
		t.mu.Unlock()
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
		}
	}
}

// read returns up to 2,048 frames or about 4 MiB.
const read = `SELECT place, frame FROM (
		SELECT place, frame, sum(octet_length(frame)) OVER (ORDER BY place) - octet_length(frame) AS before
		FROM pawl.log WHERE place >= $1 ORDER BY place LIMIT 2048
	) l WHERE before < 4194304 ORDER BY place`

// readSome returns frames until they have $2 bytes. Unlike read, it visits no further rows.
const readSome = `WITH RECURSIVE l AS (
		(SELECT place, frame, octet_length(frame) AS bytes FROM pawl.log WHERE place >= $1 ORDER BY place LIMIT 1)
		UNION ALL
		SELECT n.place, n.frame, l.bytes + octet_length(n.frame)
		FROM l, LATERAL (SELECT place, frame FROM pawl.log WHERE place > l.place ORDER BY place LIMIT 1) n WHERE l.bytes < $2
	) SELECT place, frame FROM l ORDER BY place`

func (t *table) Read(ctx context.Context, from int64) ([]tape.Frame, error) {
	return t.await(ctx, read, from)
}

func (t *table) ReadSome(ctx context.Context, from int64, bytes int) ([]tape.Frame, error) {
	return t.await(ctx, readSome, from, bytes)
}

// await repeats a query for the frames from a place on, until there is one.
func (t *table) await(ctx context.Context, query string, from int64, more ...any) (frames []tape.Frame, err error) {
	args := append([]any{from}, more...)
	for {
		news := t.listener.nextNews()
		err := t.try(ctx, t.readers, func(ctx context.Context) (err error) {
			rows, _ := t.readers.Query(ctx, t.sql(query), args...) // CollectRows returns the error
			frames, err = pgx.CollectRows(rows, pgx.RowToStructByPos[tape.Frame])
			return err
		})
		switch {
		case err != nil:
			return nil, fmt.Errorf("read the log in %s: %w", t.database, err)
		case len(frames) > 0 && frames[0].At > from:
			return nil, tape.ErrTrimmed
		case len(frames) > 0:
			t.note(frames[len(frames)-1])
			return frames, nil
		}
		select {
		case <-news:
		case <-time.After(pollEvery):
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

func (t *table) Ends(ctx context.Context) (first, next int64, err error) {
	err = t.try(ctx, t.readers, func(ctx context.Context) error {
		return t.readers.QueryRow(ctx, t.sql(`SELECT coalesce(min(place), 0), coalesce(max(place) + 1, 0) FROM pawl.log`)).Scan(&first, &next)
	})
	return first, next, err
}

func (t *table) Close() error {
	t.stop()
	t.wg.Wait()
	t.leave()
	t.writer.Close()
	t.readers.Close()
	return nil
}
