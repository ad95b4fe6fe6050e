package spec

import "slices"

// Undo is the rule undo: the tell u is on record as the undo of u.Undoes, before that action
// begins. For a call made once it is a part of that rule (Event.Undo).
func (s *State) Undo(a Attempt, u Message) error {
	if _, err := s.living(RuleUndo, a); err != nil {
		return err
	}
	s.effect()
	s.owe(a.ID, u)
	return nil
}

// owe adds an undo of i, unless an earlier attempt has.
func (s *State) owe(i ID, u Message) {
	if s.kept(u.Undoes) == nil && !slices.ContainsFunc(s.Undos, func(m Message) bool { return m.ID == u.ID }) {
		if u.Return = i; !s.Mutants.Has(UndoWithoutLabel) {
			u.Label = s.label(i)
		}
		s.Undos = append(s.Undos, u)
	}
}

// label returns the label that the requests of an invocation inherit.
func (s *State) label(i ID) Value {
	if q := s.Request(i); q != nil {
		return q.Label
	}
	return ""
}

// undosOf returns the undos of i, in the order in which they were given.
func (s *State) undosOf(i ID) []Message {
	return slices.DeleteFunc(slices.Clone(s.Undos), func(u Message) bool { return u.Return != i })
}

// settleUndos drops the undos of i, which ends. Those that are due enter F. Near is true if i's own
// attempt ends it.
func (s *State) settleUndos(i ID, failed, near bool) {
	undos := s.due(i, failed)
	s.Undos = slices.DeleteFunc(s.Undos, func(u Message) bool { return u.Return == i })
	for _, u := range undos {
		switch above := s.callerOn(i, u.Actor); {
		case near && above != "" && !s.Mutants.Has(UndoBehindAncestor):
			s.SendUndo(u, above, "")
		case near && above == "" && s.Request(i).Actor == u.Actor && s.Request(i).Undoes == "" && !s.Mutants.Has(UndoBehindOthers):
			s.SendUndo(u, "", i)
		default:
			s.SendUndo(u, "", "")
		}
	}
}

// callerOn returns the nearest caller above i that is on an actor, or "".
func (s *State) callerOn(i ID, a Actor) ID {
	for q := s.Request(i); q != nil && q.Kind == Nested; {
		if q = s.Request(q.Return); q != nil && q.Actor == a {
			return q.ID
		}
	}
	return ""
}

// SendUndo puts an undo into F, as a part of the rule that ends its invocation: nested in a caller,
// or before the request whose place it takes, or else at the end.
func (s *State) SendUndo(u Message, caller, replaces ID) {
	u.Kind, u.Return, u.Sender = Tell, "", Attempt{}
	if caller != "" {
		u.Kind, u.Return, u.Once = Nested, caller, true
		if p := s.Live(caller); p != nil {
			u.Sender, p.Calls = p.Attempt, append(slices.Clip(p.Calls), u.ID)
		}
	}
	s.append(first(u))
	if at := slices.IndexFunc(s.F, func(m Message) bool { return !m.Response && m.ID == replaces }); at >= 0 {
		s.F = slices.Insert(s.F[:len(s.F)-1], at, first(u))
		s.index.stale()
	}
}
