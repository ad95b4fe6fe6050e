package v1

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

const (
	// stallWait is the interval at which a slow read checks the engine: longer than a take-over lasts.
	stallWait = 10 * time.Second
	// checkWait is shorter than the time after which an engine says itself that it does not record.
	checkWait = 500 * time.Millisecond
)

// answersAtOnce reports whether a route only reads, and is neither a stream nor a long poll.
func (r *described) answersAtOnce() bool {
	return r.method == http.MethodGet && sights[r.path] != closed && r.path != "/v1/events" && !strings.HasSuffix(r.path, "/outcome") &&
		!strings.Contains(r.path, "/follow")
}

// unlessStalled returns a handler that ends a read when the engine has stopped answering. A read
// returns only committed data, so it would block while the disk hangs or the engine has no leader.
func (h *Handler) unlessStalled(do serve) serve {
	return func(w http.ResponseWriter, r *http.Request) error {
		ctx, end := context.WithCancelCause(r.Context())
		defer end(nil)
		slow := time.AfterFunc(stallWait, func() { end(h.awaitStall(ctx)) })
		defer slow.Stop()
		err := do(w, r.WithContext(ctx))
		if err != nil && ctx.Err() != nil && r.Context().Err() == nil {
			if _, sharded := h.rt.Session().(engine.Sharded); sharded {
				return context.Cause(ctx) // names the shard
			}
			return problem(engine.ErrUnavailable,
				"the engine does not answer: its disk hangs, or it has no leader (with --hosts, more than half of the hosts must run)")
		}
		return err
	}
}

// awaitStall returns the error of a check that the engine does not answer, or nil when ctx ends. An engine that
// rejects records, for example on a full disk, still answers reads.
func (h *Handler) awaitStall(ctx context.Context) error {
	for {
		check, cancel := context.WithTimeout(ctx, checkWait)
		err := h.rt.Session().Operator().Ready(check)
		cancel()
		if errors.Is(err, context.DeadlineExceeded) {
			return err
		}
		select {
		case <-time.After(stallWait):
		case <-ctx.Done():
			return nil
		}
	}
}
