package dispatch

import "github.com/pawl-go/pawl/internal/rules/replay"

// A dry pass holds each early step for good (replay.HeldForGood). A goroutine of this process blocks in such a step,
// and a host leaves the request of its code unanswered.

// hold opens a wait that never ends. For code in this process it returns with the end of the attempt.
func (r *Run) hold() error {
	h, foreign := r.newHandover(), r.onForeignGoroutine()
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	h.yield(foreign)
	r.replay.Open(&h.wait, nil)
	if r.advance(); r.host != nil {
		r.holdsRequest = true
		return replay.ErrHeld
	}
	defer h.awaitDismissal()
	return h.await(replay.Working)
}

// TakeHeld reports whether the step of the host's present message is held, and forgets that.
func (r *Run) TakeHeld() (held bool) {
	if r.c.rehearsal == nil {
		return false
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	held, r.holdsRequest = r.holdsRequest, false
	return held
}

// PassesHeld says that the host's code continues behind a held step, since it needs no answer or has abandoned the step. That step
// would run late, so the replay differs. Only foreign threads send their steps in any order.
func (r *Run) PassesHeld() {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if c := r.replay.LackedRecord(); c != nil && !r.replay.Unordered() {
		r.halt(c)
	}
}
