package local

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// faultList has the engine's own faults by their cause. They appear in pawl problems, in pawl doctor and in the gauge
// pawl_engine_faults. They are only in memory, so the next engine must find them again.
type faultList struct {
	mu      sync.Mutex
	byCause map[string]report.Fault
}

// RaiseFault lists a fault until ClearFault. It replaces a fault with the same cause, and keeps the time of that one.
// A zero Since is the present time. The engine's mutex may be held.
func (e *Engine) RaiseFault(f report.Fault) {
	if f.Since.IsZero() {
		f.Since = e.set.Now()
	}
	if e.set.Shard.Count > 1 {
		f.Error = fmt.Sprintf("shard %d: %s", e.set.Shard.Index, f.Error)
	}
	e.faults.mu.Lock()
	defer e.faults.mu.Unlock()
	if earlier, ok := e.faults.byCause[f.Cause]; ok {
		f.Since = earlier.Since
	} else if e.faults.byCause == nil {
		e.faults.byCause = map[string]report.Fault{}
	}
	e.faults.byCause[f.Cause] = f
}

// ClearFault ends the fault with a cause, if there is one. The engine's mutex may be held.
func (e *Engine) ClearFault(cause string) {
	e.faults.mu.Lock()
	defer e.faults.mu.Unlock()
	delete(e.faults.byCause, cause)
}

func (e *Engine) listFaults() []report.Fault {
	e.faults.mu.Lock()
	defer e.faults.mu.Unlock()
	list := slices.Collect(maps.Values(e.faults.byCause))
	report.SortFaults(list)
	return list
}

// listCheckpointFault notes the result of a checkpoint. The leader reports a shelf that takes no write.
func (e *Engine) listCheckpointFault(err error) {
	const cause = "checkpoints_fail"
	if err == nil {
		e.ClearFault(cause)
	} else if e.saver.errShelf() == nil {
		e.RaiseFault(report.Fault{Cause: cause, Error: err.Error(), Remedy: "Calls are served, but the journal and the memory grow, and a restart takes longer or fails. " +
			"Fix the cause, such as a full disk; the engine retries by itself."})
	}
}

// problems returns the problems of a recent census, and the present faults.
func (e *Engine) problems() *report.Problems {
	p := *e.views.RecentProblems() // other callers share the original
	p.Faults = e.listFaults()
	return &p
}

func (e *Engine) examineFaults() (found []engine.Finding) {
	for _, f := range e.listFaults() {
		found = append(found, engine.Found(f.Cause, engine.Warning, "%s", f.Text()))
	}
	return found
}
