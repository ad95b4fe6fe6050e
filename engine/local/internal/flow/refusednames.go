package flow

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// A run may refuse the requests with a name (engine.Progress.Refuses). That outlasts its tail calls, and ends with its next question of that name.

// fieldRefused is the field of a row for each such name.
const fieldRefused = 49

func (p *Pending) refusedNames() []string {
	if p.owed == nil {
		return nil
	}
	return p.owed.refused
}

// Refuses reports whether p is a run that refuses the requests with a name.
func (p *Pending) Refuses(name string) bool { return slices.Contains(p.refusedNames(), name) }

// writeRefusal adds the op for engine.Progress.Refuses to a record.
func writeRefusal(w *record.Encoder, p *Pending, name string) error {
	if name == "" || p.Refuses(name) {
		return nil
	}
	if n := len(p.refusedNames()); n >= engine.OpenLimitOfRun {
		return &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf("the run refuses the requests with %d names, which is the limit", n)}
	}
	w.GuardEditions()
	w.Progress(record.OpWorkflow, &record.ProgressOp{Invocation: p.Request.ID, Name: name, Workflow: record.Refuses})
	return nil
}

// refuse applies that op. The row is touched already, as for acceptAgain.
func (f *Flow) refuse(p *Pending, name string) {
	p.addRefused(name)
	f.addChore(ledger.Chore{Kind: ledger.NameRefused, Slot: ledger.Slot{Actor: p.Request.Actor, Name: name}})
}

func (p *Pending) addRefused(name string) {
	names := append(slices.Clip(p.refusedNames()), name)
	p.owing().refused = names
}

// acceptAgain is called for each new question.
func (p *Pending) acceptAgain(name string) {
	if p.Refuses(name) {
		names := slices.DeleteFunc(slices.Clone(p.refusedNames()), func(x string) bool { return x == name })
		p.owing().refused = names
	}
}
