package spec

// Rest is the rule rest: an attempt that only waits for an action attempt or a permit ends without effects. In a drain a run may also
// wait for its calls, which continue as after a failure.
// Unlike the rule retry it gives up no error. Package retry explores when it applies.
func (s *State) Rest(a Attempt) error {
	if _, err := s.acting(RuleRetry, a); err != nil {
		return err
	}
	s.effect()
	s.leave(a)
	s.Request(a.ID).Rested = true
	return nil
}
