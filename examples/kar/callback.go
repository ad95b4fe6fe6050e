package kar

import (
	"context"

	"github.com/pawl-go/pawl"
)

// Caller calls the Callee with the same id, which calls back.
type Caller struct{ note Note }

// Callee works for the Caller with the same id.
type Callee struct{ note Note }

// snippet: kar-callback

// Main passes on the number of its attempt, so that each line shows for which attempt it runs.
func (c *Caller) Main(ctx context.Context, _ pawl.None) (int, error) {
	attempt := pawl.Attempt(ctx)
	c.note(ctx, "Main begins attempt %d", attempt)
	return pawl.Call(ctx, pawl.Actor[*Callee](pawl.Self(ctx, c).ID), (*Callee).Task, attempt)
}

// Task calls back into the actor that waits for it.
func (c *Callee) Task(ctx context.Context, attempt int) (int, error) {
	c.note(ctx, "Task runs for attempt %d", attempt)
	return pawl.Call(ctx, pawl.Actor[*Caller](pawl.Self(ctx, c).ID), (*Caller).Callback, attempt)
}

// Callback runs while Main holds the actor.
func (c *Caller) Callback(ctx context.Context, attempt int) (int, error) {
	c.note(ctx, "Callback runs for attempt %d", attempt)
	return attempt, nil
}

// end of snippet

// BusyNote is the note of [Callee.Busy].
const BusyNote = "Busy holds the callee"

// Busy stands for other work, behind which a Task has to wait.
func (c *Callee) Busy(ctx context.Context, _ pawl.None) (pawl.None, error) {
	c.note(ctx, BusyNote)
	return pawl.None{}, nil
}

// RegisterCaller lets an application host callers.
func RegisterCaller(app *pawl.App, note Note) {
	pawl.RegisterFunc(app, func(string) *Caller { return &Caller{note} })
}

// RegisterCallee lets an application host callees.
func RegisterCallee(app *pawl.App, note Note) {
	pawl.RegisterFunc(app, func(string) *Callee { return &Callee{note} })
}
