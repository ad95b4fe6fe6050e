package replay

// The record of a renewed step takes the input of any code that comes to it. If that replay then differs, the record must still fit the
// release to which the run goes next.

// ReturnRenewed is called at the end of an attempt. The renewed actions that have only waited for the frontier fit every input again.
func (r *Run) ReturnRenewed() {
	for _, w := range r.held {
		s := w.step
		if isRenewedAction := s.isRenewed && s.Kind <= ActionWithInput; isRenewedAction && !r.atFrontier && w.stage != Over {
			r.mark(s, spent)
		}
	}
}

// mayRenewEarly reports whether a renewed step would run at once. Unlike an action, a call or a question does not wait for the frontier.
func (r *Run) mayRenewEarly(s *Step) bool {
	return (s.Kind == Call || s.Kind == Question) && !r.Accepts()
}

// isRenewedEarly reports whether such a step counts as an early step, since the code has passed over an earlier record that is due.
func (r *Run) isRenewedEarly(s *Step) bool {
	if s.marks&spent == 0 || !r.mayRenewEarly(s) {
		return false
	}
	lacked := r.firstLacked()
	return lacked != nil && lacked.sighting().behind.keptBefore < s.begin.place
}
