package postgres

import (
	"context"
	"strings"

	"github.com/jackc/pgx/v5"
)

// readFile returns the bytes of the file $1 from $2 to before $3, as far as TABLES has them. Chunks are stored without compression, so substring
// fetches only the rows of the TOAST table that have these bytes.
const readFile = `SELECT string_agg(substring(data FROM (greatest($2, start) - start + 1)::int FOR ($3 - greatest($2, start))::int), '' ORDER BY start)
	FROM TABLES WHERE id = $1 AND start < $3 AND start >= (SELECT max(start) FROM TABLES WHERE id = $1 AND start <= $2)`

const (
	shelfReaders = 3  // connections that read at a time; one more is left for the writer
	readsAtOnce  = 64 // bounds the reads that share a round trip
)

// fileRead is a call of Read.
type fileRead struct {
	id, tables string
	off, end   int64
	data       []byte
	done       chan error // one slot
}

// Read looks in the file's own table first, since a search of all tables costs the server several times as much. No chunk
// is in two tables, so a result of the full length is right, even if upkeep has moved the file.
func (s *files) Read(ctx context.Context, id string, off int64, n int) ([]byte, error) {
	f, mayExist := s.places.find(id)
	if !mayExist {
		return nil, nil
	}
	if f.table != "" && off < f.size {
		end := min(off+int64(n), f.size)
		if data, err := s.read(ctx, &fileRead{id: id, tables: "ONLY " + f.table, off: off, end: end}); err != nil || int64(len(data)) == end-off {
			return data, err
		}
	}
	return s.read(ctx, &fileRead{id: id, tables: s.sql("pawl.chunks"), off: off, end: off + int64(n)})
}

// read shares a round trip with the other reads that wait for a connection, so that the number of connections does not
// limit the rate of reads from a distant server.
func (s *files) read(ctx context.Context, r *fileRead) ([]byte, error) {
	r.done = make(chan error, 1)
	select {
	case s.reading <- struct{}{}:
		s.readAll(ctx, s.withWaiting(r))
		<-s.reading
	case s.waiting <- r:
	case <-ctx.Done():
	}
	select {
	case err := <-r.done:
		return r.data, err
	case <-ctx.Done():
		return nil, s.failed("read", context.Cause(ctx))
	}
}

// withWaiting returns a read and those that wait for a connection.
func (s *files) withWaiting(first *fileRead) []*fileRead {
	reads := []*fileRead{first}
	for len(reads) < readsAtOnce {
		select {
		case r := <-s.waiting:
			reads = append(reads, r)
		default:
			return reads
		}
	}
	return reads
}

// readAll answers reads with one round trip. If ctx ends, their errors match shelf.ErrAway, so the other callers try again.
func (s *files) readAll(ctx context.Context, reads []*fileRead) {
	ctx, stop := s.within(ctx, s.answerWait)
	defer stop()
	var batch pgx.Batch
	for _, r := range reads {
		batch.Queue(strings.ReplaceAll(readFile, "TABLES", r.tables), r.id, r.off, r.end).QueryRow(func(row pgx.Row) error { return row.Scan(&r.data) })
	}
	err := s.failed("read", s.conns.SendBatch(ctx, &batch).Close())
	for _, r := range reads {
		r.done <- err
	}
}
