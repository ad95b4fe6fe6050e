// Package ordered keeps values under string keys, in byte order. A map costs little while
// it has few entries, as most have. In a large one a key is found, and its value set again,
// in the same number of steps whatever the size; every other operation, a snapshot too,
// takes logarithmic time at most. Only the misses of the processor's cache grow: to read
// entries all over a million takes six times as long as among ten.
package ordered

import (
	"iter"
	"slices"
	"strings"

	"github.com/RaduBerinde/btreemap"
)

// Map is a sorted map. The zero Map is empty and ready to use. It must not be copied: see
// Snapshot. Any number of goroutines may read it at the same time; a write excludes all
// other use.
type Map[V any] struct {
	few  []entry[V] // in order; used until there are too many
	many *many[V]   // used from then on
}

type entry[V any] struct {
	key   string
	value V
}

// many are the entries of a large map.
type many[V any] struct {
	tree *btreemap.BTreeMap[string, *item[V]]
	// index finds a key without the way down the tree, most of which is not in the cache of
	// the processor. A snapshot has none: it is nil.
	index     map[string]*item[V]
	snapshots int // that were taken
}

// item is a value, and how many snapshots there were when it came. They do not have it, so
// it may change until there is another one.
type item[V any] struct {
	value V
	since int
}

const (
	// most is the number of entries that are kept in a slice.
	most = 12
	// degree bounds the entries of a node of the tree: it has less than twice as many.
	degree = 16
)

// Len returns the number of entries.
func (m *Map[V]) Len() int {
	if m.many != nil {
		return m.many.tree.Len()
	}
	return len(m.few)
}

// Get returns the value of a key; ok is false if there is none.
func (m *Map[V]) Get(key string) (value V, ok bool) {
	if m.many != nil {
		return m.many.get(key)
	}
	if i, found := m.find(key); found {
		return m.few[i].value, true
	}
	return value, false
}

func (m *many[V]) get(key string) (value V, ok bool) {
	x := m.index[key]
	if m.index == nil {
		_, x, _ = m.tree.Get(key)
	}
	if x == nil {
		return value, false
	}
	return x.value, true
}

// find returns the index of the first of a few entries with a key >= key, and whether it
// has that key.
func (m *Map[V]) find(key string) (i int, found bool) {
	for i = range m.few {
		if c := strings.Compare(m.few[i].key, key); c >= 0 {
			return i, c == 0
		}
	}
	return len(m.few), false
}

// Set sets the value of a key.
func (m *Map[V]) Set(key string, value V) {
	if m.many != nil {
		m.many.set(key, value)
		return
	}
	i, found := m.find(key)
	if found {
		m.few[i].value = value
		return
	}
	m.few = slices.Insert(m.few, i, entry[V]{key, value})
	if len(m.few) > most {
		m.grow()
	}
}

// grow makes a large map of a small one.
func (m *Map[V]) grow() {
	m.many = &many[V]{
		tree:  btreemap.NewWithFreeList(degree, strings.Compare, btreemap.NewFreeList[string, *item[V]](0)),
		index: map[string]*item[V]{},
	}
	for _, e := range m.few {
		m.many.set(e.key, e.value)
	}
	m.few = nil
}

func (m *many[V]) set(key string, value V) {
	if x := m.index[key]; x != nil && x.since == m.snapshots {
		x.value = value
		return
	}
	x := &item[V]{value, m.snapshots}
	m.tree.ReplaceOrInsert(key, x)
	if m.index != nil {
		m.index[key] = x
	}
}

// Delete removes a key, if it is there.
func (m *Map[V]) Delete(key string) {
	if m.many != nil {
		m.many.tree.Delete(key)
		delete(m.many.index, key)
		return
	}
	if i, found := m.find(key); found {
		m.few = slices.Delete(m.few, i, i+1)
	}
}

// From iterates in order over the entries with keys >= key. The loop must not write to the
// map.
func (m *Map[V]) From(key string) iter.Seq2[string, V] {
	return func(yield func(string, V) bool) {
		if m.many != nil {
			m.many.tree.AscendFunc(btreemap.GE(key), btreemap.Max[string](), func(k string, x *item[V]) bool {
				return yield(k, x.value)
			})
			return
		}
		i, _ := m.find(key)
		for _, e := range m.few[i:] {
			if !yield(e.key, e.value) {
				return
			}
		}
	}
}

// Next returns the first entry with a key >= key.
func (m *Map[V]) Next(key string) (k string, value V, ok bool) {
	for k, value = range m.From(key) {
		return k, value, true
	}
	return "", value, false
}

// Floor returns the last entry with a key <= key.
func (m *Map[V]) Floor(key string) (k string, value V, ok bool) {
	if m.many != nil {
		for k, x := range m.many.tree.Descend(btreemap.LE(key), btreemap.Min[string]()) {
			return k, x.value, true
		}
		return "", value, false
	}
	i, found := m.find(key)
	if !found {
		i--
	}
	if i < 0 {
		return "", value, false
	}
	return m.few[i].key, m.few[i].value, true
}

// Snapshot returns a map with the same entries that may be used beside the original. It
// excludes writes to the original and other snapshots of it, but not its readers.
func (m *Map[V]) Snapshot() Map[V] {
	if m.many != nil {
		m.many.snapshots++
		return Map[V]{many: &many[V]{tree: m.many.tree.Clone()}}
	}
	return Map[V]{few: slices.Clone(m.few)}
}
