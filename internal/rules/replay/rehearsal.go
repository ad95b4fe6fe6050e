package replay

import "strings"

// This file has what a rehearsal asks: a replay that begins no step, and only says what the run would do.

// Before returns the step of the next recorded event or due wait, or nil if the replay has used up the trail.
func (r *Run) Before() *Step {
	if e := r.ahead(); e != nil {
		return e.step
	}
	return r.dueWait()
}

// HeldUp reports whether an open wait keeps the replay from its frontier. It returns the recorded end of that wait, or nil
// for an added step.
func (r *Run) HeldUp() (recorded *End, held bool) {
	if w := head(&r.replayed); w != nil && r.inPlace == 0 {
		return w.Recorded(), true
	}
	return nil, r.inPlace > 0
}

// IsNew reports whether the trail of the earlier attempts lacks the step.
func (s *Step) IsNew() bool { return s.begin == nil }

// WouldAsk returns the question with which a real attempt would stop before a clean-up, or nil.
func (r *Run) WouldAsk() error { return r.wouldAsk }

// IsNamed reports whether the code has chosen the step's name, or its actor.
func (s *Step) IsNamed() bool {
	waitsForSeveral := s.Kind == All || s.Kind == AllDelegates || s.Kind == Any
	return s.Kind != Read && !waitsForSeveral
}

// Postpone keeps the replay from waiting for an added step. It is called before Open.
func (s *Step) Postpone() { s.isAdded = false }

// CommonName returns the name that a step, which may be nil, has in all runs: "Stock.Take" for a call of Stock/17.
func (s *Step) CommonName() string {
	if s == nil {
		return ""
	}
	switch s.Kind {
	case Action, ActionWithInput, Delegate, Sleep, Question:
		return s.Name
	case Call, ReadOnlyCall, Tell, Offer, Schedule:
		if slash, dot := strings.IndexByte(s.Name, '/'), strings.LastIndexByte(s.Name, '.'); 0 <= slash && slash < dot {
			return s.Name[:slash] + s.Name[dot:]
		}
		return s.Name
	}
	return s.Kind.String()
}

// WithoutResult yields the steps to which the code has come in this attempt, and whose values it has not got.
func (r *Run) WithoutResult(yield func(*Step) bool) {
	for _, s := range r.steps {
		if !s.hasValue && s.IsReached() && !yield(s) {
			return
		}
	}
}
