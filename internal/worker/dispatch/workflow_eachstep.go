package dispatch

import "github.com/pawl-go/pawl/internal/rules/replay"

// A test kit that sets Config.OnTestReplay has each run replayed after its steps, so code that is not deterministic differs
// without a crash. The attempt rests for that. A step beside open steps is covered by the next replay, since a rest would cut those off.

// mostTestReplays is the number of rests after which a run is only replayed before its end. The time grows with the square of this number.
const mostTestReplays = 32

// replayAfterStep is called before a wait gets its end. Worker.mu is held.
func (r *Run) replayAfterStep(end replay.End) {
	if !r.owesTestReplay() || r.returned || r.attempt.e.d.Rests >= mostTestReplays {
		return
	}
	hasValue := r.replay.Last().Kind <= replay.Call && end.How == replay.Ended && !end.Happened.IsZero()
	isAlone := r.replay.Count(replay.Held, replay.Looking, replay.Polling, replay.Working, replay.Ready) == 1
	if hasValue && isAlone && (r.host != nil || r.code() == replay.Idle) {
		r.beginTestReplay()
	}
}

// replayBeforeEnd is called when the code of a run, which may be nil, has returned.
func (r *Run) replayBeforeEnd(end ending) {
	if r == nil || r.c.cfg.OnTestReplay == nil || end.how != returned || end.Failure != nil || end.Retry != nil {
		return
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if e := r.attempt.e; r.owesTestReplay() && !e.replayedAtEnd && !r.attempt.progress.Load().unfinished {
		e.replayedAtEnd = true
		r.beginTestReplay()
	}
}

// owesTestReplay reports whether the attempt has taken a step that no replay has seen, and may rest. Worker.mu is held.
func (r *Run) owesTestReplay() bool {
	attempt, last := r.attempt, r.replay.Last()
	return r.c.cfg.OnTestReplay != nil && last != nil && last.IsNew() && !r.replay.Unordered() &&
		!attempt.over.Load() && attempt.e.overruling.Load() == nil && attempt.e.canceled() == nil && attempt.quiet() && !r.owesDelegates()
}

func (r *Run) beginTestReplay() {
	r.c.cfg.OnTestReplay(r.attempt.req.ID)
	r.halt(replay.ErrAgain)
}
