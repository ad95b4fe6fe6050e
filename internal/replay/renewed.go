package replay

// The record of a renewed step takes the input of any code that comes to it. If that replay then differs, the record must still fit the
// release to which the run goes next.

// ReturnRenewed is called at the end of an attempt. The renewed actions that have only waited for the frontier fit every input again.
func (r *Run) ReturnRenewed() {
	for _, w := range r.held {
		if s := w.step; !r.atFrontier && s.renewed && s.Kind <= ActionWithInput && w.stage != Over {
			r.mark(s, spent)
		}
	}
}

// checkRenewed is called for a step that has taken such a record. A call and a question do not wait for the frontier, so they count as
// early steps if the code has passed over an earlier record that is due.
func (r *Run) checkRenewed(s *Step) error {
	if s.Kind != Call && s.Kind != Question || r.Accepts() || !r.LacksRecord() || r.landmarks[0].sighting().behind.keptBefore >= s.begin.place {
		return nil
	}
	err := r.holdEarly(s.Kind, s.Name)
	if err != nil {
		r.mark(s, spent)
	}
	return err
}
