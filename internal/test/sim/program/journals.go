package program

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
)

// journals counts the journals of a run: the first one, and one for each restore.
type journals struct{ restored, aged int }

// cyclesAhead is the distance between the first positions of a journal and those of the next one.
const cyclesAhead = 4

// ageJournal moves a new journal ahead of those that its backups will be restored into, as in production.
func (w *world) ageJournal(eng engine.Engine) error {
	coming := w.p.restores() - w.journals.restored
	if coming <= 0 || w.journals.aged > w.journals.restored {
		return nil
	}
	w.journals.aged++
	return sim.SkipCycles(eng, coming*cyclesAhead)
}

func (p *Program) restores() (n int) {
	for _, f := range p.Failures {
		if f.Trouble == Restore {
			n++
		}
	}
	for _, m := range p.Moments {
		if m.Trouble == Restore {
			n++
		}
	}
	return n
}

// ageWorkflows lets the workflows of some programs be in their second era, in which no run has the generation 0.
func (w *world) ageWorkflows(eng engine.Engine) (err error) {
	for _, t := range w.p.Types {
		if t.Workflow && w.p.Pages && !w.p.Calm && err == nil {
			err = sim.SkipFirstEra(eng, t.Name)
		}
	}
	return err
}
