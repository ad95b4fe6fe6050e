package v1

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// QuestionWrites asks a worker whether its types can decode the values that an operator
// is about to write.
const QuestionWrites = "writes"

// writesToCheck is the body of QuestionWrites.
type writesToCheck struct {
	Type   string
	Writes []engine.Write
}

// AnswerWrites answers QuestionWrites: with the first error that check returns for a value.
func AnswerWrites(check func(typ string, w *engine.Write) error) dispatch.Answer {
	return func(ctx context.Context, c *dispatch.Worker, body []byte) ([]byte, error) {
		var in writesToCheck
		err := json.Unmarshal(body, &in)
		for i := range in.Writes {
			w := &in.Writes[i]
			if err != nil || w.Op != engine.Put {
				continue
			}
			if large.Is(w.Value) {
				if w.Value, err = large.Fetch(ctx, c.Session(), w.Value); err != nil {
					return nil, err
				}
			}
			err = check(in.Type, w)
		}
		if err != nil {
			return nil, &engine.Error{Code: engine.ErrBadPayload, Err: err}
		}
		return nil, nil
	}
}

// checkWrites asks a worker that hosts the type whether its durable fields can decode the writes.
// If none can tell, everything is accepted.
func (h *Handler) checkWrites(ctx context.Context, typ string, writes []engine.Write) error {
	if !slices.ContainsFunc(writes, func(w engine.Write) bool { return w.Op == engine.Put }) {
		return nil
	}
	body, err := json.Marshal(writesToCheck{typ, writes})
	if err != nil {
		return err
	}
	s := h.rt.Session()
	for _, m := range s.Members().All() {
		if !slices.ContainsFunc(m.Types, func(t engine.Type) bool { return t.Name == typ }) {
			continue
		}
		_, err := s.Ask(ctx, &engine.Question{Worker: m.Name, Name: QuestionWrites, Body: body})
		if !errors.Is(err, engine.ErrNoMethod) && !errors.Is(err, engine.ErrNotFound) { // it cannot tell, or has left
			return err
		}
	}
	return nil
}
