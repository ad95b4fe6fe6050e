package spec

import "slices"

// Begin is the rule begin: a runnable request without an attempt in E gets one; the
// request stays in F. The writes of the attempts that it re-enters are recorded in the
// same step.
func (s *State) Begin(a Attempt) error {
	q := s.Request(a.ID)
	switch {
	case q == nil:
		return refuse(RuleBegin, a.ID, NoRequest)
	case q.Step != a.Step:
		return refuse(RuleBegin, a.ID, WrongStep)
	case q.Attempts >= a.N:
		return refuse(RuleBegin, a.ID, WrongAttempt)
	case q.Decided && !q.Rested:
		return refuse(RuleBegin, a.ID, IsDecided)
	case s.Live(a.ID) != nil:
		return refuse(RuleBegin, a.ID, Running)
	case !s.Runnable(a.ID):
		return refuse(RuleBegin, a.ID, NotRunnable)
	case !s.permits(q.Method):
		return refuse(RuleBegin, a.ID, NoPermit)
	}
	s.effect()
	if !s.Mutants.Has(NoFlushAtReentry) {
		s.flushAtReentry(q.Actor)
	}
	q.Attempts, q.Unwanted, q.Rested = a.N, false, false
	s.E = append(s.E, Process{Attempt: a, Actor: q.Actor, Method: q.Method, Point: Point{V: q.Arg}})
	return nil
}

// flushAtReentry records the writes of all attempts that wait on an actor: the request
// that begins there is nested in them.
func (s *State) flushAtReentry(a Actor) {
	for at := range s.E {
		if p := &s.E[at]; p.Actor == a && !p.Zombie {
			s.flushWrites(p)
		}
	}
}

// Step is the rule step: an attempt writes durable fields of its own actor. The writes are
// visible to it only until they are recorded. A zombie may write too, without effect.
func (s *State) Step(a Attempt, writes ...Write) error {
	p := s.Process(a)
	switch {
	case p == nil:
		return refuse(RuleStep, a.ID, NoAttempt)
	case p.Waiting():
		return refuse(RuleStep, a.ID, Waits)
	}
	for _, w := range writes {
		if w.Field.Actor != p.Actor {
			return refuse(RuleStep, a.ID, OtherActor)
		}
	}
	s.effect()
	p.Writes = append(slices.Clip(p.Writes), writes...)
	return nil
}

// Sync records the writes so far.
func (s *State) Sync(a Attempt) error {
	p, err := s.acting(RuleSync, a)
	if err != nil {
		return err
	}
	s.effect()
	s.flushWrites(p)
	return nil
}
