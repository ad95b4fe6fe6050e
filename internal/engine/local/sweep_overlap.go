package local

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// This file decides whether a firing waits for the place of its schedule, or is skipped. The option overlap is about runs that take too long.
// Backfilled and redone runs only make up for the past, so one firing waits behind them with any option, and further skips are reported.

// runsAhead says whether the runs before a firing make up for the past.
type runsAhead struct {
	holderMakesUp bool // the run that has the place
	lastMakesUp   bool // the last run that waits, or else the holder
}

// lookAhead reads the runs before p, if p is a firing that may be skipped. Their tickets do not say how they were started.
func (u usher) lookAhead(p *flow.Pending) (ahead runsAhead, err error) {
	pool, misses := u.f.MissingPlace(p)
	if !misses || pool.Limit != "" || makesUp(p) || p.Request.Overlap == engine.OverlapInOrder {
		return ahead, nil
	}
	holder, last := u.table.EndsOfSchedule(pool)
	if ahead.holderMakesUp, err = u.runMakesUp(holder); last.IsZero() || err != nil {
		ahead.lastMakesUp = ahead.holderMakesUp
		return ahead, err
	}
	ahead.lastMakesUp, err = u.runMakesUp(last)
	return ahead, err
}

func (u usher) runMakesUp(run engine.ID) (bool, error) {
	if run.IsZero() {
		return false, nil
	}
	if p, err := u.e.find(run); p != nil || err != nil {
		return p != nil && makesUp(p), err
	}
	var ended *ledger.EndedRun // keeps the place while its undos are open
	err := u.e.unlocked(func() (err error) {
		ended, err = u.e.ledger.EndedRunHead(run)
		return err
	})
	return ended != nil && ended.Request.Overlap == engine.OverlapQueue, err
}

// makesUp reports whether a run waits for its schedule in any case.
func makesUp(p *flow.Pending) bool { return p.IsReopened() || p.Request.Overlap == engine.OverlapQueue }

// skipFiring returns the failure of a firing that does not wait for the place of its schedule, or nil. The table has the ticket of the firing.
func (u usher) skipFiring(p *flow.Pending, pool ledger.Pool, ahead runsAhead) *engine.Failure {
	others, usuallyWaiting := u.table.Waiting(pool)-1, 0
	if p.Request.Overlap == engine.OverlapWait {
		usuallyWaiting = 1
	}
	isFree := others == 0 && u.table.Blockers(pool, 1) == nil // the firings of other schedules get their places first
	if isFree || makesUp(p) || ahead.lastMakesUp || others < usuallyWaiting {
		return nil
	}
	why := u.table.Why(pool)
	if others > 0 {
		why += ", and another firing waits"
	}
	var reason engine.Reason
	if others > usuallyWaiting || others > 0 && ahead.holderMakesUp {
		why, reason = why+" behind a backfill or a redo", engine.ReasonBehindBackfill
	}
	u.e.again.Warn("a firing of a schedule is skipped", "actor", p.Request.Actor.String(), "reason", why)
	return flow.FailureOf(p, engine.ErrCanceled, "skipped: "+why).For(reason)
}

// countSkip records a skipped firing with the ticket that has the place of its schedule, so that the count outlasts a restart.
func (u usher) countSkip(schedule ledger.Pool) error {
	holder := u.table.Blockers(schedule, 1)
	if holder == nil || holder[0].State == ledger.TicketWaits || !u.isCurrent() {
		return nil
	}
	t := holder[0].Ticket
	t.Skipped++
	return u.record(nil, t)
}
