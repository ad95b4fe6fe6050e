// Package waiters keeps those who wait until the entries of a log count, by their index.
package waiters

import (
	"slices"

	"github.com/pawl-go/pawl/queue"
)

// Waiter waits for an index.
type Waiter struct {
	End   chan error // has one slot; sent once
	index queue.Index
}

// List is sorted by index. The caller's mutex guards it.
type List struct{ list []*Waiter }

// Len is the number of waiters.
func (l *List) Len() int { return len(l.list) }

// Add adds a waiter for an index.
func (l *List) Add(i queue.Index) *Waiter {
	w := &Waiter{index: i, End: make(chan error, 1)}
	k := len(l.list)
	for k > 0 && l.list[k-1].index > i {
		k--
	}
	l.list = slices.Insert(l.list, k, w)
	return w
}

// Wake ends the waits for an index and all below.
func (l *List) Wake(upTo queue.Index) {
	n := 0
	for n < len(l.list) && l.list[n].index <= upTo {
		l.list[n].End <- nil
		n++
	}
	if n > 0 {
		l.list = slices.Delete(l.list, 0, n)
	}
}

// FailAbove ends the waits for all above an index with an error.
func (l *List) FailAbove(i queue.Index, err error) {
	n := len(l.list)
	for n > 0 && l.list[n-1].index > i {
		n--
		l.list[n].End <- err
	}
	l.list = slices.Delete(l.list, n, len(l.list))
}

// Remove removes a waiter that waits no more.
func (l *List) Remove(w *Waiter) {
	if k := slices.Index(l.list, w); k >= 0 {
		l.list = slices.Delete(l.list, k, k+1)
	}
}
