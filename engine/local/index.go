package local

import (
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// An index finds actors by a value. The journal has its declaration and nothing else of it:
//
//	a write to an indexed cell   leaves a note in memory                      this file
//	the indexer                  moves notes into the store, and builds       index_writer.go, index_rows.go
//	Find                         moves the remaining notes, reads the store   index_find.go, index_scalar.go
//
// A checkpoint moves the notes too, and a replay makes the later ones again.

// indexes are the declared indexes, a part of the flow.
type indexes struct {
	of     map[string][]*index // by type
	newest uint64              // number of an index
	noted  int                 // writes since the notes were taken
	wake   func()              // wakes the indexer; nil: there is none
}

// index is a declared index. Only its notes change.
type index struct {
	engine.Index
	typ    string
	number uint64 // names its rows
	notes  notes
}

// notes are the newest values of actors, by id: one for each cell of the index. A nil value is
// unchanged, and an empty one is deleted.
type notes map[string][][]byte

// manyNotes is the number of notes that wakes the indexer, so that Find has few left to move.
const manyNotes = 64

func (x *index) is(d engine.Index) bool { return x.Name == d.Name && slices.Equal(x.Cells, d.Cells) }

// covers reports whether x reads all cells of d.
func (x *index) covers(d engine.Index) bool {
	return !slices.ContainsFunc(d.Cells, func(cell string) bool { return !slices.Contains(x.Cells, cell) })
}

// write notes the writes to indexed cells.
func (xs *indexes) write(a *actor, ws []engine.Write) {
	for _, x := range xs.of[*a.typ] {
		for i := range ws {
			switch w, cell := &ws[i], slices.Index(x.Cells, ws[i].Cell); {
			case cell < 0 || w.InMap:
			case w.Op == engine.Put:
				xs.note(x, a, cell, w.Value)
			case w.Op == engine.Delete:
				xs.note(x, a, cell, nil)
			}
		}
	}
}

// wipe notes that an actor has no state.
func (xs *indexes) wipe(a *actor) {
	for _, x := range xs.of[*a.typ] {
		for cell := range x.Cells {
			xs.note(x, a, cell, nil)
		}
	}
}

func (xs *indexes) note(x *index, a *actor, cell int, value []byte) {
	x.notes.set(x, a.id, cell, value)
	if xs.noted++; xs.noted == manyNotes && xs.wake != nil {
		xs.wake()
	}
}

// set sets the value of a cell; nil if it has none.
func (n *notes) set(x *index, id string, cell int, value []byte) {
	if *n == nil {
		*n = notes{}
	}
	values := (*n)[id]
	if values == nil {
		values = make([][]byte, len(x.Cells))
		(*n)[id] = values
	}
	if values[cell] = value; value == nil {
		values[cell] = []byte{}
	}
}

// all returns the indexes by type and name.
func (xs *indexes) all() (list []*index) {
	for _, typ := range slices.Sorted(maps.Keys(xs.of)) {
		list = append(list, xs.of[typ]...)
	}
	return list
}

// indexedOp replaces the declarations of all indexes.
type indexedOp struct {
	list   []*index
	newest uint64
}

func (xs *indexes) declared() *indexedOp { return &indexedOp{xs.all(), xs.newest} }

// indexesWith returns the indexes after the join of a component; nil if they stay. mu is held.
func (e *Engine) indexesWith(c *engine.Component) *indexedOp {
	op := e.mu.f.indexes.declared()
	before := slices.Clone(op.list)
	for i := range c.Types {
		t := &c.Types[i]
		op.list = slices.DeleteFunc(op.list, func(x *index) bool { return x.typ == t.Name && !e.keepsIndex(t, x) })
		for _, d := range t.Indexes {
			if !slices.ContainsFunc(op.list, func(x *index) bool { return x.typ == t.Name && x.Name == d.Name }) {
				op.newest++
				op.list = append(op.list, &index{Index: d, typ: t.Name, number: op.newest})
			}
		}
	}
	if slices.Equal(before, op.list) {
		return nil
	}
	return op
}

// keepsIndex reports whether an index stays when a host of its type joins.
func (e *Engine) keepsIndex(joining *engine.Type, x *index) bool {
	needs := func(d engine.Index) bool { return d.Name == x.Name }
	if i := slices.IndexFunc(joining.Indexes, needs); i >= 0 {
		d := joining.Indexes[i]
		if x.is(d) || !x.covers(d) {
			return x.is(d)
		}
		needs = x.is // it has further names of the cell
	}
	return slices.ContainsFunc(e.roster.Members().Hosting(x.typ), func(t *engine.Type) bool {
		return slices.ContainsFunc(t.Indexes, needs)
	})
}

// declare applies the op indexed, unless it is nil.
func (xs *indexes) declare(op *indexedOp) {
	if op == nil {
		return
	}
	before := xs.all()
	xs.of, xs.newest = map[string][]*index{}, op.newest
	slices.SortFunc(op.list, func(a, b *index) int { return strings.Compare(a.Name, b.Name) })
	for _, x := range op.list {
		if i := slices.IndexFunc(before, func(y *index) bool { return y.number == x.number }); i >= 0 {
			x = before[i]
		}
		xs.of[x.typ] = append(xs.of[x.typ], x)
	}
	if xs.wake != nil {
		xs.wake()
	}
}

// writeIndexed writes an op, unless it is nil or there has never been an index.
func writeIndexed(w *record.Encoder, n protowire.Number, op *indexedOp) {
	if op == nil || op.newest == 0 {
		return
	}
	at := w.Open(n)
	w.Uint(1, op.newest)
	for _, x := range op.list {
		from := w.Open(2)
		w.Uint(1, x.number)
		w.Str(2, x.typ)
		w.Str(3, x.Name)
		for _, cell := range x.Cells {
			w.Bytes(4, []byte(cell))
		}
		w.Shut(from)
	}
	w.Shut(at)
}

// replay applies an encoded op.
func (xs *indexes) replay(b []byte) error {
	d, op := record.Decoder{Rest: b}, &indexedOp{}
	for d.Next() {
		switch d.Field {
		case 1:
			op.newest = d.Num
		case 2:
			x := &index{}
			op.list, d.Err = append(op.list, x), x.decode(d.Body)
		}
	}
	if d.Err == nil {
		xs.declare(op)
	}
	return d.Err
}

func (x *index) decode(b []byte) error {
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			x.number = d.Num
		case 2:
			x.typ = string(d.Body)
		case 3:
			x.Name = string(d.Body)
		case 4:
			x.Cells = append(x.Cells, string(d.Body))
		}
	}
	return d.Err
}
