package spec

import (
	"fmt"
	"slices"
	"strings"
)

// Limit bounds how many methods and actions run at once. It is a condition of the rules begin,
// return, go-on, act and retake. Permits are not in the state: they are counted from E.
type Limit struct {
	N    int
	Uses []string // methods by their names, and actions as "!name"
}

// Yield is the rule yield: an attempt gives up the permit of its method before it waits for that
// of an action, or for an answer. It keeps its turn.
func (s *State) Yield(a Attempt) error {
	p, err := s.acting(RuleYield, a)
	if err != nil {
		return err
	}
	s.effect()
	p.Yielded = !s.Mutants.Has(PermitWhileActing)
	return nil
}

// Retake is the rule retake: an attempt that has yielded continues when its method has a permit.
func (s *State) Retake(a Attempt) error {
	p, err := s.acting(RuleRetake, a)
	switch {
	case err != nil:
		return err
	case p.Yielded && !s.mayGoOn(p):
		return refuse(RuleRetake, a.ID, NoPermit)
	}
	s.effect()
	p.Yielded = false
	return nil
}

// mayGoOn reports whether there is a permit for an attempt that has waited.
func (s *State) mayGoOn(p *Process) bool {
	return s.permits(p.Method) || s.Mutants.Has(PermitAtBeginOnly)
}

// permits reports whether the limit of a method or an action has room for one more.
func (s *State) permits(use string) bool {
	return !slices.ContainsFunc(s.Limits, func(l Limit) bool {
		return slices.Contains(l.Uses, use) && s.under(l, s.Mutants)+s.leaked >= l.N
	})
}

// under counts the methods and actions that run under a limit. Attempts of a failed worker do
// not count; one that was ended by force does, until its code returns.
func (s *State) under(l Limit, m Mutants) (n int) {
	for at := range s.E {
		p := &s.E[at]
		if q := s.Request(p.ID); p.Zombie && (q == nil || !q.TombOf(p.Attempt) || m.Has(PermitOfForced)) {
			continue
		}
		if slices.Contains(l.Uses, p.Method) && !p.Yielded && (!p.Waiting() || m.Has(PermitWhileCalling)) {
			n++
		}
		if slices.Contains(l.Uses, p.Action) {
			n++
		}
	}
	return n
}

// useOf returns the name of an action in Limit.Uses; "" in a program without limits.
func (s *State) useOf(action ID) string {
	if s.Limits == nil {
		return ""
	}
	return strings.TrimRight(string(action[max(0, strings.LastIndexByte(string(action), '!')):]), "+")
}

// WithinLimits is property 17: "Never more than N of a limit run in living workers."
func WithinLimits(m *Moment) string {
	for _, l := range m.State.Limits {
		if n := m.State.under(l, 0); n > l.N {
			return fmt.Sprintf("%d of %v run, and the limit is %d", n, l.Uses, l.N)
		}
	}
	return ""
}
