package chain

import "github.com/pawl-go/pawl/internal/contract/engine"

// leastIndexed is the length from which a line is not searched request by request.
const leastIndexed = 32

// index finds the requests of a long line by their id, so that a census or a purge, which asks for each of them, takes
// linear time. The first search builds the index. The line drops it after more changes without a search than it has
// requests, so a busy actor that is rarely searched does not pay for it on each call.
type index[T Item] struct {
	byID    map[engine.ID]indexed[T]
	changes int // since the last search
}

// indexed describes the requests with one id. There are several while a step that has ended has not left the line yet.
type indexed[T Item] struct {
	count int
	only  T // is the zero T once there have been several
}

// WithID calls found for each request with an id, in the order of All.
func (l *Line[T]) WithID(id engine.ID, found func(T)) {
	if l.Len() >= leastIndexed {
		var none T
		switch x := l.long.lookUp(id); {
		case x.count == 0:
			return
		case x.only != none:
			found(x.only)
			return
		}
	}
	for x := range l.All {
		if x.Link().ID == id {
			found(x)
		}
	}
}

// lookUp returns the entry of the index for an id. It builds the index if the line has none.
func (l *long[T]) lookUp(id engine.ID) indexed[T] {
	if l.index == nil {
		l.index = &index[T]{byID: make(map[engine.ID]indexed[T], l.len())}
		for x := range l.all {
			l.index.count(x, +1)
		}
	}
	l.index.changes = 0
	return l.index.byID[id]
}

// changed tells the index, if the line has one, that x has entered (+1) or left (-1).
func (l *long[T]) changed(x T, by int) {
	if l.index == nil {
		return
	}
	l.index.count(x, by)
	if l.index.changes++; l.index.changes > l.len() {
		l.index = nil
	}
}

func (in *index[T]) count(x T, by int) {
	id := x.Link().ID
	switch old := in.byID[id].count; {
	case old == 0:
		in.byID[id] = indexed[T]{count: 1, only: x}
	case old+by == 0:
		delete(in.byID, id)
	default:
		in.byID[id] = indexed[T]{count: old + by}
	}
}
