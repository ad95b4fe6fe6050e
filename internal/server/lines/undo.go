package lines

import (
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Undo is the member undo. For an undo function, the target has only the function's name and engine.UndoMethod.
type Undo struct {
	Target
	Finally bool `json:"finally,omitempty"`
}

func (m *Message) undo() (*dispatch.Call, error) {
	if m.Undo == nil {
		return nil, nil
	}
	call, err := m.Undo.call()
	call.Finally = m.Undo.Finally
	return &call, err
}

// describeUndone adds the result of the step that an undo function takes back to the message that begins its run.
func describeUndone(m *Message, r *engine.Request) (err error) {
	if r.Method != engine.UndoMethod {
		return nil
	}
	if r.Undo == nil {
		return errorf(engine.ErrBadMethod, "the undo function %s runs only as the undo of a step", r.Actor.Type)
	}
	m.Value, err = inline("the result", r.Undo.Result)
	return err
}

func waitForUndos(ctx context.Context, c *dispatch.Worker, run *runName) (any, error) {
	return nil, c.WaitUndos(ctx, engine.Actor{Type: run.Workflow, ID: run.ID})
}
