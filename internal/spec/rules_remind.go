package spec

import "slices"

// Unschedule is the rule unset: an attempt removes a reminder, or puts it off. The firing i stands
// for that reminder. The change is recorded with the outcome.
func (s *State) Unschedule(a Attempt, i ID) error {
	p, err := s.acting(RuleUnset, a)
	if err != nil {
		return err
	}
	s.effect()
	p.Unset = append(slices.Clip(p.Unset), i)
	return nil
}

// unset records the removal of reminders. A firing that has not begun leaves F with its reminder.
func (s *State) unset(firings []ID) {
	for _, i := range firings {
		s.Unset = append(s.Unset, i)
		if q := s.Request(i); q != nil && q.neverBegun() && !s.Mutants.Has(FiringStays) {
			s.remove(q)
		}
	}
}
