package ordered

import (
	"iter"

	"github.com/RaduBerinde/btreemap"
)

// Set is a sorted set of any values. It takes little more memory than a slice of them. Like a Map, it must not be copied, and
// a write excludes all other use.
type Set[T any] struct {
	tree *btreemap.BTreeMap[T, struct{}]
}

// NewSet returns an empty set with an order.
func NewSet[T any](compare func(x, y T) int) Set[T] {
	return Set[T]{btreemap.NewWithFreeList(degree, compare, btreemap.NewFreeList[T, struct{}](0))}
}

// Len returns the number of values.
func (s Set[T]) Len() int { return s.tree.Len() }

// Add adds a value.
func (s Set[T]) Add(x T) { s.tree.ReplaceOrInsert(x, struct{}{}) }

// Delete removes the value that equals x, if there is one.
func (s Set[T]) Delete(x T) { s.tree.Delete(x) }

// Find returns the value that equals x, or the zero value.
func (s Set[T]) Find(x T) T {
	found, _, _ := s.tree.Get(x)
	return found
}

// From iterates in order over the values >= x. The loop must not write to the set.
func (s Set[T]) From(x T) iter.Seq[T] {
	return func(yield func(T) bool) {
		s.tree.AscendFunc(btreemap.GE(x), btreemap.Max[T](), func(x T, _ struct{}) bool { return yield(x) })
	}
}

// Snapshot is like Map.Snapshot.
func (s Set[T]) Snapshot() Set[T] { return Set[T]{s.tree.Clone()} }
