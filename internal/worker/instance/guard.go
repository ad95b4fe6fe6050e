package instance

import (
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/pawltype"
)

// ActionKey is the key under which the context of an action's attempt has its [Action].
type ActionKey struct{}

// Action is an attempt of an action. Its code may read durable fields, but not change them.
type Action interface {
	// Instance returns the actor whose method has begun the action.
	Instance() dispatch.Instance
	// RefuseChange returns the error for a change of state.
	RefuseChange(state fmt.Stringer) error
	// Preview shows text to the followers of a log.
	Preview(log, text string)
}

// actionOf returns the action to which ctx belongs, or nil.
func actionOf(ctx context.Context) Action {
	a, _ := ctx.Value(ActionKey{}).(Action)
	return a
}

// enter returns the attempt to which ctx belongs. It panics with the caller's file and line
// unless that is a running method of this actor.
func (i *Instance) enter(ctx context.Context, what fmt.Stringer) *dispatch.Attempt {
	attempt := dispatch.From(ctx)
	if attempt == nil {
		panic(misuse.New(pawltype.ErrNotInMethod, fmt.Errorf("use %v: %w", what, misuse.ErrNeedsMethod)))
	}
	if own, ok := attempt.Instance().(*Instance); !ok || own != i {
		panic(misuse.New(pawltype.ErrNotInMethod, fmt.Errorf("use %v of %v: the context is that of %v. "+
			"An actor can use only its own durable fields, so use pawl.Call to reach the other actor",
			what, i.t.actor(i.id), attempt.Self())))
	}
	if err := attempt.Check(); err != nil {
		panic(misuse.New(pawltype.ErrEnded, fmt.Errorf("use %v: %w", what, err)))
	}
	return attempt
}

// change is enter for writes.
func (i *Instance) change(ctx context.Context, what fmt.Stringer) {
	if attempt := i.enter(ctx, what); attempt.ReadOnly() {
		panic(readOnly(attempt, what))
	}
	if a := actionOf(ctx); a != nil {
		panic(a.RefuseChange(what))
	}
}

func readOnly(attempt *dispatch.Attempt, what fmt.Stringer) *pawltype.Error {
	e := misuse.New(pawltype.ErrReadOnly, fmt.Errorf("a read-only method cannot change %v: remove the write, or remove pawl.ReadOnly from the registration", what))
	e.Actor, e.Method = attempt.Self().String(), attempt.Method()
	return e
}

var errCopied = errors.New("this durable field is a copy, or its actor was not created by Pawl. " +
	"Call the actor with pawl.Call, and do not copy a pawl.Value, Map or Log. To call a method directly in a test, use pawltest.Context")
