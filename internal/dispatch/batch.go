package dispatch

import (
	"cmp"
	"context"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// AskBatch is Ask for a question of a run whose answer is a batch. engine.DecodeAnswers returns its events.
func (attempt *Attempt) AskBatch(ctx context.Context, name string, subject, example []byte, within time.Duration, batch engine.Batch) (*Question, error) {
	_, err := attempt.RunFor("receive a batch", "collect the events in the actor's state")
	if err = cmp.Or(err, batch.Check(), attempt.c.needsLives("a batch")); err != nil {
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
