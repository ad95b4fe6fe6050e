package dispatch

import (
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/engine"
)

// Timeline returns the report engine.SubjectSteps for the run of a workflow's actor, once the records that it shows are committed.
func Timeline[T any](ctx context.Context, c *Component, a engine.Actor) (T, error) {
	s := c.Session()
	t, err := engine.Inquire[T](ctx, engine.Answering(s), engine.Inquiry{Subject: engine.SubjectSteps, Invocation: s.Origin().RunID(a)})
	if errors.Is(err, engine.ErrNotFound) {
		err = &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf("there is no run %v, or it ended too long ago", a)}
	}
	if err != nil {
		return t, err
	}
	return t, s.Wait(ctx, s.Last())
}
