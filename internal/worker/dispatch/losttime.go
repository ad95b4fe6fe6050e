package dispatch

import (
	"cmp"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
)

// Between a backup and its restore, the original may have continued the open work (engine.LostTime). So an attempt knows the earliest time at
// which the original can have come to the present place in the code. While that is in a lost time, an action without a record may have begun.
//
// Steps and events may take no time, so only two things advance that time: a sleep, and an operator who says that an action has not happened.
// Either counts only if the code waits for nothing else, since the original may have continued behind the other wait. Requests inherit the time.

// earliest returns that time. Worker.mu is held, as for reach.
func (attempt *Attempt) earliest() time.Time {
	t := attempt.req.Earliest()
	if m := attempt.e.history.find(engine.Reached); m != nil {
		t = later(t, m.When)
	}
	if g := attempt.progress.Load(); g != nil {
		t = later(t, g.reached)
	}
	return t
}

// reach advances that time. A run records it, since a replay does not see the times of the sleeps that are over.
func (attempt *Attempt) reach(t time.Time) {
	switch now := attempt.earliest(); {
	case !t.After(now), attempt.e.d.LostTimes.EndingAfter(now) == nil:
	case attempt.run == nil:
		attempt.progressing().reached = t
	case attempt.c.rehearsal == nil:
		attempt.run.keepLater(&engine.Result{ID: engine.Reached, Name: "@reached", Note: engine.NoteRead, Ended: t})
	}
}

// reachedInLostTime returns the first moment of a lost time at which the code can have been at its present place, or zero.
func (attempt *Attempt) reachedInLostTime() time.Time {
	if attempt.e.d.LostTimes == nil {
		return time.Time{}
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	return attempt.e.d.LostTimes.FirstFrom(attempt.earliest())
}

// passOnLostTime sets engine.Request.Reached of a new request that the original may have sent too.
func (attempt *Attempt) passOnLostTime(r *engine.Request) {
	if t := attempt.reachedInLostTime(); !t.IsZero() {
		r.Reached = t.Add(max(0, r.NotBefore.Sub(r.Created))).UnixNano()
	}
}

// keepLostTime sets it for a request that continues the attempt's own, and so has the times of that request.
func (attempt *Attempt) keepLostTime(r *engine.Request) {
	if attempt.e.d.LostTimes != nil {
		attempt.c.mu.Lock()
		defer attempt.c.mu.Unlock()
		r.Reached = attempt.earliest().UnixNano()
	}
}

// deniedAt returns the time at which an operator has settled that the action has not happened, or zero.
func (a *Action) deniedAt() time.Time {
	if a.attempt.e.d.LostTimes == nil {
		return time.Time{}
	}
	a.attempt.c.mu.Lock()
	defer a.attempt.c.mu.Unlock()
	note := a.attempt.e.history.find(engine.SettlementOf(a.id))
	if note == nil || note.Result == nil {
		return time.Time{}
	}
	if _, finding := engine.ReadSettlement(note.Result.Value); finding != nil {
		return time.Time{}
	}
	return note.When
}

// passDenial lets the code behind such an action count from that time. It takes and returns Handover.ended, which may be nil.
func (a *Action) passDenial(ended func(got bool)) func(got bool) {
	attempt, denied := a.attempt, a.deniedAt()
	if denied.IsZero() {
		return ended
	}
	if attempt.run == nil {
		attempt.c.mu.Lock()
		defer attempt.c.mu.Unlock()
		if attempt.progress.Load().live == 0 {
			attempt.reach(denied)
		}
		return ended
	}
	return func(got bool) {
		if got {
			attempt.run.passWait(denied)
		}
		if ended != nil {
			ended(got)
		}
	}
}

// inheritLostTime finds out whether the original may have used the action's present key, and since when.
func (a *Action) inheritLostTime() {
	t := a.attempt.reachedInLostTime()
	if t.IsZero() {
		return
	}
	if t = later(t, a.deniedAt()); a.AtMostOnce && a.failed.Attempts > 0 { // the backup has the time of its next attempt
		t = later(t, a.next)
	}
	if a.lostSince = a.attempt.e.d.LostTimes.FirstFrom(t); !a.lostSince.IsZero() && a.lostSince.Before(cmp.Or(a.since, time.Now())) {
		a.since = a.lostSince
	}
}

// checkLostTime is the part of checkKey for an action that the original may have begun. An action with a key is safe while the provider
// remembers that key, and is not in doubt until then: its code gets the answer that the original got.
func (a *Action) checkLostTime() error {
	past := a.past()
	if past.Doubt = true; !a.AtMostOnce && fate.MayTry(a.policy(), past) {
		return nil
	}
	a.doubt = true
	a.noteAging(true)
	why := "it must happen at most once"
	if !a.AtMostOnce {
		why = "the provider may have forgotten its idempotency key " + a.Key()
	}
	return a.stopForSettlement(fmt.Sprintf("the action %q may have happened between a backup and its restore, at %s or later, and is not started: %s. "+
		"Ask the provider what happened, and record its answer with `%s`", a.name, a.lostSince.UTC().Format(time.RFC3339), why, a.settleCommand()))
}

func later(x, y time.Time) time.Time {
	if y.After(x) {
		return y
	}
	return x
}
