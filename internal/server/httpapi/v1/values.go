package v1

import (
	"cmp"
	"net/http"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/report"
)

// Documents have only the size and the beginning of a large value. These routes give the whole of it.

// Large describes a value that a document does not have.
type Large = view.Large

// input serves GET /v1/invocations/{inv}/input.
func (h *Handler) input(w http.ResponseWriter, r *http.Request) error {
	name := engine.ValueName{Part: engine.PartInput}
	if text := r.URL.Query().Get("step"); text != "" {
		n, err := strconv.ParseUint(text, 10, 32)
		if name.Number = uint32(n); err != nil || n == 0 {
			return problem(CodeBadRequest, "step=%s is not a number of at least 1", text)
		}
	}
	return h.valueOfInvocation(w, r, name)
}

// stepValue serves GET /v1/invocations/{inv}/steps/{name}.
func (h *Handler) stepValue(w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	name := engine.ValueName{Part: cmp.Or(engine.PartOfStep(q.Get("part")), engine.PartResult), Step: r.PathValue("name"), Kind: q.Get("kind")}
	if name.Part != engine.PartResult && name.Part != engine.PartUndo {
		return problem(CodeBadRequest, "part=%s: it is result or undo", name.Part)
	}
	return h.valueOfInvocation(w, r, name)
}

func (h *Handler) valueOfInvocation(w http.ResponseWriter, r *http.Request, name engine.ValueName) error {
	id, err := h.idOf(r)
	if err != nil {
		return err
	}
	found, err := engine.Inquire[report.Recorded](r.Context(), h.rt.Session().Operator(), engine.Inquiry{Subject: engine.SubjectValue, Invocation: id, Value: &name})
	if err != nil {
		return h.gone(r.PathValue("inv"), id, err)
	}
	switch err := h.settle(w, r); {
	case err != nil:
		return err
	case found.IsUnknown && name.Part == engine.PartInput:
		return problem(engine.ErrNotFound, "%s has no step %d, or the history has dropped it", r.PathValue("inv"), name.Number)
	case found.IsUnknown:
		return problem(engine.ErrNotFound, "%s has no %s of a step %q, or the history has dropped it", r.PathValue("inv"), name.Part, name.Step)
	case found.IsDropped:
		return noLongerKept()
	case found.MayHaveParts:
		return h.wholeWithParts(w, r, found.Value)
	}
	return h.whole(w, r, found.Value)
}

// reminderInput serves GET .../reminders/{name}/input.
func (h *Handler) reminderInput(w http.ResponseWriter, r *http.Request) error {
	x, err := h.namedReminder(r)
	if err = cmp.Or(h.settle(w, r), err); err != nil {
		return err
	}
	return h.whole(w, r, x.Payload)
}

// subject serves GET /v1/actors/{type}/{id}/questions/{name}/subject.
func (h *Handler) subject(w http.ResponseWriter, r *http.Request) error {
	invocation := r.URL.Query().Get("invocation")
	a, err := h.firstAsk(r, false, func(a *engine.Ask) bool { return invocation == "" || a.Invocation.String() == invocation })
	if err = cmp.Or(err, h.settle(w, r)); err != nil {
		return err
	}
	if a == nil {
		return problem(engine.ErrNotFound, "%s has no such open wait for the event %q", actorOf(r), r.PathValue("name"))
	}
	return h.whole(w, r, a.Subject)
}

// offerValue serves GET /v1/actors/{type}/{id}/offers/{name}/value.
func (h *Handler) offerValue(w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	made, err := time.Parse(time.RFC3339Nano, q.Get("made"))
	if err != nil && q.Has("made") {
		return problem(CodeBadRequest, "made=%s: use the field made of GET /v1/offers", q.Get("made"))
	}
	a, err := h.firstAsk(r, true, func(a *engine.Ask) bool {
		return (!q.Has("made") || a.Offer.Made.Equal(made)) && (!q.Has("key") || a.Offer.Key == q.Get("key")) &&
			(!q.Has("size") || strconv.Itoa(large.Size(a.Offer.Value)) == q.Get("size"))
	})
	if err = cmp.Or(err, h.settle(w, r)); err != nil {
		return err
	}
	if a == nil {
		return problem(engine.ErrNotFound, "%s has no such stored event %q: it may have been received, or have lapsed", actorOf(r), r.PathValue("name"))
	}
	return h.whole(w, r, a.Offer.Value)
}

// firstAsk returns the first wanted question or offer with the actor and the name of a path, or nil.
func (h *Handler) firstAsk(r *http.Request, offers bool, isWanted func(*engine.Ask) bool) (*engine.Ask, error) {
	q := engine.AskQuery{Type: r.PathValue("type"), ID: r.PathValue("id"), Name: r.PathValue("name"), Offers: offers}
	for more := q.Type != "" && q.ID != "" && q.Name != ""; more; { // else the query would select others
		page, next, err := h.rt.Session().Operator().Questions(r.Context(), q)
		if err != nil {
			return nil, err
		}
		for i := range page {
			if isWanted(&page[i]) {
				return new(page[i]), nil
			}
		}
		q.From, more = next, next != ""
	}
	return nil, nil
}

// lookUp reads a durable field or an entry for a response. A large one may be in its record, so it is read again after a wait at the door.
func (h *Handler) lookUp(r *http.Request, k engine.Key) (value []byte, found bool, err error) {
	ctx, p, s := r.Context(), passageOf(r), h.rt.Session()
	if value, found, err = s.Lookup(ctx, actorOf(r), k); len(value) < large.From || p.tryEnter(p.values, len(value)) {
		return value, found, err
	}
	if err := p.enter(p.values, len(value)); err != nil {
		return nil, false, err
	}
	return s.Lookup(ctx, actorOf(r), k)
}
