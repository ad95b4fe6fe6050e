package spec

// suspension stands in Message.After while a run is suspended. No question has this id.
const suspension = ID("suspension")

// Suspend is the rule suspend: the run of a workflow, whose attempt has ended by the rule rest, is in F for no actor. So
// the actor is free, and a caller still has its callee. Package workflow explores when the rule applies.
func (s *State) Suspend(i ID) error {
	q := s.Request(i)
	if q == nil {
		return refuse(RuleRetry, i, NoRequest)
	}
	s.effect()
	q.Actor, q.Home, q.After = "", q.Actor, suspension
	return nil
}

// Wake is the rule wake: a suspended run enters the line of its actor at the end. It does nothing to any other invocation.
func (s *State) Wake(i ID) {
	q := s.Request(i)
	if q == nil || q.After != suspension {
		return
	}
	s.effect()
	next := *q
	next.Actor, next.Home, next.After = q.Home, "", ""
	s.remove(q)
	s.append(next)
}
