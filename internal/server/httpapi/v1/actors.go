package v1

import (
	"context"
	"encoding/base64"
	"net/http"
	"slices"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// listActors serves GET /v1/actors?type=: in byte order of their ids.
func (h *Handler) listActors(w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	typ := q.Get("type")
	if typ == "" {
		return problem(CodeBadRequest, "GET /v1/actors needs ?type=; GET /v1/types lists them")
	}
	if q.Has("where") {
		return h.actorsWhere(w, r)
	}
	if q.Has("fields") || q.Has("descending") {
		return problem(CodeBadRequest, "fields and descending are for a search in an index: add where, or leave them out")
	}
	n, err := limit(r)
	if err != nil {
		return err
	}
	from, err := base64.RawURLEncoding.DecodeString(q.Get("cursor"))
	if err != nil {
		return problem(CodeBadRequest, "cursor=%s does not come from a list of actors", q.Get("cursor"))
	}
	op := h.rt.Session().Operator()
	actors, err := findActors(r.Context(), op, engine.Query{Type: typ, Prefix: q.Get("prefix"), Limit: n + 1}, q.Get("state"), string(from))
	if err != nil {
		return err
	}
	paused, err := pausedActors(r.Context(), op)
	if err != nil {
		return err
	}
	out := Page[Actor]{Items: []Actor{}}
	for _, a := range actors[:min(n, len(actors))] {
		out.Items = append(out.Items, Actor{Type: a.Type, ID: a.ID, Path: ActorPath(a), Paused: paused[a]})
	}
	if err := h.addIndexed(r, out.Items); err != nil {
		return err
	}
	if len(actors) > n {
		out.Next = base64.RawURLEncoding.EncodeToString([]byte(actors[n].ID))
	}
	if err := h.settle(w, r); err != nil {
		return err
	}
	return respond(w, http.StatusOK, out)
}

// actorStates maps a state of actors to the statuses of their invocations.
var actorStates = map[string]engine.Status{"busy": "queued,running,waiting,retrying", "parked": engine.StatusParked}

// findActors lists the actors that q selects and that are in a state, from an id on.
func findActors(ctx context.Context, op engine.Operator, q engine.Query, state, from string) (list []engine.Actor, err error) {
	switch q.Status = actorStates[state]; {
	case state == "":
		list, err = op.Actors(ctx, q.Type, max(from, q.Prefix), q.Limit)
	case state == "paused":
		var stats engine.Stats
		stats, err = op.Stats(ctx)
		list = stats.Paused
	case q.Status == "":
		err = problem(CodeBadRequest, "state=%s: it is busy, parked or paused", state)
	default:
		var ids [][]byte
		ids, err = engine.Inquire[[][]byte](ctx, op, engine.Inquiry{Subject: engine.SubjectActors, Query: q, From: from})
		for _, id := range ids {
			list = append(list, engine.Actor{Type: q.Type, ID: string(id)})
		}
	}
	return slices.DeleteFunc(list, func(a engine.Actor) bool { return a.ID < from || !q.HasActor(a) }), err
}

// getActor serves GET /v1/actors/{type}/{id}, where an invocation's path leads: an
// actor that the list has, or one that is paused.
func (h *Handler) getActor(w http.ResponseWriter, r *http.Request) error {
	a, op := actorOf(r), h.rt.Session().Operator()
	found, err := op.Actors(r.Context(), a.Type, a.ID, 1)
	if err != nil {
		return err
	}
	paused, err := pausedActors(r.Context(), op)
	if err != nil {
		return err
	}
	if err := h.settle(w, r); err != nil {
		return err
	}
	if !paused[a] && !slices.Contains(found, a) {
		return problem(engine.ErrNotFound, "%s has no state, nothing is pending for it, and it is not paused", a)
	}
	return respond(w, http.StatusOK, Actor{Type: a.Type, ID: a.ID, Path: ActorPath(a), Paused: paused[a]})
}

func pausedActors(ctx context.Context, op engine.Operator) (map[engine.Actor]bool, error) {
	stats, err := op.Stats(ctx)
	if err != nil {
		return nil, err
	}
	paused := map[engine.Actor]bool{}
	for _, a := range stats.Paused {
		paused[a] = true
	}
	return paused, nil
}

// shownOfMap is how many entries of a map the listing of a state shows.
const shownOfMap = 20

// state serves GET /v1/actors/{type}/{id}/state: the flat durable fields, and the
// beginning of each map.
func (h *Handler) state(w http.ResponseWriter, r *http.Request) error {
	a, s := actorOf(r), h.rt.Session()
	fields, err := h.flatFields(r.Context(), a)
	if err != nil {
		return err
	}
	out := Page[Field]{Items: []Field{}}
	logs := map[string]bool{}
	for _, c := range fields {
		item := fieldOf(c.Field, c.Value)
		if bounds := boundsOf(c.Value); bounds != nil {
			if item, err = h.logField(r, c.Field, bounds); err != nil {
				return err
			}
			logs[c.Field] = true
		}
		out.Items = append(out.Items, item)
	}
	maps, err := s.Operator().Maps(r.Context(), a)
	if err != nil {
		return err
	}
	for _, name := range slices.DeleteFunc(maps, func(name string) bool { return logs[name] }) {
		c, err := h.scan(r, a, name, "", shownOfMap)
		if err != nil {
			return err
		}
		out.Items = append(out.Items, c)
	}
	if err := h.settle(w, r); err != nil {
		return err
	}
	return respond(w, http.StatusOK, out)
}

// field serves GET /v1/actors/{type}/{id}/state/{key}: the value of a flat durable field
// as it is, or else the entries of the map of that name (?from=&limit=).
func (h *Handler) field(w http.ResponseWriter, r *http.Request) error {
	a, key := actorOf(r), r.PathValue("key")
	v, ok, err := h.lookUp(r, engine.Key{Field: key})
	if err != nil {
		return err
	}
	bounds := boundsOf(v)
	if ok && bounds == nil {
		if err := h.settle(w, r); err != nil {
			return err
		}
		w.Header().Set("ETag", etagOfValue(v))
		return h.whole(w, r, v)
	}
	n, err := limit(r)
	if err != nil {
		return err
	}
	c, err := h.scan(r, a, key, bounds.from(r.URL.Query().Get("from")), n)
	if err != nil {
		return err
	}
	if c.Log = bounds; !ok && len(c.Entries) == 0 && r.URL.Query().Get("from") == "" {
		return problem(engine.ErrNotFound, "%s has no durable field %s", a, key)
	}
	if err := h.settle(w, r); err != nil {
		return err
	}
	return respond(w, http.StatusOK, c)
}

// scan returns up to n entries of a map, and fewer if they fill a page. An entry may have large.Inspected bytes in its record, so it
// reads only as many at once as the budget allows.
func (h *Handler) scan(r *http.Request, a engine.Actor, name, from string, n int) (Field, error) {
	out, room := Field{Key: name, Map: true}, newPageRoom(r)
	for {
		wanted := min(n+1-len(out.Entries), max(2, int(heap()/8/large.Inspected)))
		entries, err := h.rt.Session().Scan(r.Context(), a, name, from, wanted)
		for i := 0; i < len(entries) && err == nil; i++ {
			if out.More = len(out.Entries) == n || room.isFull(); out.More {
				return out, nil
			}
			f := fieldOf(entries[i].Entry, entries[i].Value)
			out.Entries, from = append(out.Entries, f), f.Key+"\x00"
			err = room.take(len(f.Key) + len(f.Value))
		}
		if err != nil || len(entries) < wanted {
			return out, err
		}
	}
}

// entry serves GET /v1/actors/{type}/{id}/state/{key}/{entry}.
func (h *Handler) entry(w http.ResponseWriter, r *http.Request) error {
	a, key, entry := actorOf(r), r.PathValue("key"), r.PathValue("entry")
	v, ok, err := h.lookUp(r, engine.Key{Field: key, Entry: entry, InMap: true})
	if err != nil {
		return err
	}
	if !ok {
		return problem(engine.ErrNotFound, "the map %s of %s has no entry %s", key, a, strconv.Quote(entry))
	}
	if err := h.settle(w, r); err != nil {
		return err
	}
	w.Header().Set("ETag", etagOfValue(v))
	return h.whole(w, r, v)
}
