package spec

import "slices"

// try notes that an attempt of the action i begins. If it is not the first, an earlier one has ended
// without an answer.
func (s *State) try(by, i ID) {
	if at := slices.IndexFunc(s.Tried, func(m Message) bool { return m.ID == i }); at >= 0 {
		s.Tried[at].Doubt = true
		return
	}
	s.Tried = append(s.Tried, Message{ID: i, Return: by})
}

// inDoubt reports whether an earlier attempt of the action i may have happened: one without an answer,
// or one of an attempt that was lost, which may even be still to come.
func (s *State) inDoubt(by, i ID) bool {
	return slices.Contains(s.Cut, by) || slices.ContainsFunc(s.Tried, func(m Message) bool { return m.ID == i && m.Doubt })
}

// Fault is the rule fault: the code of an attempt cannot continue, and a corrected release may. The
// attempt ends without effects, and the request is parked with its results and its undos.
func (s *State) Fault(a Attempt, v Value) error {
	_, q, err := s.ending(RuleFault, a)
	switch {
	case err != nil:
		return err
	case q.Decided:
		return refuse(RuleFault, a.ID, IsDecided)
	}
	s.leave(a)
	if err := s.Park(a.ID, v); err != nil {
		return err
	}
	if s.Mutants.Has(FaultSendsUndos) {
		s.settleUndos(a.ID, true, false)
	}
	return nil
}

// Correct is the part of the rule settle for an action i whose settled value an operator replaces. The rule result records the new value.
func (s *State) Correct(by, i ID) {
	s.Kept = slices.DeleteFunc(slices.Clone(s.Kept), func(m Message) bool { return m.ID == i && m.Return == by && !m.Failed })
}

// Settle is the rule settle: an operator gives the action i of a parked request its outcome, which holds for all action attempts of the key.
// A request that waits for an attempt can be settled too, which corrects a settlement that no attempt has recorded.
func (s *State) Settle(by, i ID, v Value, failed bool) error {
	awaitsAttempt := s.Request(by) != nil && s.Live(by) == nil
	if !awaitsAttempt && !slices.ContainsFunc(s.Parked, func(m Message) bool { return m.ID == by }) {
		return refuse(RuleSettle, by, NotParked)
	}
	if old := s.kept(i); old != nil && old.Return == by && !old.Failed && failed { // a value can only be corrected
		return refuse(RuleSettle, i, NotFresh)
	}
	s.effect()
	s.Kept = slices.DeleteFunc(slices.Clone(s.Kept), func(m Message) bool { return m.ID == i })
	s.keep(Message{ID: i, Return: by, Response: true, Value: v, Failed: failed})
	return nil
}
