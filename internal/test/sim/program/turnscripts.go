package program

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file lets the runs of scripts take turns, so that a limit on open runs meets all verbs and the checks of the books.

// WithLimitedRuns puts the workflow of a program with a bank under a limit on open runs, which it shares with fillers, and returns the program.
// Its methods no longer wait for runs: a method would hold an actor that the holder of the place needs, which is a deadlock of the application.
func WithLimitedRuns(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0x7a25))
	l := &engine.Limit{Name: "runs", AtOnce: 1 + r.IntN(2)}
	p.OpenRuns = map[string]*engine.Limit{workflowType: l, claimType: l}
	for n, s := range p.Scripts {
		for i, a := range s.Acts {
			if a.nests() && !p.inWorkflow(n) && p.inWorkflow(a.Script) {
				s.Acts[i] = Act{Verb: Tell, Script: a.Script}
			}
		}
	}
	p.hostEverywhere(Type{Name: claimType, Workflow: true})
	p.Clients = append(p.Clients, slices.Repeat([][]Request{{{Verb: FillPlaces}}}, l.AtOnce)...)
	return p
}

// fillerTime draws the time for which a filler keeps its place.
func (p *Program) fillerTime(r *rand.Rand) time.Duration {
	if p.Leaders || r.IntN(2) == 0 {
		return someSeconds(r, 5)
	}
	return someSeconds(r, int(longWait.Seconds()))
}

// turnOf returns the entry of an invocation; nil unless that is a run under a limit. mu is held.
func (w *world) turnOf(v *invocation) *turn {
	if w.p.OpenRuns[workflowType] == nil || v == nil || !v.isRun {
		return nil
	}
	var in claimInput
	if parent := w.turnOf(v.origin); parent != nil {
		in.Above = parent.key
	}
	return w.turns.ofClaim(w.actorOf(v.script), in)
}

// show gives the world a sign of a script's attempt, unless the attempt is a zombie. mu is held.
func (r *run) show(s sign) {
	t := r.w.turnOf(r.invocation)
	if t == nil || !r.counts() || r.invocation.forced {
		return
	}
	for v := r.invocation; v != nil; v = v.origin {
		if v.shielded { // a child that cleans up works in the place of its ancestor
			s = signUndo
		}
	}
	r.w.sees(t, s, r.attempt.Request(), r.inst.c)
}

// showUndo gives the world a sign of the run whose charge with a key is being taken back.
func (w *world) showUndo(attempt *dispatch.Attempt, host *worker, key string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if x := w.bank.charges[key]; x != nil && len(x.by) > 0 && !host.gone.Load() && attempt.Check() == nil {
		if t := w.turnOf(x.by[0]); t != nil {
			w.sees(t, signUndo, attempt.Request(), host)
		}
	}
}

// scriptGoesBack is turnWorld.goesBack for the invocation of a script. A panic or its last retry may have ended a run without a return.
func (w *world) scriptGoesBack(in *engine.Info) (done func()) {
	w.turns.each(in.Request.Actor, func(t *turn) { t.returned = t.returned || in.Outcome != nil && !in.GivenUp })
	return w.turns.goesBack(in.Request.Actor)
}
