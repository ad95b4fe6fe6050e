package replay

import "cmp"

// Acceptance is an operator's decision about the conflicts of the next replay. The numbers are stored.
type Acceptance uint8

// With both decisions the run goes on without the effects that its code does not reach.
const (
	AsRecorded Acceptance = iota + 1 // a step with another input keeps the record that it has borrowed
	AsNew                            // such a step is new
)

// Accept adds an operator's decision to the trail. It holds until a replay comes to the frontier.
func (r *Run) Accept(a Acceptance) {
	if r.accepts != a {
		r.accepts = a
		r.write(tagAccepts, uint64(a))
	}
}

// AcceptsRecorded reports whether an operator's decision AsRecorded holds.
func (r *Run) AcceptsRecorded() bool { return r.accepts == AsRecorded }

// tryFrontier ends the replay if no recorded end is to come. No open wait has one.
func (r *Run) tryFrontier(code Code) error {
	usedUp := r.ahead() == nil && (code != Busy || r.Unordered())
	if r.atFrontier || !usedUp && (!r.asksNoMore(code) || r.Count(Held, Ready) == 0) {
		return nil
	}
	if err := r.Finish(); err != nil {
		return err
	}
	r.atFrontier, r.cursor = true, len(r.trail)
	r.Accept(0)
	return nil
}

// Finish returns the Conflict that keeps the run from ending, or nil.
func (r *Run) Finish() error {
	if err := r.settleLoans(); err != nil || r.atFrontier {
		return err
	}
	if err := r.checkReached(len(r.trail)); err != nil {
		return err
	}
	r.settleEqualLoans()
	return nil
}

// settleEqualLoans gives the present inputs to the records that count as equal, so that the next replay finds them by their digests.
func (r *Run) settleEqualLoans() {
	for _, c := range r.equalLoans {
		if c.Step.corrects = r.MayCorrectUndo(c.Step); c.Step.Kind != Delegate { // its undo can only be adopted once it has ended
			r.rebind(c.Step, c.Input)
		}
	}
	r.equalLoans = nil
}

// settleLoans is called before anything new happens.
func (r *Run) settleLoans() error {
	for ; len(r.loans) > 0 && r.Mutant != LoansUnsettled; r.loans = r.loans[1:] {
		switch c := r.loans[0]; {
		case r.accepts != 0:
			c.Step.corrects = true
			r.rebind(c.Step, Input{})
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
	for _, e := range r.trail[:place] {
		switch s := e.step; {
		case !e.isSkippedEffect():
		case r.accepts != 0:
			r.mark(s, waived)
		case r.Checked:
			return &Conflict{Step: s, Reason: NotReached}
		}
	}
	r.forgetUnseenRefusals(place)
	return nil
}

// isSkippedEffect reports whether the event begins an effect that stands, and that the code has not come to.
func (e *event) isSkippedEffect() bool {
	return e.end == nil && !e.done && e.step.marks&waived == 0 && e.step.stands()
}

// Unreached returns the next recorded step that the replay has before it, or nil. An error of the code is then a bug,
// since an earlier attempt has got further.
func (r *Run) Unreached() *Step {
	for _, e := range r.trail[r.cursor:] {
		if e.end == nil && !e.done && e.step.marks&(spent|waived) == 0 && r.accepts == 0 {
			return e.step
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
func (r *Run) Behind() bool { return r.catchingUp() || r.Replaying() }
