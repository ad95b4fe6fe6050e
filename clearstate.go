package pawl

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/live"
)

var errWorkflowHasNoState = errors.New("ClearState is for actors, and a workflow has no state: use Keep to limit how long an ended run stays")

// ClearState removes each [Value], [Map] and [Log] of the actor whose method ctx belongs to, so that the actor's state is that
// of a new actor. Like any write, the removal is visible at once, is recorded when the method succeeds, and panics in an
// action or in a read-only method.
//
// The positions of a Log begin again at 1, and its followers get an [UpdateGap]. Plain fields, reminders, subscriptions and
// waiting requests stay, and so do stored keys for which the struct has no field.
func ClearState(ctx context.Context) {
	inst := State(ctx).inst
	if inst.t.isWorkflow() {
		panic(misuse(ErrBadMethod, errWorkflowHasNoState))
	}
	inst.change(ctx, wholeState{})
	for n := range inst.t.cells {
		inst.at(n).(interface{ drop() }).drop()
	}
}

// wholeState names all cells of an actor in error messages.
type wholeState struct{}

func (wholeState) String() string { return "the state" }

func (c *mapCell) drop() { c.changed().Clear() }

// drop also removes the bounds, so that the next entry begins another log.
func (c *logCell) drop() {
	c.mapCell.drop()
	*c.changedHead() = live.Head{}
}
