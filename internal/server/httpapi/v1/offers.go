package v1

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"net/http"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Offer is an answer that no question has taken yet.
type Offer struct {
	view.Offer
	ValueLarge *Large `json:"value_large,omitempty"`
}

func offerOf(o engine.Offer) (out Offer) {
	value := o.Value
	o.Value = nil
	out.Offer = view.OfferOf(&o)
	out.Value, out.ValueLarge = view.Show(value, view.MostShown)
	return out
}

// Part is a question or a delegate that an invocation waits for.
type Part = view.Part

// StartingOffer is the body of an offer that also starts its run.
type StartingOffer struct {
	Input json.RawMessage `json:"input,omitempty"` // of the run
	Value json.RawMessage `json:"value"`           // of the offer
}

// offer serves POST /v1/actors/{type}/{id}/offers/{name}, and requests/{name} with the kind engine.OfferRequest.
func (h *Handler) offer(kind engine.OfferKind) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		value, err := h.valueOf(r, asOffer, actorIs(actorOf(r)))
		if err != nil {
			return err
		}
		return h.doOffer(w, r, dispatch.Offer{Offer: engine.Offer{Value: value, Kind: kind}})
	}
}

// startAndOffer is offer for the routes below /v1/workflows/{type}/{id}.
func (h *Handler) startAndOffer(kind engine.OfferKind) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		var in StartingOffer
		if err := body(r, &in); err != nil {
			return err
		}
		if in.Value == nil {
			return problem(CodeBadRequest, `the body needs the "value" of the event, and may have the "input" of the run`)
		}
		if _, err := h.methodOf(actorOf(r).Type, engine.WorkflowMethod); err != nil {
			return err
		}
		return h.doOffer(w, r, dispatch.Offer{Offer: engine.Offer{Value: compact(lifted(r, in.Value)), Kind: kind}, Starts: true, Input: lifted(r, in.Input)})
	}
}

// doOffer completes an offer from the path, the query and the header, and makes it.
func (h *Handler) doOffer(w http.ResponseWriter, r *http.Request, o dispatch.Offer) (err error) {
	key, badKey := keyOf(r)
	nextRun, badFlag := flag(r.URL.Query().Get, "next_run")
	o.Actor, o.Name, o.Key, o.StartsNext = actorOf(r), r.PathValue("name"), key, nextRun
	o.UnlessEnded, err = flag(r.URL.Query().Get, "unless_ended")
	if o.Actor.Check() != nil || o.Name == "" {
		return problem(CodeBadRequest, "an event needs the type and the id of an actor, and a name")
	}
	if err = cmp.Or(err, badKey, badFlag); err != nil {
		return err
	}
	if o.Kind == engine.OfferRequest {
		return h.awaitReply(w, r, o)
	}
	if err = h.rt.Offer(r.Context(), o); err == nil {
		w.WriteHeader(http.StatusNoContent)
	}
	return asBadRequest(err)
}

// asBadRequest blames the client for an offer whose options do not fit each other or its actor. The error may be nil.
func asBadRequest(err error) error {
	if engine.CodeOf(err) == engine.ErrBadMethod {
		return problem(CodeBadRequest, "%s", engine.FailureOf(err).Message)
	}
	return err
}

// awaitReply makes a request, and answers with its reply. If that does not come in time, the answer is 202 with the id of the run, and
// with the key under which the client can ask again.
func (h *Handler) awaitReply(w http.ResponseWriter, r *http.Request, o dispatch.Offer) error {
	wait, err := h.waitOf(r)
	if err != nil {
		return err
	}
	if patient(w); o.Key == "" {
		o.Key = h.rt.Session().NewID().String()
	}
	if err = o.Check(); err == nil { // while it has the value
		o.Value, err = h.storeApart(r.Context(), o.Actor, o.Value)
	}
	if err == nil {
		o.Input, err = h.storeApart(r.Context(), o.Actor, o.Input)
	}
	if err != nil {
		return asBadRequest(err)
	}
	ctx := large.WithReferences(r.Context())
	reply, err := h.rt.SendRequest(ctx, o)
	if passageOf(r).leave(); err != nil {
		return asBadRequest(err)
	}
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	outcome, err := reply(ctx)
	if err == nil {
		return h.answered(w, r, outcome)
	}
	if ctx.Err() == nil || r.Context().Err() != nil {
		return err
	}
	o.Kind, o.Starts, o.StartsNext = engine.OfferEvent, false, false
	if err := h.rt.Offer(r.Context(), o); err != nil { // a duplicate, whose commit includes that of the request
		return err
	}
	w.Header().Set(HeaderKey, QuoteKey(o.Key))
	return respond(w, http.StatusAccepted, Accepted{ID: h.rt.Session().Origin().RunID(o.Actor).String()})
}

// listOffers serves GET /v1/offers.
func (h *Handler) listOffers(w http.ResponseWriter, r *http.Request) error {
	v := r.URL.Query()
	n, err := limit(r)
	if err != nil {
		return err
	}
	from, err := base64.RawURLEncoding.DecodeString(v.Get("cursor"))
	if err != nil {
		return problem(CodeBadRequest, "cursor=%s does not come from a list of offers", v.Get("cursor"))
	}
	q := engine.AskQuery{Type: v.Get("type"), ID: v.Get("id"), Name: v.Get("name"), From: string(from), Limit: n}
	unused, next, err := engine.Offers(r.Context(), h.rt.Session().Operator(), q)
	if err = cmp.Or(err, h.settle(w, r)); err != nil {
		return err
	}
	p := Page[Offer]{Items: []Offer{}, Next: base64.RawURLEncoding.EncodeToString([]byte(next))}
	for i := range unused {
		p.Items = append(p.Items, offerOf(unused[i]))
	}
	return respond(w, http.StatusOK, p)
}
