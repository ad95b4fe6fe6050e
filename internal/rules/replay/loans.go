package replay

import "slices"

// A step borrows a record with another input, since a release may only have added a step with the same name. If the owner comes, the replay
// begins again with the record reserved. Otherwise the loan is settled before anything new happens: the input has changed.

// lend notes that a step has a record with another digest.
func (r *Run) lend(c *Conflict) {
	if c.Step.isLent = true; c.Reason == noDifference {
		r.equalLoans = append(r.equalLoans, c)
	} else {
		r.loans = append(r.loans, c)
	}
}

// HasBorrowed reports whether a step has taken a record with another input since the last new step.
func (r *Run) HasBorrowed() bool { return len(r.loans) > 0 }

func (r *Run) hasOpenLoans() bool { return r.HasBorrowed() && r.Mutant != LoansUnsettled }

// refusesLoan reports whether the run is parked for a loan unless the owner comes.
func (r *Run) refusesLoan(c *Conflict) bool { return r.acceptsChanged(c.Step) == 0 }

// refusedLoan returns the first such loan, or nil.
func (r *Run) refusedLoan() *Conflict {
	if i := slices.IndexFunc(r.loans, r.refusesLoan); i >= 0 {
		return r.loans[i]
	}
	return nil
}

// mayPark reports whether a step has such a loan. It must not continue before that is settled, since it would send the record's key with
// another input.
func (r *Run) mayPark(s *Step) bool {
	return s.isLent && slices.ContainsFunc(r.loans, func(c *Conflict) bool { return c.Step == s && r.refusesLoan(c) })
}

// settleLoans settles the loans up to the refusedLoan, and returns that loan.
func (r *Run) settleLoans() error {
	for ; r.hasOpenLoans(); r.loans = r.loans[1:] {
		c := r.loans[0]
		if r.refusesLoan(c) {
			return c
		}
		c.Step.correctsUndo, r.accepted = true, append(r.accepted, c)
		if c.Reason == InputDiffers {
			r.noteSecondInput(c.Step, c.Input)
		}
		r.Unbind(c.Step)
	}
	return nil
}
