package enginetest

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// indexed lets workers started later host a type A whose durable field v has an index, or has none.
func (w *World) indexed(on bool) {
	w.On("A.set", func(s *Scene) dispatch.Result { s.Set("v", s.arg); return value("") })
	var t dispatch.Type
	if on {
		t.Indexes = []engine.Index{{Name: "v", Fields: []string{"v"}}}
	}
	w.Type("A", t)
}

// finds requires the hits of a search in that index: "ID=VALUE", "COUNT=VALUE" or "!CODE".
func (n *Node) finds(s engine.Search, want string) {
	n.w.Helper()
	s.Type, s.Index, s.Limit = "A", "v", 2
	var got []string
	for h, err := range s.All(n.w.ctx, n.Session().Operator()) {
		if err != nil {
			n.w.Log(err)
			got = append(got, "!"+string(engine.CodeOf(err)))
		} else {
			got = append(got, fmt.Sprintf("%s=%s", cmp.Or(h.ID, strconv.Itoa(h.Count)), h.Value))
		}
	}
	if strings.Join(got, " ") != want {
		n.w.Errorf("found %s, want %s", got, want)
	}
}

var indexes = []test{
	{"actors are found by value and by range, and counted", func(w *World) {
		w.indexed(true)
		n := w.Node()
		for id, v := range map[string]string{"a": "10", "b": "9", "c": "10", "d": `"x"`, "e": "null", "f": "[1]", "\xff": "10"} {
			n.Ask("A/"+id, "set", v)
		}
		n.finds(engine.Search{Value: []byte("10")}, "a=10 c=10 \xff=10")
		n.finds(engine.Search{From: []byte("9")}, "b=9 a=10 c=10 \xff=10")
		n.finds(engine.Search{Below: []byte("10")}, "b=9")
		n.finds(engine.Search{From: []byte("10"), Below: []byte("9")}, "")
		n.finds(engine.Search{Count: true}, `1=null 1=9 3=10 1="x"`)
		n.finds(engine.Search{Value: []byte("[1]")}, "!bad_payload")
		n.finds(engine.Search{Cursor: "nonsense"}, "!bad_payload")
	}},
	{"a search with a value of another kind than the index has is refused", func(w *World) {
		w.indexed(true)
		n := w.Node()
		n.finds(engine.Search{From: []byte(`"9"`)}, "")
		n.Ask("A/a", "set", "10")
		n.Ask("A/b", "set", "null")
		n.finds(engine.Search{From: []byte(`"9"`)}, "!bad_payload")
		n.finds(engine.Search{Below: []byte(`"2030-01-01T00:00:00Z"`)}, "!bad_payload")
		n.finds(engine.Search{From: []byte("1"), Below: []byte(`"9"`)}, "!bad_payload")
		n.finds(engine.Search{Value: []byte(`"10"`), Count: true}, "!bad_payload")
		n.finds(engine.Search{From: []byte("11")}, "")
		n.finds(engine.Search{Value: []byte(`"none"`)}, "") // a field may hold a number or a word

		n.Ask("A/a", "set", `"none"`)
		n.finds(engine.Search{From: []byte("9")}, "")
		n.finds(engine.Search{Value: []byte("10")}, "")

		n.Ask("A/a", "set", `"10"`)
		n.finds(engine.Search{From: []byte("9")}, "!bad_payload")
		n.finds(engine.Search{Value: []byte("10")}, "!bad_payload")
	}},
	{"an index has recorded values only, also after a purge and a crash", func(w *World) {
		w.indexed(true)
		w.On("A.fail", func(s *Scene) dispatch.Result { s.Set("v", "7"); s.Pass("set"); return failure("no") })
		n := w.Node()
		n.Ask("A/a", "set", "1")
		n.Ask("A/b", "set", "1")
		failing := n.Start("A/a", "fail", "")
		w.Hear("at set")
		n.finds(engine.Search{}, "a=1 b=1")
		w.Open("set")
		w.Wait(failing)
		if err := n.Session().Operator().Purge(w.ctx, engine.Actor{Type: "A", ID: "b"}); err != nil {
			w.Fatal(err)
		}
		n.Ask("A/c", "set", "0")
		w.Crash()
		w.Node("None").finds(engine.Search{}, "c=0 a=1")
	}},
	{"an index comes with a new version, and goes when no host declares it", func(w *World) {
		w.indexed(false)
		old := w.Node()
		old.Ask("A/a", "set", "1")
		old.finds(engine.Search{}, "!not_found")
		w.indexed(true)
		newer := w.Node()
		w.indexed(false)
		w.Node().Ask("A/b", "set", "2")
		if err := newer.Close(w.ctx); err != nil {
			w.Fatal(err)
		}
		old.finds(engine.Search{}, "a=1 b=2")
		w.Node().finds(engine.Search{}, "!not_found")
	}},
}
