package enginetest

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// indexedBy lets workers started later host a type A with some indexes, each written as "a b open=true". Its method set takes "a=1 b=2".
func (w *World) indexedBy(declarations ...string) {
	w.On("A.set", func(s *Scene) dispatch.Result {
		for word := range strings.FieldsSeq(s.arg) {
			name, v, _ := strings.Cut(word, "=")
			s.Set(name, v)
		}
		return value("")
	})
	var t dispatch.Type
	for _, d := range declarations {
		var columns []engine.Column
		for word := range strings.FieldsSeq(d) {
			name, v, _ := strings.Cut(word, "=")
			columns = append(columns, engine.Column{Name: name, Fields: []string{name}, Equals: []byte(v)})
		}
		var err error
		if t.Indexes, err = engine.AddIndex(t.Indexes, columns...); err != nil {
			w.Fatal(err)
		}
	}
	w.Type("A", t)
}

// selects requires the hits of a search with some equalities, such as "a=1 b=2": "ID=VALUE/FIELD", "COUNT=VALUE" or "!CODE". It returns their cursors.
func (n *Node) selects(s engine.Search, where, want string) (cursors []string) {
	n.w.Helper()
	for word := range strings.FieldsSeq(where) {
		name, v, _ := strings.Cut(word, "=")
		s.Where = append(s.Where, engine.Equality{Column: name, Value: []byte(strings.TrimSuffix(v, "?")), OrText: strings.HasSuffix(v, "?")})
	}
	s.Type, s.Limit = "A", 2
	var got []string
	for h, err := range s.All(n.w.ctx, n.Session().Operator()) {
		text := fmt.Sprintf("%s=%s", cmp.Or(h.ID, strconv.Itoa(h.Count)), h.Value)
		for _, field := range h.Fields {
			text += "/" + string(field)
		}
		if err != nil {
			n.w.Log(err)
			text = "!" + string(engine.CodeOf(err))
		}
		got, cursors = append(got, text), append(cursors, h.Cursor)
	}
	if strings.Join(got, " ") != want {
		n.w.Fatalf("found %s, want %s", got, want)
	}
	return cursors
}

// lots returns a node with some actors, and with an index by seller, end and price of those that are open.
func (w *World) lots() *Node {
	w.indexedBy("seller ends price open=true")
	n := w.Node()
	for id, fields := range map[string]string{
		"a": `seller="ann" ends=3 price=9 open=true title="A"`,
		"b": `seller="ann" ends=3 price=5 open=true title=[1]`,
		"c": `seller="ann" ends=1 price=7 open=true`,
		"d": `seller="ann" ends=2 price=7 open=false`,
		"e": `seller="7" ends=2 price=7 open=true`,
		"f": `seller="ann" open=true`,
		"g": `seller="ann" ends=4`,
	} {
		n.Ask("A/"+id, "set", fields)
	}
	return n
}

const openOfAnn = `seller="ann" open=true`

var compoundIndexes = []test{
	{"a search has values for the first columns, and a range of the next one", func(w *World) {
		n := w.lots()
		n.selects(engine.Search{Index: "ends"}, openOfAnn, "f=null c=1 b=3 a=3")
		n.selects(engine.Search{Index: "ends", From: []byte("2")}, openOfAnn, "b=3 a=3")
		n.selects(engine.Search{Index: "price", Below: []byte("9")}, openOfAnn+" ends=3", "b=5")
		n.selects(engine.Search{Index: "seller"}, "open=true", `e="7" f="ann" c="ann" b="ann" a="ann"`)
		n.selects(engine.Search{Index: "open", Value: []byte("true")}, `seller="ann"`, "f=true c=true b=true a=true")
		n.selects(engine.Search{Index: "ends", Count: true}, openOfAnn, "1=null 1=1 2=3")
		n.selects(engine.Search{Index: "seller", Count: true}, "open=true", `1="7" 4="ann"`)
		n.selects(engine.Search{Index: "ends"}, "seller=7? open=true?", "e=2")

		n.Ask("A/c", "set", "open=false")
		n.Ask("A/d", "set", "open=true")
		w.Crash()
		w.Node("None").selects(engine.Search{Index: "ends"}, openOfAnn, "f=null d=2 b=3 a=3")
	}},
	{"a search that the index does not serve is refused", func(w *World) {
		n := w.lots()
		for _, where := range []string{`seller="ann"`, `seller="ann" open=false`, "open=true", openOfAnn + " price=7", openOfAnn + " title=1"} {
			n.selects(engine.Search{Index: "ends"}, where, "!not_found")
		}
		for _, where := range []string{"seller=7 open=true", "seller=[] open=true", openOfAnn + " ends=1", openOfAnn + " open=true"} {
			n.selects(engine.Search{Index: "ends"}, where, "!bad_payload")
		}
		n.selects(engine.Search{Index: "ends", From: []byte(`"2"`)}, openOfAnn, "!bad_payload")
		foreign := n.selects(engine.Search{Index: "price"}, openOfAnn+" ends=1", "c=7")[0]
		n.selects(engine.Search{Index: "ends", Cursor: foreign}, openOfAnn, "!bad_payload")
	}},
	{"a cursor leads in both directions, and hits have the fields that are named", func(w *World) {
		n := w.lots()
		cursors := n.selects(engine.Search{Index: "ends", Descending: true, Fields: []string{"title", "price"}}, openOfAnn, `a=3/"A"/9 b=3/[1]/5 c=1//7 f=null//`)
		n.selects(engine.Search{Index: "ends", Cursor: cursors[1], Descending: true}, openOfAnn, "c=1 f=null")
		n.selects(engine.Search{Index: "ends", Cursor: cursors[1]}, openOfAnn, "a=3")
		n.selects(engine.Search{Index: "ends", Cursor: cursors[0], Descending: true, From: []byte("2")}, openOfAnn, "b=3")
		n.selects(engine.Search{Index: "ends", Descending: true, Count: true}, openOfAnn, "2=3 1=1 1=null")
	}},
	{"releases with different declarations each have their index", func(w *World) {
		old := w.lots()
		w.indexedBy("seller ends open=false", "seller ends open=true")
		newer := w.Node()
		w.lots() // the old release starts again
		newer.selects(engine.Search{Index: "ends"}, `seller="ann" open=false`, "d=2")
		old.selects(engine.Search{Index: "price"}, openOfAnn+" ends=3", "b=5 a=9")
		newer.selects(engine.Search{Index: "ends", Count: true}, openOfAnn, "1=null 1=1 2=3")
	}},
}
