package pawl

import (
	"context"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// Remind sets a reminder of an actor.
//
// Deprecated: Use [Schedule].
func Remind[A, In, Out any](
	ctx context.Context, to Ref[A], name string, m func(A, context.Context, In) (Out, error), in In, w When,
) error {
	return Schedule(ctx, to, name, m, in, anew{w})
}

// anew is a schedule that replaces an equal one too, whose next firing Schedule would keep.
type anew struct{ When }

func (w anew) schedule(r *engine.Reminder) error {
	err := w.When.schedule(r)
	r.Declared = 0
	return err
}

// Immediately sends a tell of a method now, behind the tells that the method has made before. A
// retry of the method sends it again, unless it has [Once].
//
// Deprecated: Use [Go] with the context of [Detach].
func Immediately() TellOption {
	return callFunc(func(c dispatch.Call) dispatch.Call { c.Detached = true; return c })
}

// Checked has no effect.
func Checked() TypeOption { return typeFunc(func(*registration) {}) }

// ParkOnPanic has no effect.
func ParkOnPanic() TypeOption { return typeFunc(func(*registration) {}) }
