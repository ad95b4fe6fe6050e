package lines

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/rehearsal"
)

// Problem is an error on the wire.
type Problem struct {
	Code    string          `json:"code,omitempty"` // empty for an unexpected exception
	Message string          `json:"message"`
	Pawl    bool            `json:"pawl,omitempty"` // the code is one of Pawl's own
	Detail  json.RawMessage `json:"detail,omitempty"`
	Stack   string          `json:"stack,omitempty"`
	Unknown bool            `json:"unknown,omitempty"` // an action may have happened
	Thrown  json.RawMessage `json:"thrown,omitempty"`  // from which the SDK makes the same exception again

	LastThrown json.RawMessage `json:"last_thrown,omitempty"` // see Ending.Thrown

	Undeclared  bool   `json:"undeclared,omitempty"` // see engine.FlagUndeclared, and likewise for Unconfirmed
	Unconfirmed bool   `json:"unconfirmed,omitempty"`
	Key         string `json:"key,omitempty"` // see dispatch.KeyInDoubt

	Steps []string `json:"steps,omitempty"` // of all errors that this one passes on; see engine.Source
}

// asThrown returns the cause that carries Problem.Thrown.
func asThrown(exception json.RawMessage) *engine.Failure {
	return &engine.Failure{Message: "the exception as it was thrown", Reason: engine.ReasonThrown, Detail: exception}
}

func errorf(code engine.Code, format string, args ...any) error {
	return &engine.Error{Code: code, Err: fmt.Errorf(format, args...)}
}

// failure returns p as it is recorded. An unexpected exception corresponds to a panic in Go.
func (p *Problem) failure() *engine.Failure {
	f := &engine.Failure{Code: p.Code, Message: p.Message, Detail: p.Detail}
	switch {
	case p.Pawl:
		f = engine.Fail(engine.Code(p.Code), p.Message)
	case p.Code == "" && p.Stack != "":
		f = &engine.Failure{Kind: engine.FailurePanic, Message: p.Message, Detail: []byte(p.Stack)}
	}
	if p.Thrown != nil {
		f.Causes = []*engine.Failure{asThrown(p.Thrown)}
	}
	if p.Undeclared {
		f = engine.FlagUndeclared.Put(f)
	}
	if p.Unconfirmed {
		f = engine.FlagUnconfirmed.Put(f)
	}
	if p.Unknown {
		return f.Doubted()
	}
	return f
}

// setback returns p as the cause of a retry, which is no panic.
func (p *Problem) setback() *engine.Failure {
	cause := *p
	cause.Stack, cause.Thrown, cause.Undeclared = "", nil, false
	return cause.failure()
}

// withSource returns the failure f of an end with the error p.
func (l *link) withSource(f *engine.Failure, p *Problem) *engine.Failure {
	if !l.isFull { // an empty list would blame the code itself
		return f
	}
	steps := make([]engine.ID, len(p.Steps))
	for i, text := range p.Steps {
		var err error
		if steps[i], err = engine.ParseID(text); err != nil {
			return f
		}
	}
	return f.From(steps...)
}

// testedSteps returns the steps of a tested.
func (m *Message) testedSteps() (steps []engine.ID) {
	for _, text := range m.Steps {
		if id, err := engine.ParseID(text); err == nil {
			steps = append(steps, id)
		}
	}
	return steps
}

// problemOf returns a failure for the application. An error that Go code has wrapped has the
// code of its first registered cause.
func problemOf(f *engine.Failure) *Problem {
	p := &Problem{Code: f.Code, Message: cmp.Or(f.Message, f.Code), Pawl: f.Kind == engine.FailurePawl, Unknown: f.InDoubt()}
	p.Undeclared, p.Unconfirmed, p.Key = engine.FlagUndeclared.IsOn(f), engine.FlagUnconfirmed.IsOn(f), dispatch.KeyInDoubt(f)
	for _, id := range f.Steps() {
		p.Steps = append(p.Steps, id.String())
	}
	if thrown := f.CauseFor(engine.ReasonThrown); thrown != nil {
		p.Thrown, _ = inline("", thrown.Detail) // as for Detail below
	}
	if len(f.Causes) > 0 {
		if thrown := f.Causes[0].CauseFor(engine.ReasonLastThrown); thrown != nil {
			p.LastThrown, _ = inline("", thrown.Detail)
		}
	}
	switch {
	case f.Kind == engine.FailurePanic:
		p.Stack = string(f.Detail)
	case p.Pawl:
	case f.Code != "":
		p.Detail, _ = inline("", f.Detail) // code and message are of use without it
	default:
		for _, cause := range f.Causes {
			if c := problemOf(cause); c.Code != "" && !c.Pawl {
				p.Code, p.Detail = c.Code, c.Detail
				break
			}
		}
	}
	return p
}

// Refusal returns an error of Pawl for the application.
func Refusal(err error) *Problem {
	code := cmp.Or(engine.CodeOf(err), engine.ErrUnavailable)
	text := strings.TrimPrefix(wording.Unprefixed(err.Error()), string(code)+": ")
	return &Problem{
		Code: string(code), Message: wording.Plain(text), Pawl: true,
		Unknown: code == engine.ErrCanceled && errors.Is(err, engine.ErrOutcomeUnknown),
	}
}

// done returns the answer to request n. The outcome may be nil.
func done(n int64, o *engine.Outcome, err error) *Message {
	m := &Message{Op: "done", N: n}
	switch {
	case err != nil || o == nil:
	case rehearsal.PlaceholderOf(o) != rehearsal.NoPlaceholder:
		m.Guess, m.Other = true, rehearsal.PlaceholderOf(o) == rehearsal.OtherPlaceholder
	case o.Failure != nil:
		m.Error = problemOf(o.Failure)
	default:
		m.Value, err = inline("the result", o.Value)
	}
	if err != nil {
		m.Error = Refusal(err)
	}
	return m
}

// valued returns the outcome of a request that the link answers itself.
func valued(v any) *engine.Outcome { return &engine.Outcome{Value: encode(v)} }
