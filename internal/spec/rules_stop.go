package spec

import "slices"

// Stop is the rule stop: a cancel by the application, or the end of a deadline. It puts a mark on
// an invocation, which ends waits and actions (Marked), and no other code. A parked invocation is
// dropped.
//
// The invocation and its callees become unwanted if they have never begun, or wait for an attempt
// that their code has asked for. The rule answer ends these, unless they begin first.
func (s *State) Stop(i ID) error {
	if slices.ContainsFunc(s.Parked, func(m Message) bool { return m.ID == i }) {
		return s.Skip(i)
	}
	q := s.Request(i)
	if q == nil || q.Void {
		return refuse(RuleStop, i, NoRequest)
	}
	s.effect()
	q.Stopped = true
	for at := range s.F {
		m := &s.F[at]
		if m.Response || m.Void || !s.Marked(m.ID) || s.Live(m.ID) != nil {
			continue
		}
		retries := m.Attempts > 0 && !slices.Contains(s.Cut, m.ID)
		m.Unwanted = m.neverBegun() || retries || s.Mutants.Has(StopCutsChain)
	}
	return nil
}

// Marked reports whether a cancel holds for an invocation: its own, or that of a caller. An undo
// does not inherit one. The open questions of a marked invocation get an error by the rule reply.
func (s *State) Marked(i ID) bool {
	q := s.Request(i)
	switch {
	case q == nil || q.Stopped:
		return q != nil
	case q.Kind != Nested || s.Mutants.Has(StopSkipsCallees):
		return false
	}
	return (q.Undoes == "" || s.Mutants.Has(StopReachesUndos)) && s.Marked(q.Return)
}

// Abandon is the rule abandon: a marked attempt gives up the action i, which has no result. If an
// action attempt may have happened, its undo is sent at every end, since the method may catch the error.
func (s *State) Abandon(a Attempt, i ID) error {
	p, err := s.living(RuleAbandon, a)
	switch {
	case err != nil:
		return err
	case !s.Marked(a.ID):
		return refuse(RuleAbandon, a.ID, NotMarked)
	}
	s.effect()
	p.Action = ""
	tried := slices.Contains(s.Cut, a.ID) || slices.ContainsFunc(s.Tried, func(m Message) bool { return m.ID == i })
	for at := range s.Undos {
		if u := &s.Undos[at]; u.Undoes == i && tried && !s.Mutants.Has(StopDropsDoubt) {
			u.Always = true
		}
	}
	return nil
}

// due returns the undos that the end of i sends, in that order: the last one first, and deferred
// methods behind the others. All is true for an end with an error.
func (s *State) due(i ID, all bool) []Message {
	var undos, deferred []Message
	for _, u := range slices.Backward(s.undosOf(i)) {
		switch {
		case !all && (!u.Always || u.Deferred && s.Mutants.Has(DeferOnlyOnError)):
		case u.Deferred:
			deferred = append(deferred, u)
		default:
			undos = append(undos, u)
		}
	}
	return append(undos, deferred...)
}
