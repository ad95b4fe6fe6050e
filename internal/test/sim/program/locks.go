package program

import (
	"context"
	"math/rand/v2"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file has the declarations of steps, and the locks that runs free in a clean-up, also when they fail or ask for a retry.

// WithDeclarations lets the runs of a program keep their charges without an undo, and some runs work under a lock. An operator's
// redo then also has choices. It returns the program.
func WithDeclarations(p *Program) *Program {
	r := rand.New(rand.NewPCG(p.Seed, 0xdec1))
	p.Declares = true
	for n := range p.Scripts {
		if !p.inWorkflow(n) {
			continue
		}
		s := &p.Scripts[n]
		s.Locks = r.IntN(2) == 0
		for i := range s.Acts {
			a := &s.Acts[i]
			if a.Verb == Charge && !a.Undo && r.IntN(2) == 0 {
				a.Declared = dispatch.KeepStep
			}
			a.CleanUp = a.CleanUp && !s.Locks // going back would repeat the act, and its debt
		}
	}
	return p
}

// underLock calls body under the lock of its step, if the script has one.
func (r *run) underLock(body func() *dispatch.Result) *dispatch.Result {
	if !r.script.Locks {
		return body()
	}
	if err := r.turnLock(r.attempt, "lock", true); err != nil {
		f, res := r.interrupted(err)
		if res == nil {
			res = &dispatch.Result{Failure: f}
		}
		return res
	}
	res := body()
	if r.attempt.Check() != nil || r.inst.c.diedInCode.Load() {
		return res
	}
	if err := r.turnLock(dispatch.Shield(r.attempt), "unlock", false); err != nil {
		return r.broken(err)
	}
	return res
}

// turnLock takes or frees the lock by an action. The lock honours keys.
func (r *run) turnLock(ctx context.Context, name string, held bool) error {
	action, err := r.attempt.NewAction(name, []byte("door"), nil)
	if err != nil {
		return err
	}
	action.Declared = dispatch.RepeatStep
	if err := action.Begin(ctx); err != nil || action.Kept != nil {
		return err
	}
	defer action.Close()
	w := r.w
	w.mu.Lock()
	if key := action.Key(); r.counts() && !w.lockKeys[key] {
		if _, before := w.locks[r.stamp.Key]; before && held {
			w.res.Relocks++
		}
		w.lockKeys[key], w.locks[r.stamp.Key] = true, held
		w.note("%s does %s", r.text(), action.Name())
	}
	w.mu.Unlock()
	return action.End(&engine.Outcome{})
}

// checkLock checks that a run holds its lock while it charges. mu is held.
func (w *world) checkLock(r *run, action string) {
	if r.script.Locks && !w.locks[r.stamp.Key] {
		w.failLocked("a run: %s begins the action %s without its lock", r.text(), action)
	}
}
