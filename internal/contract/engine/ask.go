package engine

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/shape"
)

// Ask is an open question of an invocation to a person or a system outside.
type Ask struct {
	ID         ID     // of Origin.AskID
	Name       string // empty for a Join
	Invocation ID
	Actor      Actor
	Method     string
	Subject    []byte // opaque; shown with the question
	Example    []byte // of Expect, or only an empty answer as JSON; nil if answers are not checked
	Asked      time.Time
	Expires    time.Time // zero: never
	Shielded   bool      `cbor:",omitempty"` // a cancel leaves the question open
	Batch      Batch     `cbor:",omitzero"`

	Offer *Offer // only for AskQuery.Offers; the other fields are then zero
}

// TakesBatch reports whether the answer is a [Batch]. Check is then for each of its events.
func (a *Ask) TakesBatch() bool { return a.Batch.Most > 0 }

// AskID returns the id of the question with a name in a step. It cannot be computed without
// the origin, so it can serve as the permission to answer.
func (o Origin) AskID(of ID, step uint32, name string) ID {
	return o.Derive("question", of.String(), fmt.Sprint(step), name)
}

// AskQuery selects open questions; zero fields select all.
type AskQuery struct {
	Question       ID
	Type, ID, Name string
	From           string // the cursor that the page before has returned
	Limit          int    // of a page; default 100

	Joins  bool // also the waits for many
	Offers bool // the unused offers instead, in their order
}

// Selects reports whether the query's actor and name fit a question.
func (q *AskQuery) Selects(a *Ask) bool {
	return (a.Name != "" || q.Joins) && (q.Type == "" || q.Type == a.Actor.Type) && (q.ID == "" || q.ID == a.Actor.ID) && (q.Name == "" || q.Name == a.Name)
}

// NoQuestion returns the error for a question that is not open.
func NoQuestion(id string) error {
	return &Error{Code: ErrNotFound, Err: fmt.Errorf("nothing is waiting for the event %q: the wait was already answered, expired, was withdrawn, or has not started. "+
		"`pawl questions` lists the open waits", id)}
}

// ReplyByName answers the one open question of an actor with a name.
func ReplyByName(ctx context.Context, op Operator, a Actor, name string, answer []byte) error {
	if a.Check() != nil || name == "" { // the query would select more
		return NoQuestion(name)
	}
	open, _, err := op.Questions(ctx, AskQuery{Type: a.Type, ID: a.ID, Name: name, Limit: 2})
	switch {
	case err != nil:
		return err
	case len(open) == 0:
		return NoQuestion(name)
	case len(open) > 1:
		return &Error{Code: ErrKeyReused, Actor: a.String(), Err: fmt.Errorf(
			"several waits for the event %q are open, such as %v and %v: answer one by its id", name, open[0].ID, open[1].ID)}
	}
	return op.Reply(ctx, open[0].ID, answer)
}

// beforeShape separates the example from the shape in Ask.Example. JSON cannot contain it.
const beforeShape = "\x1e"

// Expect returns the Ask.Example for an empty answer and the JSON Schema of answers. Either may be
// nil; the example is then made from the schema. It returns ErrBadPayload for a malformed schema.
func Expect(example, schema []byte) ([]byte, error) {
	if len(schema) == 0 || string(schema) == "null" {
		return example, nil
	}
	s, err := shape.Parse(schema)
	if err != nil {
		return nil, &Error{Code: ErrBadPayload, Err: fmt.Errorf("read the shape of the answer: %w", err)}
	}
	if len(example) == 0 {
		example = s.Example()
	}
	return slices.Concat(example, []byte(beforeShape), schema), nil
}

// Expected returns the empty answer and the JSON Schema of answers. Either may be nil.
func (a *Ask) Expected() (example, schema []byte) {
	example, schema, _ = bytes.Cut(a.Example, []byte(beforeShape))
	return example, schema
}

// Check returns ErrBadPayload if an answer does not fit the schema, or without one, the example.
// Since the first answer counts, a typing mistake must not become one.
func (a *Ask) Check(answer []byte) error {
	if example, schema := a.Expected(); schema != nil {
		s, err := parseShape(schema)
		if err == nil {
			err = s.Check(answer)
		}
		if err != nil {
			return &Error{Code: ErrBadPayload, Err: a.misfit(example, err)}
		}
		return nil
	}
	var example, got any
	if json.Unmarshal(a.Example, &example) == nil && (json.Unmarshal(answer, &got) != nil || !shaped(example, got)) {
		return &Error{Code: ErrBadPayload, Err: fmt.Errorf("the answer to %q must be JSON of the shape %s", a.Name, a.Example)}
	}
	return nil
}

func (a *Ask) misfit(example []byte, cause error) error {
	return fmt.Errorf("the answer to %q must be JSON of the shape %s: %w", a.Name, example, cause)
}

// Misfit returns the message of Check without the part that quotes the answer, or "" if the answer fits.
func (a *Ask) Misfit(answer []byte) string {
	err := a.Check(answer)
	if err == nil {
		return ""
	}
	if e, ok := errors.AsType[*shape.Error](err); ok {
		example, _ := a.Expected()
		return a.misfit(example, &shape.Error{Reason: e.Reason}).Error()
	}
	return FailureOf(err).Message
}

// shaped reports whether a JSON value has the type of an example. An object may have further
// fields, as the bodies of webhooks do, but needs one of the example's.
func shaped(example, got any) bool {
	want, _ := example.(map[string]any)
	if len(want) == 0 {
		return example == nil || reflect.TypeOf(example) == reflect.TypeOf(got)
	}
	fields, _ := got.(map[string]any)
	known := false
	for name, w := range want {
		for other, g := range fields {
			if !strings.EqualFold(name, other) {
				continue
			}
			if known = true; w != nil && g != nil && reflect.TypeOf(w) != reflect.TypeOf(g) {
				return false
			}
		}
	}
	return known
}
