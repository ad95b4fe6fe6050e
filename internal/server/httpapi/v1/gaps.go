package v1

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// impatientKey marks the context of a command that is to be refused rather than wait for a shard.
type impatientKey struct{}

// withGaps applies HeaderPartial. A GET then leaves out the shards that do not answer, and a bulk command that needs them is refused.
func withGaps(w http.ResponseWriter, r *http.Request) *http.Request {
	switch {
	case r.Header.Get(HeaderPartial) != "true":
		return r
	case r.Method != http.MethodGet:
		return r.WithContext(context.WithValue(r.Context(), impatientKey{}, true))
	}
	return r.WithContext(namingGaps(r.Context(), w))
}

// namingGaps returns a context whose gaps are named in HeaderMissingShards.
func namingGaps(ctx context.Context, w http.ResponseWriter) context.Context {
	return engine.WithGaps(ctx, func(shards []int) { w.Header().Set(HeaderMissingShards, shardList(shards)) })
}

func shardList(shards []int) string {
	return strings.ReplaceAll(strings.Trim(fmt.Sprint(shards), "[]"), " ", ", ")
}

// withoutGaps runs the reads on which a command decides. It refuses an impatient command if they lack a shard; any other waits for it.
func withoutGaps[T any](ctx context.Context, read func(context.Context) (T, error)) (none T, _ error) {
	if ctx.Value(impatientKey{}) == nil {
		return read(ctx)
	}
	missing := ""
	found, err := read(engine.WithGaps(ctx, func(shards []int) { missing = shardList(shards) }))
	if missing != "" {
		return none, unchanged("it needs shards that do not answer: " + missing)
	}
	return found, err
}

// needAllShards refuses an impatient command unless each shard answers.
func (h *Handler) needAllShards(ctx context.Context) error {
	if ctx.Value(impatientKey{}) == nil {
		return nil
	}
	return h.awaitAllShards(ctx)
}

// awaitAllShards is needAllShards, and lets any other command wait until each shard answers.
func (h *Handler) awaitAllShards(ctx context.Context) error {
	if _, sharded := h.rt.Session().(engine.Sharded); !sharded {
		return nil
	}
	_, err := withoutGaps(ctx, h.rt.Session().Operator().Stats)
	return err
}

// shardsLook is the time between two checks of the shards during an act.
const shardsLook = 2 * time.Second

// inAllShards returns the handler of an act that may write to each shard. An impatient command is refused while a shard is away, and
// ends with an error if a shard goes away before the act is complete.
func (h *Handler) inAllShards(do serve) serve {
	return func(w http.ResponseWriter, r *http.Request) error {
		if _, sharded := h.rt.Session().(engine.Sharded); !sharded || r.Context().Value(impatientKey{}) == nil {
			return do(w, r)
		}
		if err := h.needAllShards(r.Context()); err != nil {
			return err
		}
		var watching sync.WaitGroup
		defer watching.Wait()
		ctx, end := context.WithCancelCause(r.Context())
		defer end(nil)
		watching.Go(func() { end(h.awaitGap(ctx)) })
		err := do(w, r.WithContext(ctx))
		if err != nil && ctx.Err() != nil {
			return context.Cause(ctx)
		}
		return err
	}
}

// awaitGap returns the error for an act during which a shard has gone away, or nil when ctx ends.
func (h *Handler) awaitGap(ctx context.Context) error {
	for missing := ""; ; {
		select {
		case <-time.After(shardsLook):
		case <-ctx.Done():
			return nil
		}
		_, _ = h.rt.Session().Operator().Stats(engine.WithGaps(ctx, func(shards []int) { missing = shardList(shards) })) // the act has its own errors
		if missing != "" {
			return problem(engine.ErrUnavailable, "this request may be done only in part, since shards have stopped answering: %s. Repeat it when they are back", missing)
		}
	}
}

// askShards calls ask for some shards, maybe at the same time. In a view with gaps it leaves out those that do not answer, unless none does.
func askShards(ctx context.Context, s engine.Session, shards []int, ask func(ctx context.Context, shard int) error) error {
	if op, ok := s.Operator().(interface {
		AskShards(context.Context, []int, func(context.Context, int) error) error
	}); ok {
		return op.AskShards(ctx, shards, ask)
	}
	for _, shard := range shards {
		if err := ask(ctx, shard); err != nil {
			return err
		}
	}
	return nil
}
