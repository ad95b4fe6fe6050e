package local

import (
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// lose decides the fate of p, if lost holds for it or its caller: their attempts, if any,
// are gone. behind says that p has a tell of the backlog before it.
//
//   - A request that is in held(a) may have begun: it counts as begun once. The attempt is
//     a lost one if it was recorded as begun since the last time, or if it is presumed.
//     After a drain nothing was lost, but the next attempt must not reuse the number of one
//     that may have begun. A request that waits for a limit has not caused the failure. A request
//     whose component has recorded that it has not begun counts no attempt.
//   - The rule cancel: a nested request that was not in held(a), at step 1, not
//     made once, never begun, whose sender's attempt is lost too, is removed.
func lose(l *record.Losses, p *pending, lost func(*pending) bool, behind bool, limits *limiter) {
	if p.status != inFlow {
		return
	}
	held := p.actor.line.Holds(p) && !behind
	switch {
	case !held || !lost(p):
	case p.announced == beginAnnounced: // the next component has to say that again
		l.Counted = append(l.Counted, record.Count{ID: p.req.ID})
	default:
		c := record.Count{ID: p.req.ID, Attempts: max(1, p.attempts), Lost: p.lost}
		if !l.Left && (p.attempts == 0 || p.begun) && !p.sleeps(l.When) && limits.awaited(p.req.ID) == "" {
			c.Lost++
		}
		if c.Attempts != p.attempts || c.Lost != p.lost || p.begun {
			l.Counted = append(l.Counted, c)
		}
	}
	if p.orphaned(lost) && (!held || mutant.Is(mutant.PapersCancel)) {
		l.Orphans = append(l.Orphans, p.req.ID)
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
func (f *flow) lost(l *record.Losses, at engine.Position) {
	for _, n := range l.Failing {
		if s, there := f.sessions[n]; there {
			s.Failing = true
			f.sessions[n] = s
		}
	}
	for _, n := range l.Sessions {
		delete(f.sessions, n)
	}
	for _, c := range l.Counted {
		if p := f.reqs[c.ID]; p != nil && p.status == inFlow {
			f.rows.touch(p)
			if c.Lost > p.lost {
				p.setback = &setback{cause: componentLost}
			} else if p.idle == engine.Sleeps {
				p.rests++
			}
			if p.announced == 0 {
				p.cutOff()
			}
			p.attempts, p.lost, p.begun, p.idle, p.announced = c.Attempts, c.Lost, false, 0, 0
			f.release(p, true)
		}
	}
	for _, id := range l.Orphans {
		if p := f.reqs[id]; p != nil && p.status == inFlow {
			f.finish(p, canceled(p, "its caller has failed", l.When), at)
		}
	}
}

// canceled is the outcome ErrCanceled of p.
func canceled(p *pending, why string, when time.Time) *record.Ending {
	fail := failureOf(p, engine.ErrCanceled, why)
	return &record.Ending{ID: p.req.ID, Step: p.req.Step, Outcome: &engine.Outcome{Failure: fail}, Ended: when, Flags: record.FlagOperator | record.Unbegun(p.attempts), Earlier: max(p.attempts, 1) - 1, Lost: p.lost}
}
