package spec

import "slices"

// Act is the rule act: the code of the action i begins in the world outside. It needs no record,
// so a zombie can do it too: only the key i stands before the outside. An attempt that finds a
// result (Outcome) uses that instead.
func (s *State) Act(a Attempt, i ID) error {
	p := s.Process(a)
	switch {
	case p == nil:
		return refuse(RuleAct, a.ID, NoAttempt)
	case !p.Zombie && s.Marked(a.ID):
		return refuse(RuleAct, a.ID, IsMarked)
	case !s.permits(s.useOf(i)):
		return refuse(RuleAct, a.ID, NoPermit)
	}
	s.effect()
	p.Action = s.useOf(i)
	if !p.Zombie {
		s.try(a.ID, i)
	}
	return nil
}

// Result is the rule result: the outcome of the action i is kept for the step, and nothing else
// is recorded. A refusal of an action in doubt speaks only for its own attempt.
func (s *State) Result(a Attempt, i ID, v Value, failed bool) error {
	if _, err := s.living(RuleResult, a); err != nil {
		return err
	}
	if !s.fresh(i) {
		return refuse(RuleResult, i, NotFresh)
	}
	s.effect()
	s.Process(a).Action = ""
	if !s.Mutants.Has(ResultForgotten) {
		s.keep(Message{ID: i, Return: a.ID, Response: true, Value: v, Failed: failed, Doubt: failed && s.inDoubt(a.ID, i)})
	}
	return nil
}

// Outcome returns the kept outcome of an action, a question or a call made once, or nil.
func (s *State) Outcome(i ID) *Message { return s.kept(i) }

// keep keeps an outcome for the step r.Return. After an error there is nothing to take back,
// unless the action is in doubt.
func (s *State) keep(r Message) {
	s.Kept = append(s.Kept, r)
	if r.Failed && !s.Mutants.Has(UndoOfRefused) && (!r.Doubt || s.Mutants.Has(DoubtDropsUndo)) {
		s.Undos = slices.DeleteFunc(s.Undos, func(u Message) bool { return u.Undoes == r.ID })
	}
}

// Ask is the rule ask: the question i is open, unless an earlier attempt has asked it. It is
// beside F, and so no callee: it holds up neither the end of the step nor its next attempt.
func (s *State) Ask(a Attempt, i ID) error {
	if _, err := s.living(RuleAsk, a); err != nil {
		return err
	}
	s.effect()
	if s.question(i) < 0 && s.kept(i) == nil {
		s.Open = append(s.Open, Message{ID: i, Return: a.ID})
	}
	return nil
}

// question returns the index of a question in Open, or -1.
func (s *State) question(i ID) int {
	return slices.IndexFunc(s.Open, func(m Message) bool { return m.ID == i })
}

// asks reports whether an invocation has an open question.
func (s *State) asks(i ID) bool {
	return slices.ContainsFunc(s.Open, func(m Message) bool { return m.Return == i })
}

// Reply is the rule reply: an open question gets its answer, or expires with an error. The step
// that waits for it goes to the end of F; if there is none yet, the outcome is kept.
func (s *State) Reply(i ID, v Value, failed bool) error {
	at := s.question(i)
	if at < 0 {
		return refuse(RuleReply, i, NotOpen)
	}
	s.effect()
	asker := s.Open[at].Return
	if !s.Mutants.Has(TwoAnswers) {
		s.Open = slices.Delete(s.Open, at, at+1)
	}
	q := s.Request(asker)
	if q == nil || q.After != i {
		s.keep(Message{ID: i, Return: asker, Response: true, Value: v, Failed: failed})
		return nil
	}
	next := *q
	next.Actor, next.Arg, next.After, next.Home = q.Home, v, "", ""
	s.remove(q)
	s.append(next)
	return nil
}

// OnAnswer is the rule on-answer: a tail call to the same actor, whose argument is the answer to
// the question i. Until that is there, the request is in F for no actor: the actor is free, and
// a caller still has its callee.
func (s *State) OnAnswer(a Attempt, i ID, method string) error {
	p, answer := s.Process(a), s.kept(i)
	switch {
	case p == nil:
		return refuse(RuleOnAnswer, a.ID, NoAttempt)
	case answer == nil && s.question(i) < 0:
		return refuse(RuleOnAnswer, i, NotOpen)
	case answer != nil && !s.Mutants.Has(EarlyAnswerMissed):
		return s.TailOther(a, p.Actor, method, answer.Value, true)
	case s.Mutants.Has(NextWithoutAnswer):
		return s.TailOther(a, p.Actor, method, "", true)
	}
	home, open := p.Actor, answer == nil
	if err := s.TailOther(a, "", method, "", true); err != nil {
		return err
	}
	q := s.Request(a.ID)
	if q.After, q.Home = i, home; open { // the tail call has withdrawn it with the others
		s.Open = append(s.Open, Message{ID: i, Return: a.ID})
	}
	return nil
}
