package program

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// longWait is the scale of the waits during which timed troubles happen. All other waits of a program
// take seconds.
const longWait = 20 * time.Minute

// RandomBooks makes the program of a seed that uses every feature but workflows, and a bank.
func RandomBooks(seed uint64) *Program { return randomBooks(seed, false, false) }

// randomBooks makes such a program. In a calm one each invocation has an actor of its own, and no
// attempt is repeated by chance, so that its result does not depend on the schedule.
func randomBooks(seed uint64, calm, workflows bool) *Program {
	g := &booksGenerator{generator: generator{Rand: rand.New(rand.NewPCG(seed, 0xb00c)), p: &Program{Seed: seed, Bank: true, Calm: calm}}}
	p := g.p
	g.world()
	p.Ordered, g.budget = true, 3+g.IntN(8)
	for i := range p.Types {
		t := &p.Types[i]
		t.Early, t.Limit, t.Opaque, t.Pass = g.chance(25), g.chance(25), g.chance(30), t.Pass && !calm
		if !calm && g.chance(20) {
			t.Timeout = lateBy - time.Second
		}
	}
	if calm {
		p.Actors = nil
	}
	if g.types, g.actors, g.workflows = len(p.Types), len(p.Actors), workflows; workflows {
		g.addWorkflowType()
	}
	p.Clients = make([][]Request, 1+g.IntN(3))
	for i := range p.Clients {
		r := Request{Verb: []Verb{Go, Go, Tell}[g.IntN(3)], Key: fmt.Sprintf("key%d", i+1), Within: g.deadline()}
		r.Script = g.scriptOrRun(65, g.actor(-1), false)
		p.Clients[i] = append(p.Clients[i], r)
	}
	g.moments()
	if !calm {
		p.Rests, p.Pages = g.chance(30), g.chance(30)
		g.troubles()
	}
	if workflows {
		g.troubleRuns()
	}
	return p
}

type booksGenerator struct {
	generator
	repeated int // counts the calls that are repeated after an error: each triples the work below it

	workflows     bool
	types, actors int   // count those that are no workflows, and stand first
	runs          []int // the first script of each run
}

// actor picks an actor behind another one, so that calls make no cycle; -1 if there is none.
func (g *booksGenerator) actor(after int) int {
	p := g.p
	if p.Calm {
		p.Actors = append(p.Actors, actorOfType(p.Types[g.IntN(g.types)], len(p.Actors)))
		return len(p.Actors) - 1
	}
	if after+1 >= g.actors {
		return -1
	}
	return after + 1 + g.IntN(min(2, g.actors-after-1))
}

// wait is a short or a long time.
func (g *booksGenerator) wait() time.Duration {
	if g.chance(50) {
		return longWait + g.span()
	}
	return time.Second + g.span()
}

// deadline is mostly none. It is far from all moments and from the ends of long waits.
func (g *booksGenerator) deadline() time.Duration {
	if !g.chance(12) {
		return 0
	}
	return time.Duration(g.IntN(2))*longWait + longWait*43/100 + g.span()
}

// script makes the script of a step. Nested says that a caller holds an actor above it.
func (g *booksGenerator) script(actor int, nested bool) int {
	n := g.add(Script{})
	s := Script{Actor: actor, End: Value}
	handsOver := false
	switch g.budget--; {
	case g.chance(15):
		s.End = Fail
	case g.chance(8):
		s.End = Stumble
	case g.budget > 0 && g.chance(50):
		way := g.IntN(6)
		s.End, handsOver = []End{Tail, Release}[min(way, 1)], way > 1
	}
	for range 1 + g.IntN(3) {
		s.Acts = append(s.Acts, g.act(actor, nested)...)
	}
	if handsOver {
		for range 1 + g.IntN(3) {
			s.Acts = slices.Insert(s.Acts, g.IntN(len(s.Acts)+1), g.partOfMethod(actor)...)
		}
	}
	if g.p.Calm { // a delay counts from the attempt that makes the request, so no wait may follow
		sent := func(a Act) bool { return a.Verb == Tell || a.Verb == Remind }
		s.Acts = append(slices.DeleteFunc(slices.Clone(s.Acts), sent), slices.DeleteFunc(s.Acts, func(a Act) bool { return !sent(a) })...)
	}
	if s.tails() {
		s.Next = g.script(actor, nested)
	}
	if g.chance(25) {
		s.Again, s.After = 1+g.IntN(2), g.wait()
	}
	g.p.Scripts[n] = s
	return n
}

// act makes an act, or none.
func (g *booksGenerator) act(actor int, nested bool) []Act {
	if g.workflows && g.chance(20) {
		return g.startOfRun(actor)
	}
	verbs := []Verb{Charge, Charge, Charge, Charge, Charge, Once, Once, Once, Await, Defer, Tell, Append, Call, Append}
	if g.p.Calm {
		verbs = verbs[:slices.Index(verbs, Call)] // a restart repeats a plain call
	}
	return g.complete(Act{Verb: verbs[g.IntN(len(verbs))]}, actor, nested, false)
}

// complete draws the rest of an act that has its verb. It returns the act, or none.
func (g *booksGenerator) complete(a Act, actor int, nested, inRun bool) []Act {
	switch a.Verb {
	case Charge:
		a.Undo, a.Limit, a.Attempts, a.After = g.chance(60), g.chance(25), []int{0, 1, 1, 2}[g.IntN(4)], g.wait()
		g.reaction(&a, SecondCard, SecondCard, Retry)
	case Await:
		a.Within, a.Offered = g.wait(), g.chance(40)
		g.reaction(&a, Retry)
	case Once, Call, Tell:
		to := g.actor(actor)
		if a.Verb == Tell {
			to, a.Within = g.actor(-1), g.deadline()
			a.After = time.Duration(g.IntN(2)) * g.wait()
		} else {
			a.Undo = a.Verb == Once && g.chance(30)
			g.reaction(&a, Retry, Retry, Retry)
			if a.Catch == Retry && g.repeated >= 2 {
				a.Catch = ""
			} else if a.Catch == Retry {
				g.repeated++
			}
		}
		if to < 0 || g.budget <= 0 {
			return nil
		}
		if inRun && a.Verb == Tell {
			a.Script = g.scriptOrRun(20, to, nested)
		} else {
			a.Script = g.script(to, nested || a.Verb != Tell)
		}
	}
	return []Act{a}
}

// reaction picks what the script does with an error of an act: it continues, fails, or does one of others.
func (g *booksGenerator) reaction(a *Act, others ...Reaction) {
	if n := g.IntN(len(others) + 2); n < len(others) {
		a.Catch = others[n]
	} else {
		a.Pass = n == len(others)
	}
}

// part makes a question or a delegate, or none.
func (g *booksGenerator) part(actor int) []Act {
	if g.chance(30) {
		return []Act{{Verb: Ask, Within: g.wait(), Offered: g.chance(50)}}
	}
	to := g.actor(actor)
	if to < 0 || g.budget < -3 {
		return nil
	}
	a := Act{Verb: Delegate, Undo: g.chance(50), Within: g.deadline()}
	if g.p.Calm { // no two end at the same time
		a.After = g.span()
	}
	a.Script = g.scriptOrRun(30, to, false)
	return []Act{a}
}

// partOfMethod is part for a method, which waits for its question at once, and tells instead of delegating.
func (g *booksGenerator) partOfMethod(actor int) []Act {
	acts := g.part(actor)
	for i := range acts {
		a := &acts[i]
		a.Verb, a.Undo = map[Verb]Verb{Ask: Await, Delegate: Tell}[a.Verb], false
	}
	return acts
}

// moments adds the troubles that happen at a time.
func (g *booksGenerator) moments() {
	p := g.p
	if g.chance(30) {
		p.Moments = append(p.Moments, Moment{Trouble: PauseLimit})
	}
	kinds := []Trouble{Stop, Stop, Stop, StopActor, Cancel, Force, Resume, Restart, Restart, Crash, Restore}
	if p.Calm {
		kinds = kinds[:7]
	}
	for range g.IntN(4) {
		m := Moment{At: time.Duration(g.IntN(2))*longWait + time.Duration(1+g.IntN(8))*longWait/10, Trouble: kinds[g.IntN(len(kinds))]}
		if !p.Calm && g.chance(30) {
			m.Down = longWait
		}
		p.Moments = append(p.Moments, m)
	}
}

// troubles adds those that happen at a step.
func (g *booksGenerator) troubles() {
	p := g.p
	kinds := []Trouble{Death, Suspicion, Crash, Full, Cancel, Force, Force, Pause, Drain, Drain, Restart, Restore, Stop, Stop, Stop, StopActor, StopActor, StopActor, Resume}
	for range g.IntN(4) {
		p.Failures = append(p.Failures, Failure{
			Step: 1 + g.IntN(10+20*len(p.Scripts)), Trouble: kinds[g.IntN(len(kinds))], Notice: g.IntN(10), Back: g.IntN(10),
		})
	}
	slices.SortFunc(p.Failures, func(x, y Failure) int { return cmp.Compare(x.Step, y.Step) })
}
