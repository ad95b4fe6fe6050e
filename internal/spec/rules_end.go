package spec

import "slices"

// End is the rule end: the attempt leaves E; in one step its writes and tells are
// recorded, the request leaves F and the response enters it. If the attempt failed
// (with an application error), only the undos and the outcome are recorded.
// If an operator has set the
// outcome, only that is recorded.
func (s *State) End(a Attempt, v Value, failed bool) error {
	p, q, err := s.ending(RuleEnd, a)
	if err != nil {
		return err
	}
	if q.Decided {
		v, failed = q.Verdict, true
	}
	s.effect()
	var late []Message
	if !failed {
		late = s.flushStep(p)
	}
	s.leave(a)
	s.settleUndos(a.ID, failed || s.Mutants.Has(UndoWithValue), true)
	s.respond(a.ID, v, failed)
	s.appendAll(late)
	return nil
}

// TailOther is the rule tail-other: a tail call to another actor, or to the same one
// with the lock released explicitly. The next step has the same id and return address,
// and is at the end of F.
func (s *State) TailOther(a Attempt, to Actor, method string, arg Value, release bool) error {
	p, q, err := s.ending(RuleTailOther, a)
	switch {
	case err != nil:
		return err
	case to == p.Actor && !release:
		return refuse(RuleTailOther, a.ID, SameActor)
	case q.Decided:
		return refuse(RuleTailOther, a.ID, IsDecided)
	}
	s.effect()
	late := s.flushStep(p)
	s.leave(a)
	q = s.Request(a.ID)
	next := s.nextStep(q, to, method, arg)
	s.remove(q)
	s.append(next)
	s.appendAll(late)
	return nil
}

// TailSelf is the rule tail-self: a tail call to the same actor replaces the request in
// F, so that the actor's lock is kept.
func (s *State) TailSelf(a Attempt, method string, arg Value) error {
	p, q, err := s.ending(RuleTailSelf, a)
	switch {
	case err != nil:
		return err
	case q.Decided:
		return refuse(RuleTailSelf, a.ID, IsDecided)
	}
	if s.Mutants.Has(ReleaseOnTailSelf) {
		return s.TailOther(a, p.Actor, method, arg, true)
	}
	s.effect()
	late := s.flushStep(p)
	to := p.Actor
	s.leave(a)
	q = s.Request(a.ID)
	next := s.nextStep(q, to, method, arg)
	next.InPlace = true
	s.replace(q, next)
	s.appendAll(late)
	return nil
}

// ending checks the common conditions of end and the tail calls.
func (s *State) ending(r Rule, a Attempt) (*Process, *Message, error) {
	p, err := s.acting(r, a)
	if err != nil {
		return nil, nil, err
	}
	q := s.Request(a.ID)
	switch {
	case q == nil:
		return nil, nil, refuse(r, a.ID, NoRequest)
	case q.Step != a.Step:
		return nil, nil, refuse(r, a.ID, WrongStep)
	case !s.Joined(a.ID) && !s.Mutants.Has(EndWithoutJoin):
		return nil, nil, refuse(r, a.ID, NotJoined)
	}
	return p, q, nil
}

// flushStep records the effects of a step: writes, reminders, then tells. It returns the tells that a
// mutant sends after the outcome instead.
func (s *State) flushStep(p *Process) (late []Message) {
	s.flushWrites(p)
	s.unset(p.Unset)
	held := p.Held
	p.Held = nil
	if s.Mutants.Has(OutcomeBeforeTells) {
		return held
	}
	s.appendAll(held)
	return nil
}

func (s *State) appendAll(ms []Message) {
	for _, m := range ms {
		s.append(m)
	}
}

// nextStep returns the request of a tail call. It drops the outcomes kept for the
// previous step.
func (s *State) nextStep(q *Message, to Actor, method string, arg Value) Message {
	s.dropKept(q.ID)
	next := *q
	if s.Mutants.Has(TailDropsUndos) {
		s.settleUndos(q.ID, false, false)
	}
	next.Stopped = q.Stopped && !s.Mutants.Has(TailDropsMark)
	if s.Mutants.Has(TailWithoutLabel) {
		next.Label = ""
	}
	next.Actor, next.Method, next.Arg = to, method, arg
	next.Step, next.Attempts, next.InPlace = q.Step+1, 0, false
	return next
}

// respond is F - request(i) ++ (i, r, v), without the response for a tell. The step of
// i has ended, so the outcomes kept for it are dropped.
func (s *State) respond(i ID, v Value, failed bool) {
	q := s.Request(i)
	was := *q
	if !s.Mutants.Has(CompletionForgotten) {
		s.remove(q)
	}
	s.dropKept(i)
	s.answer(&was, v, failed)
}

// answer is F ++ (i, r, v) for a request q that was in F. The outcome is kept if the
// call was made once.
func (s *State) answer(q *Message, v Value, failed bool) {
	r := Message{ID: q.ID, Kind: q.Kind, Return: q.Return, Sender: q.Sender, Once: q.Once, Response: true, Value: v, Failed: failed}
	if r.Once && s.Request(r.Return) != nil {
		s.keep(r)
	}
	if r.Kind != Tell {
		s.append(r)
	}
}

// dropKept drops the outcomes kept for a caller whose step has ended, and withdraws its questions.
func (s *State) dropKept(caller ID) {
	s.Open = slices.DeleteFunc(s.Open, func(m Message) bool { return m.Return == caller })
	s.Kept = slices.DeleteFunc(s.Kept, func(m Message) bool { return m.Return == caller })
	s.Cut = slices.DeleteFunc(s.Cut, func(i ID) bool { return i == caller })
	s.Tried = slices.DeleteFunc(s.Tried, func(m Message) bool { return m.Return == caller })
}

// Retry is the rule retry: the code asks for another attempt. Unrecorded effects of the
// attempt are dropped; F and S are unchanged.
func (s *State) Retry(a Attempt) error {
	if _, err := s.acting(RuleRetry, a); err != nil {
		return err
	}
	s.effect()
	s.leave(a)
	s.giveUp(a.ID)
	return nil
}

// giveUp gives up the errors kept for a step that is to be tried again on request:
// otherwise each attempt would get them again. Such a call is repeated under another
// id, since this one has its outcome, and clients may know it. An action in doubt keeps its key.
func (s *State) giveUp(caller ID) {
	if s.Mutants.Has(ErrorOverRetry) {
		return
	}
	if !s.Mutants.Has(DoubtChangesKey) {
		s.Kept = slices.DeleteFunc(s.Kept, func(k Message) bool { return k.Return == caller && k.Doubt })
	}
	for at := range s.Kept {
		if k := &s.Kept[at]; k.Return == caller && k.Failed {
			k.GivenUp = true
		}
	}
}

// GivenUp reports whether an id belongs to a call made once whose error was given up.
func (s *State) GivenUp(i ID) bool { k := s.kept(i); return k != nil && k.GivenUp }

// Postpone is the retry of a type that lets other requests pass: the request moves to
// the end of F. It is not possible for a step entered in place.
func (s *State) Postpone(a Attempt) error {
	_, q, err := s.ending(RulePostpone, a)
	switch {
	case err != nil:
		return err
	case q.InPlace:
		return refuse(RulePostpone, a.ID, KeepsActor)
	}
	s.effect()
	s.leave(a)
	s.giveUp(a.ID)
	last := *q
	s.remove(q)
	s.append(last)
	return nil
}
