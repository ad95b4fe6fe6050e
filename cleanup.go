package pawl

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// CleanUp runs f even if the workflow or method was canceled or is past its deadline. You need it because canceled
// code, and the code that it calls, can otherwise start no action:
//
//	defer pawl.CleanUp(ctx, func(ctx context.Context) error {
//		_, err := pawl.ActOn(ctx, "delete", cloud.Delete, server)
//		return err
//	})
//
// To release a lock or a server, prefer [Finally], because a deferred function also runs after a bug and before a
// retry. Deferred functions also run when a waiting run leaves memory, but CleanUp does not call f then.
//
// The actions, calls, sleeps, waits and children of f ignore cancellations and deadlines. Only a forced cancellation
// stops f, so give its waits a timeout. The context of f has the values of ctx, and ends only with the attempt. The
// protection does not cover a wait or a child that started outside of f, or the children of a method.
//
// CleanUp returns the error of f. Pawl also lists each failed step of f in `pawl problems`.
func CleanUp(ctx context.Context, f func(context.Context) error) error {
	o, err := stepOrigin(context.WithoutCancel(ctx), "CleanUp")
	if err != nil {
		return err
	}
	if err := canceledBranch(ctx, o.run()); err != nil && !o.run().CleansUpCanceledBranch() {
		return err
	}
	if err := o.attempt.Check(); err != nil {
		return err
	}
	inner, stop := context.WithCancelCause(context.WithoutCancel(ctx))
	defer stop(nil)
	defer context.AfterFunc(o.attempt, func() { stop(context.Cause(o.attempt)) })()
	return f(dispatch.Shield(inner))
}

// DropUndos makes the steps of a [Workflow] so far permanent: a later error or cancellation does not run their undos
// ([Undo]). For example, a monthly billing loop calls it after each month, so that a cancellation refunds only the
// current month.
//
// It covers all branches, and the undos from before a tail call. It runs each [Finally] among them, and returns when
// those have ended. A step keeps its undo if your code has not received its successful result.
func DropUndos(ctx context.Context) error {
	o, err := stepOrigin(ctx, "DropUndos")
	if err != nil {
		return err
	}
	run := o.attempt.Run()
	if run == nil {
		return misuse.New(ErrBadMethod, errors.New("only a workflow can drop its undos. A method drops its undos when it returns a value, "+
			"so return here, and send the remaining work to another method with pawl.Tell"))
	}
	err = run.DropUndos()
	run.LeaveIfResting()
	return o.app.placed(err)
}
