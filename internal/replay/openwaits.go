package replay

import "slices"

// A run that is not exact continues if its code passes over an open wait. This file finds such a wait for the check and the log.

// PassedWait returns a sleep or a question in which the run was waiting, and to which the code has not come, or nil.
func (r *Run) PassedWait() *Step {
	for _, e := range slices.Backward(r.trail) {
		switch s := e.step; {
		case e.end != nil && (s.Kind == Any || s.Kind == All):
			return nil // an earlier wait may be one of its parts, whose end the trail does not show
		case e.end != nil || s.Kind != Sleep && s.Kind != Question:
		case len(s.ends) == 0 && r.expects(s):
			return s
		}
	}
	return nil
}

// expects reports whether the code has yet to come to a recorded step that unchanged code would come to. Behind a renewed step, unchanged
// code may take another way.
func (r *Run) expects(s *Step) bool {
	return !s.IsReached() && s.marks&(spent|waived) == 0 && r.isSighted(landmark{step: s})
}

// IsReached reports whether the code has come to the step.
func (s *Step) IsReached() bool { return landmark{step: s}.isReached() }
