package v1

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/view"
	"github.com/pawl-go/pawl/internal/report"
)

// Tally is a value of an indexed durable field, with the number of actors that have it.
type Tally struct {
	Value json.RawMessage `json:"value"`
	Count int             `json:"count"`
}

// searchOf reads FIELD, FIELD:VALUE or FIELD:FROM..BELOW, with ":" or "=". A value is JSON, or else a string.
func searchOf(where string) engine.Search {
	i := strings.IndexAny(where, ":=")
	if i < 0 {
		return engine.Search{Index: where}
	}
	field, text := where[:i], where[i+1:]
	if from, below, ok := strings.Cut(text, ".."); ok && !json.Valid([]byte(text)) {
		return engine.Search{Index: field, From: scalar(from), Below: scalar(below)}
	}
	return engine.Search{Index: field, Value: scalar(cmp.Or(text, `""`))}
}

// searchWhere returns the search for several such texts. All but one need a value, and the actors are sorted by that one.
func searchWhere(texts []string) (engine.Search, error) {
	i := slices.IndexFunc(texts, func(text string) bool { return searchOf(text).Value == nil })
	if i < 0 {
		i = len(texts) - 1
	}
	return searchAmong(texts[i], slices.Concat(texts[:i], texts[i+1:]))
}

// searchAmong is searchOf among the actors that have the values of other texts.
func searchAmong(text string, others []string) (engine.Search, error) {
	s := searchOf(text)
	for _, text := range others {
		other := searchOf(text)
		if other.Value == nil {
			return s, problem(CodeBadRequest, "%s needs a single value, as in %[1]s=VALUE: a search has a range of only one field, here %s", other.Index, s.Index)
		}
		s.Where = append(s.Where, engine.Equality{Column: other.Index, Value: other.Value, OrText: true})
	}
	return s, nil
}

func scalar(text string) []byte {
	if text == "" || json.Valid([]byte(text)) {
		return []byte(text)
	}
	b, _ := json.Marshal(text) // a string always encodes
	return b
}

// search returns the page of a search that a request asks for.
func (h *Handler) search(r *http.Request, s engine.Search) (_ engine.Hits, err error) {
	s.Type, s.Cursor = r.URL.Query().Get("type"), r.URL.Query().Get("cursor")
	if s.Type == "" || s.Index == "" {
		return engine.Hits{}, problem(CodeBadRequest, "name a type and its indexed field; GET /v1/indexes lists them")
	}
	if s.Limit, err = limit(r); err != nil {
		return engine.Hits{}, err
	}
	if s.Descending, err = flag(r.URL.Query().Get, "descending"); err != nil {
		return engine.Hits{}, err
	}
	op := h.rt.Session().Operator()
	return op.Find(r.Context(), asStrings(r.Context(), op, s))
}

// asStrings quotes the numbers and booleans of a search if the index has only strings, and
// possibly null: ref=10042 then finds "10042".
func asStrings(ctx context.Context, op engine.Operator, s engine.Search) engine.Search {
	quoted, changed := s, false
	for _, v := range []*[]byte{&quoted.Value, &quoted.From, &quoted.Below} {
		if len(*v) == 0 || strings.ContainsRune(`"n[{`, rune((*v)[0])) {
			continue
		}
		changed = true
		*v, _ = json.Marshal(string(*v)) // a string always encodes
	}
	if !changed {
		return s
	}
	if len(s.Value) > 0 && len(s.Where) > 0 { // it may be a condition, or a column before the others
		s.OrText = true
		return s
	}
	// Null, booleans and numbers lie below the empty string.
	others, err := op.Find(ctx, engine.Search{Type: s.Type, Index: s.Index, Where: s.Where, From: []byte("null"), Below: []byte(`""`), Count: true, Limit: 2})
	if err != nil || slices.ContainsFunc(others.Items, func(h engine.Hit) bool { return string(h.Value) != "null" }) {
		return s
	}
	return quoted
}

// actorsWhere serves GET /v1/actors?where=: in the order of the index.
func (h *Handler) actorsWhere(w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	if q.Get("prefix") != "" || q.Get("state") != "" {
		return problem(CodeBadRequest, "where cannot be combined with prefix or state: leave one out")
	}
	s, err := searchWhere(q["where"])
	if err != nil {
		return err
	}
	if q.Has("fields") {
		s.Fields = strings.Split(q.Get("fields"), ",")
	}
	hits, err := h.search(r, s)
	if err != nil {
		return err
	}
	paused, err := pausedActors(r.Context(), h.rt.Session().Operator())
	if err != nil {
		return err
	}
	out := Page[Actor]{Items: []Actor{}, Next: hits.Next}
	for _, hit := range hits.Items {
		a := engine.Actor{Type: q.Get("type"), ID: hit.ID}
		item := Actor{Type: a.Type, ID: a.ID, Path: ActorPath(a), Paused: paused[a], Value: hit.Value}
		item.Fields, item.FieldsLarge = shownFields(s.Fields, hit.Fields)
		out.Items = append(out.Items, item)
	}
	return respond(w, http.StatusOK, out)
}

// shownFields returns the durable fields of a hit by their names. One that is not set is in neither map.
func shownFields(names []string, values [][]byte) (map[string]json.RawMessage, map[string]*view.Large) {
	short, long := map[string]json.RawMessage{}, map[string]*view.Large{}
	for i, value := range values {
		switch shown, longer := view.Show(value, large.From-1); {
		case longer != nil:
			long[names[i]] = longer
		case shown != nil:
			short[names[i]] = shown
		}
	}
	return short, long
}

// countActors serves GET /v1/actors:count.
func (h *Handler) countActors(w http.ResponseWriter, r *http.Request) error {
	s, err := searchAmong(r.URL.Query().Get("by"), r.URL.Query()["where"])
	if err != nil {
		return err
	}
	s.Count = true
	hits, err := h.search(r, s)
	if err != nil {
		return err
	}
	out := Page[Tally]{Items: []Tally{}, Next: hits.Next}
	for _, hit := range hits.Items {
		out.Items = append(out.Items, Tally{hit.Value, hit.Count})
	}
	return respond(w, http.StatusOK, out)
}

// addIndexed sets the indexed durable fields of actors of one type, if the request asks for them.
func (h *Handler) addIndexed(r *http.Request, actors []Actor) error {
	if wanted, err := flag(r.URL.Query().Get, "indexed"); !wanted || len(actors) == 0 {
		return err
	}
	q := engine.Inquiry{Subject: engine.SubjectIndexed, Query: engine.Query{Type: actors[0].Type}}
	for i := range actors {
		q.Actors = append(q.Actors, []byte(actors[i].ID))
	}
	fields, err := engine.Inquire[[][]report.Indexed](r.Context(), h.rt.Session().Operator(), q)
	for i := range min(len(fields), len(actors)) {
		actors[i].Indexed = fields[i]
	}
	return err
}
