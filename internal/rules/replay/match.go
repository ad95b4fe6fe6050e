package replay

import "github.com/pawl-go/pawl/internal/contract/engine"

// This file has the rules by which a step finds a record in the trail: the oldest free record with its name and its input, or else the oldest
// free record with its name. The step only borrows a record with another input, since the owner may still come.

// ownRecord looks for a record with the step's input.
func (m *matcher) ownRecord() decision {
	switch {
	case m.isAmbiguous():
		return stop(isRejected, ErrAmbiguous)
	case m.counterOf(m.kind) == &m.begun && m.begun >= engine.ProgressLimit:
		return stop(isRejected, ErrTooMany)
	case m.name == nil:
		return m.renamedRecord()
	}
	switch s, c := m.claimInTrail(); c {
	case needsJudgement:
		return m.needOwners(s)
	case ofLaterStep:
		return m.renamedRecord()
	case granted:
	}
	var loan *Conflict
	own, lent := m.name.withInput(m.in.Digest)
	if own == nil && lent == nil {
		own, lent, loan = m.withEqualInput()
	}
	switch {
	case own != nil:
		if m.name.byInput == nil { // the record is the first, and so far the steps have come in their recorded order
			m.passed = 1
		}
		return m.taking(own, loan)
	case lent == nil:
		return m.freeRecord()
	case lent.marks&usedByBorrower == 0:
		return m.giveBack(lent)
	case m.acceptsChanged(lent) == 0:
		return stop(differs, &Conflict{Step: lent, Reason: OwnerCameLate})
	}
	m.want(edit{op: unbinds, step: lent})
	return againFrom(atFreeRecords)
}

// isAmbiguous reports whether only the order tells the step from an open step, in a run whose threads have no fixed order.
func (m *matcher) isAmbiguous() bool {
	hasOpenNamesake := m.name != nil && m.name.openSteps > 0
	return hasOpenNamesake && m.kind.lacksInput() && m.Unordered()
}

// freeRecord looks at the records with the step's name in their order.
func (m *matcher) freeRecord() decision {
	if m.name.keepsRecordFor(m.in) {
		return m.renamedRecord()
	}
	for ; m.passed < len(m.name.records); m.passed++ {
		switch s := m.name.records[m.passed]; {
		case !s.isFree(), s.marks&spent != 0 && m.triesAgainBefore(s, m.in):
		case s.fitsAnyInputOf(m.kind) || m.in.Digest == 0:
			return m.taking(s, nil)
		case s.isUnbegun && len(s.ends) == 0: // its key has never been sent
			m.want(edit{op: rebinds, step: s})
			return m.taking(s, nil)
		case m.name.again[m.in.Digest] && s.marks&waived != 0 && !s.stands(): // a repeated step needs a further attempt, and the record is of later work
		default:
			return m.borrowing(s)
		}
	}
	return m.renamedRecord()
}

// fitsAnyInputOf reports whether the record has no input that a step of some kind could contradict.
func (s *Step) fitsAnyInputOf(kind Kind) bool {
	return s.marks&spent != 0 || s.Input.Digest == 0 || kind != s.Kind
}

// borrowing decides on a free record with another input.
func (m *matcher) borrowing(s *Step) decision {
	c := m.compare(s, m.in)
	if c.Reason != noDifference && m.acceptsChanged(s) == AsNew && s.marks&usedByBorrower == 0 {
		m.want(edit{op: setsAside, step: s})
		return againFrom(atFreeRecords)
	}
	c.mayBeOfLaterRound = m.mayBeOfLaterRound(s)
	return m.taking(s, c)
}

// taking returns the decision for a record that the step has found.
func (m *matcher) taking(s *Step, loan *Conflict) decision {
	d := decision{verdict: takesRecord}
	if m.isRenewedEarly(s) {
		if held := m.holdEarly(); held.verdict != undecided {
			d = held
		}
	}
	d.record, d.loan = s, loan
	return d
}
