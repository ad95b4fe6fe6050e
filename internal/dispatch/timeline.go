package dispatch

import (
	"context"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
)

// Timeline returns the steps of the run of a workflow's actor, once the records that it shows are committed.
func (c *Component) Timeline(ctx context.Context, a engine.Actor) (report.Timeline, error) {
	s := c.Session()
	t, err := engine.Inquire[report.Timeline](ctx, engine.Answering(s), engine.Inquiry{Subject: engine.SubjectSteps, Invocation: s.Origin().RunID(a)})
	if errors.Is(err, engine.ErrNotFound) {
		err = &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf("there is no run %v, or it ended too long ago", a)}
	}
	if err != nil {
		return t, err
	}
	return t, s.Wait(ctx, s.Last())
}
