package instance

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/pawltype"
)

// ClearState implements pawl.ClearState.
func ClearState(ctx context.Context) {
	inst := RawOf(ctx).inst
	if inst.t.IsWorkflow {
		panic(misuse.New(pawltype.ErrBadMethod, errWorkflowHasNoState))
	}
	inst.change(ctx, wholeState{})
	for n := range inst.t.Fields {
		inst.at(n).drop()
	}
}

var errWorkflowHasNoState = errors.New("ClearState is for actors, and a workflow has no state: use Keep to limit how long an ended run stays")

// wholeState names all durable fields of an actor in error messages.
type wholeState struct{}

func (wholeState) String() string { return "the state" }
