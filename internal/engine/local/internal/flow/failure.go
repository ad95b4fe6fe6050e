package flow

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/limiter"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// Lose decides the fate of p, if lost holds for it or its caller: their attempts, if any,
// are gone. behind says that p has a tell of the backlog before it, or lacks the place that it needs to begin.
//
//   - A request that is in held(a) may have begun: it counts as begun once. The attempt is
//     a lost one if it was recorded as begun since the last time, or if it is presumed.
//     After a drain nothing was lost, but the next attempt must not reuse the number of one
//     that may have begun. A request that waits for a limit has not caused the failure. A request
//     whose worker has recorded that it has not begun counts no attempt.
//   - The rule cancel: a nested request that was not in held(a), at step 1, without
//     a name, never begun, whose sender's attempt is lost too, is removed.
func Lose(l *record.Losses, p *Pending, lost func(*Pending) bool, behind bool, limits *limiter.Limiter) {
	if p.Status != InFlow {
		return
	}
	held := p.Actor.Line.Holds(p) && !behind
	switch {
	case !held || !lost(p):
	case p.Announced == beginAnnounced: // the next worker has to say that again
		l.Counted = append(l.Counted, record.Count{ID: p.Request.ID})
	default:
		c := record.Count{ID: p.Request.ID, Attempts: max(1, p.Attempts), Lost: p.deathsWithoutProgress()}
		if !l.Left && (p.Attempts == 0 || p.Begun) && !p.sleeps(l.When) && limits.Awaited(p.Request.ID) == "" {
			c.Lost++
		}
		if c.Attempts != p.Attempts || c.Lost != p.Lost || p.Begun {
			l.Counted = append(l.Counted, c)
		}
	}
	if p.Orphaned(lost) && (!held || mutant.Is(mutant.PapersCancel)) {
		l.Orphans = append(l.Orphans, p.Request.ID)
	}
}

// Orphaned is the rule cancel, but for held(a).
func (p *Pending) Orphaned(lost func(*Pending) bool) bool {
	return p.Status == InFlow && p.Nested() && p.Parent != nil &&
		(p.Request.MayBeOrphan() && p.Attempts == 0 || mutant.Is(mutant.PapersCancel)) &&
		lost(p.Parent) && (p.Worker == nil || lost(p) || mutant.Is(mutant.OrphansUndecided))
}

// Abandoned reports whether p is nested and at a living worker, and its caller's
// attempt is lost: its handler is told.
func (p *Pending) Abandoned(lost func(*Pending) bool) bool {
	return p.Status == InFlow && p.Hosted() && !lost(p) && p.Nested() && p.Parent != nil && lost(p.Parent)
}

// ApplyLosses applies the op lost.
func (f *Flow) ApplyLosses(l *record.Losses, at engine.Position) {
	for _, n := range l.Failing {
		if s, there := f.Sessions[n]; there {
			s.Failing = true
			f.Sessions[n] = s
		}
	}
	for _, n := range l.Sessions {
		delete(f.Sessions, n)
	}
	if len(f.runLimits) > 0 {
		f.Alarm() // see ChangesOfRunLimits
	}
	for _, c := range l.Counted {
		if p := f.Requests[c.ID]; p != nil && p.Status == InFlow {
			f.Rows.touch(p)
			if c.Lost > p.deathsWithoutProgress() {
				p.Setback = &setback{cause: WorkerLost}
			} else if p.idle == engine.Sleeps || p.WaitsInMemory(l.When) {
				p.rests++
			}
			if p.Announced == 0 {
				p.cutOff()
			}
			p.Attempts, p.Lost, p.Begun, p.idle, p.Announced = c.Attempts, c.Lost, false, 0, 0
			p.noteSavedAtDeath()
			f.release(p, true)
		}
	}
	for _, id := range l.Orphans {
		if p := f.Requests[id]; p != nil && p.Status == InFlow {
			x := CanceledEnding(p, "its caller has failed", l.When)
			x.Outcome.Failure.Reason, x.Flags = engine.ReasonOrphaned, x.Flags|record.FlagNoEffect
			f.finish(p, x, at)
		}
	}
}

// CanceledEnding is the outcome ErrCanceled of p.
func CanceledEnding(p *Pending, why string, when time.Time) *record.Ending {
	fail := FailureOf(p, engine.ErrCanceled, why)
	return &record.Ending{ID: p.Request.ID, Step: p.Request.Step, Outcome: &engine.Outcome{Failure: fail}, Ended: when, Flags: record.FlagOperator | record.Unbegun(p.Attempts), Earlier: max(p.Attempts, 1) - 1, Lost: p.Lost}
}

// FailureOf is one of our failures, about p.
func FailureOf(p *Pending, code engine.Code, why string) *engine.Failure {
	fail := engine.Fail(code, why)
	fail.Invocation, fail.Actor, fail.Method = p.Request.ID.String(), p.Request.Actor.String(), p.Request.Method
	return fail
}
