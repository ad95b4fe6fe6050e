package flow

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Step is a step of a run's trail, with what the engine keeps of it.
type Step struct {
	replay.Recorded
	// ID is that of the step's newest attempt.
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

// looseSteps returns the steps that keep their records after a redo, and to which the code has not come again.
func (p *Pending) looseSteps(origin engine.Origin, trail *replay.Run) (list []Step) {
	for _, s := range trail.Loose() {
		list = append(list, p.stepOf(origin, replay.Recorded{Step: s}))
	}
	return list
}

func (p *Pending) stepsAndLoose(origin engine.Origin, trail *replay.Run) []Step {
	return append(p.Steps(origin, trail), p.looseSteps(origin, trail)...)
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

// Save copies a run for a rehearsal, and changes nothing. The result does the longer part of the work, and needs no mutex. With
// asResumed, a stopped run is saved as a resume would leave it.
func (f *Flow) Save(p *Pending, asResumed bool) func(engine.Origin) *engine.SavedRun {
	r := p.Request
	s := &engine.SavedRun{
		Format: engine.SavedRunFormat, Workflow: r.Actor.Type, ID: []byte(r.Actor.ID), Parked: p.Status == Parked || p.Status == Failed,
		Step: r.Step, Generation: r.Generation, Payload: r.Payload, Created: r.Created, NotBefore: r.NotBefore, Labels: []byte(r.Labels), Undo: r.Undo,
		Attempts: p.Attempts, Rests: p.rests, Undos: len(p.Undos()) > 0, Release: r.Release, Releases: f.Releases.Hosting(r.Actor.Type),
		Cut: p.wasCut(),
	}
	if p.Status != Failed { // its cancel and its deadline have ended with it
		s.Mark = f.CancelOf(p)
	}
	run := f.CopyOf(p)
	return func(origin engine.Origin) *engine.SavedRun {
		if s.Origin = origin; s.Parked && asResumed {
			run.indexKeeps()
			run.renewAllBut(run.StayAtResume())
		}
		s.Made = run.made()
		for _, k := range run.Keeps {
			if k.kind == keptCall && k.Outcome != nil && !k.again && !run.stopsAt(&k) {
				s.Calls = append(s.Calls, engine.Made{ID: k.ID, Result: k.Outcome})
			}
		}
		return s
	}
}

// stopsAt reports whether the run is parked at a call, and its code does not get the error. A rehearsal takes that call for open, since the
// rehearsed code is not at fault, and may even bring the missing declaration.
func (p *Pending) stopsAt(call *Kept) bool {
	if !replay.StopsRun(call.Outcome.Failure) {
		return false
	}
	_, isSeen := p.Trail().Refusals()[call.ID]
	return !isSeen
}
