package spec

import "slices"

// Deadlock returns a cycle of requests in F each of which waits for the next, or nil if
// there is none. Edges lead from each caller to its callees, and from each request to
// those in its actor's chain that are not its ancestors.
func (s *State) Deadlock() []ID {
	done := map[ID]bool{}
	var path []ID
	var walk func(i ID) []ID
	walk = func(i ID) []ID {
		if at := slices.Index(path, i); at >= 0 {
			return slices.Clone(path[at:])
		}
		if done[i] {
			return nil
		}
		path = append(path, i)
		for _, next := range s.waitsFor(i) {
			if cycle := walk(next); cycle != nil {
				return cycle
			}
		}
		path, done[i] = path[:len(path)-1], true
		return nil
	}
	for at := range s.F {
		if m := &s.F[at]; !m.Response {
			if cycle := walk(m.ID); cycle != nil {
				return cycle
			}
		}
	}
	return nil
}

// waitsFor returns the requests that must end before i can continue.
func (s *State) waitsFor(i ID) []ID {
	q := s.Request(i)
	var next []ID
	for at := range s.F {
		if m := &s.F[at]; !m.Response && m.Kind == Nested && m.Return == i {
			next = append(next, m.ID)
		}
	}
	if held := s.Held(q.Actor); !slices.Contains(held, i) {
		for _, h := range held {
			if !s.NestedIn(i, h) {
				next = append(next, h)
			}
		}
	}
	return next
}

// Victim selects the request of a deadlock that is to be ended: the youngest at step 1
// that has not begun, which is refused; or, if there is none, the youngest at a later
// step, which is parked. It returns "" if all have begun.
func (s *State) Victim(cycle []ID) (i ID, rule Rule) {
	for at := range s.F {
		m := &s.F[at]
		switch {
		case m.Response || m.Attempts > 0 || !slices.Contains(cycle, m.ID):
		case m.Step == 1:
			i, rule = m.ID, RuleRefuse
		case rule != RuleRefuse:
			i, rule = m.ID, RulePark
		}
	}
	return i, rule
}
