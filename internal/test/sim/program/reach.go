package program

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
)

// This file finds the invocations that a failure or a cancel can reach. The checks of all others stay as they are.

const (
	// committedWithin is the time after which a crash no longer loses an outcome. The schedule holds goroutines for seconds.
	committedWithin = 30 * time.Second
	// recoveredWithin is the time in which a cluster gets over a failure.
	recoveredWithin = 30 * time.Second
)

// cutOff marks the invocations that failing workers hold.
func (w *world) cutOff(failing ...*worker) {
	for _, c := range failing {
		s, ok := c.Session().(*sim.Session)
		if !ok {
			continue
		}
		delivered := s.Delivered()
		w.mu.Lock()
		for _, r := range delivered {
			w.place(r).cutOff()
		}
		w.mu.Unlock()
	}
}

// cutOffProcess marks the invocations that the workers of a dead process have held, or whose last records it may have lost.
func (w *world) cutOffProcess(l *life, diedAt time.Time) {
	w.cutOff(l.comps...)
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, r := range w.begun {
		if diedAt.Sub(r.endedAt) < committedWithin {
			r.invocation.cutOff()
		}
	}
}

// cutOffInCluster marks the invocations that are under way when a process of a cluster fails. place marks those
// that come until the cluster has recovered.
func (w *world) cutOffInCluster() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.recoversAt = time.Now().Add(recoveredWithin)
	for _, v := range w.invocations {
		if !v.stepIsOver() || v.tails {
			v.cutOff()
		}
	}
}

func (v *invocation) stepIsOver() bool {
	return !v.returnedAt.IsZero() && time.Since(v.returnedAt) > committedWithin
}

func (v *invocation) cutOff() {
	v.cut = true
	for _, s := range v.way {
		s.cut = true
	}
}

// outermost returns the first script of the outermost caller of a script. A cancel reaches the callees, and its error the callers.
func (p *Program) outermost(script int) int {
	for n := range p.Scripts {
		s := &p.Scripts[n]
		if s.tails() && s.Next == script || slices.ContainsFunc(s.Acts, func(a Act) bool { return a.nests() && a.Script == script }) {
			return p.outermost(n)
		}
	}
	return script
}

// overrule notes that an operator cancels a request. mu is held.
func (w *world) overrule(r *engine.Request, force bool) {
	v := w.place(r)
	v.overruled, v.forced = true, v.forced || force
	w.overruled[w.p.outermost(scriptOf(r))] = true
}

// overruleActor notes that an operator purges an actor, which cancels its requests. mu is held.
func (w *world) overruleActor(a engine.Actor) {
	for n := range w.p.Scripts {
		if w.actorOf(n) == a {
			w.overruled[w.p.outermost(n)] = true
		}
	}
}

// isOverruled reports whether an operator has canceled the invocation of a script, or a part of its tree of calls. mu is held.
func (w *world) isOverruled(script int) bool { return w.overruled[w.p.outermost(script)] }
