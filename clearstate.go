package pawl

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/worker/live"
)

var errWorkflowHasNoState = errors.New("ClearState is for actors, and a workflow has no state: use Keep to limit how long an ended run stays")

// ClearState deletes every [Value], [Map] and [Log] of the current actor, so that its state is that of a new actor.
// Like any write, the deletion is visible at once and is recorded when the method succeeds. It panics in an action or a
// read-only method.
//
// The positions of a Log start again at 1, and its followers get an [UpdateGap]. Ordinary (in-memory) fields,
// reminders, subscriptions and queued requests stay. So do stored keys for which the struct has no field.
func ClearState(ctx context.Context) {
	inst := State(ctx).inst
	if inst.t.isWorkflow() {
		panic(misuse(ErrBadMethod, errWorkflowHasNoState))
	}
	inst.change(ctx, wholeState{})
	for n := range inst.t.fields {
		inst.at(n).(interface{ drop() }).drop()
	}
}

// wholeState names all durable fields of an actor in error messages.
type wholeState struct{}

func (wholeState) String() string { return "the state" }

func (c *mapField) drop() { c.changed().Clear() }

// drop also removes the bounds, so that the next entry begins another log.
func (c *logField) drop() {
	c.mapField.drop()
	*c.changedHead() = live.Head{}
}
