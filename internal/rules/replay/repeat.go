package replay

import (
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A repeated step keeps its place in the trail, and runs again when the replay comes to its former end. A branch that ran ahead of the
// others would record its new steps before the places of its own earlier steps.

const tagRepeats = 25 // step: the record keeps its place, loses its result, and gets a new unique name

// RefusedAfterGoingBack returns the step that was refused while one branch has gone back ahead of the others' records, or nil. The run cannot
// end with that error, and no release is at fault.
func (r *Run) RefusedAfterGoingBack() *Step {
	if r.HasGoneBack() {
		return r.refusedEarly
	}
	return nil
}

// HasGoneBack reports whether the run has repeated steps in their places, so that it acts before its frontier under any release.
func (r *Run) HasGoneBack() bool {
	return slices.ContainsFunc(r.steps, func(s *Step) bool { return s.repeats > 0 })
}

// Repeat lets a step run again in its place, with a new key.
func (r *Run) Repeat(s *Step) { r.write(tagRepeats, uint64(s.number)) }

func (l *loader) readRepeat() {
	s := l.step()
	l.withdraw(s.begin)
	l.retired = append(l.retired, *s)
	for _, e := range s.ends {
		e.done, s.formerEnd = true, e
	}
	first := strings.TrimSuffix(s.Unique, "@"+strconv.Itoa(s.repeats+1))
	s.repeats++
	s.Unique, s.ends, s.isAdded, s.asksAgain = first+"@"+strconv.Itoa(s.repeats+1), nil, true, false
	s.marks |= spent
	l.noteIfPassable(s)
}

// RanLateBefore reports whether a step stands before a recorded step, and has begun after that step: it is added, repeated or renewed.
func (s *Step) RanLateBefore(recorded *Step) bool {
	switch at := recorded.begin; {
	case at == nil:
		return false
	case s.begin == nil:
		return s.isAdded
	default:
		beganLater := s.isRenewed || s.begin.number > at.number || s.beganAgainAfter >= at.number
		return s.begin.place < at.place && beganLater
	}
}

// triesAgainBefore reports whether an input is a further attempt of a repeated or added step that has just been refused, while a record with
// the same name belongs to later work: other recorded steps come before that record.
func (r *Run) triesAgainBefore(record *Step, in Input) bool {
	if in.Digest == 0 || !r.isFurtherAttempt(record.name, in) {
		return false
	}
	if isLate := r.last.isAdded || r.last.refusedInPlace; !isLate {
		return false
	}
	next := r.Unreached()
	return next != nil && next.begin.place < record.begin.place
}

// Retired returns the first ids of the results that going back has replaced. These effects are not unused.
func (r *Run) Retired(run *engine.Request) (ids []engine.ID) {
	for i := range r.retired {
		ids = append(ids, r.retired[i].FirstID(0, run)) // only questions depend on the origin
	}
	return ids
}

// repeatsLater reports whether the wait for a step is held for that reason.
func (r *Run) repeatsLater(s *Step) bool {
	isRepeated := s.formerEnd != nil && s.begin != nil && !s.hasPlaceholder
	if !isRepeated || r.Unordered() {
		return false
	}
	return r.catchingUp() && r.cursor < s.formerEnd.place && !r.mayPark(s)
}

// nextRepeated returns the first of those waits, or nil if an open wait has an earlier recorded end.
func (r *Run) nextRepeated() *Wait {
	w := head(&r.repeating)
	if recorded := head(&r.replayed); w != nil && recorded != nil && recorded.recorded.place < w.step.formerEnd.place {
		return nil
	}
	return w
}

// beginRepeated lets that wait continue, and returns it, unless the code may still open a wait with an earlier end.
func (r *Run) beginRepeated(w *Wait, code Code) *Wait {
	if code == Busy && !r.Unordered() {
		return nil
	}
	r.repeating, w.inPlace = r.repeating[1:], true
	r.inPlace++
	r.Move(w, Looking)
	return w
}
