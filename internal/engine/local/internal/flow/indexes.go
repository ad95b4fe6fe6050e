package flow

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Indexes are the declared indexes, a part of the flow.
type Indexes struct {
	ByType map[string][]*Index // by type
	newest uint64              // is the number of the newest index
	Noted  int                 // counts the writes since the notes were taken
	Wake   func()              // wakes the indexer; nil: there is none
	Moment *Moment             // of the search that is being answered; nil: there is none
}

// Index is a declared index. Only its notes change.
type Index struct {
	engine.Index
	Type   string
	Number uint64 // names its rows
	Notes  Notes
	Reads  []string // the durable fields of all columns, one after the other

	columns []engine.Column
	sorted  int // the columns that are no conditions
}

// NewIndex returns the index of a declaration.
func NewIndex(d engine.Index, typ string, number uint64) *Index {
	x := &Index{Index: d, Type: typ, Number: number, columns: d.Columns()}
	for i, c := range x.columns {
		if x.Reads = append(x.Reads, c.Fields...); len(c.Equals) == 0 && x.sorted == i {
			x.sorted++
		}
	}
	return x
}

// Sorted returns the columns by which the index is sorted.
func (x *Index) Sorted() []engine.Column { return x.columns[:x.sorted] }

// Conditions returns the other columns.
func (x *Index) Conditions() []engine.Column { return x.columns[x.sorted:] }

// Notes are the newest values of actors, by id: one for each of Index.Reads. A nil value is
// unchanged, and an empty one is deleted.
type Notes map[string][][]byte

// ManyNotes is the number of notes that wakes the indexer, so that Find has few left to move.
const ManyNotes = 64

// Is reports whether the index is that of a declaration.
func (x *Index) Is(d engine.Index) bool { return x.compare(d, slices.Equal) }

// Covers reports whether the index is that of a declaration, or differs only by further names of durable fields.
func (x *Index) Covers(d engine.Index) bool {
	return x.compare(d, func(own, declared []string) bool {
		return !slices.ContainsFunc(declared, func(field string) bool { return !slices.Contains(own, field) })
	})
}

func (x *Index) compare(d engine.Index, fit func(own, declared []string) bool) bool {
	return x.HasColumnsOf(d) &&
		slices.EqualFunc(x.columns, d.Columns(), func(a, b engine.Column) bool { return bytes.Equal(a.Unset, b.Unset) && fit(a.Fields, b.Fields) })
}

// write notes the writes to indexed durable fields.
func (xs *Indexes) write(a *ActorEntry, ws []engine.Write) {
	xs.Moment.Keep(a)
	for _, x := range xs.ByType[*a.Type] {
		for i := range ws {
			switch w, field := &ws[i], slices.Index(x.Reads, ws[i].Field); {
			case field < 0 || w.InMap:
			case w.Op == engine.Put:
				xs.note(x, a, field, w.Value)
			case w.Op == engine.Delete:
				xs.note(x, a, field, nil)
			}
		}
	}
}

// wipe notes that an actor has no state.
func (xs *Indexes) wipe(a *ActorEntry) {
	xs.Moment.Keep(a)
	for _, x := range xs.ByType[*a.Type] {
		for field := range x.Reads {
			xs.note(x, a, field, nil)
		}
	}
}

func (xs *Indexes) note(x *Index, a *ActorEntry, field int, value []byte) {
	x.Notes.Set(x, a.ID, field, value)
	xs.Noted++
	if xs.Noted == ManyNotes && xs.Wake != nil {
		xs.Wake()
	}
}

// Set sets the value of a durable field; nil if it has none.
func (n *Notes) Set(x *Index, id string, field int, value []byte) {
	if *n == nil {
		*n = Notes{}
	}
	values := (*n)[id]
	if values == nil {
		values = make([][]byte, len(x.Reads))
		(*n)[id] = values
	}
	values[field] = value
	if value == nil {
		values[field] = []byte{}
	}
}

// All returns the indexes by type and name.
func (xs *Indexes) All() (list []*Index) {
	for _, typ := range slices.Sorted(maps.Keys(xs.ByType)) {
		list = append(list, xs.ByType[typ]...)
	}
	return list
}

// IndexedOp replaces the declarations of all indexes.
type IndexedOp struct {
	List   []*Index
	Newest uint64
}

// Declared returns the op that declares the present indexes.
func (xs *Indexes) Declared() *IndexedOp { return &IndexedOp{xs.All(), xs.newest} }

// Declare applies the op indexed, unless it is nil.
func (xs *Indexes) Declare(op *IndexedOp) {
	if op == nil {
		return
	}
	before := xs.All()
	xs.ByType, xs.newest = map[string][]*Index{}, op.Newest
	slices.SortFunc(op.List, func(a, b *Index) int { return strings.Compare(a.String(), b.String()) })
	for _, x := range op.List {
		if i := slices.IndexFunc(before, func(y *Index) bool { return y.Number == x.Number }); i >= 0 {
			x = before[i]
		}
		xs.ByType[x.Type] = append(xs.ByType[x.Type], x)
	}
	if xs.Wake != nil {
		xs.Wake()
	}
}
