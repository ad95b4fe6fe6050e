package v1

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/pawl-go/pawl/engine"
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
		return none, problem(engine.ErrUnavailable, "this request has changed nothing, since it needs shards that do not answer: %s", missing)
	}
	return found, err
}

// needAllShards refuses an impatient command unless each shard answers.
func (h *Handler) needAllShards(ctx context.Context) error {
	if _, sharded := h.rt.Session().(engine.Sharded); !sharded || ctx.Value(impatientKey{}) == nil {
		return nil
	}
	_, err := withoutGaps(ctx, h.rt.Session().Operator().Stats)
	return err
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
