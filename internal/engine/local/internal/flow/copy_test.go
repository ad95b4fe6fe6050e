package flow

import (
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A timeline is read from a copy without the engine's mutex, while the run opens further joins.
func TestCopyOfARunHasItsOwnJoins(t *testing.T) {
	first, second := engine.ID{Lo: 1}, engine.ID{Lo: 2}
	run := &Pending{}
	run.addRunJoin(engine.Ask{ID: first})
	copied := new(Flow).CopyOf(run)
	run.addRunJoin(engine.Ask{ID: second})
	if copied.OpenAsk(first) == nil || copied.OpenAsk(second) != nil {
		t.Errorf("the copy has %d open joins, want only the first", len(copied.runJoins()))
	}
}
