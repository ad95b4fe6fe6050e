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

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/exactjson"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
	"github.com/pawl-go/pawl/internal/httpapi/view"
)

// Answer answers the open question of an actor that has the given name, and returns when the
// answer is committed. It returns [ErrNotFound] if there is none, and [ErrKeyReused] if there are
// several. A sender that may repeat its answer, such as a webhook or a web page, must use
// [AnswerID] or [Offer]: by then, the name may be that of a later question.
func Answer[A any](ctx context.Context, of Ref[A], name string, answer any) error {
	op, b, err := answerer(ctx, answer)
	if err != nil {
		return err
	}
	return engine.ReplyByName(ctx, op, of.actor(), name, b)
}

// AnswerID answers a question by its [Question.ID], and returns when the answer is committed. The
// first answer counts: for 24 hours the same one again is no error, and another one is
// [ErrAnswered]. It returns [ErrNotFound] if the question is not open, and [ErrBadPayload] if the
// answer has another shape than the question expects. A method answers in an action ([Act]).
func AnswerID(ctx context.Context, id string, answer any) error {
	op, b, err := answerer(ctx, answer)
	if err != nil {
		return err
	}
	parsed, err := engine.ParseID(id)
	if err != nil {
		return engine.NoQuestion(id)
	}
	return op.Reply(ctx, parsed, b)
}

// answerer returns the operator for ctx, and the encoded answer.
func answerer(ctx context.Context, answer any) (engine.Operator, []byte, error) {
	o, err := answerOrigin(ctx, "an answer")
	if err != nil {
		return nil, nil, err
	}
	b, err := encodeFor(exactjson.PlainJSON, o.app.cfg.Codec, answer)
	if err != nil {
		return nil, nil, badPayload("encode", "answer", answer, err)
	}
	return engine.Answering(o.comp.Session()), b, engine.CheckSize("the answer", len(b), o.app.cfg.Limits.Payload)
}

// answerOrigin is originOf for an answer or a request, which a method sends inside an action and nowhere else.
func answerOrigin(ctx context.Context, what string) (origin, error) {
	if a := actionOf(ctx); a != nil {
		if app, other := ctx.Value(appKey{}).(*App); !other || app == a.app {
			return a.origin, nil
		}
	}
	o, err := originOf(ctx)
	if err == nil && o.try != nil {
		err = misuse(ErrBadMethod, errors.New(what+" takes effect at once, and would be sent again if this code ran again: send it inside Act or ActOn"))
	}
	return o, err
}

// OpenQuestion describes a question that has no answer yet. The HTTP API and the command line show
// the same fields.
type OpenQuestion struct {
	ID         string
	Name       string
	Type       string // type of the actor
	Actor      string // id of the actor
	Method     string // that has asked
	Invocation string
	Subject    json.RawMessage // {"base64": "..."} if it is not JSON
	Example    json.RawMessage // an empty answer; nil if its shape is not known
	Shape      json.RawMessage // the JSON Schema of an answer; nil if the asker has given none
	Asked      time.Time
	Expires    time.Time // zero for never
}

// QuestionQuery selects open questions. A zero field selects all.
type QuestionQuery struct {
	Type, ID string // of the actor
	Name     string
}

// Questions iterates over the selected open questions, by actor and name. An error ends the
// iteration.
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

// AnswerLink returns a link that proposes an answer to the question with an id, for a mail. base is
// the URL of an [App.AnswerHandler]. With a nil answer it is the URL for a webhook. AnswerLink
// panics if the answer cannot be encoded as JSON.
func AnswerLink(base, id string, answer any) string {
	link := strings.TrimSuffix(base, "/") + "/" + id
	if answer == nil {
		return link
	}
	b, err := exactjson.Marshal(answer, exactjson.PlainJSON)
	if err != nil {
		panic(badPayload("encode", "answer", answer, err))
	}
	return link + "?answer=" + url.QueryEscape(string(b))
}

// AnswerHandler returns the handler for the links of [AnswerLink]. The last segment of the path is
// the id of a question. GET shows the question with a button, and changes nothing, since mail
// programs fetch links. POST answers, with that form or with a JSON body.
//
// Everyone who has the link can see the subject and give any answer. If that is too much, put
// the handler behind your own login. It needs the default codec.
func (a *App) AnswerHandler() http.Handler {
	return v1.Links(a.Admin().operator, a.cfg.Limits.Payload)
}
