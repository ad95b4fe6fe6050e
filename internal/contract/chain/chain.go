// Package chain holds the pending requests of one actor in their order, and knows
// which of them hold the actor and which may be next. It has no I/O. A dispatcher
// uses it to decide which request begins, an engine to decide which requests count
// as begun after a failure and which wait for each other.
//
// The requests of an actor form one line, in flow order. The chain of the actor is
// held(a) of the semantics: h0 is the oldest request, h(n+1) is the oldest request
// that is nested in h(n). A request nested in h0 can only come from an attempt of
// h0 or of something nested in it, so it is younger than h0: the line splits into
// the chain's root, those nested in it, and the rest.
//
//	line:   h0 | nested in h0: h1 x h2 | the rest: r1 r2 r3
//	held:   h0 h1 h2                     (x waits for h1, r1 for h0)
//
// Add costs one step unless the request is nested; Remove of the oldest costs
// one step; both are linear in the number of requests nested in h0 else.
package chain

import (
	"slices"
	"sort"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Line holds the pending requests of one actor. The zero Line is empty. T is the
// owner's type for a request, usually a pointer. A Line is not safe for concurrent
// use.
//
// There is a line for every live actor, and most hold at most one request: these
// take two words. A line with more requests has the long form until it is empty.
type Line[T Item] struct {
	only T // the one request, or the zero T; unused in the long form
	long *long[T]
}

// Item is a request in a line.
type Item interface {
	comparable
	Link() *engine.Frame
}

// Len returns the number of requests in the line.
func (l *Line[T]) Len() int {
	switch {
	case l.long != nil:
		return l.long.len()
	case l.single():
		return 1
	}
	return 0
}

// single reports whether the line is one request in the short form.
func (l *Line[T]) single() bool {
	var none T
	return l.long == nil && l.only != none
}

// Root returns h0; ok is false for an empty line.
func (l *Line[T]) Root() (h0 T, ok bool) {
	if l.long != nil {
		return l.long.root()
	}
	return l.only, l.single()
}

// Top returns the innermost request of the chain.
func (l *Line[T]) Top() (top T, ok bool) {
	if l.long != nil {
		return l.long.top()
	}
	return l.only, l.single()
}

// Held yields the chain, h0 first.
func (l *Line[T]) Held(yield func(T) bool) {
	switch {
	case l.long != nil:
		l.long.holders(yield)
	case l.single():
		yield(l.only)
	}
}

// Holds reports whether x is in the chain.
func (l *Line[T]) Holds(x T) bool {
	if l.long != nil {
		return l.long.holds(x)
	}
	return l.single() && l.only == x
}

// All yields every request in flow order as far as it matters: the root, those
// nested in it, then the rest.
func (l *Line[T]) All(yield func(T) bool) {
	switch {
	case l.long != nil:
		l.long.all(yield)
	case l.single():
		yield(l.only)
	}
}

// At returns the i-th request that All yields.
func (l *Line[T]) At(i int) T {
	if l.long != nil {
		return l.long.request(i)
	}
	return l.only
}

// Add adds a request at the end.
func (l *Line[T]) Add(x T) {
	if l.long == nil && !l.single() {
		l.only = x
		return
	}
	l.lengthen()
	l.long.add(x)
	l.long.changed(x, +1)
}

// AddFirst adds a request before all others, for one that returns to the place it
// had kept. No request may be nested in the current root.
func (l *Line[T]) AddFirst(x T) {
	if l.long == nil && !l.single() {
		l.only = x
		return
	}
	l.lengthen()
	l.long.addFirst(x)
	l.long.changed(x, +1)
}

// AddBehind adds a request directly behind the first run of requests for which is holds, or
// at the end if there is none. Neither they nor x are nested in the root.
func (l *Line[T]) AddBehind(x T, is func(T) bool) {
	if l.long == nil || !l.long.addBehind(x, is) {
		l.Add(x)
		return
	}
	l.long.changed(x, +1)
}

// Insert adds a request before the first one for which later holds, or at the end. later holds for
// all requests behind that one too, and not for a root that has nested requests. x is not nested.
func (l *Line[T]) Insert(x T, later func(T) bool) {
	if l.Len() == 0 {
		l.only = x
		return
	}
	l.lengthen()
	line := l.long.head[l.long.at:]
	i := sort.Search(len(line), func(i int) bool { return later(line[i]) })
	l.long.head = slices.Insert(l.long.head, l.long.at+i, x)
	l.long.changed(x, +1)
}

// lengthen converts a line with one request to the long form.
func (l *Line[T]) lengthen() {
	if l.long != nil {
		return
	}
	var none T
	l.long = &long[T]{head: append(make([]T, 0, 4), l.only)}
	l.only = none
}

// Replace replaces x by y, for a tail call that keeps the lock. It reports whether
// x was there.
func (l *Line[T]) Replace(x, y T) bool {
	if l.long != nil {
		there := l.long.replace(x, y)
		if there {
			l.long.changed(x, -1)
			l.long.changed(y, +1)
		}
		return there
	}
	if !l.single() || l.only != x {
		return false
	}
	l.only = y
	return true
}

// Remove removes x, and reports whether it was there.
func (l *Line[T]) Remove(x T) bool {
	var none T
	if l.long == nil {
		there := l.single() && l.only == x
		if there {
			l.only = none
		}
		return there
	}
	there := l.long.remove(x)
	if there {
		l.long.changed(x, -1)
	}
	if l.long.len() == 0 {
		l.long = nil
	}
	return there
}
