package replay

import "slices"

// tryFrontier ends the replay if no recorded end is to come. No open wait has one.
func (r *Run) tryFrontier(code Code) error {
	if r.atFrontier && len(r.steps) > 0 { // a trail without steps begins at its frontier, and a decision then covers only the input
		r.Accept(0, nil)
	}
	usedUp := r.ahead() == nil && (code != Busy || r.Unordered())
	passesOver := r.asksNoMore(code) && r.Count(Held, Ready) > 0
	if r.atFrontier || !usedUp && !passesOver {
		return nil
	}
	if err := r.Finish(); err != nil {
		return err
	}
	r.atFrontier, r.cursor = true, len(r.trail)
	r.recordSightings()
	r.Accept(0, nil)
	return nil
}

// Finish returns the Conflict that keeps the run from ending, or nil.
func (r *Run) Finish() error {
	if err := r.settleLoans(); err != nil || r.atFrontier {
		return err
	}
	if err := r.checkDue(); err != nil {
		return err
	}
	if err := r.checkReached(len(r.trail)); err != nil {
		return err
	}
	r.settleEqualLoans()
	return nil
}

// TakeReport returns the doubt about a namesake with which a run has continued, or nil. A run has at most one report, which must be recorded
// with the next page.
func (r *Run) TakeReport() *Conflict {
	if r.report != nil && r.setFlag(reported) {
		return r.report
	}
	return nil
}

// skippedRecord returns the conflict of a run whose code has left out a record before a place of the trail, or nil.
func (r *Run) skippedRecord(place int) *Conflict {
	if c := r.refusedAgentLoan(); c != nil {
		return c
	}
	for _, e := range r.trail[:place] {
		if e.isSkippedEffect() && !r.acceptsMissing(e.step) {
			return &Conflict{Step: e.step, Reason: NotReached}
		}
	}
	return nil
}

// checkReached records that the code continues without the unreached records before a place of the trail. The error is the skippedRecord.
func (r *Run) checkReached(place int) error {
	skipped := r.skippedRecord(place)
	if err := r.settleAgentLoans(); err != nil {
		return err
	}
	for _, e := range r.trail[:place] {
		switch s := e.step; {
		case !e.isUnreachedStep():
		case s.isUnbegun && s.traits&cleansUp != 0:
			r.forget(s)
		case s.isUnbegun:
			r.mark(s, spent)
		case e.isSkippedEffect() && r.acceptsMissing(s):
			r.abandon(&Conflict{Step: s, Reason: NotReached}, 0)
		}
	}
	if skipped != nil {
		return skipped
	}
	r.forgetUnseenRefusals(place)
	return nil
}

// forget drops a clean-up that has not happened, and beyond which the code continues. With its record the clean-up would later keep its old
// place, before the steps that it takes back.
func (r *Run) forget(s *Step) {
	r.Drop(s)
	s.name.index()
	s.begin.done = true
	for _, e := range s.ends {
		e.done = true
	}
}

// NoteUnbegun finds the actions and calls that are in the trail although they have not happened, since Pawl has refused them or passed
// over them. The engine records each of these steps before it begins. It is called before the replay.
func (r *Run) NoteUnbegun(isRecorded func(*Step) bool) {
	for _, s := range r.steps {
		hasResult := slices.ContainsFunc(s.ends, func(e *event) bool { return e.end.How <= RefusedInDoubt })
		isAnnounced := s.Kind <= Call || s.Kind == Delegate
		isOpen := isAnnounced && s.stands() && !hasResult
		s.isUnbegun = isOpen && !isRecorded(s)
	}
}

// isUnreachedStep reports whether the event begins a step that the code has not come to.
func (e *event) isUnreachedStep() bool { return e.end == nil && !e.done }

// isSkippedEffect reports whether that step is an effect that stands.
func (e *event) isSkippedEffect() bool {
	return e.isUnreachedStep() && e.step.marks&waived == 0 && e.step.stands()
}

// mustReach reports whether the code has yet to come to a step of the trail, and may not leave it out.
func (r *Run) mustReach(s *Step) bool { return !s.begin.isPassed() && !r.acceptsMissing(s) }

// Unreached returns the next recorded step that the replay has before it, or nil. An error of the code is then a bug,
// since an earlier attempt has advanced further.
func (r *Run) Unreached() *Step {
	for _, e := range r.trail[r.cursor:] {
		if e.end == nil && r.mustReach(e.step) {
			return e.step
		}
	}
	return nil
}

// UnreachedWait returns the last wait of the trail if it is open, and the code has neither come to it nor begun a new step. Unreached misses
// that wait if the replay has followed another branch beyond it.
func (r *Run) UnreachedWait() *Step {
	if slices.ContainsFunc(r.steps, (*Step).IsNew) {
		return nil
	}
	for _, e := range slices.Backward(r.trail) {
		if s := e.step; e.end == nil && kinds[s.Kind].wait && s.Kind != Delegate {
			if len(s.ends) > 0 || !r.mustReach(s) {
				return nil
			}
			return s
		}
	}
	return nil
}

// EffectsAhead returns the recorded effects that the code has not come to.
func (r *Run) EffectsAhead() (list []*Step) {
	for _, e := range r.trail {
		if e.end == nil && !e.done && kinds[e.step.Kind].effect {
			list = append(list, e.step)
		}
	}
	return list
}

// Replaying reports whether an earlier attempt has run the code that runs now.
func (r *Run) Replaying() bool { return !r.lastWasNew && r.ahead() != nil }

// Behind reports whether the replay has not come to all recorded events, also while it runs an added step.
func (r *Run) Behind() bool { return r.catchingUp() || r.Replaying() || r.LacksRecord() }

// AtFrontier reports whether the replay is over.
func (r *Run) AtFrontier() bool { return r.atFrontier }
