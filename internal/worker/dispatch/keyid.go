package dispatch

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// keyID returns the id of a request with an idempotency key.
//
// The first release derived the id from the key alone. Its data have the origin 0, and while
// they keep such an invocation for the same actor, the key leads to it. After a tail call the
// first actor is not known here: the engine then compares the requests, and refuses another one.
func (c *Worker) keyID(ctx context.Context, to engine.Actor, key string) (engine.ID, error) {
	origin := c.session.Origin()
	id := origin.KeyID(to, key)
	if origin != 0 {
		return id, nil
	}
	former, op := origin.Derive("key", key), c.session.Operator()
	in, err := op.Invocation(ctx, former)
	switch {
	case errors.Is(err, engine.ErrNotFound), err == nil && in.Request.Step == 1 && in.Request.Actor != to:
		return id, nil
	case err != nil:
		return id, err
	}
	if _, err := op.Invocation(ctx, id); !errors.Is(err, engine.ErrNotFound) {
		return id, err // a later release has already taken the request
	}
	return former, nil
}
