package local

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
)

// Whatever happens between the rows of a page and its fields, both show the same moment.
func TestFieldsAreOfTheMomentOfTheirPage(t *testing.T) {
	w, ids := newWorld(t, "durability=process"), []string{"a", "b", "c"}
	w.joinIndexed("c", byStatus)
	rapid.Check(t, func(rt *rapid.T) {
		w.tb = rt
		act := func() {
			id := rapid.SampledFrom(ids).Draw(rt, "id")
			ws := []engine.Write{put("note", rapid.StringMatching("[1-9]").Draw(rt, "value"))}
			switch rapid.IntRange(0, 6).Draw(rt, "act") {
			case 0:
				w.succeeds(operator{e: w.e}.Purge(bg, engine.Actor{Type: "A", ID: id}))
				return
			case 1: // the part of a checkpoint that does not wait for a search
				c := w.e.beginCheckpoint()
				w.succeeds(w.e.saveActors(c))
				w.e.takeRows(c)
				w.e.failCheckpoint(c)
				return
			case 2:
				ws[0].Op = engine.Delete
			case 3:
				ws = slices.Repeat(ws, flow.PerHold) // they are made late
			}
			w.writeTo(id, ws...)
		}
		for range 4 {
			act()
		}
		var page engine.Hits
		var want []string
		for _, id := range ids {
			note, _, err := w.e.lookup(engine.Actor{Type: "A", ID: id}, engine.Key{Field: "note"})
			w.succeeds(err)
			page.Items, want = append(page.Items, engine.Hit{ID: id}), append(want, string(note))
		}
		fields, err := w.e.newFieldReader(&engine.Search{Type: "A", Fields: []string{"note"}})
		w.succeeds(err)
		_, err = w.e.withIndexesAnd(bg, fields, func(*indexer) error {
			for range 4 {
				act()
			}
			return fields.fill(&page)
		})
		w.succeeds(err)
		for i, h := range page.Items {
			if string(h.Fields[0]) != want[i] {
				rt.Fatalf("%s has %q, and had %q at the moment of the page", h.ID, h.Fields[0], want[i])
			}
		}
	})
}

func TestLargeFieldsEndAPage(t *testing.T) {
	w := newWorld(t, "durability=process")
	op := w.joinIndexed("c", byStatus).Operator()
	for i := range 5 {
		w.writeTo(fmt.Sprint(i), put("status", "1"), put("text", `"`+strings.Repeat("x", ledger.PageBytes/2)+`"`))
	}
	s := engine.Search{Fields: []string{"text"}, Type: "A", Index: "status"}
	if page, err := op.Find(bg, s); len(page.Items) != 2 || len(w.hits(s)) != 5 {
		t.Errorf("the first page has %d actors, and all pages %v: %v", len(page.Items), w.hits(s), err)
	}
}

func TestRenamedFieldIsReturnedWhileNoHostLives(t *testing.T) {
	w := newWorld(t, "durability=process")
	typ := engine.Type{
		Name: "A", Indexes: []engine.Index{byStatus}, StatesFields: true,
		Fields: []engine.FieldName{{Name: "bids", IsMap: true}, {Name: "status"}, {Name: "title"}}, OtherNames: map[string][]string{"title": {"name"}},
	}
	s, err := w.h.Join(bg, engine.Worker{Name: "c", Types: []engine.Type{typ}}, newProbe())
	w.succeeds(err)
	w.writeTo("a", put("status", "1"), put("name", `"old"`))
	w.writeTo("b", put("status", "1"), put("title", `"new"`))
	w.succeeds(errors.Join(s.Leave(bg), w.e.checkpoint()))
	w.crash()
	find := func(field string) (engine.Hits, error) {
		return operator{e: w.e}.Find(bg, engine.Search{Type: "A", Index: "status", Fields: []string{field}})
	}
	for _, field := range []string{"title", "name"} {
		if page, err := find(field); err != nil || fmt.Sprintf("%s %s", page.Items[0].Fields, page.Items[1].Fields) != `["old"] ["new"]` {
			t.Errorf("%s: %+v, %v", field, page, err)
		}
	}
	for _, field := range []string{"titel", "bids"} {
		if _, err := find(field); !errors.Is(err, engine.ErrBadPayload) || !strings.Contains(err.Error(), "some of status, title") {
			t.Errorf("%s: %v", field, err)
		}
	}
}
