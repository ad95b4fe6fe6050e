package v1

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// QuestionSchemas asks a worker for the schemas of its methods. Question and answer are a Type.
const QuestionSchemas = "schemas"

// schemasWait bounds the wait for a worker that hangs.
const schemasWait = 5 * time.Second

// AnswerSchemas answers QuestionSchemas with [Config.Schema].
func AnswerSchemas(schema func(typ, method string) (in, out map[string]any)) dispatch.Answer {
	return func(_ context.Context, _ *dispatch.Worker, body []byte) ([]byte, error) {
		var t Type
		if err := json.Unmarshal(body, &t); err != nil {
			return nil, err
		}
		for i, m := range t.Methods {
			t.Methods[i].Input, t.Methods[i].Output = schema(t.Name, m.Name)
		}
		return json.Marshal(t)
	}
}

// getType serves GET /v1/types/{type}, with the schemas that the newest of its hosts reports.
func (h *Handler) getType(w http.ResponseWriter, r *http.Request) error {
	s, out := h.rt.Session(), Type{Name: r.PathValue("type")}
	var newest engine.Member
	for _, m := range s.Members().All() {
		for _, t := range m.Types {
			if t.Name != out.Name {
				continue
			}
			if out.Hosts, out.Methods = append(out.Hosts, m.Name), merge(out.Methods, t.Methods); m.Session > newest.Session {
				newest = m
			}
		}
	}
	if out.Hosts == nil {
		return problem(engine.ErrNotFound, "no worker hosts %s; GET /v1/types lists the types", out.Name)
	}
	b, err := json.Marshal(out)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), schemasWait)
	defer cancel()
	if answer, err := s.Ask(ctx, &engine.Question{Worker: newest.Name, Name: QuestionSchemas, Body: b}); err == nil {
		b = answer // else the methods are without schemas
	}
	return payload(w, b)
}
