package v1

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/server/httpapi/access"
)

// report serves a route whose answer the engine computes. The table of routes determines which
// parameters each takes.
func (h *Handler) report(subject engine.Subject) serve {
	return func(w http.ResponseWriter, r *http.Request) error {
		q, err := h.inquiryOf(r, subject)
		if err != nil {
			return err
		}
		b, err := h.rt.Session().Operator().Report(r.Context(), q)
		switch {
		case err != nil && !q.Invocation.IsZero():
			return h.gone(r.PathValue("inv"), q.Invocation, err)
		case err != nil:
			return err
		}
		if err := h.settle(w, r); err != nil {
			return err
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(append(b, '\n')) // fails only if the client has gone
		return nil
	}
}

func (h *Handler) inquiryOf(r *http.Request, subject engine.Subject) (q engine.Inquiry, err error) {
	v := r.URL.Query()
	q.Subject = subject
	if q.Query, err = queryOf(v); err != nil {
		return q, err
	}
	switch subject {
	case engine.SubjectWaits:
		if q.Query.At = ""; v.Has("at") { // here it is a time
			q.At, err = moment("at", v.Get("at"))
		}
	case engine.SubjectStats, engine.SubjectWorkflows:
		standard := "10m"
		if subject == engine.SubjectWorkflows {
			standard = "1h"
		}
		if q.Window, err = duration(cmp.Or(v.Get("window"), standard)); err != nil || q.Window < time.Second || q.Window > report.MaxWindow {
			err = problem(CodeBadRequest, "window=%s: use a duration of at most 24h, such as 10m", v.Get("window"))
		}
	case engine.SubjectHistory, engine.SubjectSteps:
		q.Invocation, err = h.idOf(r)
	case engine.SubjectStory:
		if q.Query.Type, q.Query.ID = r.PathValue("type"), r.PathValue("id"); q.Query.Type == "" {
			q.Invocation, err = h.idOf(r)
		}
	case engine.SubjectSearch:
		if q.Query.Key, q.All = v.Get("q"), visitorOf(r).Role != access.Monitor; q.Query.Key == "" {
			err = problem(CodeBadRequest, "give the text to search for: ?q=")
		}
	case engine.SubjectActor:
		q.Query.Type, q.Query.ID = r.PathValue("type"), r.PathValue("id")
		q.All, err = flag(v.Get, "all")
	case engine.SubjectSchedules:
		q.Query.Limit, err = limit(r)
	}
	return q, err
}

// flag reads a parameter that is false by default.
func flag(get func(string) string, name string) (bool, error) {
	if v := get(name); v != "" && v != "true" && v != "false" {
		return false, problem(CodeBadRequest, "%s=%s: it is true or false", name, v)
	}
	return get(name) == "true", nil
}

// comings serves GET /v1/components:history.
func (h *Handler) comings(w http.ResponseWriter, r *http.Request) error {
	list, err := engine.Inquire[[]report.Change](r.Context(), h.rt.Session().Operator(), engine.Inquiry{Subject: engine.SubjectMembers})
	if err != nil {
		return err
	}
	return respond(w, http.StatusOK, Page[report.Change]{Items: append([]report.Change{}, list...)})
}

// undosOf returns the undos of the invocations that a dry run has selected.
func (h *Handler) undosOf(ctx context.Context, all []ActedOn) (map[string][]report.Owed, report.Reach, error) {
	shards := shardsOf(h.rt.Session())
	lists := make([][]ActedOn, len(shards)) // a tree stays in its shard, so no other one is asked
	for _, one := range all {
		shard := one.actor.Shard(len(shards))
		lists[shard] = append(lists[shard], one)
	}
	byID, reach := map[string][]report.Owed{}, report.Reach{}
	for shard, list := range lists {
		if err := addUndos(ctx, shards[shard].Operator(), list, byID, reach); err != nil {
			return nil, nil, err
		}
	}
	return byID, reach, nil
}

// addUndos is undosOf for one log.
func addUndos(ctx context.Context, op engine.Operator, all []ActedOn, byID map[string][]report.Owed, reach report.Reach) error {
	for list := range slices.Chunk(all, 1000) {
		q := engine.Inquiry{Subject: engine.SubjectUndos, Invocations: make([]engine.ID, len(list))}
		for i := range list {
			q.Invocations[i], _ = engine.ParseID(list[i].ID) // the engine has made the text
		}
		undos, err := engine.Inquire[[][]report.Owed](ctx, op, q)
		var below report.Reach
		if q.Subject = engine.SubjectReach; err == nil {
			below, err = engine.Inquire[report.Reach](ctx, op, q)
		}
		if err != nil {
			return err
		}
		for path, n := range below {
			reach[path] += n
		}
		for i := range min(len(list), len(undos)) {
			if undos[i] != nil {
				byID[list[i].ID] = undos[i]
			}
		}
	}
	return nil
}
