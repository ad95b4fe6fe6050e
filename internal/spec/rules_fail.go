package spec

import "slices"

// Failure is the rule failure: all attempts on the actors are lost; F and S are
// unchanged. The actions of those steps are in doubt. The attempts stay in E as zombies, since their code may still run.
func (s *State) Failure(actors ...Actor) error {
	s.effect()
	for at := range s.E {
		if p := &s.E[at]; slices.Contains(actors, p.Actor) {
			if s.Mutants.Has(PermitOfDead) {
				s.leaked++
			}
			if !p.Zombie && !slices.Contains(s.Cut, p.ID) && !s.Mutants.Has(CutLeavesNoDoubt) {
				s.Cut = append(s.Cut, p.ID)
			}
			p.Zombie = true
			s.awaitOne(p.ID)
		}
	}
	return nil
}

// awaitOne selects the callee for the mutant WaitForOneCallee.
func (s *State) awaitOne(i ID) {
	if q, callee := s.Request(i), s.callee(i); q != nil && callee != nil && s.Mutants.Has(WaitForOneCallee) {
		q.awaited = callee.ID
	}
}

// Gone removes a zombie: its code has returned, or its process is dead. If the attempt
// was ended by force, its actor is now free.
func (s *State) Gone(a Attempt) error {
	p := s.Process(a)
	switch {
	case p == nil:
		return refuse(RuleGone, a.ID, NoAttempt)
	case !p.Zombie:
		return refuse(RuleGone, a.ID, NotZombie)
	}
	s.effect()
	s.leave(a)
	if q := s.Request(a.ID); q != nil && q.TombOf(a) {
		s.remove(q)
	}
	return nil
}

// Cancel is the rule cancel: a nested request that has never begun leaves F, at any
// position, when the attempt that sent it has ended without an outcome. It does not
// apply to a call with a name, since a retry may wait for it.
func (s *State) Cancel(i ID) error {
	if s.Mutants.Has(PapersCancel) {
		return s.papersCancel(i)
	}
	q := s.Request(i)
	switch {
	case q == nil:
		return refuse(RuleCancel, i, NoRequest)
	case q.Kind != Nested:
		return refuse(RuleCancel, i, NotNested)
	case q.Once && !q.Unnamed:
		return refuse(RuleCancel, i, MadeOnce)
	case !q.neverBegun():
		return refuse(RuleCancel, i, HasBegun)
	case s.alive(q.Sender):
		return refuse(RuleCancel, i, CallerLives)
	}
	s.effect()
	s.remove(q)
	return nil
}

// papersCancel is the rule cancel of the paper: it applies to any runnable nested
// request that does not run and for which no process waits.
func (s *State) papersCancel(i ID) error {
	q := s.Request(i)
	switch {
	case q == nil:
		return refuse(RuleCancel, i, NoRequest)
	case q.Kind != Nested:
		return refuse(RuleCancel, i, NotNested)
	case s.Live(i) != nil:
		return refuse(RuleCancel, i, Running)
	case s.Live(q.Return) != nil:
		return refuse(RuleCancel, i, CallerLives)
	case !s.Runnable(i):
		return refuse(RuleCancel, i, NotRunnable)
	}
	s.effect()
	s.remove(q)
	return nil
}

// Preempt is the rule preempt: a nested request whose caller has failed, or is itself
// preempted, leaves F with its attempt. No process is ever preempted: the rule
// describes the loss of unflushed records, callees before callers. A tail call is
// flushed, so it applies to step 1 only.
func (s *State) Preempt(i ID) error {
	q := s.Request(i)
	switch {
	case q == nil:
		return refuse(RulePreempt, i, NoRequest)
	case q.Kind != Nested:
		return refuse(RulePreempt, i, NotNested)
	case q.Step > 1:
		return refuse(RulePreempt, i, WrongStep)
	case !s.Preemptable(i):
		return refuse(RulePreempt, i, CallerLives)
	case s.awaits(i):
		return refuse(RulePreempt, i, NotJoined)
	}
	s.effect()
	if p := s.Live(i); p != nil {
		s.leave(p.Attempt)
	}
	s.remove(s.Request(i))
	return nil
}

// Forget is the rule forget: a response leaves F if the attempt that made the call is
// lost, or the client is.
func (s *State) Forget(i ID) error {
	r := s.Response(i)
	switch {
	case r == nil:
		return refuse(RuleForget, i, NoResponse)
	case r.Kind == Nested && s.alive(r.Sender):
		return refuse(RuleForget, i, SomeoneWaits)
	}
	s.effect()
	s.remove(r)
	return nil
}
