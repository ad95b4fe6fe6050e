package dispatch

import (
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/engine"
)

// WaitUndos returns when the run of a workflow has ended, and so have its undos and those of its children. It returns ErrParked
// if the run is parked, and if nothing is left but parked undos.
func (c *Component) WaitUndos(ctx context.Context, run engine.Actor) error {
	id := c.Session().Origin().RunID(run)
	for awaited := id; ; {
		if _, err := c.Await(ctx, awaited); err != nil && !errors.Is(err, engine.ErrNotFound) {
			return err
		}
		in, err := c.Session().Operator().Invocation(ctx, id)
		switch {
		case err != nil:
		case in.Status == engine.StatusParked && in.GivenUp:
			err = parkedError("the run "+run.String(), &in)
		case in.Status.Over() || in.Status == engine.StatusParked:
			awaited, err = c.nextUndo(ctx, in.OpenUndos)
		default:
			awaited = id
		}
		if err != nil || awaited.IsZero() {
			return err
		}
	}
}

// nextUndo returns the first of some undos that is not parked, or zero if there are none.
func (c *Component) nextUndo(ctx context.Context, open []engine.ID) (none engine.ID, parked error) {
	for _, id := range open {
		in, err := c.Session().Operator().Invocation(ctx, id)
		if err != nil && !errors.Is(err, engine.ErrNotFound) {
			return none, err
		}
		if in.Status != engine.StatusParked {
			return id, nil
		}
		parked = parkedError(fmt.Sprintf("the undo %v", in.Request.Actor), &in)
	}
	return none, parked
}

func parkedError(what string, in *engine.Info) error {
	return &engine.Error{Code: engine.ErrParked, Invocation: in.Request.ID.String(), Err: fmt.Errorf("%s waits for an operator: %s", what, in.Why)}
}
