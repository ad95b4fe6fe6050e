package ordinary

import (
	"fmt"
	"slices"
	"time"
)

// Unfinished is a program whose run a release leaves open in its golden data.
type Unfinished struct {
	// Before is played by the release. Its run stops at the held steps, which take long or get no answer.
	Before Program
	// After is played by later builds. It has the same steps with short times, and the remaining offers.
	After Program
	Held  []string // the debts of the held steps
}

// Leave returns two programs that stop at a step with the verb: in the second round of a loop, and in a different round
// of each of three branches. No two branches share a name, so these programs have right results in every release.
//
// The waits of the loop last for decades, and an operator ends them. Those of the branches are overdue when a later
// build opens the data.
func Leave(prefix string, verb Verb) []Unfinished {
	return []Unfinished{
		leave(fmt.Sprint(prefix, "-loop-", verb), verb, 50*365*24*time.Hour, 1),
		leave(fmt.Sprint(prefix, "-branches-", verb), verb, 3*time.Minute, 2, 0, 1),
	}
}

// leave makes a branch for each of the rounds at which one stops.
func leave(name string, verb Verb, wait time.Duration, stops ...int) (u Unfinished) {
	g := newGenerator(name, habit{ending: "done"}, 1)
	var branches [][]Step
	var early, late []Offer
	for _, stop := range stops {
		body := []Step{g.step(Charge, 0), g.step(Tell, 0), g.step(Call, 0), g.step(Fallback, 0), g.step(verb, 0)}
		if stop != 1 { // in a6e1fcd9, only one goroutine of a run may wait for a call
			body[2] = g.step(Charge, 0)
		}
		for s := range Walk(body) {
			switch s.Verb {
			case Tell, Call:
				s.Name = fmt.Sprint(name, stop)
			case Receive:
				s.Millis = 0
			}
		}
		var branch []Step
		for round := range 3 {
			g.Offers = nil
			branch = append(branch, g.withDebts(body)...)
			made := 0
			if round < stop {
				made = len(g.Offers)
			} else if round == stop {
				made, u.Held = len(g.Offers)/2, append(u.Held, branch[len(branch)-1].Debt)
			}
			early, late = append(early, g.Offers[:made]...), append(late, g.Offers[made:]...)
		}
		branches = append(branches, branch)
	}
	if g.Steps = branches[0]; len(branches) > 1 {
		g.Steps = []Step{{Verb: All, Items: []Step{}, Branches: branches}}
	}
	g.Steps = append(g.Steps, g.withDebts([]Step{g.step(Sleep, 0), g.step(Charge, 0)})...)

	u.Before, u.After = g.Program, g.Program
	u.Before.Steps, u.Before.Offers, u.After.Offers = clone(g.Steps), early, late
	for s := range Walk(u.Before.Steps) {
		if slices.Contains(u.Held, s.Debt) {
			prolong(s, wait.Milliseconds())
		}
	}
	for s := range Walk(u.After.Steps) { // the time of a child is a part of its input, which a replay compares
		if slices.Contains(u.Held, s.Debt) && (verb == Delegate || verb == First) {
			prolong(s, wait.Milliseconds())
		}
	}
	return u
}

func prolong(s *Step, millis int64) {
	if s.Verb != Receive {
		s.Millis = millis
	}
	for i := range s.Items {
		if s.Items[i].Verb == Charge {
			s.Items[i].Millis = millis
		}
	}
}

// WithRenamedActions returns a program whose actions have other names, as after a careless release.
func WithRenamedActions(p Program) Program {
	p.Steps, p.Changed = clone(p.Steps), true
	for s := range Walk(p.Steps) {
		if s.Verb == Charge || s.Verb == Retry {
			s.Name = "renamed " + s.Name
		}
	}
	return p
}
