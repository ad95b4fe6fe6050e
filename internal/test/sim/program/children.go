package program

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file has the scopes for clean-up, the final effects and the renewed delegates of programs.

// WithChildren lets the runs of a program clean up, drop their undos, sleep while their delegates run, and ask for a retry when
// a delegate has failed. It returns the program.
func WithChildren(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0xc41d))
	for n := range p.Scripts {
		if !p.inWorkflow(n) {
			continue
		}
		s := &p.Scripts[n]
		var acts []Act
		scope := r.IntN(2*len(s.Acts) + 1) // the first act that cleans up
		branches := slices.ContainsFunc(s.Acts, func(a Act) bool { return a.Beside })
		for i, a := range s.Acts {
			a.CleanUp = i >= scope
			if (a.Verb == AwaitAll || a.Verb == AwaitAny) && !branches && r.IntN(2) == 0 {
				a.Catch = Retry
			}
			switch acts = append(acts, a); {
			case a.Verb == Delegate && r.IntN(3) == 0:
				if p.Calm && s.Loops > 0 && p.inWorkflow(a.Script) { // the refusal of the next round would wait behind a child in memory
					continue
				}
				acts = append(acts, Act{Verb: Nap, After: time.Duration(1 + r.Int64N(int64(time.Minute))), CleanUp: a.CleanUp})
			case !branches && r.IntN(5) == 0:
				if p.Calm && hasPendingDelegate(acts) { // the wait for Finallys would let two delays end at one instant
					continue
				}
				acts = append(acts, Act{Verb: DropUndos})
			}
		}
		s.Acts = acts
	}
	return p
}

// hasPendingDelegate reports whether some acts have a delegate behind their last wait for delegates.
func hasPendingDelegate(acts []Act) bool {
	for _, a := range slices.Backward(acts) {
		if a.Verb == Delegate || a.Verb == AwaitAll || a.Verb == AwaitAny {
			return a.Verb == Delegate
		}
	}
	return false
}

// scope returns the context of an act.
func (r *run) scope(a Act) context.Context {
	if a.CleanUp {
		return dispatch.Shield(r.attempt)
	}
	return r.attempt
}

// dropUndos does the act DropUndos.
func (r *run) dropUndos() *dispatch.Result {
	r.w.mu.Lock()
	r.invocation.dropsAt = r.attempt.Step()
	for _, key := range slices.Concat(r.stamp.Paid, r.stamp.Won) {
		id, _, _ := strings.Cut(key, "/")
		r.invocation.declared = append(r.invocation.declared, id)
	}
	r.w.mu.Unlock()
	if err := r.attempt.Run().DropUndos(); err != nil {
		return r.broken(err)
	}
	r.w.seals(r)
	r.final = slices.Clone(r.stamp.Paid)
	r.held, r.released = nil, append(r.released, r.held...)
	return nil
}

// mayKeep reports whether v has come to a DropUndos behind a charge or a delegate of one of its steps.
func (v *invocation) mayKeep(id string, step uint32) bool {
	return step < v.dropsAt || slices.Contains(v.declared, id)
}

// checkFinal checks that no undo has taken back a charge behind which a committed DropUndos stands.
func (c *checker) checkFinal() {
	for _, key := range slices.Sorted(maps.Keys(c.bank.charges)) {
		if x := c.bank.charges[key]; x.final && x.undoSent {
			c.wrong("rule 2: %s is taken back, although its run has dropped the undo", x.name)
		}
	}
}

// noteRenewal lets a delegate that comes with a new join begin without its earlier cancel, refusals and undone results. mu is held.
func (w *world) noteRenewal(v *invocation, req *engine.Request) {
	g := req.Delegation
	if g == nil || g.Join == v.join {
		return
	}
	v.join, v.wentBack = g.Join, true
	v.canceled, v.dropped, v.retries, v.deadline = false, false, false, req.Deadline()
	w.res.Renewals++
	maps.DeleteFunc(v.way, func(_ string, s *sight) bool { return s.failed || s.hasUndo })
}
