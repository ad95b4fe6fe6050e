package replay

import (
	"slices"

	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// A clean-up is not among the last steps of the trail if a handler or another branch has continued behind it. The run cannot go back there by
// itself, since the trail does not say which later steps depend on the error. So the run asks an operator before a new effect that
// would run behind its own clean-up.

// takesBack reports whether the step is a clean-up that may have happened.
func (s *Step) takesBack() bool { return s.Entry().TakesBack() }

// askBeforeCleanUp asks if a new effect begins where an earlier attempt has cleaned up, or before a clean-up that an error has followed.
// A dry pass continues, and keeps its first question.
func (m *matcher) askBeforeCleanUp() decision {
	if hasQuestion := m.isDry && m.wouldAsk != nil; hasQuestion || !kinds[m.kind].effect {
		return decision{}
	}
	cleanUp := m.cleanUpBehindStep()
	if cleanUp == nil {
		return decision{}
	}
	names := m.possibleLocks()
	if names == nil {
		return decision{}
	}
	m.wantTraits(cleanUp, cleanUp.traits&^unwound|asked)
	c := &CleanedUp{CleanUp: cleanUp, Steps: names, MayBeAdded: !m.hasErrorAhead(), next: m.inWords()}
	if m.isDry {
		m.want(edit{op: postponesQuestion, question: c})
		return decision{}
	}
	return stop(asksOperator, c)
}

// possibleLocks returns the sorted names of the steps so far that a clean-up may take back, or nil.
func (r *Run) possibleLocks() (names []string) {
	for _, s := range r.liveSteps() {
		e := r.Describe(s)
		isEarlierWork := s.begin.done && e.Stands() && !e.CleanUp
		mayBeLock := e.Declared == rewind.Repeat || e.Declared == rewind.Undeclared && !e.HasUndo
		if isEarlierWork && mayBeLock {
			names = append(names, s.NameInQuestion())
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// cleanUpBehindStep returns the clean-up for that question, or nil. A step that would take a later record of its name counts as new, since
// that record may belong to another branch.
func (m *matcher) cleanUpBehindStep() *Step {
	next := m.nextEvent()
	if next == nil {
		return nil
	}
	if isInOrder := next.step.name == m.name && next.end == nil; isInOrder && !m.runsAnew(next.step, m.in) || m.hasOwnRecord() {
		return nil
	}
	free := m.name.firstFree()
	cleanUp, nextEnd := m.nextCleanUp()
	switch {
	case free != nil && m.runsAnew(free, m.in) && free.traits&cleansUp == 0:
		return cleanUp
	case cleanUp == nil, free == nil && m.needsProof(m.kind, m.text), free != nil && free.begin.place < nextEnd:
		return nil
	case cleanUp.begin.place < nextEnd, free == nil && m.hasErrorAhead():
		return cleanUp
	}
	return nil
}

// hasOwnRecord reports whether a record is left that is clearly the step's own. In an unordered run that is each record with its name.
func (m *matcher) hasOwnRecord() bool {
	isOwn := func(s *Step) bool {
		hasInput := m.in.Digest != 0 && s.Input.Digest == m.in.Digest
		return !s.begin.done && (hasInput || m.Unordered())
	}
	return m.name != nil && (slices.ContainsFunc(m.name.records, isOwn) || slices.ContainsFunc(m.name.byInput[m.in.Digest], isOwn))
}

// nextCleanUp returns the first clean-up that the code has not come to, or nil, and the place of the next recorded end.
// A repeated clean-up has its beginning in its old place and its end behind the later steps, so the cursor may have passed that beginning.
// If the end of such a clean-up comes next, the code stands in that old place.
func (r *Run) nextCleanUp() (cleanUp *Step, nextEnd int) {
	nextEnd = len(r.trail)
	for _, e := range r.trail[r.cursor:] {
		switch {
		case cleanUp != nil && nextEnd < e.place:
			return cleanUp, nextEnd
		case e.isPassed():
		case e.end != nil:
			s := e.step
			if isRepeatedAhead := s.repeats > 0 && !s.begin.done; cleanUp == nil && isRepeatedAhead && s.takesBack() {
				if cleanUp = s; e.place < nextEnd && s.formerEnd != nil {
					return s, s.formerEnd.place
				}
			}
			nextEnd = min(nextEnd, e.place)
		case cleanUp == nil && e.step.takesBack():
			cleanUp = e.step
		}
	}
	return cleanUp, nextEnd
}

func (r *Run) hasErrorAhead() bool {
	return slices.ContainsFunc(r.trail[r.cursor:], func(e *event) bool { return !e.done && e.step.traits&precedesError != 0 })
}

// leaveErrorsBehind is called for a new step at the frontier. The run has then got past the errors of its earlier attempts by way of
// their clean-ups, so those errors no longer excuse code that lacks a clean-up. The next error leaves a new mark.
func (r *Run) leaveErrorsBehind(next *Step) {
	if r.hasLeftErrors || !next.IsNamed() {
		return
	}
	r.hasLeftErrors = true
	for _, s := range r.steps {
		if s.begin != nil && s.begin.done {
			r.setTraits(s, s.traits&^precedesError)
		}
	}
}

// LacksOnlyUnwinding reports whether the first due record that the code lacks is an unreached clean-up or follows one, in a run that
// an error has unwound. That record may be of a handler, so the rules of going back decide.
func (r *Run) LacksOnlyUnwinding() bool {
	if !r.LacksRecord() {
		return false
	}
	isUnreached := func(e *event) bool { return e.end == nil && !e.done && e.step.takesBack() }
	showsError := func(s *Step) bool {
		return s.traits&cleansUp != 0 && (s.traits&(unwound|precedesError) != 0 || s.marks&(waived|dropped) != 0)
	}
	before := r.trail[:r.landmarks[0].step.begin.place+1]
	first := slices.IndexFunc(before, isUnreached)
	return first >= 0 && slices.ContainsFunc(r.steps[before[first].step.number:], showsError)
}

// AskedCleanUp returns the clean-up at which a resume with choices begins, or nil.
func (r *Run) AskedCleanUp() *Step {
	for _, s := range r.liveSteps() {
		if s.IsAskedAhead() {
			return s
		}
	}
	return r.FirstUnwound()
}

// IsAskedAhead reports whether a step, which may be nil, is the clean-up about which askBeforeCleanUp has asked.
func (s *Step) IsAskedAhead() bool { return s != nil && s.traits&(asked|unwound) == asked }

// GoOnBefore lets new steps run before such a clean-up. An operator has found that it takes nothing back that they need.
func (r *Run) GoOnBefore(cleanUp *Step) {
	for _, s := range r.liveSteps() {
		r.setTraits(s, s.traits&^precedesError)
	}
	r.setTraits(cleanUp, cleanUp.traits&^asked)
	r.mark(cleanUp, waived)
}
