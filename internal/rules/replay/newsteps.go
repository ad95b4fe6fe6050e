package replay

// This file has the rules for a step that has no record in the trail.

// newStep first settles the replay so far, since the step may have an effect.
func (m *matcher) newStep() decision {
	if m.hasOpenLoans() {
		m.want(edit{op: settlesLoans})
		if c := m.refusedLoan(); c != nil {
			return stop(differs, c)
		}
		return againFrom(atNewStep)
	}
	switch {
	case m.isEarly(m.kind, m.text):
		return m.earlyStep()
	case m.isCatchingUp():
		return m.provenStep(late)
	case m.atFrontier:
		return m.provenStep(onTime)
	}
	m.want(edit{op: passesRecords})
	if c := m.skippedRecord(m.nextPlace()); c != nil {
		return stop(differs, c)
	}
	return againFrom(atProof)
}

// provenStep decides on a new step that is late or on time.
func (m *matcher) provenStep(t timing) decision {
	if m.needsProof(m.kind, m.text) {
		return stop(needsDryPass, ErrUnproven)
	}
	if t == onTime {
		if d := m.checkReplacement(); d.verdict != undecided {
			return d
		}
	}
	if d := m.checkNamesakes(); d.verdict != undecided {
		return d
	}
	return m.keptOrNewRecord(t, m.placeInRound())
}

// earlyStep decides on a new step that comes before a due record. Its beginning stands at the end of the trail.
func (m *matcher) earlyStep() decision {
	if d := m.checkNamesakes(); d.verdict != undecided {
		return d
	}
	if d := m.holdEarly(); d.verdict != undecided {
		return d
	}
	if d := m.checkReplacement(); d.verdict != undecided {
		return d
	}
	return m.keptOrNewRecord(early, nil)
}

// keptOrNewRecord decides whether a new step takes the record that a redo has kept for its name.
func (m *matcher) keptOrNewRecord(t timing, before *event) decision {
	d := decision{verdict: isNew, timing: t, before: before}
	s := m.name.predecessor(m.in.Digest)
	switch c := m.claimOnKept(s); {
	case c == needsJudgement:
		return m.needOwners(s)
	case s == nil || c == ofLaterStep:
		return d
	}
	keepsInput := s.isUnbound() && s.marks&(dropped|spent) == 0
	isComparable := !keepsInput && s.Kind == m.kind && s.marks&spent == 0
	hasOtherInput := isComparable && s.Input.Digest != m.in.Digest
	switch runsAgain := hasOtherInput && m.acceptsChanged(s) == AsNew; {
	case runsAgain && m.mayBeOfLaterRound(s): // its owner may still come
		m.wantMarks(s, waived)
		return d
	case runsAgain, s.marks&dropped != 0:
		m.wantMarks(s, replaced)
		return d
	case !hasOtherInput:
	case m.isFurtherAttempt(m.name, m.in), m.isModelCall(s): // the record is of later work, or of another run of an agent
		return d
	case m.acceptsChanged(s) == 0:
		return stop(differs, &Conflict{Step: s, Reason: InputDiffers, Input: m.in, mayBeOfLaterRound: m.mayBeOfLaterRound(s)})
	default:
		m.want(edit{op: resends, step: s})
	}
	d.record, d.keepsInput = s, keepsInput
	return d
}

// isFurtherAttempt reports whether a step has the name and the input of the step before it, whose value the code has not got.
func (r *Run) isFurtherAttempt(n *name, in Input) bool {
	last := r.last
	isSameWork := last != nil && last.name == n && last.Input.Digest == in.Digest
	return isSameWork && !last.hasValue
}
