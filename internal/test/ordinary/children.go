package ordinary

import (
	"slices"
)

// cleanUps names the habit whose programs drop their undos once, and clean up after their cancel.
const cleanUps = "cleanups"

// addCleanUp puts a Final among the steps, and a Rent around them.
func (g *generator) addCleanUp() {
	added := g.withDebts([]Step{g.step(Final, 0), g.step(Charge, 0), g.step(Sleep, 0), g.step(Ask, 0), g.step(Call, 0), g.step(Delegate, 0)})
	for s := range Walk(added) {
		s.Undo = false
	}
	rent := g.step(Rent, 0)
	rent.Branches = [][]Step{slices.Insert(g.Steps, 1+g.random.IntN(len(g.Steps)/2), added[0]), added[1:]}
	rent.Debt = g.Name + ".rent"
	g.Steps = []Step{rent}
}

// Crowd returns a program that awaits each of so many children in a branch of its own.
func Crowd(children int) Program {
	g := newGenerator("crowd", habit{ending: "done"}, 1)
	s := g.step(Arrivals, 0)
	s.Items = slices.Repeat(s.Items[:1], children)
	for i := range s.Items {
		s.Items[i].Undo = false
	}
	g.Ordered, g.Steps = true, g.withDebts([]Step{s})
	return g.Program
}

// checkCleanUp checks that a run has cleaned up, and that no final payment is refunded. It returns the final debts.
func (a *audit) checkCleanUp(p Program) (final map[string]bool) {
	if p.Steps[0].Verb != Rent {
		return nil
	}
	body, final := p.Steps[0].Branches[0], map[string]bool{}
	for _, debt := range Owed(p.Steps[0].Branches[1]) {
		if !a.paid[debt] {
			a.fault("the clean-up has not paid %s", debt)
		}
	}
	dropped := slices.IndexFunc(body, func(s Step) bool { return s.Verb == Final && a.paid[s.Debt] })
	for s := range Walk(body[:dropped+1]) {
		if final[s.Debt] = true; a.refunded[s.Debt] {
			a.fault("%s was refunded, though it was final", s.Debt)
		}
	}
	return final
}
