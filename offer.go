package pawl

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
	"github.com/pawl-go/pawl/internal/exactjson"
	"github.com/pawl-go/pawl/internal/httpapi/view"
)

// Offer sends an event, which Pawl stores until a question receives it. That suits a webhook, which may come early, or twice.
//
//	err := pawl.Offer(ctx, invoice, "paid/"+event.Charge, event, pawl.Key(event.ID))
//
// The offers to one actor and name are used in order, each once, by the oldest question of that name that a step
// waits for ([OnAnswer], [OnAll], [OnAny], [Question.Wait]). An offer of another shape than the question expects is
// passed over. Put the provider's id into the name, so that a late event cannot answer the next question.
//
// The options are [Key], [UnlessEnded], [Workflow.OrStart], [NextRun] and a [Declaration]. Of the offers with one actor, name and key the first counts,
// whatever its value; the others are no error. Offers and their keys last 7 days (the engine's parameter offers). [Admin.Offers] lists the
// unused ones.
//
// An offer to a [Workflow] and its key last while the run is open. If the run ends without receiving the offer, or has ended, operators get a
// report with the code unused_event, and no later run takes the offer.
//
// Outside of methods, Offer returns when the offer is committed, or [ErrOverloaded] while [Limits] Pending offers are
// unused. In a method the offer is sent with the outcome, like a tell; a step has at most 100.
func Offer[A any](ctx context.Context, to Ref[A], name string, answer any, opts ...TellOption) error {
	o, err := originOf(ctx)
	if err != nil {
		return err
	}
	offer, err := newOffer(o.app, to.actor(), name, answer, opts)
	if err != nil {
		return err
	}
	return o.caller().Offer(ctx, offer)
}

func newOffer(app *App, to engine.Actor, name string, value any, opts []TellOption) (offer dispatch.Offer, err error) {
	offer.Actor, offer.Name = to, name
	var call dispatch.Call
	for _, opt := range opts {
		if own, ok := opt.(offerOption); ok {
			err = cmp.Or(err, own.apply(&offer, app))
		} else if call = opt.tellOption(call); optionOfCalls(&call) != "" {
			return offer, misuse(ErrBadMethod, fmt.Errorf("an event cannot have the option %s: remove it. Offer takes Key, UnlessEnded, OrStart, NextRun and a Declaration", optionOfCalls(&call)))
		}
	}
	if offer.Key, offer.Declared = call.Key, call.Declared; err != nil {
		return offer, err
	}
	if offer.Value, err = encodeFor(exactjson.PlainJSON, app.cfg.Codec, value); err != nil {
		return offer, badPayload("encode", "offer", value, err)
	}
	return offer, nil
}

// optionOfCalls names an option in c that no offer takes, or returns "".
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

// UnlessEnded makes an [Offer] to an ended run of a workflow fail with [ErrNotFound], in place of a report. If the run has
// received an offer with that name and [Key], there is no error. So a sender that repeats its offer after the run's end learns
// whether the run has received it. The option is for clients: in a method the error is [ErrBadMethod].
func UnlessEnded() TellOption {
	return offerOption{"UnlessEnded", func(o *dispatch.Offer, _ *App) error { o.UnlessEnded = true; return nil }}
}

// OrStart lets an [Offer] start its run with the argument in, unless there is a run, in the same commit:
//
//	err := pawl.Offer(ctx, Trial.Ref("ann"), "paid", payment, pawl.Key(event.ID), Trial.OrStart("ann@example.org"))
func (w Workflow[In, Out]) OrStart(in In) TellOption {
	return offerOption{"OrStart", func(o *dispatch.Offer, app *App) (err error) {
		if o.Starts = true; o.Actor.Type != string(w) {
			return misuse(ErrBadMethod, fmt.Errorf("the event goes to %v, so it cannot start the workflow %s: use OrStart of the workflow that receives the event", o.Actor, w))
		}
		if o.Input, err = encode(app.cfg.Codec, in); err != nil {
			return badPayload("encode", "argument", in, err)
		}
		return nil
	}}
}

// NextRun lets an [Offer] with [Workflow.OrStart] start the next run with this id, if the present run has ended or ends without
// receiving the offer. The new run takes the place of the ended one, and of its result. An offer starts at most one run.
//
//	err := pawl.Offer(ctx, Digest.Ref("ann"), "note", note, Digest.OrStart("ann"), pawl.NextRun())
//
// The next run starts when the undos of the ended run have ended. If that run has failed, operators get a report with the code
// replaced_run. In edition 2 an offer from before a cancel starts no run, and is reported.
func NextRun() TellOption {
	return offerOption{"NextRun", func(o *dispatch.Offer, _ *App) error { o.StartsNext = true; return nil }}
}

// UnusedOffer describes an offer that no question has taken yet. The HTTP API and the command line show the same fields.
type UnusedOffer struct {
	Type    string // type of the actor
	Actor   string // id of the actor
	Name    string
	Key     string
	Value   json.RawMessage // {"base64": "..."} if it is not JSON
	Made    time.Time
	Expires time.Time
}

// Offers iterates over the selected unused offers, by actor and name, and then in their order. An error ends the iteration.
func (a *Admin) Offers(ctx context.Context, q QuestionQuery) iter.Seq2[UnusedOffer, error] {
	return func(yield func(UnusedOffer, error) bool) {
		op, err := a.operator()
		for query := (engine.AskQuery{Type: q.Type, ID: q.ID, Name: q.Name}); err == nil; {
			var page []engine.Offer
			page, query.From, err = engine.Offers(ctx, op, query)
			for i := range page {
				if !yield(UnusedOffer(view.OfferOf(&page[i])), nil) {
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
