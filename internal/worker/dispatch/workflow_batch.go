package dispatch

import (
	"cmp"
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// AskBatch is Ask for a question of a run whose answer is a batch. engine.DecodeAnswers returns its events.
func (attempt *Attempt) AskBatch(ctx context.Context, name string, subject, example []byte, within time.Duration, batch engine.Batch) (*Question, error) {
	_, err := attempt.RunFor("receive a batch", "collect the events in the actor's state")
	if err = cmp.Or(err, batch.Check()); err != nil {
		return nil, err
	}
	batch.Quiet, batch.Longest = min(batch.Quiet, longestWait), min(batch.Longest, longestWait)
	return attempt.ask(ctx, name, subject, example, within, batch, false)
}

// TakesBatch reports whether the question comes from AskBatch.
func (q *Question) TakesBatch() bool { return q.ask.TakesBatch() }

// BatchSuffix ends the name of the step of a batch, so that a batch and a single event never take each other's records.
const BatchSuffix = "[]"

// stepNameOf returns the name of a question's step.
func stepNameOf(name string, batch engine.Batch) string {
	if batch.Most > 0 && name != "" {
		return name + BatchSuffix
	}
	return name
}

// closeOtherForm is called for each question of a run, which may be nil. If a release has turned an open question for one event into this batch,
// or an open batch into this question, it closes the old question, whose events then wait again, and begins the replay again.
func (r *Run) closeOtherForm(s *replay.Step, name string) error {
	if r == nil || !s.IsNew() {
		return nil
	}
	if s.Name == name {
		name += BatchSuffix
	}
	r.c.mu.Lock()
	id := r.dropOpenQuestion(name)
	r.c.mu.Unlock()
	if id.IsZero() {
		return nil
	}
	err := r.attempt.note(engine.Progress{Close: id})
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.halt(replay.ErrAgain)
	return cmp.Or(err, r.attempt.Check())
}

// dropOpenQuestion drops the record of replay.Run.OpenQuestion, and returns the id of that question. It returns the zero id if there is
// none, or if the code may have acted on its answer or its expiry. Worker.mu is held.
func (r *Run) dropOpenQuestion(name string) engine.ID {
	s := r.replay.OpenQuestion(name)
	if s == nil {
		return engine.ID{}
	}
	id := r.newestAttempt(s.FirstID(r.c.session.Origin(), r.attempt.req))
	if m := r.attempt.e.history.find(id); m != nil && m.Failed || r.replay.Received(id) {
		return engine.ID{}
	}
	r.replay.Drop(s)
	r.attempt.e.history.note(engine.Made{ID: id, Result: &engine.ClosedQuestion, Failed: true, When: time.Now()})
	return id
}
