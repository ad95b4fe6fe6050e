package views

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
)

// matchRecords is the number of records that a search reads after its first match.
const matchRecords = 20_000

// search collects the matches of a text.
type search struct {
	v     *Views
	text  string
	items []report.Match
}

// Search finds the invocations and actors that a text names. With values, it also asks the indexes and the labels of runs.
func (v *Views) Search(ctx context.Context, text string, values bool) (*report.Matches, error) {
	s := &search{v: v, text: text, items: []report.Match{}}
	if id, err := engine.ParseID(text); err == nil {
		s.invocation(id, "id")
	}
	err := s.runs(ctx)
	if err == nil {
		err = s.records(ctx)
	}
	if err == nil && values {
		err = s.labels(ctx)
	}
	if err == nil && values {
		err = s.indexes(ctx)
	}
	if err == nil {
		err = s.actors(ctx)
	}
	slices.SortStableFunc(s.items, func(a, b report.Match) int { return a.Rank() - b.Rank() })
	return &report.Matches{Items: s.items}, err
}

func (s *search) add(m report.Match) {
	if !strings.HasPrefix(m.Type, "\x00") && !slices.ContainsFunc(s.items, func(x report.Match) bool { return x.Name == m.Name }) {
		s.items = append(s.items, m)
	}
}

func (s *search) invocation(id engine.ID, by string) {
	if in, err := s.v.Invocation(id); err == nil {
		s.add(report.Match{Name: report.NameOf(in.Request), By: by, Status: in.Status})
	}
}

// runs finds the runs with the text as their id, or as "workflow/id", however old their records are.
func (s *search) runs(ctx context.Context) error {
	types, err := s.v.src.Types(ctx)
	typ, id, _ := strings.Cut(s.text, "/")
	actors := []engine.Actor{{Type: typ, ID: id}}
	for _, typ := range types {
		actors = append(actors, engine.Actor{Type: typ, ID: s.text})
	}
	for _, a := range actors {
		s.invocation(s.v.src.Origin().RunID(a), "run")
	}
	return err
}

// labels finds the runs with a label, for a text such as "customer=ann".
func (s *search) labels(ctx context.Context) error {
	key, value, _ := strings.Cut(s.text, "=")
	if key == "" || value == "" {
		return nil
	}
	for in, err := range s.v.Invocations(ctx, engine.Query{Labels: engine.Labels("").With(key, value), Limit: report.MostMatches}) {
		if err != nil {
			return err
		}
		s.add(report.Match{Name: report.NameOf(in.Request), By: "label", Status: in.Status})
	}
	return nil
}

// records finds the keys of requests and of actions, and the actors that have had requests but may have no state.
func (s *search) records(ctx context.Context) error {
	action, _ := engine.ParseID(s.text) // else it is zero
	keyed := s.v.src.Origin().KeyID(engine.Actor{}, s.text)
	keys := []chronicle.Key{requestKey(keyed), KeyOfActorID(s.text)}
	if action.Derived() {
		keys = append(keys, KeyOfID(action))
	}
	typ, id, _ := strings.Cut(s.text, "/")
	named := engine.Actor{Type: typ, ID: id}
	left := matchRecords
	return s.v.scanRecords(ctx, chronicle.Scan{Backward: true, Wants: Marked(append(keys, actorKey(named))...)}, func(b []byte, _ engine.Position) bool {
		for d := (record.Decoder{Rest: b}); d.Next() && len(s.items) < report.MostMatches; {
			if (d.Field == record.OpResult || d.Field == record.OpUndo) && action.Derived() && idIn(d.Body, 3) == action {
				s.invocation(idIn(d.Body, 1), "action")
			}
			request := requestIn(d.Field, d.Body)
			if request == nil {
				continue
			}
			if id := idIn(d.Body, 1); requestKey(id) == keys[0] && s.v.src.Origin().HasKey(id, s.text) {
				s.invocation(id, "key")
			}
			if a := actorIn(request, 3); a.ID == s.text || a == named {
				s.add(report.Match{Name: report.Name{Type: a.Type, Actor: a.ID}, By: "actor"})
			}
		}
		if len(s.items) > 0 {
			left--
		}
		return left > 0 && len(s.items) < report.MostMatches
	})
}

// actors finds the actors whose id begins with the text, or with its part after "Type/".
func (s *search) actors(ctx context.Context) error {
	types, err := s.v.src.Types(ctx)
	for _, typ := range types {
		prefix := s.text
		if n := len(typ); len(prefix) > n && strings.EqualFold(prefix[:n], typ) && (prefix[n] == '/' || prefix[n] == ' ') {
			prefix = prefix[n+1:]
		}
		list, err := s.v.src.Actors(ctx, typ, prefix, report.MostMatches)
		if err != nil {
			return err
		}
		for _, a := range list {
			if name := (report.Name{Type: a.Type, Actor: a.ID}); a.ID == prefix {
				s.add(report.Match{Name: name, By: "actor"})
			} else if strings.HasPrefix(a.ID, prefix) {
				s.add(report.Match{Name: name, By: "prefix"})
			}
		}
	}
	return err
}

// indexes finds the actors of which the first durable field of an index has the text, as a string or as a number.
func (s *search) indexes(ctx context.Context) error {
	all, err := s.v.src.Indexes(ctx)
	if err != nil {
		return err
	}
	quoted, _ := json.Marshal(s.text) // a string always encodes
	for _, x := range all.Items {
		var where []engine.Equality
		for _, c := range x.Where {
			where = append(where, engine.Equality{Column: c.Field, Value: c.Value})
		}
		for _, value := range [][]byte{quoted, []byte(s.text)} {
			hits, _ := s.v.src.Find(ctx, engine.Search{Type: x.Type, Index: x.Field, Value: value, Where: where, Limit: report.MostMatches}) // the text is no scalar, or the index is being built
			for _, hit := range hits.Items {
				s.add(report.Match{Name: report.Name{Type: x.Type, Actor: hit.ID}, By: "index", Field: x.Field})
			}
		}
	}
	return nil
}
