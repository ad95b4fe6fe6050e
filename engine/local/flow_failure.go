package local

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// losses is the effect of the end of sessions on the flow, as recorded in the op lost. The
// flow is decided upon before (see recordLosses) and the op says the result, so that
// applying it needs neither placements nor rules that may change.
type losses struct {
	sessions []uint64 // those that have ended
	failing  []uint64 // fenced by now, and ended by a later record: there is more to look at
	left     bool     // of their own will, after they were drained
	counted  []count  // the attempts that now count as begun
	orphans  []engine.ID
	when     time.Time
}

// count is a request of which an attempt is lost or presumed lost.
type count struct {
	id             engine.ID
	attempts, lost uint32
}

// recordLosses decides the fate of the requests for which lost holds, and records it in
// parts: each hold of the mutex decides, records and applies one part. The last record ends
// the sessions. After a crash in between the next opening does the rest, since no attempt
// is counted twice. It returns the callees at living components whose caller's attempt is
// lost. mu is held.
func (e *Engine) recordLosses(l losses, lost func(*pending) bool) (abandoned []engine.ID, at engine.Position, err error) {
	f := e.mu.f
	part := losses{failing: l.sessions, left: l.left, when: l.when}
	for _, p := range f.reqs {
		part.lose(p, lost, e.limiter)
		if p.abandoned(lost) {
			abandoned = append(abandoned, p.req.ID)
		}
		if f.seen++; !f.full() {
			continue
		}
		if len(part.failing)+len(part.counted)+len(part.orphans) > 0 {
			if _, err := e.recordLoss(&part); err != nil {
				return nil, 0, err
			}
			part = losses{left: l.left, when: l.when}
		}
		if e.rest(); e.usable() != nil {
			return nil, 0, e.usable()
		}
	}
	part.sessions, part.failing = l.sessions, nil
	at, err = e.recordLoss(&part)
	return abandoned, at, err
}

func (e *Engine) recordLoss(l *losses) (engine.Position, error) {
	// A record is the same whatever the order of a map.
	slices.SortFunc(l.counted, func(x, y count) int { return x.id.Compare(y.id) })
	slices.SortFunc(l.orphans, engine.ID.Compare)
	w := newEncoder()
	defer w.free()
	w.lost(l)
	return e.recordOp(w, func(at engine.Position) {
		for _, s := range l.sessions {
			e.mu.f.noteComing(l.kind(), s, l.when)
		}
		e.mu.f.lost(l, at)
	})
}

// kind returns the event for the end of the sessions.
func (l *losses) kind() engine.EventKind {
	if l.left {
		return engine.EventLeave
	}
	return engine.EventLost
}

// lose decides the fate of p, if lost holds for it or its caller: their attempts, if any,
// are gone.
//
//   - A request that is in held(a) may have begun: it counts as begun once. The attempt is
//     a lost one if it was recorded as begun since the last time, or if it is presumed.
//     After a drain nothing was lost, but the next attempt must not reuse the number of one
//     that may have begun. A request that waits for a limit has not caused the failure.
//   - The rule cancel: a nested request that was not in held(a), at step 1, not
//     made once, never begun, whose sender's attempt is lost too, is removed.
func (l *losses) lose(p *pending, lost func(*pending) bool, limits *limiter) {
	if p.status != inFlow {
		return
	}
	held := p.actor.line.Holds(p)
	if held && lost(p) {
		c := count{id: p.req.ID, attempts: max(1, p.attempts), lost: p.lost}
		if !l.left && (p.attempts == 0 || p.begun) && limits.awaited(p.req.ID) == "" {
			c.lost++
		}
		if c.attempts != p.attempts || c.lost != p.lost || p.begun {
			l.counted = append(l.counted, c)
		}
	}
	if p.orphaned(lost) && (!held || mutant.Is(mutant.PapersCancel)) {
		l.orphans = append(l.orphans, p.req.ID)
	}
}

// orphaned is the rule cancel, but for held(a).
func (p *pending) orphaned(lost func(*pending) bool) bool {
	return p.status == inFlow && p.nested() && p.parent != nil &&
		(p.req.Step == 1 && !p.req.Once && p.attempts == 0 || mutant.Is(mutant.PapersCancel)) &&
		lost(p.parent) && (p.component == nil || lost(p) || mutant.Is(mutant.OrphansUndecided))
}

// abandoned reports whether p is nested and at a living component, and its caller's
// attempt is lost: its handler is told.
func (p *pending) abandoned(lost func(*pending) bool) bool {
	return p.status == inFlow && p.hosted() && !lost(p) && p.nested() && p.parent != nil && lost(p.parent)
}

// lost applies the op lost.
func (f *flow) lost(l *losses, at engine.Position) {
	for _, n := range l.failing {
		if s, there := f.sessions[n]; there {
			s.failing = true
			f.sessions[n] = s
		}
	}
	for _, n := range l.sessions {
		delete(f.sessions, n)
	}
	for _, c := range l.counted {
		if p := f.reqs[c.id]; p != nil && p.status == inFlow {
			f.rows.touch(p)
			if c.lost > p.lost {
				p.setback = &setback{cause: componentLost}
			}
			p.attempts, p.lost, p.begun = c.attempts, c.lost, false
			p.cutOff()
			f.release(p, true)
		}
	}
	for _, id := range l.orphans {
		if p := f.reqs[id]; p != nil && p.status == inFlow {
			f.finish(p, canceled(p, "its caller has failed", l.when), at)
		}
	}
}

// canceled is the outcome ErrCanceled of p.
func canceled(p *pending, why string, when time.Time) *ending {
	fail := failureOf(p, engine.ErrCanceled, why)
	return &ending{id: p.req.ID, step: p.req.Step, o: &engine.Outcome{Failure: fail}, ended: when, flags: flagOperator | unbegun(p.attempts), earlier: max(p.attempts, 1) - 1, lost: p.lost}
}
