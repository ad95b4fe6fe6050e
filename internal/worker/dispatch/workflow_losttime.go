package dispatch

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/rules/replay"
)

// The waits of a run advance the time of losttime.go.

// endOfSleepInLostTime returns engine.Result.Ended for a sleep that begins now. The original may have begun the sleep earlier.
func (attempt *Attempt) endOfSleepInLostTime(d time.Duration) time.Time {
	if t := attempt.reachedInLostTime(); !t.IsZero() {
		return t.Add(d)
	}
	return time.Time{}
}

// earliestEnd returns the earliest time at which the original can have ended a wait, or zero if it can have done so at once.
func (w *Awaiting) earliestEnd() time.Time {
	ends := make([]time.Time, len(w.join.Parts))
	for i, q := range w.join.Parts {
		if q.placeholder == nil {
			ends[i] = q.earliestEnd
		}
	}
	switch {
	case len(ends) == 0:
		return time.Time{}
	case w.join.All:
		return slices.MaxFunc(ends, time.Time.Compare)
	}
	return slices.MinFunc(ends, time.Time.Compare)
}

// passWait is called when the code gets the end of a wait that the original cannot have ended before a time. Worker.mu is held.
func (r *Run) passWait(end time.Time) {
	if r.replay.Count(replay.Held, replay.Looking, replay.Polling, replay.Working, replay.Ready) != len(r.blocked) {
		return
	}
	for other := range r.blocked {
		if t := other.of.earliestEnd(); t.Before(end) {
			end = t
		}
	}
	r.attempt.reach(end)
}
