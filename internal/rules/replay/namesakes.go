package replay

import "slices"

// An action without an input finds its record by its position among the actions with its name. If a release adds such an
// action before the frontier, nothing shows which of them is the new one. So the replay differs. If an operator
// accepts that, the run continues with the last one as the new one, and reports the doubt.

// checkNamesakes is undecided unless the replay differs for that reason.
func (m *matcher) checkNamesakes() decision {
	hasNamesakes := m.name != nil && m.kind <= ActionWithInput
	if !hasNamesakes || !m.isBeforeOrderedRecords() {
		return decision{}
	}
	i := slices.IndexFunc(m.steps, func(s *Step) bool {
		isTaken := s.name == m.name && s.begin != nil && s.begin.done
		couldFit := s.Input.Digest == 0 || s.Input.Digest == m.in.Digest
		return isTaken && s.Kind == Action && couldFit
	})
	if i < 0 {
		return decision{}
	}
	c := &Conflict{Step: m.steps[i], Reason: OwnerUnknown, other: m.text}
	if !m.acceptsNew(m.kind, m.text) {
		return stop(differs, c)
	}
	m.want(edit{op: reports, conflict: c})
	return decision{}
}

func (r *Run) isBeforeOrderedRecords() bool {
	return !r.atFrontier && !r.Unordered() && r.nextEvent() != nil
}
