package replay

import (
	"slices"

	"github.com/pawl-go/pawl/internal/rules/rewind"
)

// traits are the facts about a step that decide how its run goes back. They are stored above the 16 bits of an entry marks.
type traits uint8

const (
	declaredBits  traits = 3 // a rewind.Choice
	cleansUp      traits = 1 << (iota + 1)
	unwound              // it is the last clean-up of an attempt that has ended with an error
	asked                // the run was parked because of that clean-up
	freed                // a DropUndos has sent its Finally
	passedOver           // it has not run, since it was added to a run that is canceled
	precedesError        // it is the last clean-up before an error, and other steps have come between it and the error
)

const (
	hasTraits   = 1 << 16
	traitsShift = 17
)

// Declare records what the present code says of a step.
func (r *Run) Declare(s *Step, choice rewind.Choice, inCleanUp bool) {
	r.unmarkIfRenewed(s)
	t := traits(choice) | s.traits&(freed|passedOver)
	if inCleanUp {
		t, r.lastCleanUp = t|cleansUp|s.traits&(unwound|precedesError), s
	}
	if t&unwound != 0 {
		t |= s.traits & asked
	}
	if isOfCleanUp := s.traits&cleansUp != 0 && !inCleanUp; !isOfCleanUp || !r.mayPark(s) { // the owner of a borrowed record needs its marks
		r.setTraits(s, t)
	}
	r.hasGoneOn = !inCleanUp && (r.hasGoneOn || s.endsCleanUp())
}

// HasEffectInCleanUp reports whether a clean-up has come to a step with an effect, in this attempt or an earlier one.
func (r *Run) HasEffectInCleanUp() bool {
	return slices.ContainsFunc(r.steps, func(s *Step) bool { return s.traits&cleansUp != 0 && kinds[s.Kind].effect })
}

// Free records that a DropUndos sends the Finally of a step.
func (r *Run) Free(s *Step) { r.setTraits(s, s.traits|freed) }

// Freed reports whether that has happened.
func (s *Step) Freed() bool { return s.traits&freed != 0 }

// PassOver records that a step of a canceled run does not run, and that the code continues behind it.
func (r *Run) PassOver(s *Step) { r.setTraits(s, s.traits|passedOver) }

// PassedOver reports whether that has happened.
func (s *Step) PassedOver() bool { return s.traits&passedOver != 0 }

func (r *Run) setTraits(s *Step, t traits) {
	if s.traits != t {
		s.traits = t
		r.write(tagMarks, uint64(s.number), hasTraits|uint64(t)<<traitsShift)
	}
}

func (l *loader) readMarks() {
	s, bits := l.step(), l.number()
	if s.setMarks(mark(bits)); bits&hasTraits != 0 {
		s.traits = traits(bits >> traitsShift)
	}
	l.noteIfPassable(s)
}

// Entry describes the step as far as the trail knows it.
func (s *Step) Entry() rewind.Entry {
	e := rewind.Entry{Name: s.CommonName(), Delegate: s.Kind == Delegate, Declared: rewind.Choice(s.traits & declaredBits), CleanUp: s.traits&cleansUp != 0}
	if s.stands() && s.Kind != DropUndos && !s.Freed() {
		e.State = rewind.Stands
	}
	return e
}
