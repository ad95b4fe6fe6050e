package replay

import (
	"cmp"
	"slices"
)

// tryFrontier ends the replay if no recorded end is to come. No open wait has one.
func (r *Run) tryFrontier(code Code) error {
	if r.atFrontier && len(r.steps) > 0 { // a trail without steps begins at its frontier, and a decision then covers only the input
		r.Accept(0, nil)
	}
	usedUp := r.ahead() == nil && (code != Busy || r.Unordered())
	if r.atFrontier || !usedUp && (!r.asksNoMore(code) || r.Count(Held, Ready) == 0) {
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

// settleLoans is called before anything new happens.
func (r *Run) settleLoans() error {
	for ; len(r.loans) > 0 && r.Mutant != LoansUnsettled; r.loans = r.loans[1:] {
		switch c := r.loans[0]; {
		case r.acceptsChanged(c.Step) != 0:
			c.Step.corrects, r.accepted = true, append(r.accepted, c)
			if c.Reason == InputDiffers {
				r.noteSecondInput(c.Step, c.Input)
			}
			r.Unbind(c.Step)
		case c.parks || r.Checked:
			return c
		default:
			if kinds[c.Step.Kind].result {
				r.mark(c.Step, misused)
			}
			r.report = cmp.Or(r.report, c)
		}
	}
	return nil
}

// TakeReport returns the conflict with which a run has gone on, or nil. A run has at most one report, which must be recorded
// with the next page.
func (r *Run) TakeReport() *Conflict {
	if r.report != nil && r.setFlag(reported) {
		return r.report
	}
	return nil
}

// checkReached returns a Conflict if a checked run has not reached an effect before a place of the trail.
func (r *Run) checkReached(place int) error {
	if err := r.settleAgentLoans(); err != nil {
		return err
	}
	var first *Step
	for _, e := range r.trail[:place] {
		switch s := e.step; {
		case e.end == nil && !e.done && s.unbegun && s.traits&cleansUp != 0:
			r.forget(s)
		case e.end == nil && !e.done && s.unbegun:
			r.mark(s, spent)
		case !e.isSkippedEffect():
		case r.acceptsMissing(s):
			r.mark(s, waived)
			r.accepted = append(r.accepted, &Conflict{Step: s, Reason: NotReached})
		case r.Checked:
			first = cmp.Or(first, s)
		}
	}
	if first != nil {
		return &Conflict{Step: first, Reason: NotReached}
	}
	r.forgetUnseenRefusals(place)
	return nil
}

// forget drops a clean-up that has not happened, and beyond which the code goes on. With its record the clean-up would later keep its old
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
		s.unbegun = s.stands() && !hasResult && (s.Kind <= Call || s.Kind == Delegate) && !isRecorded(s)
	}
}

// isSkippedEffect reports whether the event begins an effect that stands, and that the code has not come to.
func (e *event) isSkippedEffect() bool {
	return e.end == nil && !e.done && e.step.marks&waived == 0 && e.step.stands()
}

// Unreached returns the next recorded step that the replay has before it, or nil. An error of the code is then a bug,
// since an earlier attempt has got further.
func (r *Run) Unreached() *Step {
	for _, e := range r.trail[r.cursor:] {
		if e.end == nil && !e.done && e.step.marks&(spent|waived) == 0 && !r.acceptsMissing(e.step) {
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
			if e.done || len(s.ends) > 0 || s.marks&(spent|waived) != 0 || r.acceptsMissing(s) {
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
