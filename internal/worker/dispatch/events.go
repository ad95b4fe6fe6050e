package dispatch

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// An offer or an answer belongs to its run until the code has received it. The engine learns of that from the trail.

// noteReceipt records that the code has received q.taken, or has not after all. Worker.mu is held.
func (q *Question) noteReceipt(received bool) {
	if !q.sleep && !q.IsDelegate() && q.taken != nil && q.taken.Failure == nil {
		q.attempt.run.replay.SetReceived(q.ID(), received)
	}
}

// SetReceived corrects whether the code has received the answer that a wait has returned. An event that it has not got stays with the run.
func (q *Question) SetReceived(received bool) {
	q.attempt.c.mu.Lock()
	defer q.attempt.c.mu.Unlock()
	q.noteReceipt(received)
}

// owesReceipt reports whether the code of a run, which may be nil, has received an answer of which the engine may not know.
func (r *Run) owesReceipt() bool {
	if r == nil {
		return false
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	page, uncut := r.replay.ReceiptPage()
	return uncut || slices.ContainsFunc(r.attempt.progress.Load().unsure, func(x engine.Result) bool { return x.ID == page })
}

// hasten lets a question that is asked again expire after within, if that is positive and earlier than its expiry. Since the
// earlier time holds, neither a loop nor a replay puts the expiry off.
func (q *Question) hasten(within time.Duration) error {
	now, c := time.Now(), q.attempt.c
	c.mu.Lock()
	answer, _ := q.outcome()
	earlier := answer == nil && within > 0 && (q.ask.Expires.IsZero() || within < q.ask.Expires.Sub(now))
	if earlier {
		q.ask.Asked, q.ask.Expires = now, now.Add(within)
	}
	ask := q.ask
	c.mu.Unlock()
	if !earlier {
		return nil
	}
	return q.attempt.note(engine.Progress{Ask: &ask, Hastens: true})
}

// Close ends a question of a run with ErrExpired, unless the code has received its answer. An answer that has come
// already waits for the next question with the name. Close does nothing for a sleep.
func (q *Question) Close() error {
	attempt, c := q.attempt, q.attempt.c
	r, err := attempt.RunFor("stop waiting for an event", "let the wait end with the method")
	if err != nil || q.sleep {
		return err
	}
	if q.IsDelegate() {
		return attempt.errorf(engine.ErrBadMethod, "%q is a child, and only a wait for an event can be closed: cancel the child instead", q.Name())
	}
	c.mu.Lock()
	if err := r.check(); err != nil || q.taken != nil || r.replay.Received(q.ID()) {
		c.mu.Unlock()
		return err
	}
	q.closed = true
	q.step.Close()
	r.setLost(q, false)
	answer, _ := q.outcome()
	recorded := answer != nil && answer.Failure.IsFor(engine.ReasonClosed)
	if !recorded { // before the record, so that no wait takes an answer that crosses it
		attempt.e.history.note(engine.Made{ID: q.ID(), Result: &engine.ClosedQuestion, Failed: true, When: time.Now()})
	}
	c.mu.Unlock()
	if recorded {
		return nil
	}
	return attempt.note(engine.Progress{Close: q.ID()})
}
