package database

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
)

// DB wraps your connection pool for [Transact], [TransactOn] and [Revert]. Tx is the driver's transaction type. Create
// it with [New] or [NewPgx]. It is safe for concurrent use.
type DB[Tx any] struct {
	begin     func(context.Context) (Tx, *control, error)
	isolation sql.IsolationLevel
}

// control is an open transaction, whichever driver it belongs to.
type control struct {
	exec             func(ctx context.Context, query string) error
	queryRow         func(ctx context.Context, query string, args ...any) Row
	commit, rollback func(context.Context) error
}

// Row is the result of a query for one row: a *sql.Row or a pgx.Row.
type Row interface{ Scan(dest ...any) error }

// New returns the DB for a pool of package database/sql. The errors of its driver must have the method SQLState, as
// those of pgx and lib/pq do.
func New(pool *sql.DB) *DB[*sql.Tx] {
	return announced(pool, &DB[*sql.Tx]{begin: func(ctx context.Context) (*sql.Tx, *control, error) {
		conn, tx, err := beginOnConn(ctx, pool)
		if err != nil {
			return nil, nil, err
		}
		return tx, &control{
			exec: func(ctx context.Context, query string) error { _, err := tx.ExecContext(ctx, query); return err },
			queryRow: func(ctx context.Context, query string, args ...any) Row {
				return tx.QueryRowContext(ctx, query, args...)
			},
			commit:   func(ctx context.Context) error { return commitOnConn(ctx, conn, tx) },
			rollback: func(context.Context) error { err := tx.Rollback(); _ = conn.Close(); return err },
		}, nil
	}})
}

// beginOnConn is pool.BeginTx, and also returns the connection. Like that function it skips idle connections that have died.
func beginOnConn(ctx context.Context, pool *sql.DB) (*sql.Conn, *sql.Tx, error) {
	for idle := pool.Stats().Idle; ; idle-- {
		conn, err := pool.Conn(ctx)
		if err != nil {
			return nil, nil, err
		}
		tx, err := conn.BeginTx(ctx, nil)
		if err == nil {
			return conn, tx, nil
		}
		if _ = conn.Close(); idle < 0 || !errors.Is(err, driver.ErrBadConn) {
			return nil, nil, err
		}
	}
}

func commitOnConn(ctx context.Context, conn *sql.Conn, tx *sql.Tx) error {
	var watch *noticeWatch
	_ = conn.Raw(func(native any) error { watch = watchNotices(native); return nil }) // it fails if the connection is closed, and so does the commit
	if err := tx.Commit(); err != nil || watch != nil {
		return watch.verdict(err)
	}
	return awaitReplicas(ctx, conn)
}

// PgxPool is a pool of pgx: a *pgxpool.Pool.
type PgxPool[Tx any] interface {
	Begin(ctx context.Context) (Tx, error)
}

// PgxTx is a transaction of pgx: a pgx.Tx.
type PgxTx[Tag any, R Row] interface {
	Exec(ctx context.Context, query string, args ...any) (Tag, error)
	QueryRow(ctx context.Context, query string, args ...any) R
	Commit(ctx context.Context) error
	Rollback(ctx context.Context) error
}

// NewPgx returns the DB for a pool of pgx, which is a *DB[pgx.Tx]. The compiler infers the type parameters.
func NewPgx[Tx PgxTx[Tag, R], Tag any, R Row](pool PgxPool[Tx]) *DB[Tx] {
	return announced(pool, &DB[Tx]{begin: func(ctx context.Context) (Tx, *control, error) {
		tx, err := pool.Begin(ctx)
		if err != nil {
			return tx, nil, err
		}
		return tx, &control{
			exec:     func(ctx context.Context, query string) error { _, err := tx.Exec(ctx, query); return err },
			queryRow: func(ctx context.Context, query string, args ...any) Row { return tx.QueryRow(ctx, query, args...) },
			commit:   func(ctx context.Context) error { return watchNotices(tx).verdict(tx.Commit(ctx)) },
			rollback: tx.Rollback,
		}, nil
	}})
}

// WithIsolation returns a DB on the same pool whose transactions have an isolation level: sql.LevelReadCommitted,
// sql.LevelRepeatableRead or sql.LevelSerializable. Without it they have the default of the connection.
func (db *DB[Tx]) WithIsolation(level sql.IsolationLevel) *DB[Tx] {
	return &DB[Tx]{begin: db.begin, isolation: level}
}
