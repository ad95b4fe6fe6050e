package runindex

import (
	"cmp"
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/ordered"
)

// Table is an index of runs in memory. A write excludes all other use, so readers take a Snapshot.
type Table[V any] struct {
	byID   ordered.Set[*Entry[V]]
	byTerm ordered.Set[posting[V]]
}

// Entry is a run of a Table. It does not change once it is there.
type Entry[V any] struct {
	Place
	Terms []Term
	Value V
}

type posting[V any] struct {
	term  Term
	entry *Entry[V]
}

// anyRun is a term of each entry.
const anyRun Term = 0

// NewTable returns an empty table.
func NewTable[V any]() *Table[V] {
	return &Table[V]{
		ordered.NewSet(func(x, y *Entry[V]) int { return x.ID.Compare(y.ID) }),
		ordered.NewSet(func(x, y posting[V]) int {
			if x.term != y.term {
				return cmp.Compare(x.term, y.term)
			}
			return x.entry.compare(y.entry.Place)
		}),
	}
}

// Snapshot returns the present entries in constant time, and nil for a nil table. It counts as a write.
func (t *Table[V]) Snapshot() *Table[V] {
	if t == nil {
		return nil
	}
	return &Table[V]{t.byID.Snapshot(), t.byTerm.Snapshot()}
}

// Len returns the number of entries.
func (t *Table[V]) Len() int { return t.byID.Len() }

func (t *Table[V]) find(id engine.ID) *Entry[V] { return t.byID.Find(&Entry[V]{Place: Place{ID: id}}) }

// Add adds a run that the table does not have.
func (t *Table[V]) Add(e *Entry[V]) {
	t.byID.Add(e)
	t.byTerm.Add(posting[V]{anyRun, e})
	for _, term := range e.Terms {
		t.byTerm.Add(posting[V]{term, e})
	}
}

// Remove removes a run, if it is there.
func (t *Table[V]) Remove(id engine.ID) {
	e := t.find(id)
	if e == nil {
		return
	}
	t.byID.Delete(e)
	t.byTerm.Delete(posting[V]{anyRun, e})
	for _, term := range e.Terms {
		t.byTerm.Delete(posting[V]{term, e})
	}
}

// With yields the entries that have all of some terms, in the order of lists, from a place on.
func (t *Table[V]) With(terms []Term, from Place) iter.Seq[*Entry[V]] {
	switch len(terms) {
	case 0:
		return t.withTerm(anyRun, from)
	case 1:
		return t.withTerm(terms[0], from)
	}
	return func(yield func(*Entry[V]) bool) {
		var found *Entry[V]
		common(len(terms), from, func(i int, from Place) (Place, bool) {
			for found = range t.withTerm(terms[i], from) {
				return found.Place, true
			}
			return Place{}, false
		})(func(Place) bool { return yield(found) })
	}
}

func (t *Table[V]) withTerm(term Term, from Place) iter.Seq[*Entry[V]] {
	return func(yield func(*Entry[V]) bool) {
		for p := range t.byTerm.From(posting[V]{term, &Entry[V]{Place: from}}) {
			if p.term != term || !yield(p.entry) {
				return
			}
		}
	}
}
