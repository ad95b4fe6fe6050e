package pawl

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/view"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// Offer sends an event (signal) to a run or an actor. Pawl buffers the event until the code waits for it with [Receive]
// or [Ask]. That suits a webhook, which may arrive early or twice:
//
//	err := pawl.Offer(ctx, Order.Ref("17"), Paid, event, pawl.Key(event.ID))
//
// The name is an [Event], with which the compiler checks the type of the value, or a plain string.
//
// Pass a [Key] to drop duplicates: of the events with the same target, name and key only the first counts, whatever its
// value, and the others return nil. The other options are [UnlessEnded], [Workflow.OrStart], [NextRun] and a
// [Declaration].
//
// Events with the same target and name are received in order, each once, by the oldest wait for that name. A wait skips
// an event that does not have the shape that it expects. If a late event must not end a later wait, put the provider's
// id into the name, as in Paid.For(event.Charge).
//
// An event for a [Workflow], and its key, are kept while the run is open. If the run ends without receiving the event,
// or has already ended, Pawl lists an unused_event in `pawl problems`, and no later run receives it. Other events and
// keys are kept for 7 days (the engine's parameter offers). [Admin.Offers] lists the buffered events.
//
// In a client, Offer returns when the event is committed, or [ErrOverloaded] if [Limits.Pending] events are already
// buffered. In a method, the event is sent when the method succeeds, like a tell, and one step can send at most 100.
func Offer[A, T any, N EventName[T]](ctx context.Context, to Ref[A], name N, answer T, opts ...TellOption) error {
	o, err := originOf(ctx)
	if err != nil {
		return err
	}
	offer, err := newOffer(&o, to.actor(), string(name), answer, opts)
	if err != nil {
		return err
	}
	return o.caller().Offer(ctx, offer)
}

// UnlessEnded makes [Offer] return [ErrNotFound] if the run has already ended, instead of listing the event in `pawl
// problems`. If the run did receive an event with the same name and [Key], Offer returns nil. So a sender that retries
// after the run's end learns whether its event arrived in time.
//
// Only clients can use this option. In a workflow or a method, Offer returns [ErrBadMethod].
func UnlessEnded() TellOption {
	return offerOption{"UnlessEnded", func(o *dispatch.Offer, _ *App) error { o.UnlessEnded = true; return nil }}
}

// OrStart makes [Offer] start the run with the input in, if no run with that id exists. The start and the event are
// committed together (signal-with-start):
//
//	err := pawl.Offer(ctx, Trial.Ref("ann"), "paid", payment, pawl.Key(event.ID), Trial.OrStart("ann@example.org"))
func (w Workflow[In, Out]) OrStart(in In) TellOption {
	return offerOption{"OrStart", func(o *dispatch.Offer, app *App) (err error) {
		if o.Starts = true; o.Actor.Type != string(w) {
			return misuse.New(ErrBadMethod, fmt.Errorf("the event goes to %v, so it cannot start the workflow %s: use OrStart of the workflow that receives the event", o.Actor, w))
		}
		if o.Input, err = valuecodec.Encode(app.cfg.Codec, in); err != nil {
			return valuecodec.BadPayload("encode", "argument", in, err)
		}
		return nil
	}}
}

// NextRun makes [Offer] with [Workflow.OrStart] start a new run with the same id, if the current run has ended, or ends
// without receiving the event. Use it for work such as a digest, where each event must reach some run:
//
//	err := pawl.Offer(ctx, Digest.Ref("ann"), "note", note, Digest.OrStart("ann"), pawl.NextRun())
//
// The new run starts after the undos of the old run, and replaces that run and its result. If the old run failed, Pawl
// lists a replaced_run in `pawl problems`. One event starts at most one run. An event that was sent before a
// cancellation starts no run, and is listed in `pawl problems`.
func NextRun() TellOption {
	return offerOption{"NextRun", func(o *dispatch.Offer, _ *App) error { o.StartsNext = true; return nil }}
}

// UnusedOffer describes a buffered event that no wait has received yet. The HTTP API and the command line show the same
// fields.
type UnusedOffer struct {
	Type    string // type of the actor
	Actor   string // id of the actor
	Name    string
	Key     string
	Value   json.RawMessage // {"base64": "..."} if it is not JSON
	Made    time.Time
	Expires time.Time
}

// Offers iterates over the buffered events that match q, sorted by actor, name and arrival. An error ends the
// iteration.
func (a *Admin) Offers(ctx context.Context, q QuestionQuery) iter.Seq2[UnusedOffer, error] {
	return func(yield func(UnusedOffer, error) bool) {
		op, err := a.operator()
		for query := (engine.AskQuery{Type: q.Type, ID: q.ID, Name: q.Name}); err == nil; {
			var page []engine.Offer
			page, query.From, err = engine.Offers(ctx, op, query)
			for i := 0; i < len(page) && err == nil; i++ {
				o := page[i] // so that the page does not keep the value
				o.Value, err = a.app.comp.Load().Fetch(ctx, o.Actor).WhileKept(large.Limit)(o.Value)
				if err == nil && !yield(UnusedOffer(view.InUTC(view.OfferOf(&o))), nil) {
					return
				}
			}
			if err == nil && query.From == "" {
				return
			}
		}
		yield(UnusedOffer{}, fmt.Errorf("list offers: %w", err))
	}
}

// Answer sends an event to a run or an actor that is already waiting for an event with this name ([Receive], [Ask]). It
// returns when the event is committed. Unlike [Offer] it buffers nothing: it returns [ErrNotFound] if nothing is
// waiting, and [ErrKeyReused] if several waits have the name.
//
// If the sender may repeat itself, as a webhook or a web page does, use [AnswerID] or [Offer]. A repeated Answer could
// otherwise end a later wait with the same name.
func Answer[A, T any, N EventName[T]](ctx context.Context, of Ref[A], name N, answer T) error {
	return sendAnswer(ctx, answer, func(op engine.Operator, b []byte) error {
		return engine.ReplyByName(ctx, op, of.actor(), string(name), b)
	})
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
				if !yield(OpenQuestion(view.InUTC(view.QuestionOf(&page[i]))), nil) {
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

// Request sends an event to a run, as [Offer] does, and waits for the run's reply ([Question.Reply]). Other systems
// call this an update.
//
//	verdict, err := pawl.Request[Verdict](ctx, Checkout.Ref("c7"), "coupon", code, pawl.Key(clickID))
//
// The options are [Key], [Workflow.OrStart] and [NextRun]. A repeated request with the same key gets the first reply,
// while the run is open and for at least 7 days. That also holds if the event was first sent with [Offer], in a method
// or through the outbox. The errors are:
//
//   - [ErrNotFound]: the run ended without receiving the request, or rejects its name ([RefuseRequests]). Pawl lists
//     nothing in `pawl problems`.
//   - [ErrBadPayload]: the value does not decode as the type that the run waits for, or the input of OrStart as the
//     workflow's input.
//   - [ErrNoReply]: the run received the request, but ended or made a tail call without replying.
//   - [ErrParked]: the run waits for a fix or an operator. The request stays open.
//   - [ErrOutcomeUnknown]: ctx ended. The request stays open, even if the run has not started yet.
//
// In a [Workflow], a request is a recorded step, so it happens once and takes no key. It takes [Undo], [Within] and a
// [Declaration]:
//
//	hold, err := pawl.Request[Hold](ctx, Stock.Ref(sku), "reserve", item, Release.Undo())
//
// The sending run waits on disk, even while the other run is parked. A cancellation, the end of ctx or Within withdraws
// the request, which then returns [ErrCanceled] or [ErrExpired]. But if the other run has already received the request,
// the wait continues, so that an undo cannot overtake its effect. After ErrNoReply, the step may or may not have taken
// effect.
//
// In a method, call Request inside an action ([Act]), with the action's key.
func Request[Reply, In, Out, T any, N EventName[T]](ctx context.Context, to Ref[Workflow[In, Out]], name N, value T, opts ...TellOption) (reply Reply, err error) {
	if o, err := originOf(ctx); actionOf(ctx) == nil && o.run() != nil {
		if err != nil {
			return reply, err
		}
		return requestAsStep[Reply](ctx, o, to.actor(), string(name), value, opts)
	}
	o, err := answerOrigin(ctx, "a request")
	if err != nil {
		return reply, err
	}
	offer, err := newOffer(&o, to.actor(), string(name), value, opts)
	if err != nil {
		return reply, err
	}
	send := o.comp.SendRequest
	if o.attempt != nil {
		send = actionOf(ctx).SendRequest
	}
	wait, err := send(ctx, offer)
	if err != nil {
		return reply, err
	}
	outcome, err := wait(ctx)
	if err != nil {
		return reply, err
	}
	return resultOf[Reply](o.app, outcome)
}

// RefuseRequests makes a workflow reject each [Request] with this name. Call it once you no longer wait for that name,
// because such requests would otherwise block for as long as the run is open:
//
//	err = pawl.RefuseRequests(ctx, "signature")
//
// Waiting and later requests get [ErrNotFound]. That holds across tail calls, until the run waits for the name again. A
// repeat of an earlier request still gets its reply, and an event from [Offer] is still buffered.
func RefuseRequests[N ~string](ctx context.Context, name N) error {
	o, err := stepOrigin(ctx, "RefuseRequests")
	if err != nil {
		return err
	}
	err = o.attempt.RefuseRequests(string(name))
	o.run().LeaveIfResting()
	return o.app.placed(err)
}

// Reply sends a reply to the [Request] that this wait received, or to each request of its batch:
//
//	coupon := pawl.Ask[string](ctx, "coupon", nil)
//	code, err := coupon.Wait(ctx)
//	...
//	err = coupon.Reply(ctx, Verdict{Accepted: true})
//
// The reply is a recorded step, and is sent once. The sender gets it when all earlier steps are committed. Reply does
// nothing for an event without a key. It returns [ErrBadMethod] if the wait has received no event, or if you have
// already replied.
func (q *Question[T]) Reply(ctx context.Context, value any) error {
	o, err := stepOrigin(ctx, "Reply")
	asked, unasked := q.question()
	if err = cmp.Or(err, unasked); err != nil {
		return err
	}
	encoded, err := valuecodec.EncodeFor(exactjson.PlainJSON, o.app.cfg.Codec, value)
	if err != nil {
		return valuecodec.BadPayload("encode", "reply", value, err)
	}
	noteFormerEncoding(&o, encoded, value)
	err = asked.Reply(encoded)
	o.run().LeaveIfResting()
	return o.app.placed(err)
}

func newOffer(o *origin, to engine.Actor, name string, value any, opts []TellOption) (offer dispatch.Offer, err error) {
	offer.Actor, offer.Name = to, name
	var call dispatch.Call
	for _, opt := range opts {
		if own, ok := opt.(offerOption); ok {
			err = cmp.Or(err, own.apply(&offer, o.app))
		} else if call = opt.tellOption(call); optionOfCalls(&call) != "" {
			return offer, misuse.New(ErrBadMethod, fmt.Errorf("an event cannot have the option %s: remove it. Offer takes Key, UnlessEnded, OrStart, NextRun and a Declaration", optionOfCalls(&call)))
		}
	}
	if offer.Key, offer.Declared = call.Key, call.Declared; err != nil {
		return offer, err
	}
	if offer.Value, err = valuecodec.EncodeFor(exactjson.PlainJSON, o.app.cfg.Codec, value); err != nil {
		return offer, valuecodec.BadPayload("encode", "offer", value, err)
	}
	noteFormerEncoding(o, offer.Value, value)
	return offer, nil
}

// optionOfCalls names an option in c that no event takes, or returns "".
func optionOfCalls(c *dispatch.Call) string {
	switch {
	case c.Once != "":
		return "Once"
	case c.NewRun:
		return "NewRun"
	case c.Within != 0:
		return "Within"
	case c.Undo != nil:
		return "Undo or Finally"
	case !c.NotBefore.IsZero():
		return "After or At"
	}
	return ""
}

// offerOption is an option that only Offer takes.
type offerOption struct {
	name  string
	apply func(*dispatch.Offer, *App) error
}

// tellOption changes nothing: request.applyTell refuses the option.
func (offerOption) tellOption(c dispatch.Call) dispatch.Call { return c }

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
	if err := engine.CheckValue("the answer", len(b), o.app.cfg.Limits.Payload); err != nil {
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

func requestAsStep[Reply any](ctx context.Context, o origin, to engine.Actor, name string, value any, opts []TellOption) (reply Reply, err error) {
	var undo *UndoOption
	var within time.Duration
	var others []TellOption
	for _, opt := range opts {
		switch opt := opt.(type) {
		case *UndoOption:
			undo = opt
		case AskOption:
			within = opt.within
		default:
			others = append(others, opt)
		}
	}
	offer, err := newOffer(&o, to, name, value, others)
	if err = cmp.Or(err, refuseDeadline(ctx, o.attempt), undo.fits(reflect.TypeOf(value), reflect.TypeFor[Reply]())); err != nil {
		return reply, o.app.placed(err)
	}
	call, err := undo.call(ctx)
	if err != nil {
		return reply, err
	}
	ctx, scope, err := o.attempt.OpenAction(ctx)
	if err != nil {
		return reply, o.app.logged(err)
	}
	defer scope.Close()
	var outcome *engine.Outcome
	step, err := o.run().NewRequest(ctx, offer, call, within)
	if err == nil {
		outcome, err = step.Outcome(ctx)
	}
	if o.run().LeaveIfResting(); err != nil {
		return reply, o.app.placed(err)
	}
	return stepResultOf[Reply](ctx, o.app, outcome)
}
