package flow

import (
	"encoding/json"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/repair"
)

// This file records the plan of a resume (package repair).

// planFor returns the plan of an act that is never refused.
func (p *Pending) planFor(verb repair.Verb) *repair.Plan {
	plan, _ := repair.Decide(p.Facts(), repair.Act{Verb: verb})
	return plan
}

// StayAtResume returns the entries that an operator's resume does not renew.
func (p *Pending) StayAtResume() []engine.ID { return p.planFor(repair.Resume).Stay }

// StayOnRelease returns the entries of a parked invocation that neither a new release nor a settlement renews.
func (p *Pending) StayOnRelease() []engine.ID {
	stay := p.planFor(repair.Release).Stay
	if p.HoldsActor() {
		return p.stayOfHeld(stay)
	}
	return stay
}

// longRun is the number of entries from which the trail of a run is decoded without the engine's mutex.
const longRun = 256

// FactsOfLongRun returns the record of such a run if it is stopped and in memory, and otherwise nil.
func (f *Flow) FactsOfLongRun(id engine.ID) *repair.Record {
	if p := f.Requests[id]; p != nil && p.awaitsOperator() && len(p.Keeps) >= longRun {
		return p.Facts()
	}
	return nil
}

// WriteResume plans an operator's resume with a decision, which may be empty, and adds the plan's notes to the record of that resume.
// Decoded is an earlier result of FactsOfLongRun.
func (f *Flow) WriteResume(w *record.Encoder, p *Pending, a engine.Acceptance, decoded *repair.Record) (*repair.Plan, error) {
	if a == engine.AcceptLoss {
		if err := f.writeLoss(w, p); err != nil {
			return nil, err
		}
		a = p.acceptance()
	}
	if note, is := p.noteOfAcceptedDoubt(); is && a == engine.AcceptRecorded {
		f.writeNotes(w, p, engine.Result{ID: note})
		return &repair.Plan{Record: p.Facts(), Stay: p.AllEntries()}, nil // a repetition could return the value of what the operator has undone
	}
	if err := f.writeAcceptance(w, p, a); err != nil {
		return nil, err
	}
	facts := p.Facts()
	if a == engine.AcceptWrites {
		return &repair.Plan{Record: facts, Stay: p.AllEntries()}, nil
	}
	facts.Reuse(decoded)
	facts.HasPatientHost = slices.ContainsFunc(f.Placement.Hosts[p.Request.Actor.Type], func(o Hosting) bool { return !o.Opaque })
	plan, err := repair.Decide(facts, repair.Act{Verb: repair.Resume, Accept: a})
	if err != nil {
		return nil, err
	}
	if tried := p.TriedReleases(); plan.Accepted != nil && len(tried) > 1 { // the differences are those of the last release, which must get the run again
		w.Progress(record.OpWorkflow, TriedRelease{Version: tried[len(tried)-1].Version}.op(p.Request.ID))
	}
	if page, ok := plan.CutPage(f.Now()); ok {
		f.writeNotes(w, p, page)
	}
	f.writeNotes(w, p, plan.Notes...)
	return plan, nil
}

// WriteResumeOfCaller is WriteResume for a run whose parked callee an operator has resumed. An earlier acceptance still holds.
func (f *Flow) WriteResumeOfCaller(w *record.Encoder, p *Pending) *repair.Plan {
	plan := p.planFor(repair.Resume)
	f.writeNotes(w, p, plan.Notes...)
	return plan
}

func (f *Flow) writeNotes(w *record.Encoder, p *Pending, notes ...engine.Result) {
	for _, note := range notes {
		w.Progress(record.OpWorkflow, record.NoteOp(p.Request.ID, &note, f.Now()))
	}
}

// KeepsError reports whether the note repair.RenewedOnly of a join leaves a delegate out.
func (p *Pending) KeepsError(join engine.ID, delegate string) bool {
	var names []string
	k := p.KeptOf(repair.RenewedOnly(join))
	return k != nil && json.Unmarshal(k.Outcome.Value, &names) == nil && !slices.Contains(names, delegate)
}
