package pawl

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// Offer sends an event (signal) to a run or an actor. Pawl buffers the event until the code waits for it with [Receive]
// or [Ask]. That suits a webhook, which may arrive early or twice:
//
//	err := pawl.Offer(ctx, Order.Ref("17"), "paid", event, pawl.Key(event.ID))
//
// Pass a [Key] to drop duplicates: of the events with the same target, name and key only the first counts, whatever its
// value, and the others return nil. The other options are [UnlessEnded], [Workflow.OrStart], [NextRun] and a
// [Declaration].
//
// Events with the same target and name are received in order, each once, by the oldest wait for that name. A wait skips
// an event that does not have the shape that it expects. If a late event must not end a later wait, put the provider's
// id into the name, as in "paid/"+event.Charge.
//
// An event for a [Workflow], and its key, are kept while the run is open. If the run ends without receiving the event,
// or has already ended, Pawl lists an unused_event in `pawl problems`, and no later run receives it. Other events and
// keys are kept for 7 days (the engine's parameter offers). [Admin.Offers] lists the buffered events.
//
// In a client, Offer returns when the event is committed, or [ErrOverloaded] if [Limits.Pending] events are already
// buffered. In a method, the event is sent when the method succeeds, like a tell, and one step can send at most 100.
func Offer[A any](ctx context.Context, to Ref[A], name string, answer any, opts ...TellOption) error {
	o, err := originOf(ctx)
	if err != nil {
		return err
	}
	offer, err := newOffer(&o, to.actor(), name, answer, opts)
	if err != nil {
		return err
	}
	return o.caller().Offer(ctx, offer)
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
