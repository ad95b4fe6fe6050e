package live

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// watchPause is the least time between two runs of a watched method.
const watchPause = 50 * time.Millisecond

// Result is an outcome of a watched method.
type Result struct {
	*engine.Outcome
	Cursor string // equal for equal values
}

// Watcher reads the results of a read-only method. It is for one goroutine at a time, and must be closed.
type Watcher struct {
	*reader
	cursor string
}

// Watch returns a reader of the results that differ from the one with a cursor, which may be empty. The method
// gets the labels of ctx, without those of a trace: equal watches share their runs.
func (h *Hub) Watch(ctx context.Context, src Source, call dispatch.Call, after string) (*Watcher, error) {
	labels := dispatch.LabelsOf(ctx).With("traceparent", "").With("tracestate", "")
	seen := engine.Seen{Actor: call.To}
	s := subject{actor: call.To, method: call.Method, input: string(call.Payload), labels: labels}
	r, err := h.join(src, s, func(ctx, wait context.Context, _ *claim) (any, error) {
		c, err := changes(ctx, wait, src.Session(), seen)
		if err != nil {
			return nil, err
		}
		o, err := src.Read(dispatch.WithLabels(ctx, labels), call)
		if err != nil {
			return nil, err
		}
		seen.Writes = c.Writes
		sum := sha256.Sum256(o.Value)
		return &Result{o, base64.RawURLEncoding.EncodeToString(sum[:12])}, nil
	}, func(int) time.Duration { return watchPause })
	if err != nil {
		return nil, err
	}
	return &Watcher{r, after}, nil
}

// Next waits for a value that differs from the last one, or for a failure of the method.
func (w *Watcher) Next(ctx context.Context) (r *Result, _ error) {
	err := w.await(ctx, func(view any) (bool, error) {
		r = view.(*Result)
		if r.Cursor == w.cursor && r.Failure == nil {
			return false, nil
		}
		return true, w.room.take(ctx, min(mostHeld(len(r.Value)), heldFor(r.Value)))
	})
	if err != nil {
		return nil, err
	}
	w.cursor = r.Cursor
	return r, nil
}
