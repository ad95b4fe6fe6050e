package v1

import (
	"cmp"
	"encoding/base64"
	"net/http"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/httpapi/view"
)

// Offer is an answer that no question has taken yet.
type Offer = view.Offer

// Part is a question or a delegate that an invocation waits for.
type Part = view.Part

// offer serves POST /v1/actors/{type}/{id}/offers/{name}.
func (h *Handler) offer(w http.ResponseWriter, r *http.Request) error {
	value, err := h.valueOf(r)
	key, badKey := keyOf(r)
	o := engine.Offer{Actor: actorOf(r), Name: r.PathValue("name"), Key: key, Value: compact(value)}
	if o.Actor.Check() != nil || o.Name == "" {
		return problem(CodeBadRequest, "an offer needs the type and the id of an actor, and a name")
	}
	if err = cmp.Or(err, badKey); err == nil {
		err = h.rt.Offer(r.Context(), o)
	}
	if err == nil {
		w.WriteHeader(http.StatusNoContent)
	}
	return err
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
		p.Items = append(p.Items, view.OfferOf(&unused[i]))
	}
	return respond(w, http.StatusOK, p)
}
