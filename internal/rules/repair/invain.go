package repair

import "slices"

// FailsAgain reports whether a redo is known to do nothing but repeat the error with which its run has stopped: no step runs again, and
// a dry pass of the deployed code ends with that error. The same must hold for each child that the redo resumes.
func (p *Plan) FailsAgain(others Source) bool {
	mayProgress := func(child *Plan) bool { return !child.FailsAgain(others) }
	if !p.onlyReplays || slices.ContainsFunc(p.Children, mayProgress) {
		return false
	}
	return others.Outlook(p.Record).Repeats(p.Record.Why)
}

// repeatsNoStep returns Plan.onlyReplays of the finished plan.
func (x *redo) repeatsNoStep() bool {
	p := x.plan
	hasError := x.hasStopped() && x.Why != nil
	changesSteps := x.goesBack() || len(p.Shown.Steps) > 0 || len(p.edits.passedOver) > 0
	changesRecord := x.LacksOrder() || len(p.Notes) > 0 || x.asksForChoices()
	if !hasError || changesSteps || changesRecord {
		return false
	}
	return !slices.ContainsFunc(x.StepsAndLoose(), x.getsFurtherAttempt)
}

// getsFurtherAttempt reports whether the redo may change the outcome of a step, other than by the plan of a child.
func (x *redo) getsFurtherAttempt(s Step) bool {
	if x.plan.Dropped[s.ID] {
		return true
	}
	f, holder := s.Failure()
	if f == nil || !x.plan.Renewed[holder.ID] {
		return false
	}
	c := x.children[s.delegate]
	return !c.isFinal && c.plan == nil
}
