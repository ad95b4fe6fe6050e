package program

import (
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// RandomWorkflows is [RandomBooks] with workflows among the methods.
func RandomWorkflows(seed uint64) *Program { return randomBooks(seed, false, true) }

// RandomWorkflowTwin is [RandomTwin] with workflows. Their runs are suspended, and those of the twin stay in memory.
func RandomWorkflowTwin(seed uint64) *Program { return withInvisible(randomBooks(seed, true, true)) }

// workflowType names the only workflow of a program. Each run has a script of its own.
const workflowType = "W"

// addWorkflowType adds the workflow to some workers, and decides when its runs are suspended.
func (g *booksGenerator) addWorkflowType() {
	p := g.p
	p.Linger = []time.Duration{dispatch.LingerInTests, dispatch.LingerInTests, time.Second, never}[g.IntN(4)]
	if p.Calm && p.Linger == never {
		p.Linger = time.Second
	}
	t := Type{Name: workflowType, Workflow: true, Impatient: g.chance(30), Early: g.chance(25)}
	t.Limit = g.chance(20) && !p.Calm && p.Linger != never // a run in memory keeps its permit
	home := g.IntN(len(p.Workers))
	for c := range p.Workers {
		if c == home || g.chance(30) {
			p.Workers[c] = append(p.Workers[c], len(p.Types))
		}
	}
	p.Types = append(p.Types, t)
}

// scriptOrRun is script, or in so many of 100 cases the first step of a run. The run calls the actor and those behind it.
func (g *booksGenerator) scriptOrRun(percent, actor int, nested bool) int {
	if !g.workflows || !g.chance(percent) {
		return g.script(actor, nested)
	}
	p := g.p
	p.Actors = append(p.Actors, engine.Actor{Type: workflowType, ID: fmt.Sprint(len(p.Actors))})
	g.runs = append(g.runs, len(p.Scripts))
	return g.stepOfRun(len(p.Actors)-1, actor-1)
}

// stepOfRun makes the script of a run's step, which calls only the actors behind after.
func (g *booksGenerator) stepOfRun(actor, after int) int {
	n := g.add(Script{Actor: actor})
	s := Script{Actor: actor, End: Value}
	g.budget--
	for range 1 + g.IntN(4) {
		s.Acts = append(s.Acts, g.actOfRun(after)...)
	}
	tells := slices.ContainsFunc(s.Acts, func(a Act) bool { return a.Verb == Tell })
	if g.chance(30) && !(tells && g.p.Calm) { // the tells of two rounds would share their actor
		s.Loops = 1 + g.IntN(2)
	}
	switch {
	case g.chance(15):
		s.End = Fail
	case g.chance(10):
		s.End = Stumble
	case g.budget > 0 && g.chance(20):
		s.End, s.Next = Tail, g.stepOfRun(actor, after)
	}
	if g.chance(20) {
		s.Again, s.After = 1+g.IntN(2), g.wait()
	}
	if g.p.Calm && (s.Again > 0 || slices.ContainsFunc(s.Acts, func(a Act) bool { return a.Catch == Retry })) {
		for i := range s.Acts { // whether a refusal in a branch is before the last wait may differ in a later attempt
			s.Acts[i].Beside = false
		}
	}
	g.p.Scripts[n] = s
	return n
}

// actOfRun makes an act, or a wait with its parts, or nothing.
func (g *booksGenerator) actOfRun(after int) []Act {
	verbs := []Verb{Charge, Charge, Charge, Once, Once, Tell, Read, Sleep, Sleep, Await, Await, AwaitAll, AwaitAny, AwaitAny}
	a := Act{Verb: verbs[g.IntN(len(verbs))]}
	var parts []Act
	switch a.Verb {
	case Sleep:
		a.After, a.Beside = g.wait(), g.chance(20)
		g.reaction(&a)
	case AwaitAll, AwaitAny:
		for range 1 + g.IntN(3) {
			if g.chance(25) {
				parts = append(parts, Act{Verb: Timer, After: g.wait()})
			} else {
				parts = append(parts, g.part(after)...)
			}
		}
		g.reaction(&a, Retry)
	default:
		acts := g.complete(a, after, false, true)
		if len(acts) > 0 && a.Verb != Tell && acts[0].Catch != Retry { // only the function itself asks for a retry
			acts[0].Beside = g.chance(20)
		}
		return acts
	}
	return append(parts, a)
}

// startOfRun makes the act with which a method starts a run.
func (g *booksGenerator) startOfRun(actor int) []Act {
	a, to := Act{Verb: []Verb{Call, Call, Tell, Remind}[g.IntN(4)]}, g.actor(actor)
	if to < 0 || g.budget <= 0 {
		return nil
	}
	if a.Verb == Call {
		g.reaction(&a, Retry)
	} else {
		a.After = g.span()
	}
	a.Script = g.scriptOrRun(100, to, false)
	if a.Verb == Remind && g.chance(50) { // the second firing comes while the run waits, or after its end
		return []Act{a, {Verb: Remind, Script: a.Script, After: g.wait()}}
	}
	return []Act{a}
}

// troubleRuns adds second starts, offers, and operators who end waits.
func (g *booksGenerator) troubleRuns() {
	p := g.p
	for _, s := range p.Scripts {
		for _, a := range s.Acts {
			if a.Verb == Delegate && p.Calm { // if a client is first, the delegate's refusal waits behind a run in memory
				g.runs = slices.DeleteFunc(g.runs, func(n int) bool { return n == a.Script })
			}
		}
	}
	if len(g.runs) > 0 && g.chance(40) {
		r := Request{Verb: Go, Script: g.runs[g.IntN(len(g.runs))], Key: "again", After: time.Duration(g.IntN(3))*longWait + longWait/6 + g.span()} // far from the moments
		p.Clients = append(p.Clients, []Request{r})
	}
	kinds := []Trouble{Webhook, Webhook, TryNow}
	for range g.IntN(3) {
		at := time.Duration(g.IntN(2))*longWait + time.Duration(1+g.IntN(8))*longWait/10 + longWait/40
		p.Moments = append(p.Moments, Moment{At: at, Trouble: kinds[g.IntN(len(kinds))]})
	}
	kinds = append(kinds, Reply, Reply, Reply)
	for n := g.IntN(5); n > 0 && !p.Calm; n-- {
		p.Failures = append(p.Failures, Failure{Step: 1 + g.IntN(10+20*len(p.Scripts)), Trouble: kinds[g.IntN(len(kinds))]})
	}
	slices.SortStableFunc(p.Failures, func(x, y Failure) int { return x.Step - y.Step })
}
