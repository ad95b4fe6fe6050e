package replay

import (
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// A run never continues as if it had not cleaned up. A bug or a retry unwinds the code through its clean-ups, which free its locks.
// If the code later comes to a new step before those clean-ups, the run goes back: it drops them, and repeats the steps that
// are declared rewind.Repeat in their places.

// cleanUpsAhead is undecided if the step may begin without regard to a clean-up. A crash may have come between a clean-up and its mark, so a
// run also goes back over unmarked clean-ups if it can. A canceled run begins no step, so its clean-ups are still right, and it only continues
// before them. An added step is proven first, and in a dry pass it is judged by the record as it is: code that does not fit must not change the record.
func (m *matcher) cleanUpsAhead() decision {
	if m.isEarly(m.kind, m.text) && !m.name.hasRecordFor(m.in) {
		return decision{}
	}
	isMarked := len(m.cleanUps) > 0 && lastOf(m.cleanUps).traits&unwound != 0
	isAhead := func(s *Step) bool {
		counts := isMarked || s.marks&waived == 0
		return !s.begin.done && s.stands() && counts
	}
	switch passesCleanUps := slices.ContainsFunc(m.cleanUps, isAhead) && !m.findsRecord(isMarked); {
	case !passesCleanUps && m.isOfCanceledRun:
		return decision{}
	case !passesCleanUps:
		return m.askBeforeCleanUp()
	case m.isOfCanceledRun:
		m.want(edit{op: leavesCleanUps})
		m.waiveCleanUps()
		return decision{}
	case m.isAddedBeforeCleanUps() && (m.isDry || m.needsProof(m.kind, m.text)):
		return decision{}
	}
	m.want(edit{op: leavesCleanUps})
	steps, plan := m.planOver(m.cleanUps)
	switch unknown, names := m.unknownCleanUp(steps, plan); {
	case unknown == nil:
		return m.goBackOver(steps[:plan.Begin], plan)
	case isMarked:
		return m.askAfterCleanUp(unknown, names)
	}
	return m.askBeforeCleanUp()
}

// askAfterCleanUp decides for a run that cannot go back by itself.
func (m *matcher) askAfterCleanUp(cleanUp *Step, names []string) decision {
	last := lastOf(m.cleanUps)
	c := &CleanedUp{CleanUp: cleanUp, Steps: names, next: m.inWords(), isDeclarable: m.mayDeclare(m.cleanUps)}
	if m.isDry && slices.ContainsFunc(m.steps, (*Step).IsNew) { // the pass judges an earlier step, at which the run will ask
		m.want(edit{op: postponesQuestion, question: c})
		m.waiveCleanUps()
		return decision{}
	}
	m.wantTraits(last, last.traits|asked)
	return stop(asksOperator, c)
}

func (a *arrival) inWords() string { return fmt.Sprintf("the %v %q", a.kind, a.text) }

// isAddedBeforeCleanUps reports whether the step has no record, while the replay has other records than the last clean-ups before it.
func (m *matcher) isAddedBeforeCleanUps() bool {
	next := m.Unreached()
	hasOtherRecords := next != nil && !slices.Contains(m.cleanUps, next)
	return (&Step{Kind: m.kind}).IsNamed() && hasOtherRecords && !m.name.hasRecordFor(m.in)
}

// waiveCleanUps moves the frontier before the last clean-ups.
func (m *matcher) waiveCleanUps() {
	for _, s := range m.cleanUps {
		m.wantMarks(s, waived)
	}
}

// findsRecord reports whether the step finds a record, or is one of the last clean-ups. If those are marked, the record must lie before
// them, and need no further work. A step that Pawl has refused has led to the clean-ups, also if a crash has lost their mark.
func (m *matcher) findsRecord(isMarked bool) bool {
	if m.name == nil {
		return false
	}
	records := m.name.records
	if i := slices.IndexFunc(records, func(s *Step) bool { return !s.begin.done && s.Input.Digest == m.in.Digest }); i >= 0 && m.kind <= Call {
		records = records[i : i+1] // Begin takes this record, and not that of a clean-up with the same name
	}
	return slices.ContainsFunc(records, func(s *Step) bool {
		if !s.mayGoTo(m.in) || m.runsAnew(s, m.in) && s.traits&cleansUp == 0 {
			return false
		}
		needsNoWork := (len(s.ends) > 0 || s.Kind > Call) && s.marks&spent == 0
		isDoneBefore := needsNoWork && s.begin.place < m.cleanUps[0].begin.place
		mayBeOpen := !isMarked && !s.isUnbegun
		return isDoneBefore || mayBeOpen || slices.Contains(m.cleanUps, s)
	})
}

// unknownCleanUp returns nil if a plan of package rewind says what the last clean-ups have taken back. Otherwise it returns the step at
// which going back stops, and the names that an operator has to decide on.
func (m *matcher) unknownCleanUp(steps []*Step, plan rewind.Plan) (_ *Step, names []string) {
	for i, s := range steps {
		name, x := s.NameInQuestion(), plan.Steps[i]
		switch hasQuestion := x.Unknown || names != nil; {
		case i >= plan.Begin && hasQuestion:
			if names == nil {
				names = []string{name}
			}
			return s, names
		case x.Fate == rewind.NewKey && s.Kind == Delegate && !x.Unknown: // the id of a child may be taken, so only a redo repeats it
			if s.traits&cleansUp == 0 {
				name = lastOf(m.cleanUps).CommonName()
			}
			return s, append(names, name)
		case x.Unknown && x.Fate == rewind.NewKey && s.Kind != Delegate:
			names = append(names, s.Numbered())
		case x.Unknown && !slices.Contains(names, name):
			names = append(names, name)
		}
	}
	return nil, nil
}

// goBackOver drops the last clean-ups, and repeats the earlier steps that the plan selects. Afterwards the run is good only for CutPage.
func (m *matcher) goBackOver(earlier []*Step, plan rewind.Plan) decision {
	for i, s := range earlier {
		if plan.Steps[i].Fate == rewind.NewKey {
			m.want(edit{op: repeats, step: s})
		}
	}
	for _, s := range m.cleanUps {
		fate := dropped | replaced
		if m.Describe(s).Chosen == rewind.Keep { // it happens at most once, so the next clean-up takes its record
			fate = loose
		}
		m.want(edit{op: drops, step: s, marks: fate})
	}
	return stop(goesBack, ErrAgain)
}

// mayDeclare reports whether the run would go back over some last clean-ups by itself if its code declared all steps. Only an operator repeats a
// delegate or decides on a past round, and the replay learns no declaration of a step that it has yet to reach.
func (r *Run) mayDeclare(cleanUps []*Step) bool {
	steps, plan := r.planOver(cleanUps)
	for i, x := range plan.Steps {
		s := steps[i]
		mayRunAgain := x.Unknown || x.Fate == rewind.NewKey || s.takesBack()
		isAsked := x.Unknown && i < plan.Begin
		ignoresDeclaration := x.Fate == rewind.NewKey || !s.begin.done
		if s.Kind == Delegate && mayRunAgain {
			return false
		}
		if isAsked && ignoresDeclaration {
			return false
		}
	}
	return true
}

// planOver returns the steps up to some last clean-ups, and the plan for them.
func (r *Run) planOver(cleanUps []*Step) ([]*Step, rewind.Plan) {
	earlier := slices.DeleteFunc(r.liveSteps(), func(s *Step) bool { return s.begin.place >= cleanUps[0].begin.place })
	steps := slices.Concat(earlier, cleanUps)
	entries := make([]rewind.Entry, len(steps))
	for i, s := range steps {
		entries[i] = r.Describe(s)
	}
	return steps, rewind.Rewind(entries, rewind.Cause{Reason: rewind.CleanedUp, From: len(earlier)})
}

// FatesAfterCleanUp returns the steps that GoBack would repeat or ask about. It follows HasCleanedUp.
func (r *Run) FatesAfterCleanUp() map[*Step]engine.RedoFate {
	if !slices.ContainsFunc(r.cleanUps, (*Step).stands) {
		return nil
	}
	steps, plan := r.planOver(r.cleanUps)
	fates := map[*Step]engine.RedoFate{}
	asks := false
	for i, x := range plan.Steps {
		switch s := steps[i]; {
		case x.Unknown, x.Fate == rewind.NewKey && s.Kind == Delegate:
			fates[s], asks = engine.RedoAsks, true
		case x.Fate == rewind.NewKey:
			fates[s] = engine.RedoRepeat
		case asks && s.takesBack(): // it runs again if the answer repeats its lock
			fates[s] = engine.RedoAsks
		}
	}
	return fates
}

// MayGoBackOverDelegate reports whether GoBack needs to know the steps of a delegate. It follows HasCleanedUp.
func (r *Run) MayGoBackOverDelegate() bool {
	return len(r.cleanUps) > 0 && slices.ContainsFunc(r.steps, func(s *Step) bool {
		return s.Kind == Delegate && s.traits&(declaredBits|cleansUp) == 0
	})
}
