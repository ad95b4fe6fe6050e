package replay

import "slices"

// An input that counts as equal to its record (compare.go) replaces that record once the replay fits, so that the next replay finds the record
// by its digest. But a record never loses a field, since the release that has recorded the field may get the run again.

func (r *Run) settleEqualLoans() {
	for _, c := range r.equalLoans {
		s, present := c.Step, c.Input.value
		if s.Kind == Action { // the excerpt is the argument of the undo
			present = []byte(c.Input.Excerpt)
		}
		losesField := hasFurtherField(s.Input.recordedValue(), present)
		s.keepsUndo = losesField && slices.Contains(r.NewerReleases, s.release)
		switch s.correctsUndo = r.MayCorrectUndo(s); {
		case s.Kind == Delegate: // its undo can only be adopted once it has ended
		case !losesField:
			r.rebind(s, c.Input)
		case s.correctsUndo && s.release != r.Version:
			r.takeOver(s)
		default:
			s.isLent = false
		}
	}
	r.equalLoans = nil
}

// takeOver keeps the input of a record, and notes that its undo is that of the present release.
func (r *Run) takeOver(s *Step) {
	recorded := s.Input.asEncoded()
	if r.rebind(s, s.Input); recorded.value != nil {
		r.annotateValue(s, recorded.target, recorded.value)
	}
}

// KeepsUndo reports whether the undo of the present code would lack a field that a newer release has recorded.
func (s *Step) KeepsUndo() bool { return s.keepsUndo }

// IsSettled reports whether the replay is known to fit, so that it may change the undos of its records.
func (r *Run) IsSettled() bool { return !r.catchingUp() && !r.LacksRecord() && len(r.equalLoans) == 0 }

// hasFurtherField reports whether a recorded value has a field, at any depth, that the present value lacks.
func hasFurtherField(recorded, present []byte) bool {
	if is := decoded[fields](present); is != nil {
		for name, was := range decoded[fields](recorded) {
			if is[name] == nil || hasFurtherField(was, is[name]) {
				return true
			}
		}
		return false
	}
	was, is := decoded[items](recorded), decoded[items](present)
	for i := range min(len(was), len(is)) {
		if hasFurtherField(was[i], is[i]) {
			return true
		}
	}
	return false
}
