package postgres

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// listFiles returns the files, the newest first. Each has its size, and its table if that is a single table which the role may
// read. One scan costs less than a search of all tables for each file.
const listFiles = `SELECT name, id, coalesce(size, 0), coalesce(relname, '') FROM pawl.files LEFT JOIN (
		SELECT id, max(start + octet_length(data)) AS size, min(age(xmin)) AS age, CASE WHEN min(tableoid) = max(tableoid) THEN min(tableoid) END AS only_table
		FROM pawl.chunks GROUP BY id
	) c USING (id) LEFT JOIN pg_class t ON t.oid = only_table AND has_table_privilege(t.oid, 'SELECT') ORDER BY age`

// listing is the result of listFiles.
type listing struct {
	files  []shelf.File
	places map[string]place
	tables []string // that have a file, without their schema; the table with the newest file is the first
}

func (s *files) Files(ctx context.Context) ([]shelf.File, error) {
	ctx, stop := s.within(ctx, s.answerWait)
	defer stop()
	found, err := s.list(ctx)
	return found.files, s.failed("list", err)
}

func (s *files) list(ctx context.Context) (listing, error) {
	found := listing{places: map[string]place{}}
	var f shelf.File
	var table string
	rows, _ := s.conns.Query(ctx, s.sql(listFiles)) // ForEachRow returns the error
	_, err := pgx.ForEachRow(rows, []any{&f.Name, &f.ID, &f.Size, &table}, func() error {
		at := place{size: f.Size, ring: ringOf(f.Name)}
		if table != "" {
			at.table = s.sql("pawl.") + table
		}
		if !slices.Contains(found.tables, table) {
			found.tables = append(found.tables, table)
		}
		found.files, found.places[f.ID] = append(found.files, f), at
		return nil
	})
	return found, err
}
