package ordinary

import "slices"

// nextRelease returns the program with up to three steps added, removed or swapped. A program that does not end as
// done stays as it is, since its last step and its cancel must keep their places.
func (g *generator) nextRelease() Program {
	next := g.Program
	if next.Ending != "done" {
		return next
	}
	next.Steps = clone(next.Steps)
	for range g.random.IntN(4) {
		blocks := []*[]Step{&next.Steps}
		for s := range Walk(next.Steps) {
			for i := range s.Branches {
				blocks = append(blocks, &s.Branches[i])
			}
		}
		block := pick(g.random, blocks)
		*block, next.Changed = g.change(*block), true
	}
	for s := range Walk(next.Steps) { // a change may move any patch before the frontier, where it is false by definition
		s.optional = next.Changed && s.Verb == Patched
	}
	return next
}

func (g *generator) change(steps []Step) []Step {
	kind := pick(g.random, []string{"add", "remove", "swap"})
	if kind == "add" || len(steps) < 2 {
		added := g.step(pick(g.random, []Verb{Charge, Tell, Call, Sleep}), 0)
		if g.Ordered && added.Verb == Charge && g.random.IntN(2) == 0 {
			added.Verb = Patched
		}
		return slices.Insert(steps, g.random.IntN(len(steps)), g.withDebts([]Step{added})...)
	}
	i := g.random.IntN(len(steps) - 1)
	if kind == "remove" {
		return slices.Delete(steps, i, i+1)
	}
	steps[i], steps[i+1] = steps[i+1], steps[i]
	return steps
}
