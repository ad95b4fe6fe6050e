package v1

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// listActs serves GET /v1/audit.
func (h *Handler) listActs(w http.ResponseWriter, r *http.Request) error {
	q, err := auditQueryOf(r)
	if err != nil {
		return err
	}
	s := h.rt.Session()
	if _, sharded := s.(engine.Sharded); sharded && engine.GapsOf(r.Context()) != nil {
		if _, err := s.Operator().Stats(r.Context()); err != nil { // it finds the gaps
			return err
		}
	}
	acts, next, err := audit.List(r.Context(), s, q)
	if errors.Is(err, audit.ErrCursor) {
		return problem(CodeBadRequest, "cursor=%s: %s", q.Cursor, err)
	}
	if err = cmp.Or(err, h.settle(w, r)); err != nil {
		return err
	}
	return respond(w, http.StatusOK, Page[audit.Act]{Items: append([]audit.Act{}, acts...), Next: next})
}

func auditQueryOf(r *http.Request) (q audit.Query, err error) {
	v := r.URL.Query()
	q = audit.Query{Type: v.Get("type"), ID: v.Get("id"), Person: v.Get("person"), Action: v.Get("action"), Cursor: v.Get("cursor")}
	if q.ID != "" && q.Type == "" {
		return q, problem(CodeBadRequest, "id=%s needs the type of that actor", q.ID)
	}
	if q.Statuses, err = statusesOf(v); err != nil {
		return q, err
	}
	if q.Limit, err = limit(r); err == nil && v.Has("since") {
		q.Since, err = moment("since", v.Get("since"))
	}
	if err == nil && v.Has("until") {
		q.Until, err = moment("until", v.Get("until"))
	}
	return q, err
}

func statusesOf(v url.Values) (list []audit.Status, _ error) {
	set, err := among(v, "status", audit.Statuses...)
	for i, status := range audit.Statuses {
		if set&(1<<i) != 0 {
			list = append(list, status)
		}
	}
	return list, err
}

// DirectAct is the body of POST /v1/audit, by which a command reports a change that it makes itself. It sends an action before the
// change, and afterwards the id from that answer with a status.
type DirectAct struct {
	Action  string            `json:"action,omitempty"`
	Details map[string]string `json:"details,omitempty"`

	ID     string       `json:"id,omitempty"`
	Status audit.Status `json:"status,omitempty"`
}

// reportAct serves POST /v1/audit. The sender can neither choose the person and the time, nor change any other act.
func (h *Handler) reportAct(w http.ResponseWriter, r *http.Request) error {
	var in DirectAct
	if err := body(r, &in); err != nil {
		return err
	}
	act := newAct(r, in.Action)
	var err error
	switch {
	case in.Action != "" && in.ID == "" && in.Status == "":
		act.Direct, act.Details = true, in.Details
		err = h.keepIntent(r.Context(), act)
	case in.Action == "" && in.Details == nil && in.ID != "" && slices.Contains(audit.Statuses, in.Status):
		act, err = h.endDirectAct(r, act, &in)
	default:
		err = problem(CodeBadRequest, "the body needs either an action, or an id and a status such as done or failed")
	}
	if err != nil {
		return err
	}
	return respond(w, http.StatusOK, act)
}

func (h *Handler) endDirectAct(r *http.Request, sender *audit.Act, in *DirectAct) (*audit.Act, error) {
	act, err := audit.Get(r.Context(), h.rt.Session(), in.ID)
	if err != nil {
		return nil, err
	}
	if !act.Direct || !act.Ended.IsZero() || act.Person != sender.Person || act.Verified != sender.Verified {
		return nil, problem(CodeConflict, "only the person who recorded a command can record its outcome, and only once")
	}
	act.End(in.Status, "", time.Now())
	return act, h.trail.Write(r.Context(), h.rt.Session(), act)
}

// apartFromTrail returns the handler of a route that does not take the actors of the audit trail for actors of the application.
func apartFromTrail(d *described) serve {
	do, lists := d.serve, d.path == "/v1/actors"
	if !lists && !strings.Contains(d.path, "{type}") {
		return do
	}
	return func(w http.ResponseWriter, r *http.Request) error {
		if r.PathValue("type") != audit.Type && (!lists || r.URL.Query().Get("type") != audit.Type) {
			return do(w, r)
		}
		p := problem(engine.ErrReadOnly, "%s is the audit trail: pawl audit lists it, and nobody may change it", audit.Type)
		p.Status, p.Title = http.StatusForbidden, "the audit trail is closed"
		return p
	}
}
