package v1

import (
	"context"
	"net/http"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/release"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// QuestionRelease asks a worker for the release of Pawl in its process.
const QuestionRelease = "release"

// AnswerRelease answers QuestionRelease.
func AnswerRelease(context.Context, *dispatch.Worker, []byte) ([]byte, error) {
	return []byte(release.Version()), nil
}

// releaseOf returns the release of a worker, or "" if the worker does not answer.
func releaseOf(ctx context.Context, s engine.Session, worker string) string {
	b, _ := s.Ask(ctx, &engine.Question{Worker: worker, Name: QuestionRelease}) // an error comes without a release
	return string(b)
}

// bar serves POST /v1/releases/{version}/bar and unbar.
func (h *Handler) bar(on bool) serve {
	return h.onRelease(func(op engine.Operator, ctx context.Context, version string) error { return op.Bar(ctx, version, on) })
}

// onRelease serves an act on a release, which all shards have to record.
func (h *Handler) onRelease(act func(engine.Operator, context.Context, string) error) serve {
	return func(w http.ResponseWriter, r *http.Request) error {
		if err := act(h.rt.Session().Operator(), r.Context(), r.PathValue("version")); err != nil {
			return err
		}
		w.WriteHeader(http.StatusNoContent)
		return nil
	}
}
