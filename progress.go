package pawl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// SaveProgress records a checkpoint of a long action. If the action is retried, [SavedProgress] returns the last
// checkpoint, so that the retry need not start over:
//
//	next, err := pawl.SavedProgress[int](ctx)
//	for ; err == nil && next < pages; next++ {
//		if err = importPage(ctx, next); err == nil {
//			err = pawl.SaveProgress(ctx, next+1)
//		}
//	}
//
// Call it inside the action, with the action's context. It does not wait for a commit, so a crash can lose the newest
// values; [CommitProgress] does wait. Each call writes one record of at most 64 KiB. The timeline of a run shows the
// newest value.
//
// An action that has saved progress has had an effect. So even a declared error leaves it in doubt, and it keeps its
// undo, its key and its progress.
//
// If the attempt was canceled or has timed out, SaveProgress records the value and returns an error, so that your loop
// ends.
func SaveProgress(ctx context.Context, progress any) error {
	return saveProgress(ctx, "SaveProgress", progress, false)
}

// CommitProgress is like [SaveProgress], but waits until the value is committed, so that no crash can lose it.
func CommitProgress(ctx context.Context, progress any) error {
	return saveProgress(ctx, "CommitProgress", progress, true)
}

// SavedProgress returns the last value that an earlier attempt of this action saved with [SaveProgress], or the zero
// value. If the value does not decode as T, or would lose a field, Pawl parks the invocation.
func SavedProgress[T any](ctx context.Context) (progress T, _ error) {
	a, err := runningAction(ctx, "SavedProgress")
	if err != nil {
		return progress, err
	}
	return decodeProgress[T](a, "its saved progress", a.Saved())
}

// UndoneProgress lets an undo read the last value that the undone action saved with [SaveProgress], such as the id of a
// job to stop. It returns the zero value if that action saved nothing, or returned a result.
//
// Call it in an undo function, or in an action of the method that an [Undo] names. [SavedProgress] there returns the
// undo's own progress. If the value does not decode as T, or would lose a field, Pawl parks the undo.
func UndoneProgress[T any](ctx context.Context) (progress T, _ error) {
	a, err := runningAction(ctx, "UndoneProgress")
	if err != nil || a.attempt.Request().Undo == nil {
		return progress, err
	}
	return decodeProgress[T](a, "the progress of the undone action", a.attempt.Request().Undo.Progress)
}

func decodeProgress[T any](a *action, what string, saved []byte) (progress T, err error) {
	if saved == nil {
		return progress, nil
	}
	if progress, err = resultOf[T](a.app, &engine.Outcome{Value: saved}); err == nil {
		err = a.app.values.LosesField(saved, reflect.TypeFor[T]())
	}
	if err != nil {
		misfit := misuse.New(ErrBadMethod, fmt.Errorf("%s does not decode as the type that the code expects: %w", what, faultOfDecoding(err)))
		return progress, &dispatch.ActionFault{Err: a.attempt.Fault(a.Name(), misfit)}
	}
	return progress, nil
}

func saveProgress(ctx context.Context, what string, progress any, commit bool) error {
	a, err := runningAction(ctx, what)
	if err != nil {
		return err
	}
	value, err := valuecodec.Encode(a.app.cfg.Codec, progress)
	if err != nil {
		return valuecodec.BadPayload("encode", "progress", progress, err)
	}
	turn := attemptOf(ctx).turn
	if stall := a.stall.Load(); stall != nil && turn == a.Turn() {
		stall.Reset(a.backoff.ProgressTimeout)
	}
	return cmp.Or(a.Save(context.WithoutCancel(ctx), turn, value, commit), context.Cause(ctx))
}

// runningAction is actionOf for a function that only the code of an action may call.
func runningAction(ctx context.Context, what string) (*action, error) {
	if a := actionOf(ctx); a != nil {
		return a, nil
	}
	return nil, misuse.New(ErrNotInMethod, fmt.Errorf("%s needs the context of an action: call it inside Act", what))
}

// watchProgress returns f with the ProgressTimeout of the action's policy.
func (a *action) watchProgress(f func(context.Context) (any, error)) func(context.Context) (any, error) {
	return func(ctx context.Context) (any, error) {
		stalled := fmt.Errorf("the attempt saved no progress for %v: %w", a.backoff.ProgressTimeout, context.DeadlineExceeded)
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		a.stall.Store(time.AfterFunc(a.backoff.ProgressTimeout, func() { cancel(stalled) }))
		defer func() { a.stall.Swap(nil).Stop() }()
		v, err := f(ctx)
		if errors.Is(context.Cause(ctx), stalled) && a.noticed.Load() {
			return nil, stalled
		}
		return v, err
	}
}
