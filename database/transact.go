package database

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/exactjson"
)

var errClosed = errors.New("the key of the transaction is closed: its undo has run, or its code has committed by itself")

// Transact runs f in a transaction, as the action with this name ([pawl.Act]). The statements of f commit once, together
// with its result, however often the action is tried. If they have committed before, Transact returns the stored result
// and does not run f. The result is stored as JSON, whatever the codec of the application is.
//
// f must neither commit nor roll back. It may run several times, so it should have no effect outside of tx. It runs
// again after a serialization failure, a deadlock, a time-out and a lost connection. Any other error rolls the
// transaction back, and is the refusal of the action. If an earlier try has had no answer, [pawl.OutcomeUnknown] is
// true for that refusal, since the earlier try may still commit.
//
// The options are those of Act. The method that a [pawl.Undo] names should call [Revert].
func Transact[Tx, T any](ctx context.Context, db *DB[Tx], name string, f func(context.Context, Tx) (T, error), opts ...pawl.ActOption) (T, error) {
	return pawl.Act(ctx, name, func(ctx context.Context) (out T, err error) {
		err = db.try(ctx, pawl.StepID(ctx), func(tx Tx, key *keyRow) (err error) {
			if !key.inserted {
				out, err = resultOf[T](key)
				return err
			}
			if out, err = f(ctx, tx); err != nil {
				return err
			}
			result, err := exactjson.Marshal(out, exactjson.SameType)
			if err != nil {
				return pawl.Final(fmt.Errorf("encode the result %T of the transaction %q: %w", out, name, err))
			}
			return key.store(ctx, sql.NullString{String: string(result), Valid: true})
		})
		return out, err
	}, opts...)
}

// Revert takes back a transaction, in the method that the [pawl.Undo] of its [Transact] names. If that transaction has
// committed, f gets its result, and the statements of f commit once. Otherwise f does not run, and the transaction can
// no longer commit. In all other respects Revert is like Transact.
//
// In the undo of anything else, such as a call or a plain action, Revert finds no transaction and never runs f.
func Revert[Tx, T any](ctx context.Context, db *DB[Tx], name string, f func(context.Context, Tx, T) error, opts ...pawl.ActOption) error {
	undone := pawl.UndoneID(ctx)
	if undone == "" {
		return &pawl.Error{Code: pawl.ErrBadMethod, Err: errors.New("database.Revert works only in the method that the Undo of a transaction names")}
	}
	_, err := pawl.Act(ctx, name, func(ctx context.Context) (pawl.None, error) {
		return pawl.None{}, db.try(ctx, undone, func(tx Tx, key *keyRow) error {
			if !key.result.Valid {
				return nil
			}
			result, err := resultOf[T](key)
			if err != nil {
				return err
			}
			if err := f(ctx, tx, result); err != nil {
				return err
			}
			return key.store(ctx, sql.NullString{})
		})
	}, opts...)
	return err
}

// resultOf returns the result that an earlier try has committed.
func resultOf[T any](key *keyRow) (out T, _ error) {
	if !key.result.Valid {
		return out, errClosed
	}
	if _, none := any(out).(pawl.None); none {
		return out, nil
	}
	if err := exactjson.Unmarshal([]byte(key.result.String), &out); err != nil {
		return out, pawl.Final(fmt.Errorf("decode the committed result of the transaction as %T: %w", out, err))
	}
	return out, nil
}
