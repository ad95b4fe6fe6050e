package check

import (
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/spec"
)

// undo holds the changes that a crash may undo: for each uncommitted record, the state
// of the machine before it and its other changes.
type undo struct{ records []before }

// before is the situation before a record.
type before struct {
	at      uint64
	state   *spec.State
	retried map[spec.ID]spec.Attempt
	changes []func() // undone in reverse order
}

// mark stores the state before the record at a position. It does nothing if records are
// committed at once.
func (c *Checker) mark(at uint64) {
	if c.atOnce {
		return
	}
	c.undo.records = append(c.undo.records, before{at: at, state: c.s.Clone(), retried: maps.Clone(c.retried)})
}

// undoes stores how to undo a change of the current record.
func (c *Checker) undoes(f func()) {
	if n := len(c.undo.records); n > 0 && !c.atOnce {
		r := &c.undo.records[n-1]
		r.changes = append(r.changes, f)
	}
}

// settle drops the changes that cannot be undone any more.
func (u *undo) settle(commit uint64) {
	n := 0
	for n < len(u.records) && u.records[n].at <= commit {
		n++
	}
	clear(u.records[:n])
	u.records = u.records[n:]
}

// cut undoes the records above at, and returns their number.
func (c *Checker) cut(at uint64) int {
	n := 0
	for i := len(c.undo.records) - 1; i >= 0 && c.undo.records[i].at > at; i-- {
		r := &c.undo.records[i]
		for _, undo := range slices.Backward(r.changes) {
			undo()
		}
		c.s, c.retried = *r.state, r.retried
		n++
	}
	c.undo.records = c.undo.records[:len(c.undo.records)-n]
	return n
}

// put sets an entry of a map of the checker, which a crash may undo.
func put[K comparable, V any](c *Checker, m map[K]V, k K, v V) {
	old, there := m[k]
	m[k] = v
	c.undoes(func() { restore(m, k, old, there) })
}

// take removes an entry of a map of the checker, which a crash may undo.
func take[K comparable, V any](c *Checker, m map[K]V, k K) {
	old, there := m[k]
	if !there {
		return
	}
	delete(m, k)
	c.undoes(func() { restore(m, k, old, there) })
}

func restore[K comparable, V any](m map[K]V, k K, old V, there bool) {
	if there {
		m[k] = old
	} else {
		delete(m, k)
	}
}
