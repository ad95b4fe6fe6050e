package flow

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// Step is a step of a run's trail, with what the engine keeps of it.
type Step struct {
	replay.Recorded
	// ID is that of the step's newest try.
	ID engine.ID
	// Kept is nil if nothing is on record yet, as for an open question, and for a delegate, whose result is in the answer of its join.
	Kept *Kept
}

// Steps returns the steps of p's trail, in the order of their beginnings.
func (p *Pending) Steps(origin engine.Origin, trail *replay.Run) []Step {
	p.indexKeeps()
	recorded := trail.Steps()
	list := make([]Step, len(recorded))
	for i, s := range recorded {
		list[i] = p.stepOf(origin, s)
	}
	return list
}

func (p *Pending) stepOf(origin engine.Origin, recorded replay.Recorded) Step {
	s := Step{Recorded: recorded, ID: recorded.FirstID(origin, p.Request)}
	if s.Kept = p.keptAs(s.ID); s.Kept != nil {
		s.ID = s.Kept.ID
	}
	return s
}

// indexKeeps indexes the entries of a row that was just decoded.
func (p *Pending) indexKeeps() {
	if p.index == nil {
		p.reindex(0)
	}
}
