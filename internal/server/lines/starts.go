package lines

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// beginBegan begins the step with which a run asks whether its start has begun a run.
func (w *workflowRun) beginBegan(ctx context.Context, m *Message) (later, error) {
	step, err := w.starts[m.Start].Began()
	if err != nil {
		return nil, err
	}
	return w.awaitOutcome(ctx, m, step), nil
}

// idOfHandle parses the id in a status or a stop, and returns ErrNotFound if a later run than that of the token has this id.
func idOfHandle(ctx context.Context, c *dispatch.Worker, text string, token dispatch.Handle) (engine.ID, error) {
	id, err := engine.ParseID(text)
	if err != nil {
		return id, &engine.Error{Code: engine.ErrNotFound, Err: err}
	}
	return id, c.CheckHandle(ctx, id, token)
}
