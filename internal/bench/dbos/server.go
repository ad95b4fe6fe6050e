package main

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/pawl-go/pawl/internal/devtools/measure"
	"github.com/pawl-go/pawl/internal/devtools/rounds"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// server is a private PostgreSQL with its standard settings, which all sides share.
type server struct {
	*servers.Postgres
	Written map[string]written // by side, in its last round
}

// written is the bytes that an operation adds, those of the warm-up included.
type written struct {
	WAL    int64 `json:"wal"`
	Tables int64 `json:"tables"`
}

// side returns a side that runs on an empty database. It adds the server's processor time and bytes.
func (s *server) side(name string, do func(context.Context) (rounds.Figure, error)) rounds.Side {
	return rounds.Side{Name: name, Do: func(ctx context.Context) (f rounds.Figure, err error) {
		conn, err := pgx.Connect(ctx, s.URL())
		if err != nil {
			return f, err
		}
		defer conn.Close(ctx)
		if _, err := conn.Exec(ctx, `DROP SCHEMA IF EXISTS pawl, dbos CASCADE; DROP TABLE IF EXISTS counters, bare`); err != nil {
			return f, err
		}
		const sizes = `SELECT (pg_current_wal_lsn() - '0/0')::bigint, pg_database_size('postgres')`
		var before, after written
		if err := conn.QueryRow(ctx, sizes).Scan(&before.WAL, &before.Tables); err != nil {
			return f, err
		}
		cpu := measure.CPUWithChildren(s.PID())
		if f, err = do(ctx); err != nil {
			return f, err
		}
		f.CPUPerOp += float64((measure.CPUWithChildren(s.PID()) - cpu).Microseconds()) / float64(f.Ops)
		err = conn.QueryRow(ctx, sizes).Scan(&after.WAL, &after.Tables)
		s.Written[name] = written{(after.WAL - before.WAL) / f.Ops, (after.Tables - before.Tables) / f.Ops}
		return f, err
	}}
}

// commits measures one client that inserts a request and an outcome, each in a transaction of its own.
func (o *options) commits(ctx context.Context) (f rounds.Figure, err error) {
	conn, err := pgx.Connect(ctx, o.server.URL())
	if err != nil {
		return f, err
	}
	defer conn.Close(ctx)
	if _, err := conn.Exec(ctx, `CREATE TABLE bare (place bigserial PRIMARY KEY, record bytea)`); err != nil {
		return f, err
	}
	record := make([]byte, 120)
	res, err := measure.Load{Duration: o.duration, Ops: o.ops}.Run(ctx, func(int, int) error {
		for range 2 {
			if _, err := conn.Exec(ctx, `INSERT INTO bare (record) VALUES ($1)`, record); err != nil {
				return fmt.Errorf("bare commit: %w", err)
			}
		}
		return nil
	})
	if err != nil {
		return f, err
	}
	return rounds.Of(res), nil
}
