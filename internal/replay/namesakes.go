package replay

// An action without an input finds its record by its position among the actions with its name. If a release adds such an
// action before the frontier, nothing shows which of them is the new one. Released programs may have been right, so the run goes
// on with the last one as the new one, and reports the doubt.

// noteNamesakes is called for a new step.
func (r *Run) noteNamesakes(kind Kind, text string, in Input) {
	n := r.names[nameKey{kind.String(), text}]
	if n == nil || kind > ActionWithInput || r.report != nil || r.atFrontier || r.Unordered() || r.ahead() == nil {
		return
	}
	for _, s := range r.steps {
		isTaken := s.name == n && s.begin != nil && s.begin.done
		if isTaken && s.Kind == Action && (s.Input.Digest == 0 || s.Input.Digest == in.Digest) {
			r.report = &Conflict{Step: s, Reason: OwnerUnknown}
			return
		}
	}
}
