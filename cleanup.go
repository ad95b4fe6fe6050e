package pawl

import (
	"cmp"
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/dispatch"
)

// CleanUp runs f, whose actions, calls, sleeps, questions and delegates no cancel and no deadline reaches. Without it, a canceled
// method or workflow begins no action, and neither do its callees.
//
//	defer pawl.CleanUp(ctx, func(ctx context.Context) error {
//		_, err := pawl.ActOn(ctx, "delete", cloud.Delete, server)
//		return err
//	})
//
// The context of f has the values of ctx, and ends only with the attempt. Only a forced cancel ends f, so give its waits a limit.
// CleanUp returns the error of f, and operators get a report of each step of f that fails. Prefer [Finally] for a lock or a server, since a
// deferred function also runs after a bug and before a retry. CleanUp does not call f while a run leaves memory, which also runs deferred functions.
//
// CleanUp does not cover a question or a delegate that has begun outside of f, or the delegates of a method.
func CleanUp(ctx context.Context, f func(context.Context) error) error {
	o, err := stepOrigin(context.WithoutCancel(ctx), "CleanUp")
	if err != nil {
		return err
	}
	if err := canceledBranch(ctx, o.run()); err != nil && !o.run().CleansUpCanceledBranch() {
		return err
	}
	if err := cmp.Or(o.try.Check(), o.try.NeedsReplay("CleanUp")); err != nil {
		return err
	}
	inner, stop := context.WithCancelCause(context.WithoutCancel(ctx))
	defer stop(nil)
	defer context.AfterFunc(o.try, func() { stop(context.Cause(o.try)) })()
	return f(dispatch.Shield(inner))
}

// DropUndos declares the effects of a [Workflow] so far final: a later error or cancel does not send their undos ([Undo]). A loop
// calls it at the end of each round, so that a cancel takes back only the present round. It covers all branches, and the undos
// from before a tail call. It sends each [Finally] among them, and returns when those have ended. A step whose success the code has not
// got keeps its undo.
func DropUndos(ctx context.Context) error {
	o, err := stepOrigin(ctx, "DropUndos")
	if err != nil {
		return err
	}
	run := o.try.Run()
	if run == nil {
		return misuse(ErrBadMethod, errors.New("only a workflow can drop its undos. In a method, return a value, which drops them, and do the remaining work in a tell"))
	}
	err = run.DropUndos()
	run.LeaveIfResting()
	return o.app.placed(err)
}
