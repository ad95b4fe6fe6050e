package database

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/erasure"
)

var errClosed = pawl.Final(errors.New("the key of the transaction is closed: its undo has run"))

// Transact runs f in a database transaction, as an action with the given name ([pawl.Act]). The statements of f commit
// exactly once, however often the action is retried. If they have already committed, Transact returns the stored result
// and does not run f. The result is stored as JSON, whatever codec the application uses.
//
// Do not call Commit or Rollback in f: if f commits, or rolls back and returns no error, Pawl parks the invocation. f
// may run several times, so it should have no side effect outside of tx.
//
// Any error rolls the transaction back. The next step depends on the error:
//
//   - After a serialization failure, a deadlock, a timeout or a lost connection, f runs again.
//   - Bad data, a violated constraint, a trigger's exception, and an error that is registered or marked [pawl.Final]
//     are not retried, and Transact returns them. That holds even after a lost response, because Pawl first makes sure
//     that the earlier attempt can no longer commit.
//   - The error of a wrong statement, such as a missing table, is returned too. If your code returns it, Pawl treats
//     that like a panic.
//   - Any other error is retried as in [pawl.Act].
//
// The options are those of [pawl.Act]. To undo the transaction, pass a [pawl.Undo] whose method calls [Revert].
func Transact[Tx, T any](ctx context.Context, db *DB[Tx], name string, f func(context.Context, Tx) (T, error), opts ...pawl.ActOption) (T, error) {
	return pawl.Act(dispatch.AsTransaction(ctx), name, func(ctx context.Context) (T, error) { return commitOnce(ctx, db, name, f) }, opts...)
}

// TransactOn is [Transact] for a function that takes an input. Prefer it in a workflow, because Pawl then detects a
// replay that reaches the transaction with a different input, as with [pawl.ActOn].
func TransactOn[Tx, In, T any](ctx context.Context, db *DB[Tx], name string, f func(context.Context, Tx, In) (T, error), in In, opts ...pawl.ActOption) (T, error) {
	return pawl.ActOn(dispatch.AsTransaction(ctx), name, func(ctx context.Context, in In) (T, error) {
		return commitOnce(ctx, db, name, func(ctx context.Context, tx Tx) (T, error) { return f(ctx, tx, in) })
	}, in, opts...)
}

// commitOnce makes one attempt of the action of a transaction.
func commitOnce[Tx, T any](ctx context.Context, db *DB[Tx], name string, f func(context.Context, Tx) (T, error)) (out T, err error) {
	err = db.try(ctx, pawl.StepID(ctx), dispatch.ClosingOf(ctx), func(tx Tx, key *keyRow) (err error) {
		if key.state != stateNew {
			out, err = resultOf[T](key)
			return err
		}
		if out, err = f(ctx, tx); err != nil {
			return err
		}
		result, err := exactjson.Marshal(out, exactjson.SameType)
		if err != nil {
			return fmt.Errorf("encode the result %T of the transaction %q: %w", out, name, err)
		}
		return key.store(ctx, string(result))
	})
	return out, err
}

// Revert undoes a transaction. Call it in the method that you passed to [Transact] with [pawl.Undo]. If the transaction
// committed, f gets its result, and the statements of f commit exactly once. Otherwise f does not run, and the
// transaction can no longer commit.
//
// Pawl parks the undo if you call Revert twice for one committed transaction, or if the row of its key may have been
// pruned. In all other respects Revert is like Transact.
//
// Revert works only for transactions. In the undo of a call or a plain action, it finds no transaction and never runs
// f.
func Revert[Tx, T any](ctx context.Context, db *DB[Tx], name string, f func(context.Context, Tx, T) error, opts ...pawl.ActOption) error {
	undone := pawl.UndoneID(ctx)
	if undone == "" {
		return &pawl.Error{Code: pawl.ErrBadMethod, Err: errors.New("database.Revert works only in the method that the Undo of a transaction names")}
	}
	_, err := pawl.Act(dispatch.AsTransaction(ctx), name, func(ctx context.Context) (pawl.None, error) {
		return pawl.None{}, db.try(ctx, dispatch.From(ctx).Request().ID.String(), nil, func(tx Tx, receipt *keyRow) error {
			return revertOnce(ctx, receipt, undone, func(result T) error { return f(ctx, tx, result) })
		})
	}, opts...)
	return err
}

// revertOnce closes the key of a transaction. If that has committed, it runs f, and names the action in the undo's receipt.
func revertOnce[T any](ctx context.Context, receipt *keyRow, undone string, f func(T) error) error {
	action := strconv.Quote(pawl.StepID(ctx))
	if receipt.state == stateCommitted && receipt.result.String != action {
		return fault(pawl.ErrBadMethod, errors.New("another revert already undid this transaction: move the statements into that Revert, or use Transact for them"))
	}
	if receipt.state != stateNew {
		return nil
	}
	row, err := claim(ctx, receipt.tx, undone)
	if err == nil && row.state == stateNew {
		err = row.checkNotPruned(ctx)
	}
	if err != nil {
		return err
	}
	if row.state != stateCommitted {
		action = ""
	} else if result, err := resultOf[T](row); err != nil {
		return err
	} else if err := f(result); err != nil {
		return err
	}
	if err := receipt.store(ctx, action); err != nil {
		return err
	}
	return row.store(ctx, "")
}

// resultOf returns the result that an earlier attempt has committed.
func resultOf[T any](key *keyRow) (out T, _ error) {
	if key.state == stateClosed {
		return out, errClosed
	}
	if _, none := any(out).(pawl.None); none {
		return out, nil
	}
	if key.result.String == erasure.Result {
		return out, fault(pawl.ErrBadState, errors.New("the transaction has committed, and an erasure has removed its result: erase this invocation too, or skip it"))
	}
	if err := exactjson.Unmarshal([]byte(key.result.String), &out); err != nil {
		return out, fault(pawl.ErrBadState, fmt.Errorf("decode the committed result of the transaction as %T: %w", out, err))
	}
	return out, nil
}
