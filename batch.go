package pawl

import (
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// Batch says when a batch of events is complete: as soon as one of its limits is reached. The times count from the moments at
// which the events were sent, so events that have waited long enough come at once. Without both times, a batch has the events that
// are there when the first one has come.
type Batch struct {
	Most    int           // events, from 1 to 1,000. A batch also ends with the event that reaches 1 MiB
	Quiet   time.Duration // without a further event; 0 for no such limit
	Longest time.Duration // after the first event; 0 for no such limit
}

// ReceiveBatch lets a workflow wait for the events with a name, and returns at least one, in their order:
//
//	notes, err := pawl.ReceiveBatch[Note](ctx, "note", pawl.Batch{Most: 100, Quiet: 5 * time.Minute, Longest: time.Hour})
//
// It is one step, whatever the number of events. Further events wait for the next batch. With [Within] the batch ends at that time at the
// latest, and the error is [ErrExpired] if it has no event. If some events are no T, ReceiveBatch returns the others with [ErrBadPayload].
func ReceiveBatch[T any](ctx context.Context, name string, b Batch, opts ...AskOption) ([]T, error) {
	return AskBatch[T](ctx, name, b, opts...).Wait(ctx)
}

// AskBatch begins a [ReceiveBatch], and does not wait. It is for [Any] and [Question.Reply].
func AskBatch[T any](ctx context.Context, name string, b Batch, opts ...AskOption) *Question[[]T] {
	q := ask[T](ctx, func(try *dispatch.Attempt, ctx context.Context, name string, subject, example []byte, within time.Duration) (*dispatch.Question, error) {
		return try.AskBatch(ctx, name, subject, example, within, engine.Batch(b))
	}, name, nil, opts)
	return &Question[[]T]{app: q.app, q: q.q, err: q.err, decodeBatch: decodeBatch[T]}
}

func decodeBatch[T any](run *dispatch.Run, q *Question[[]T], answer []byte) (events []T, err error) {
	all, err := engine.DecodeAnswers(answer)
	values := make([][]byte, 0, len(all))
	for i := range all {
		if event, misfit := resultOf[T](q.app, &all[i].Outcome); misfit == nil {
			events, values = append(events, event), append(values, all[i].Value)
		} else {
			err = errors.Join(err, misfit)
		}
	}
	noteDecoded[T](run, q.app, q.q, values...)
	return events, err
}
