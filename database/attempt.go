package database

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/rules/sqlstate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// conflictRuns is how often one attempt runs a transaction that conflicts with others. Such a transaction has certainly not
// committed, whereas a failed attempt puts the action in doubt.
const conflictRuns = 10

// try makes one attempt of an action: it runs work in a transaction that holds the row of a key. An error counts only when a
// second transaction has found no row, since the code may have committed before it failed.
// After a declared error, that transaction closes the key if isDeclared is not nil (dispatch.ClosingOf).
func (db *DB[Tx]) try(ctx context.Context, key string, isDeclared func(error) bool, work func(Tx, *keyRow) error) error {
	var worked, rolledBack, closes bool
	err := db.runPastConflicts(ctx, key, func(tx Tx, row *keyRow) error {
		worked = true
		return work(tx, row)
	})
	switch first := err; {
	case errors.Is(err, errUnconfirmed): // the notice may be that of a deferred trigger, which does not fire again
		err = db.runPastConflicts(ctx, key, func(tx Tx, row *keyRow) error {
			return cmp.Or(work(tx, row), ownError("silence notices", row.tx.exec(ctx, "SET LOCAL client_min_messages = warning")))
		})
	case err != nil && !isFault(err) && !pawl.Temporary(err) && sqlstate.ClassOf(err) == sqlstate.Final && ctx.Err() == nil:
		err = db.runPastConflicts(ctx, key, func(tx Tx, row *keyRow) error {
			if rolledBack, closes = false, false; row.state != stateNew {
				return work(tx, row)
			}
			rolledBack = worked && sqlstate.Of(first) != ""
			if closes = isDeclared != nil && (isDeclared(first) || rolledBack && !sqlstate.BlamesSetup(sqlstate.Of(first))); closes {
				return row.store(ctx, "")
			}
			return first
		})
		if closes && err == nil {
			return &dispatch.TransactionError{Err: first, RolledBack: rolledBack, ForKey: true}
		}
	}
	if err == nil {
		return nil
	}
	return &dispatch.TransactionError{Err: err, RolledBack: rolledBack && !closes, KeyClosed: errors.Is(err, errClosed)}
}

func (db *DB[Tx]) runPastConflicts(ctx context.Context, key string, work func(Tx, *keyRow) error) (err error) {
	for range conflictRuns {
		if err = db.run(ctx, key, work); sqlstate.ClassOf(err) != sqlstate.Conflict {
			break
		}
	}
	return err
}

func (db *DB[Tx]) run(ctx context.Context, key string, work func(Tx, *keyRow) error) error {
	tx, c, err := db.begin(ctx)
	if err != nil {
		return ownError("begin the transaction", err)
	}
	defer func() { _ = c.rollback(ctx) }() // for errors and panics; after a commit it only frees the connection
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
		if lost := c.rollback(ctx); lost != nil && !isEnded(lost) && !isFault(err) {
			return pawl.Retry(err)
		}
		return err
	}
	return ownError("commit the transaction", c.commit(ctx))
}

func isFault(err error) bool {
	return errors.As(err, new(*dispatch.ActionFault))
}

// isEnded reports whether a driver has refused a transaction because Commit or Rollback was called on it.
func isEnded(err error) bool {
	return errors.Is(err, sql.ErrTxDone) || err != nil && err.Error() == "tx is closed" // pgx.ErrTxClosed
}

// ownError describes the error of one of Pawl's statements. Unless the server has sent it, the connection has failed.
func ownError(doing string, err error) error {
	if err == nil {
		return nil
	}
	if err = fmt.Errorf("%s: %w", doing, err); sqlstate.Of(err) == "" {
		return pawl.Retry(err)
	}
	return err
}
