package database

import (
	"context"
	"strings"

	"github.com/pawl-go/pawl/internal/worker/erasure"
)

// announced lets erasures reach the results in the pool of db, and returns db.
func announced[Tx any](pool any, db *DB[Tx]) *DB[Tx] {
	erasure.AddPool(pool, db.erase)
	return db
}

// erase commits the statement of an erasure.
func (db *DB[Tx]) erase(ctx context.Context, statement string) error {
	_, c, err := db.begin(ctx)
	if err != nil {
		// Neither database/sql nor pgx exports this error.
		if strings.Contains(err.Error(), "database is closed") || strings.Contains(err.Error(), "closed pool") {
			return erasure.ErrClosed
		}
		return err
	}
	defer func() { _ = c.rollback(ctx) }() // after a commit it only frees the connection
	if err := c.exec(ctx, statement); err != nil {
		return err
	}
	return c.commit(ctx)
}
