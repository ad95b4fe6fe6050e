package v1

import (
	"context"
	"net/http"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Drain is the body of POST /v1/components/{name}/drain.
type Drain struct {
	Grace string `json:"grace,omitempty"` // how long running attempts may continue; empty: the worker's own
}

// drain serves POST /v1/components/{name}/drain: the worker begins nothing any more,
// finishes its running attempts, gives the rest back, and ends. 202 means that it has
// received the request.
func (h *Handler) drain(w http.ResponseWriter, r *http.Request) error {
	var in Drain
	if err := body(r, &in); err != nil {
		return err
	}
	grace := time.Duration(0)
	if in.Grace != "" {
		var err error
		if grace, err = duration(in.Grace); err != nil {
			return problem(CodeBadRequest, "grace=%s: use a duration such as 30s", in.Grace)
		}
	}
	name, s := r.PathValue("name"), h.rt.Session()
	_, err := s.Ask(r.Context(), &engine.Question{Worker: name, Name: QuestionDrain, Body: []byte(grace.String())})
	switch engine.CodeOf(err) {
	case engine.ErrNotFound:
		var names []string
		for _, m := range s.Members().All() {
			names = append(names, m.Name)
		}
		p := problem(engine.ErrNotFound, "there is no worker %s", name)
		if near := Nearest(name, names); near != "" {
			p.Detail += ". Did you mean " + near + "?"
		}
		return p
	case engine.ErrNoMethod:
		return problem(CodeConflict, "the worker %s cannot be drained from here: send its process SIGTERM, which drains it", name)
	}
	if err != nil {
		return err
	}
	w.WriteHeader(http.StatusAccepted)
	return nil
}

// QuestionDrain has a worker drain itself; the body is the grace, 0s for its own.
const QuestionDrain = "drain"

// AnswerDrain answers QuestionDrain by calling drain, which returns at once.
func AnswerDrain(drain func(grace time.Duration)) dispatch.Answer {
	return func(_ context.Context, _ *dispatch.Worker, body []byte) ([]byte, error) {
		grace, err := time.ParseDuration(string(body))
		if err != nil {
			return nil, &engine.Error{Code: engine.ErrBadPayload, Err: err}
		}
		drain(grace)
		return nil, nil
	}
}
