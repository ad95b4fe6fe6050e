package dispatch

import (
	"context"
	"errors"
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// This file serves the deprecated functions of package pawl, and the data of the first release.

// keyID returns the id of a request with an idempotency key.
//
// The first release derived the id from the key alone. Its data have the origin 0, and while
// they keep such an invocation for the same actor, the key leads to it. After a tail call the
// first actor is not known here: the engine then compares the requests, and refuses another one.
func (c *Component) keyID(ctx context.Context, to engine.Actor, key string) (engine.ID, error) {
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

// takeHeld removes and returns the held tells, except those that were made with [Call.WithOutcome].
func (attempt *Attempt) takeHeld() (early []*engine.Request) {
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	attempt.mu.held = slices.DeleteFunc(attempt.mu.held, func(r *engine.Request) bool {
		if attempt.mu.last[r] {
			return false
		}
		early = append(early, r)
		return true
	})
	return early
}

// holdAgain puts back tells that could not be recorded.
func (attempt *Attempt) holdAgain(tells []*engine.Request) {
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	attempt.mu.held = append(tells, attempt.mu.held...)
}

// SyncWithTells is [Attempt.Sync], which also sends the held tells in the same record.
func (attempt *Attempt) SyncWithTells(ctx context.Context) error { return attempt.sync(ctx, true) }

// sendWithHeld sends a tell now, behind the held ones.
func (attempt *Attempt) sendWithHeld(r *engine.Request) error {
	held := attempt.takeHeld()
	_, err := attempt.record(&engine.Effects{Requests: append(slices.Clip(held), r)})
	if err != nil {
		attempt.holdAgain(held)
	}
	return about(err, r)
}

// awaitCommitted returns at once unless the actor's type is [Type.Strict]. It then returns
// when everything that the attempt can see is committed.
func (attempt *Attempt) awaitCommitted() error {
	if attempt.read || !attempt.e.actor.typ.Strict {
		return nil
	}
	if err := attempt.confirm(); err != nil {
		return err
	}
	return attempt.c.commit(attempt, attempt.c.session.Last())
}
