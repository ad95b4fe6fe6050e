package spec

import "slices"

// Send adds a request from outside at the end of F: a client's call or tell, or the
// firing of a reminder. A request whose id is already there changes nothing. A request with
// the key of a run that is forgotten is the next generation of that key.
func (s *State) Send(m Message) error {
	if m.Kind == Nested || m.Sender != (Attempt{}) || (m.Kind == Call) != (m.Return != "") {
		return refuse(RuleSend, m.ID, WrongKind)
	}
	if slices.Contains(s.Unset, m.ID) {
		return refuse(RuleSend, m.ID, NoReminder)
	}
	s.effect()
	if !s.fresh(m.ID) {
		return nil
	}
	q := first(m)
	if m.Key != "" {
		q.Key, q.Generation = m.Key, len(slices.DeleteFunc(slices.Clone(s.Runs), func(k ID) bool { return k != m.Key }))
		s.Runs = append(s.Runs, m.Key)
	}
	s.append(q)
	return nil
}

// Release delivers an answer to a client: the response leaves F.
func (s *State) Release(i ID) error {
	r := s.Response(i)
	if r == nil || r.Kind != Call {
		return refuse(RuleRelease, i, NoResponse)
	}
	s.effect()
	s.remove(r)
	return nil
}

// Park is applied instead of a begin: the request leaves F, its callers get v, and it
// is kept without a return address, with the outcomes of its calls made once. A step
// that was entered in place still holds its actor.
func (s *State) Park(i ID, v Value) error {
	q, err := s.idle(RulePark, i)
	switch {
	case err != nil:
		return err
	case q.Decided:
		return refuse(RulePark, i, IsDecided)
	}
	s.effect()
	parked := *q
	parked.Kind, parked.Return, parked.Sender, parked.Once = Tell, "", Attempt{}, false
	s.Parked = append(slices.Clip(s.Parked), parked)
	if s.Mutants.Has(ParkForgets) {
		s.dropKept(i)
	}
	was := *q
	s.remove(q)
	s.answer(&was, v, true)
	return nil
}

// Withdraw takes back an operator's outcome of a canceled run that rests and cannot reach its clean-up, so that Park may follow.
// The cancel stays.
func (s *State) Withdraw(i ID) error {
	q, err := s.idle(RulePark, i)
	switch {
	case err != nil:
		return err
	case !q.Rested:
		return refuse(RulePark, i, IsDecided)
	}
	q.Decided, q.Verdict = false, ""
	return nil
}

// Resume puts a parked request back into F, as an independent tell: at the end, or, if
// it has kept its actor, before all requests that have not begun there. Errors of its
// calls made once are given up.
func (s *State) Resume(i ID) error {
	at := slices.IndexFunc(s.Parked, func(m Message) bool { return m.ID == i })
	if at < 0 {
		return refuse(RuleResume, i, NotParked)
	}
	s.effect()
	s.giveUp(i)
	q := s.Parked[at]
	s.Parked = slices.Concat(s.Parked[:at], s.Parked[at+1:])
	s.append(q)
	if q.InPlace { // it has held its actor, also against the requests that were resumed meanwhile
		s.passWhere(i, func(Message) bool { return true })
	}
	return nil
}

// Rejoin follows Resume if a running attempt has made the parked call again. The request is then that attempt's call made once, and
// its earlier answer is dropped.
func (s *State) Rejoin(i, caller ID) error {
	p := s.Live(caller)
	if p == nil || s.Request(i) == nil {
		return refuse(RuleResume, i, WrongKind)
	}
	if r := s.Response(i); r != nil {
		s.remove(r)
	}
	s.Kept = slices.DeleteFunc(s.Kept, func(m Message) bool { return m.ID == i })
	q := s.Request(i)
	q.Kind, q.Return, q.Sender, q.Once = Nested, caller, p.Attempt, true
	p.Calls = append(slices.Clip(p.Calls), i)
	s.index.stale()
	return nil
}

// Skip drops a parked request, and releases the actor that it may hold.
func (s *State) Skip(i ID) error {
	at := slices.IndexFunc(s.Parked, func(m Message) bool { return m.ID == i })
	if at < 0 {
		return refuse(RuleSkip, i, NotParked)
	}
	s.effect()
	s.settleUndos(i, !s.Mutants.Has(SkipDropsUndos), false)
	s.dropKept(i)
	s.Parked = slices.Concat(s.Parked[:at], s.Parked[at+1:])
	return nil
}

// Answer is an operator's cancel or answer of an invocation that does not run and
// awaits no callee: it ends at once with the outcome v. A parked invocation is dropped.
// The rules take every outcome of an operator for an error, which sends the undos.
func (s *State) Answer(i ID, v Value) error {
	if slices.ContainsFunc(s.Parked, func(m Message) bool { return m.ID == i }) {
		return s.Skip(i)
	}
	q, err := s.idle(RuleAnswer, i)
	if err != nil {
		return err
	}
	s.effect()
	if q.Decided {
		v = q.Verdict
	}
	s.settleUndos(i, true, false)
	s.respond(i, v, true)
	return nil
}

// Refuse ends a request that cannot run with an error: after a deadlock, without a
// host, or on a busy time-out. The request must be at step 1 and must not have begun.
func (s *State) Refuse(i ID, v Value) error {
	q, err := s.idle(RuleRefuse, i)
	switch {
	case err != nil:
		return err
	case !q.neverBegun():
		return refuse(RuleRefuse, i, HasBegun)
	}
	s.effect()
	s.respond(i, v, true)
	return nil
}

// idle returns a request that does not run and awaits no callee.
func (s *State) idle(r Rule, i ID) (*Message, error) {
	q := s.Request(i)
	switch {
	case q == nil:
		return nil, refuse(r, i, NoRequest)
	case q.Void:
		return nil, refuse(r, i, IsDecided)
	case s.Live(i) != nil:
		return nil, refuse(r, i, Running)
	case s.awaits(i):
		return nil, refuse(r, i, NotJoined)
	}
	return q, nil
}

// Overrule is an operator's cancel or answer of a running invocation: v replaces the
// outcome of its code (see End), and no further attempt begins, except one that continues a rest.
func (s *State) Overrule(i ID, v Value) error {
	q := s.Request(i)
	switch {
	case q == nil:
		return refuse(RuleOverrule, i, NoRequest)
	case q.Decided:
		return refuse(RuleOverrule, i, IsDecided)
	}
	s.effect()
	q.Decided, q.Verdict = true, v
	if s.Mutants.Has(UndoTwice) {
		for _, u := range s.undosOf(i) {
			s.SendUndo(u, "", "")
		}
	}
	return nil
}

// Force is an operator's cancel by force of a running invocation: the attempt is
// fenced, the callers get v at once, and a tomb keeps the actor locked until its code
// has returned (see Gone). The callees of i must have ended before i.
func (s *State) Force(i ID, v Value) error {
	q, p := s.Request(i), s.Live(i)
	switch {
	case q == nil:
		return refuse(RuleForce, i, NoRequest)
	case p == nil:
		return refuse(RuleForce, i, NoAttempt)
	case s.awaits(i):
		return refuse(RuleForce, i, NotJoined)
	}
	s.effect()
	p.Zombie = true
	was, tomb := *q, *q
	tomb.Kind, tomb.Return, tomb.Sender, tomb.Once = Tell, "", Attempt{}, false
	tomb.Decided, tomb.Verdict, tomb.Void = true, v, true
	s.replace(q, tomb)
	s.pass(i) // it keeps the actor, also after the invocations that it has re-entered have left
	s.settleUndos(i, !s.Mutants.Has(ForceDropsUndos), false)
	s.dropKept(i)
	s.answer(&was, v, true)
	return nil
}
