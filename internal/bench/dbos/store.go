package main

import (
	"context"
	"database/sql"
	"fmt"
	"path/filepath"

	_ "github.com/dbos-inc/dbos-transact-golang/dbos/driver/sqlite" // DBOS on SQLite
	"github.com/jackc/pgx/v5/pgxpool"
)

// store is the database of DBOS: one of pool and sqlite is set.
type store struct {
	pool   *pgxpool.Pool
	sqlite *sql.DB
	close  func()
}

func (o *options) openStore(ctx context.Context, dir string) (*store, error) {
	switch o.store {
	case "sqlite":
		return openSQLite(dir)
	case "postgres":
		return openPostgres(ctx, o.server.URL(), o.clients)
	}
	return nil, fmt.Errorf("--store %s: must be postgres or sqlite", o.store)
}

// openSQLite opens a database that flushes each commit (synchronous FULL), unlike
// DBOS's default, which may lose the last ones in a power cut. SQLite allows one writer
// at a time, so more connections would only retry.
func openSQLite(dir string) (*store, error) {
	dsn := "file:" + filepath.Join(dir, "dbos.db") +
		"?_pragma=busy_timeout(30000)&_pragma=foreign_keys(ON)&_pragma=journal_mode(WAL)&_pragma=synchronous(FULL)&_txlock=immediate"
	db, err := sql.Open("sqlite", dsn)
	if err != nil {
		return nil, fmt.Errorf("open sqlite: %w", err)
	}
	db.SetMaxOpenConns(8)
	return &store{sqlite: db, close: func() { _ = db.Close() }}, nil
}

func openPostgres(ctx context.Context, url string, clients int) (*store, error) {
	pool, err := pgxpool.New(ctx, fmt.Sprintf("%s?pool_max_conns=%d", url, min(max(clients, 4), 64)+4))
	if err != nil {
		return nil, fmt.Errorf("connect to postgres: %w", err)
	}
	return &store{pool: pool, close: pool.Close}, nil
}
