package replay

// mark is a recorded fact about a record.
type mark uint16

const (
	reserved       mark = 1 << iota // only a step with its input may take the record
	misused                         // the run has gone on with the borrowed result
	spent                           // its refusal was renewed, so it has no effect, and fits every input
	waived                          // an operator has accepted that the code does not reach it
	unstable                        // one release has given the question two subjects, so its subject is not compared
	unseen                          // it is spent, but the engine still has its refusal, which no step with another input may get
	bypassed                        // a late step has run before the question, so its answer may be about another result
	behindAccepted                  // an operator has accepted that step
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
