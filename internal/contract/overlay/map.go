// Package overlay holds writes to a map of entries that the map itself does not have yet. A
// reader lays them over it: a method's writes over the recorded entries, and recorded
// writes over the entries in the store.
//
//	overlay   put b        put e   deleted f
//	below     a   b    d           f          g
//	read      a   b'   d   e'                 g
//
// A reader that has passed many entries below that do not count says so (Void), and later
// ones do not look at them. Otherwise taking the first entry of a map again and again
// would cost more each time.
package overlay

import (
	"iter"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/ordered"
)

// Map is the overlay of one map. The zero Map says nothing, and neither does a nil one,
// which can be read. It must not be copied: see Snapshot. Any number of goroutines may read
// it at the same time; a write excludes all other use.
type Map struct {
	puts  ordered.Map[[]byte]
	below *below // nil: all of it counts, but for the keys in puts
}

// below describes the hidden entries of the underlying map.
type below struct {
	deleted ordered.Map[struct{}]
	// void has the stretches in which nothing counts, by the keys at which they begin: each
	// ends before its value. They neither overlap nor touch.
	void ordered.Map[string]
}

// End stands for the end of the map, as the end of a stretch.
const End = ""

// nothing says that nothing below counts. All overlays that were cleared share it; it does
// not change.
var nothing = func() *below {
	b := &below{}
	b.void.Set("", End)
	return b
}()

// Set sets an entry. The value belongs to the overlay from then on.
func (m *Map) Set(key string, value []byte) {
	m.puts.Set(key, value)
	if m.below != nil && m.below != nothing {
		m.below.deleted.Delete(key)
	}
}

// Delete removes an entry, here and below.
func (m *Map) Delete(key string) {
	m.puts.Delete(key)
	if b := m.hiding(); b != nothing {
		b.deleted.Set(key, struct{}{})
	}
}

// Unset takes back the Set of an entry that is not below. Unlike Delete it leaves nothing in the overlay.
func (m *Map) Unset(key string) { m.puts.Delete(key) }

// Clear removes every entry, here and below.
func (m *Map) Clear() { *m = Map{below: nothing} }

// Void notes that no entry below with a key in [from, end) counts. From then on none does,
// whatever is there.
func (m *Map) Void(from, end string) {
	b := m.hiding()
	if b == nothing {
		return
	}
	if b.join(from, end); b.hidesAll() {
		m.below = nothing
	}
}

// Apply makes the writes of a newer overlay.
func (m *Map) Apply(newer *Map) {
	if newer.Cleared() {
		m.Clear()
	}
	for key := range newer.Deleted() {
		m.Delete(key)
	}
	for key, value := range newer.Puts("") {
		m.Set(key, value)
	}
}

// Get returns the overlay's entry for a key. If hides is false the underlying entry
// applies.
func (m *Map) Get(key string) (value []byte, exists, hides bool) {
	if m == nil {
		return nil, false, false
	}
	if value, exists = m.puts.Get(key); exists {
		return value, true, true
	}
	return nil, false, m.below != nil && m.below.hides(key)
}

// Below returns where to continue reading below: the first key >= from that is in no stretch
// noted by Void, or false if there is none.
func (m *Map) Below(from string) (string, bool) {
	if m == nil || m.below == nil {
		return from, true
	}
	return m.below.next(from)
}

// Cleared reports whether no entry below counts.
func (m *Map) Cleared() bool { return m != nil && m.below == nothing }

// Len returns the number of entries that the overlay sets.
func (m *Map) Len() int { return m.puts.Len() }

// Puts iterates in order over the entries that the overlay sets, from the first key >=
// from on. The loop must not write to the overlay.
func (m *Map) Puts(from string) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		if m != nil {
			m.puts.From(from)(yield)
		}
	}
}

// Deleted iterates in order over the keys that were removed one by one and not set again,
// unless the overlay was cleared. The loop must not write to the overlay.
func (m *Map) Deleted() iter.Seq2[string, struct{}] {
	return func(yield func(string, struct{}) bool) {
		if m != nil && m.below != nil {
			m.below.deleted.From("")(yield)
		}
	}
}

// Voids iterates in order over the stretches in which nothing below counts: where each
// begins, and its end. The loop must not write to the overlay.
func (m *Map) Voids() iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		if m != nil && m.below != nil {
			m.below.void.From("")(yield)
		}
	}
}

// AppendWrites appends the overlay as writes to the part of an actor's state that it lies
// over: the map that the key names, or, for the zero Key, the flat durable fields, which are not
// cleared as a whole.
func (m *Map) AppendWrites(dst []engine.Write, part engine.Key) []engine.Write {
	if m.Cleared() {
		dst = append(dst, engine.Write{Op: engine.Clear, Key: part})
	}
	for key := range m.Deleted() {
		dst = append(dst, engine.Write{Op: engine.Delete, Key: KeyIn(part, key)})
	}
	for key, value := range m.Puts("") {
		dst = append(dst, engine.Write{Op: engine.Put, Key: KeyIn(part, key), Value: value})
	}
	return dst
}

// KeyIn returns the key of a name in a part.
func KeyIn(part engine.Key, name string) engine.Key {
	if part.InMap {
		part.Entry = name
	} else {
		part.Field = name
	}
	return part
}

// Name returns the name of a key among those of its part.
func Name(k *engine.Key) string {
	if k.InMap {
		return k.Entry
	}
	return k.Field
}

// Snapshot returns an overlay that says the same and may be used beside the original. It
// excludes writes to the original and other snapshots of it, but not its readers.
func (m *Map) Snapshot() Map {
	s := Map{puts: m.puts.Snapshot(), below: m.below}
	if b := m.below; b != nil && b != nothing {
		s.below = &below{deleted: b.deleted.Snapshot(), void: b.void.Snapshot()}
	}
	return s
}

// hiding returns the description of the hidden entries, for changing it.
func (m *Map) hiding() *below {
	if m.below == nil {
		m.below = &below{}
	}
	return m.below
}

func (b *below) hides(key string) bool {
	if _, deleted := b.deleted.Get(key); deleted {
		return true
	}
	next, more := b.next(key)
	return !more || next != key
}

func (b *below) hidesAll() bool {
	_, more := b.next("")
	return !more
}

// next returns the first key >= from that is in no stretch.
func (b *below) next(from string) (string, bool) {
	_, end, ok := b.void.Floor(from)
	switch {
	case !ok:
		return from, true
	case end == End:
		return "", false
	}
	return max(from, end), true
}

// join adds a stretch, as one with those that it overlaps or touches.
func (b *below) join(from, end string) {
	if start, to, ok := b.void.Floor(from); ok && (to == End || to >= from) {
		from, end = start, later(end, to)
	}
	for {
		start, to, ok := b.void.Next(from)
		if !ok || end != End && start > end {
			break
		}
		b.void.Delete(start)
		end = later(end, to)
	}
	b.void.Set(from, end)
}

func later(x, y string) string {
	if x == End || y == End {
		return End
	}
	return max(x, y)
}
