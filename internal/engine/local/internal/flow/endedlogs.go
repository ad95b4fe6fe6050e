package flow

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// EndedLogs lists the actors whose engine.RunLog a record deletes, since it frees the ids of their runs.
type EndedLogs []engine.Actor

var deletesRunLog = []engine.Write{
	{Op: engine.Delete, Key: engine.Key{Field: engine.RunLog}},
	{Op: engine.Clear, Key: engine.Key{Field: engine.RunLog, InMap: true}},
}

// Write adds the deletions to a record.
func (x EndedLogs) Write(w *record.Encoder) {
	for _, a := range x {
		w.Writes(engine.ID{}, a, deletesRunLog)
	}
}

// Apply applies the ops that Write has written.
func (x EndedLogs) Apply(f *Flow, at engine.Position) {
	for _, a := range x {
		f.Edits.Add(a, at)
		f.Write(f.Entry(a), deletesRunLog)
	}
}
