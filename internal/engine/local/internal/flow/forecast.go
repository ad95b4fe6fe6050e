package flow

import (
	"cmp"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/repair"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// A plan lists all that happens again, also what the run itself repeats once it continues: its renewed steps, the steps within renewed calls
// and delegates, and the steps before its clean-ups. This file reads those from copies of the rows, as the act leaves them.

// forecaster keeps the first error of its reads.
type forecaster struct {
	*rowReader
	redone  map[engine.ID]*Redo // the children whose rows the redo changes
	rejoins bool                // see rejoin.go
	err     error
}

// forecastResume returns the plan of a resume. For a run that has not stopped, that is what the run is about to repeat.
func forecastResume(run *Copy, reader *rowReader) (*Redo, error) {
	if run.indexKeeps(); run.Stopped() {
		plan := run.planFor(repair.Resume)
		run.addNotes(plan.Notes)
		run.renewAllBut(plan.Stay)
	}
	f := &forecaster{rowReader: reader, rejoins: run.Request.IsRun()}
	plan := engine.RedoPlan{ID: run.Request.ID.String(), Run: run.Request.Actor.String(), Steps: f.steps(run.Pending)}
	return &Redo{Copy: run, Plan: plan}, f.err
}

func (p *Pending) addNotes(notes []engine.Result) {
	for _, note := range notes {
		if p.keptAs(note.ID) == nil {
			p.replaceKeeps(append(slices.Clip(p.Keeps), Kept{ID: note.ID, Outcome: &note.Outcome, kind: keptRead}))
			p.indexKeeps()
		}
	}
}

func (p *Pending) renewAllBut(stay []engine.ID) {
	final := engine.SetOf(stay)
	p.renew(func(k *Kept) bool { return !final[k.ID] })
}

// completePlan adds the forecast to the plan of a redo and to those of its children.
func (x *Redo) completePlan(reader *rowReader) error {
	f := &forecaster{rowReader: reader, redone: map[engine.ID]*Redo{}, rejoins: true}
	for i, child := range x.Children {
		f.redone[child.Request.ID], f.err = child, cmp.Or(f.err, child.completePlan(reader))
		x.Plan.Children[i] = child.Plan
	}
	listed := map[[2]string]int{}
	for i, s := range x.Plan.Steps {
		listed[[2]string{s.Kind, s.Name}] = i
	}
	for _, s := range x.Decided.Record.Steps() {
		i, has := listed[[2]string{s.Kind.String(), s.Unique}]
		if !has {
			continue
		}
		d := &x.Plan.Steps[i]
		if x.Decided.Dropped[s.ID] || d.Fate == engine.RedoRepeat {
			d.Below = f.anew(x.Pending, s)
		}
		for _, id := range x.Decided.LostCalls[s.ID] {
			d.Below = append(d.Below, f.allStepsOf(id)...)
		}
	}
	row := x.Taken()
	changed, err := DecodeStored(row.Encode())
	if err != nil {
		return err
	}
	var ahead []engine.RedoStep
	if x.Ended && !x.Reopens() {
		_, ahead = f.renewal(changed)
	} else {
		ahead = f.steps(changed)
	}
	for _, s := range ahead {
		if i, has := listed[[2]string{s.Kind, s.Name}]; has {
			d := &x.Plan.Steps[i]
			if d.Below, d.Overtaken = append(d.Below, s.Below...), s.Overtaken; s.Fate == engine.RedoKeepsResult && d.Fate != engine.RedoAsks {
				d.Fate = s.Fate
			}
		} else if s.Fate != engine.RedoAsks && x.Stopped() { // the run asks when it comes there
			x.Plan.Steps = append(x.Plan.Steps, s)
		}
	}
	return f.err
}

func (f *forecaster) read(id engine.ID) *Copy {
	c, err := f.source.Read(id)
	if f.err = cmp.Or(f.err, err); c != nil {
		c.indexKeeps()
	}
	return c
}

// steps returns the forecast for a row whose entries are renewed already.
func (f *forecaster) steps(p *Pending) (list []engine.RedoStep) {
	p.indexKeeps()
	facts := p.factsIn(f.origin)
	goingBack := f.overCleanUps(facts)
	for _, s := range facts.StepsAndLoose() {
		d := engine.RedoStep{Name: s.Unique, Kind: s.Kind.String(), Fate: goingBack[s.Step]}
		switch k := p.KeptOf(s.ID); {
		case d.Fate == engine.RedoAsks:
			d.Choose = s.NameInQuestion()
		case d.Fate != "":
			d.Below = f.anew(p, s)
		case s.Kind == replay.Delegate && p.renews(s) && f.redone[s.ID] == nil:
			if child := f.read(s.ID); child != nil && child.Ended && !child.Succeeded {
				d.Fate, d.Below = f.renewal(child.Pending)
			}
		case k == nil:
		case (k.again || k.isFinal() && !p.Request.IsRun()) && k.Outcome.Failure.IsFor(engine.ReasonUndone): // a method repeats it without a renewal
			d.Fate, d.Below = engine.RedoWasUndone, f.anew(p, s)
		case k.again && k.kind == keptCall:
			f.call(&d, p.callFact(k.ID))
		case k.again:
			d.Fate = engine.RedoAgain
		case k.doubt && k.Outcome == nil:
			d.Fate, d.AtMostOnce = engine.RedoSameKey, k.isAtMostOnce()
		}
		if d.Fate != "" && s.HasName() {
			list = append(list, d)
		}
	}
	return list
}

// renews reports whether p resumes a delegate.
func (p *Pending) renews(delegate repair.Step) bool {
	failure, join := delegate.Failure()
	return failure != nil && join.Renewed && !p.KeepsError(join.ID, delegate.Unique)
}

// renewal returns the forecast for the last row of a failed delegate, which it changes.
func (f *forecaster) renewal(p *Pending) (engine.RedoFate, []engine.RedoStep) {
	f.err = cmp.Or(f.err, f.source.LearnCalls(p))
	undone, goesOn := p.rehearseRenewal(f.origin)
	if !goesOn { // the delegate keeps its error
		return engine.RedoKeepsResult, nil
	}
	p.renewAllBut(slices.DeleteFunc(p.Facts().FinalRefusals(), func(id engine.ID) bool { return undone[id] }))
	return engine.RedoGoesOn, f.steps(p)
}

// call completes the step of a call that is made again. Its fact may be nil.
func (f *forecaster) call(d *engine.RedoStep, x *keyFact) {
	var parked *Copy
	if x != nil && !x.parked.IsZero() {
		parked = f.read(x.parked)
	}
	switch {
	case x == nil:
		d.Fate = engine.RedoAgain
	case x.result != nil:
		d.Fate = engine.RedoKeepsResult
	case x.state == keySpent:
		d.Fate, d.Below = engine.RedoWasUndone, withNewKeys(x.below)
	case parked != nil && parked.mayRejoin() && f.rejoins:
		parked.renewAllBut(parked.planFor(repair.Rejoin).Stay)
		ahead := slices.DeleteFunc(slices.Clone(parked.ownKeys()), func(x keyFact) bool { return !x.inherited || parked.keptAs(x.key) != nil })
		d.Fate, d.Below = engine.RedoGoesOn, append(f.steps(parked.Pending), f.repeated(ahead)...)
		d.Overtaken = parked.passedOnRecord() == engine.Overtaken
	case x.entry().Stands():
		d.Fate, d.Below = engine.RedoSameKey, f.repeated(x.below)
	default:
		d.Fate, d.Below = engine.RedoAgain, f.repeated(x.below)
	}
}

// repeated returns the forecast for the facts that a repetition inherits.
func (f *forecaster) repeated(facts []keyFact) (list []engine.RedoStep) {
	for i := range facts {
		x := &facts[i]
		d := x.inPlan(engine.RedoAgain)
		if x.call {
			f.call(&d, x)
		} else if x.state == keyStands {
			d.Fate, d.AtMostOnce = engine.RedoSameKey, x.atMostOnce
		}
		if d.Name != "" {
			list = append(list, d)
		}
	}
	return list
}

func (x *keyFact) inPlan(fate engine.RedoFate) engine.RedoStep {
	if x.call {
		return engine.RedoStep{Name: x.name, Kind: replay.Call.String(), Fate: fate}
	}
	return engine.RedoStep{Name: x.name, Kind: replay.Action.String(), Fate: fate}
}

// anew lists the recorded steps of a call or a delegate that will run again from its start, with new keys.
func (f *forecaster) anew(p *Pending, s repair.Step) []engine.RedoStep {
	if x := p.callFact(s.ID); s.Kind == replay.Call && x != nil {
		return withNewKeys(x.below)
	}
	if s.Kind != replay.Delegate {
		return nil
	}
	return f.allStepsOf(s.ID)
}

func (f *forecaster) allStepsOf(id engine.ID) (list []engine.RedoStep) {
	child := f.read(id)
	if child == nil {
		return nil
	}
	for _, s := range child.factsIn(f.origin).Steps() {
		if s.Kind <= replay.Delegate {
			list = append(list, engine.RedoStep{Name: s.Unique, Kind: s.Kind.String(), Fate: engine.RedoRepeat, Below: f.anew(child.Pending, s)})
		}
	}
	return list
}

func withNewKeys(facts []keyFact) (list []engine.RedoStep) {
	for i := range facts {
		if d := facts[i].inPlan(engine.RedoAgain); d.Name != "" {
			d.Below = withNewKeys(facts[i].below)
			list = append(list, d)
		}
	}
	return list
}

// overCleanUps returns the fates of the steps over which a run goes back if its code continues before its last clean-ups (replay.Run.GoBack).
func (f *forecaster) overCleanUps(facts *repair.Record) map[*replay.Step]engine.RedoFate {
	trail, entries := facts.Trail(), map[*replay.Step]rewind.Entry{}
	if !trail.HasCleanedUp() {
		return nil
	}
	for _, s := range facts.Steps() {
		e := facts.EntryOf(s)
		if s.IsDoneDelegate() {
			var err error
			e.Below, err = repair.EntriesBelow(s, f)
			f.err = cmp.Or(f.err, err)
		} else if s.Kind == replay.Delegate && !e.CleanUp || s.Freed() {
			e.State = rewind.NoEffect
		}
		entries[s.Step] = e
	}
	trail.Describe = func(s *replay.Step) rewind.Entry { return entries[s] }
	return trail.FatesAfterCleanUp()
}
