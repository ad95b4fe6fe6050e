package pawl

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// Answer sends an event to a run or an actor that is already waiting for an event with this name ([Receive], [Ask]). It
// returns when the event is committed. Unlike [Offer] it buffers nothing: it returns [ErrNotFound] if nothing is
// waiting, and [ErrKeyReused] if several waits have the name.
//
// If the sender may repeat itself, as a webhook or a web page does, use [AnswerID] or [Offer]. A repeated Answer could
// otherwise end a later wait with the same name.
func Answer[A any](ctx context.Context, of Ref[A], name string, answer any) error {
	return sendAnswer(ctx, answer, func(op engine.Operator, b []byte) error { return engine.ReplyByName(ctx, op, of.actor(), name, b) })
}

// AnswerID sends an event to the one wait that has this [Question.ID], and returns when the event is committed. Only
// the first event counts: for 24 hours, sending the same value again succeeds, and a different value fails with
// [ErrAnswered].
//
// It returns [ErrNotFound] if the wait is not open, and [ErrBadPayload] if the value does not have the shape that the
// wait expects. In a workflow or a method, call AnswerID inside an action ([Act]).
func AnswerID(ctx context.Context, id string, answer any) error {
	return sendAnswer(ctx, answer, func(op engine.Operator, b []byte) error {
		parsed, err := engine.ParseID(id)
		if err != nil {
			return engine.NoQuestion(id)
		}
		return op.Reply(ctx, parsed, b)
	})
}

// sendAnswer calls send with the operator for ctx, and the encoded answer.
func sendAnswer(ctx context.Context, answer any, send func(engine.Operator, []byte) error) error {
	o, err := answerOrigin(ctx, "an answer")
	if err != nil {
		return err
	}
	b, err := valuecodec.EncodeFor(exactjson.PlainJSON, o.app.cfg.Codec, answer)
	if err != nil {
		return valuecodec.BadPayload("encode", "answer", answer, err)
	}
	if err := engine.CheckSize("the answer", len(b), o.app.cfg.Limits.Payload); err != nil {
		return err
	}
	return o.app.values.SendInEitherEncoding(b, answer, func(b []byte) error { return send(engine.Answering(o.comp.Session()), b) })
}

// answerOrigin is originOf for an answer or a request, which a method sends inside an action and nowhere else.
func answerOrigin(ctx context.Context, what string) (origin, error) {
	if a := actionOf(ctx); a != nil {
		if app, other := ctx.Value(appKey{}).(*App); !other || app == a.app {
			return a.origin, nil
		}
	}
	o, err := originOf(ctx)
	if err == nil && o.attempt != nil {
		err = misuse.New(ErrBadMethod, errors.New(what+" takes effect at once, and would be sent again if this code ran again: send it inside Act or ActOn, which make it a recorded action"))
	}
	return o, err
}

// OpenQuestion describes a wait for an event that has not arrived yet. [Admin.Questions] lists them. The HTTP API and
// the command line show the same fields.
type OpenQuestion struct {
	ID         string
	Name       string
	Type       string // type of the actor
	Actor      string // id of the actor
	Method     string // the method that waits
	Invocation string
	Subject    json.RawMessage // {"base64": "..."} if it is not JSON
	Example    json.RawMessage // an empty value of the expected type; nil if its shape is not known
	Shape      json.RawMessage // the JSON Schema of the expected event; nil if the waiting code gave none
	Asked      time.Time
	Expires    time.Time // zero for never
}

// QuestionQuery filters [Admin.Questions] and [Admin.Offers]. An empty field matches everything.
type QuestionQuery struct {
	Type, ID string // of the actor
	Name     string
}

// Questions iterates over the open waits for events that match q, such as pending approvals, sorted by actor and name.
// An error ends the iteration.
func (a *Admin) Questions(ctx context.Context, q QuestionQuery) iter.Seq2[OpenQuestion, error] {
	return func(yield func(OpenQuestion, error) bool) {
		op, err := a.operator()
		for query := (engine.AskQuery{Type: q.Type, ID: q.ID, Name: q.Name}); err == nil; {
			var page []engine.Ask
			page, query.From, err = op.Questions(ctx, query)
			for i := range page {
				if !yield(OpenQuestion(view.QuestionOf(&page[i])), nil) {
					return
				}
			}
			if err == nil && query.From == "" {
				return
			}
		}
		yield(OpenQuestion{}, fmt.Errorf("list questions: %w", err))
	}
}

// AnswerLink returns a link with which a person can send an event, such as "Approve" in an email. base is the URL of an
// [App.AnswerHandler], id is a [Question.ID], and answer is the value that the page proposes.
//
// With a nil answer it returns a URL to which a webhook can post its own value. AnswerLink panics if answer cannot be
// encoded as JSON.
func AnswerLink(base, id string, answer any) string {
	link := strings.TrimSuffix(base, "/") + "/" + id
	if answer == nil {
		return link
	}
	b, err := exactjson.Marshal(answer, exactjson.PlainJSON)
	if err != nil {
		panic(valuecodec.BadPayload("encode", "answer", answer, err))
	}
	return link + "?answer=" + url.QueryEscape(string(b))
}

// AnswerHandler returns the HTTP handler for the links of [AnswerLink]. The last segment of the path is a
// [Question.ID]. GET shows a page with a button and changes nothing, because mail programs prefetch links. POST sends
// the event, from that form or from a JSON body.
//
// Anyone who has the link can see the subject and send any value. If that is not acceptable, put the handler behind
// your own login. The handler needs the default codec.
func (a *App) AnswerHandler() http.Handler {
	return v1.Links(a.Admin().operator, a.cfg.Limits.Payload)
}
