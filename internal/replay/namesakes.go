package replay

// An action without an input finds its record by its position among the actions with its name. If a release adds such an
// action before the frontier, nothing shows which of them is the new one. In edition 2 the replay differs. Programs of edition 1 may
// have been right, so the run goes on with the last one as the new one, and reports the doubt.

// checkNamesakes is called for a new step. The error is a Conflict.
func (r *Run) checkNamesakes(kind Kind, text string, in Input) error {
	n := r.names[nameKey{kind.String(), text}]
	if n == nil || kind > ActionWithInput || r.report != nil && !r.Strict || r.atFrontier || r.Unordered() || r.ahead() == nil {
		return nil
	}
	for _, s := range r.steps {
		isTaken := s.name == n && s.begin != nil && s.begin.done
		if !isTaken || s.Kind != Action || s.Input.Digest != 0 && s.Input.Digest != in.Digest {
			continue
		}
		c := &Conflict{Step: s, Reason: OwnerUnknown, other: text}
		if r.Strict && !r.acceptsNew(kind, text) {
			return c
		}
		if r.report == nil {
			r.report = c
		}
		break
	}
	return nil
}
