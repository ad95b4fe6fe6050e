package flow

import (
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Indexes are the declared indexes, a part of the flow.
type Indexes struct {
	ByType map[string][]*Index // by type
	newest uint64              // is the number of the newest index
	Noted  int                 // counts the writes since the notes were taken
	Wake   func()              // wakes the indexer; nil: there is none
}

// Index is a declared index. Only its notes change.
type Index struct {
	engine.Index
	Type   string
	Number uint64 // names its rows
	Notes  Notes
}

// Notes are the newest values of actors, by id: one for each durable field of the index. A nil value is
// unchanged, and an empty one is deleted.
type Notes map[string][][]byte

// ManyNotes is the number of notes that wakes the indexer, so that Find has few left to move.
const ManyNotes = 64

// Is reports whether the index is that of a declaration.
func (x *Index) Is(d engine.Index) bool { return x.Name == d.Name && slices.Equal(x.Fields, d.Fields) }

// Covers reports whether x reads all durable fields of d.
func (x *Index) Covers(d engine.Index) bool {
	return !slices.ContainsFunc(d.Fields, func(field string) bool { return !slices.Contains(x.Fields, field) })
}

// write notes the writes to indexed durable fields.
func (xs *Indexes) write(a *ActorEntry, ws []engine.Write) {
	for _, x := range xs.ByType[*a.Type] {
		for i := range ws {
			switch w, field := &ws[i], slices.Index(x.Fields, ws[i].Field); {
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
	for _, x := range xs.ByType[*a.Type] {
		for field := range x.Fields {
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
		values = make([][]byte, len(x.Fields))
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
	slices.SortFunc(op.List, func(a, b *Index) int { return strings.Compare(a.Name, b.Name) })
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

// WriteIndexed writes an op, unless it is nil or there has never been an index.
func WriteIndexed(w *record.Encoder, n protowire.Number, op *IndexedOp) {
	if op == nil || op.Newest == 0 {
		return
	}
	at := w.Open(n)
	w.Uint(1, op.Newest)
	for _, x := range op.List {
		from := w.Open(2)
		w.Uint(1, x.Number)
		w.Str(2, x.Type)
		w.Str(3, x.Name)
		for _, field := range x.Fields {
			w.Bytes(4, []byte(field))
		}
		w.Shut(from)
	}
	w.Shut(at)
}

// Replay applies an encoded op.
func (xs *Indexes) Replay(b []byte) error {
	d, op := record.Decoder{Rest: b}, &IndexedOp{}
	for d.Next() {
		switch d.Field {
		case 1:
			op.Newest = d.Num
		case 2:
			x := &Index{}
			op.List, d.Err = append(op.List, x), x.decode(d.Body)
		}
	}
	if d.Err == nil {
		xs.Declare(op)
	}
	return d.Err
}

func (x *Index) decode(b []byte) error {
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case 1:
			x.Number = d.Num
		case 2:
			x.Type = string(d.Body)
		case 3:
			x.Name = string(d.Body)
		case 4:
			x.Fields = append(x.Fields, string(d.Body))
		}
	}
	return d.Err
}
