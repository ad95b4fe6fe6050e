package local

import (
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A worker in another process sends the result of an action with its next record.
func TestDropUndosSeesTheResultsOfItsOwnRecord(t *testing.T) {
	r := startLongRun(t)
	paid, open := engine.Derive("paid"), engine.Derive("open")
	for _, id := range []engine.ID{paid, open} {
		r.record(engine.Progress{Results: []engine.Result{{ID: id, Name: "charge", Next: r.e.set.Now(), Doubt: true}}, Undo: undoOf(id, r.run.Actor)})
	}
	r.record(engine.Progress{Results: []engine.Result{{ID: paid, Name: "charge", Outcome: *value("ok")}}, DropUndos: &engine.DropUndos{}})
	r.e.mu.Lock()
	defer r.e.mu.Unlock()
	if undos := r.e.mu.flow.Requests[r.run.ID].Undos(); len(undos) != 1 || undos[0].Undo.Of != open {
		t.Errorf("the run has %d undos, want only that of the action without a result", len(undos))
	}
}
