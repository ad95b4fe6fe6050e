package dispatch

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// An action reads as a client does. Its read is no step and leaves no record, since a replay skips the action's code. The action may show
// the result to the outside at once, so the read waits until the state that it has seen is committed. A read-only method runs on a copy
// of the recorded state and needs no turn, so the action may also read its own actor, or one that waits for it.

// ErrNotReadOnly is the error of ReadInAction for a method that no worker has as a read-only one.
var ErrNotReadOnly = errors.New("the method is not read-only")

// ReadInAction is Read for the code of an action.
func (c *Worker) ReadInAction(ctx context.Context, call Call) (*engine.Outcome, error) {
	o, err := c.Read(withoutAttempt{ctx}, call)
	if errors.Is(err, engine.ErrNoMethod) {
		return nil, ErrNotReadOnly
	}
	return o, err
}

// withoutAttempt is a context for which From returns nil.
type withoutAttempt struct{ context.Context }

func (c withoutAttempt) Value(key any) any {
	if key == (attemptKey{}) {
		return nil
	}
	return c.Context.Value(key)
}
