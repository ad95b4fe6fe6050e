package replay

// mark is a recorded fact about a record.
type mark uint16

// The bits are stored. redo.go has three further marks.
const (
	// reserved keeps steps with other inputs from the record, since one of them has borrowed it, and then its owner has come.
	reserved mark = 1 << iota
	// usedByBorrower says that the run has continued with the borrowed result, so it is too late to give the record back.
	usedByBorrower
	// spent says that the step's refusal was renewed. The step has no effect, so a release may correct its input.
	spent
	// waived lets the replay pass over the record, since an operator has accepted that, or the run has continued before a clean-up.
	waived
	// subjectVaries says that one release has given the question two subjects, as with the time in them, so comparing them shows nothing. Only
	// stored trails have it.
	subjectVaries
	// refusalUnseen says that the step is spent, but the engine still has its refusal, which no step with another input may get.
	refusalUnseen
	// followsLateStep says that a step before the question has run after it was asked, so its answer may be about another result.
	followsLateStep
	// followsAcceptedStep says that an operator has accepted that step, so no further acceptance decides on the answer.
	followsAcceptedStep
)

// mark records a fact. A waived step that has become due again (due.go) is waived anew.
func (r *Run) mark(s *Step, m mark) {
	if s.marks&m != m || m&waived != 0 && s.seen.entry > 0 {
		s.setMarks(m)
		r.write(tagMarks, uint64(s.number), uint64(m))
	}
}

func (s *Step) setMarks(m mark) {
	if s.marks |= m; m&waived != 0 {
		s.seen, s.seenWaiting = sighting{}, sighting{}
	}
}
