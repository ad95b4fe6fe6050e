package v1

import (
	"cmp"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// stage orders a command that ends many invocations. The end of an invocation frees a place, a permit or an actor, so the invocations that
// wait for those must have ended before. A stage begins when all acts of the earlier stages have returned.
type stage uint8

const (
	stageLimited      stage = iota // waits under a limit or in a schedule, and its end wakes no parent
	stageLimitedChild              // its parent may end with it, and free a place
	stageQueued                    // has not begun, and may have a place
	stageBegun                     // also a callee, which ends with its caller
	stages
)

func (b *bulk) stageOf(info *engine.Info) stage {
	switch r := info.Request; {
	case !b.inStages || info.Status != engine.StatusQueued || r.Nested() && !r.IsRun():
		return stageBegun
	case info.Limit == "":
		return stageQueued
	case r.Delegation != nil || r.Nested():
		return stageLimitedChild
	}
	return stageLimited
}

// sortByStage orders the list of a dry run for a client that sends the ids in several requests.
func sortByStage(list []ActedOn) {
	slices.SortStableFunc(list, func(a, b ActedOn) int { return cmp.Compare(a.stage, b.stage) })
}
