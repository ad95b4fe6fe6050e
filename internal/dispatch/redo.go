package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// undoPatience is the time for which an attempt waits for the undos of a redo. Then it asks for a retry, whose cause operators see.
const undoPatience = 5 * time.Second

// awaitUndos returns an error while an undo is open whose effect a redone run will repeat. A late refund could otherwise
// take back the new charge. The run may be nil.
func (r *Run) awaitUndos() (err error) {
	if r == nil || r.replay.AwaitedUndos() == nil || r.attempt.Canceled() != nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(r.attempt, undoPatience)
	defer cancel()
	r.c.idly(r.attempt.e.actor, func() {
		for _, id := range r.replay.AwaitedUndos() {
			if err = r.awaitUndo(ctx, id); err != nil {
				return
			}
		}
	})
	if err == nil {
		r.c.mu.Lock()
		defer r.c.mu.Unlock()
		r.replay.AwaitUndo(engine.ID{})
	}
	return err
}

func (r *Run) awaitUndo(ctx context.Context, id engine.ID) error {
	_, _ = r.c.Await(ctx, id) // a parked undo has an outcome too, so the status decides
	in, err := r.c.session.Operator().Invocation(r.attempt, id)
	if errors.Is(err, engine.ErrNotFound) || err == nil && in.Status.Over() {
		return nil
	}
	return cmp.Or(err, fmt.Errorf("the redo waits for the undo %v, which is %s", id, in.Status))
}
