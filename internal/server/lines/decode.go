package lines

import (
	"context"
	"encoding/json"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// tryAnswer answers engine.InquiryAnswer: the application applies the validators that a JSON Schema
// cannot express. Only ErrBadPayload refuses the answer. After another error, the next host is asked.
func (l *link) tryAnswer(ctx context.Context, _ *dispatch.Worker, body []byte) ([]byte, error) {
	var proposed engine.ProposedAnswer
	var shape struct{ Decoder string }
	if !l.isFull || json.Unmarshal(body, &proposed) != nil || json.Unmarshal(proposed.Shape, &shape) != nil {
		return nil, errorf(engine.ErrNoMethod, "the application cannot try an answer")
	}
	answer, err := inline("the answer", args.AsValue(proposed.Answer))
	if err != nil {
		return nil, err
	}
	number, verdict := l.numbers.Add(1), make(chan *Message, 1)
	l.decodes.Store(number, verdict)
	defer l.decodes.Delete(number)
	l.send(&Message{Op: "decode", Run: number, Value: answer, Body: Body{Name: shape.Decoder}})
	select {
	case m := <-verdict:
		switch {
		case m.Unknown:
			return nil, errorf(engine.ErrNotFound, "the application has no decoder %q", shape.Decoder)
		case m.Error != nil:
			return nil, errorf(engine.ErrBadPayload, "%s", m.Error.Message)
		}
		return nil, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-l.ctx.Done():
		return nil, errorf(engine.ErrUnavailable, "the application has ended")
	}
}

// decoded passes on the application's verdict, unless it comes too late.
func (l *link) decoded(m *Message) {
	if verdict, ok := l.decodes.LoadAndDelete(m.Run); ok {
		verdict.(chan *Message) <- m
	}
}

// noteDecoded handles the op members.
func (w *workflowRun) noteDecoded(m *Message) {
	w.mu.Lock()
	q := w.mu.questions[m.Inv]
	w.mu.Unlock()
	if q != nil || m.Inv == "" { // else the id is that of a question which the engine has refused
		w.steps.Decoded(q, m.Lost, m.Renamed)
	}
}
