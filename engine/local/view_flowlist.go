package local

import (
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// knownList reads the invocations of the flow that a query selects, newest first: page by
// page if there is a limit, else all at the beginning.
type knownList struct {
	e     *Engine
	q     *engine.Query
	infos []engine.Info
	from  engine.Cursor // the next page is behind it
	ended bool          // there is none

	buffer []engine.Info // of infos, reused by each page
}

// give calls give for the invocations before a place, until it returns false; then more is
// false.
func (l *knownList) give(place engine.Cursor, give func(*engine.Info) bool) (more bool, err error) {
	for {
		for len(l.infos) > 0 {
			in := &l.infos[0]
			if in.Cursor.Behind(place) {
				return true, nil
			}
			if !give(in) {
				return false, nil
			}
			l.infos = l.infos[1:]
		}
		if l.ended {
			return true, nil
		}
		if err := l.fill(); err != nil {
			return false, err
		}
	}
}

func (l *knownList) fill() error {
	if l.q.Limit > 0 {
		return l.page()
	}
	if err := l.all(); err != nil {
		return err
	}
	slices.SortFunc(l.infos, func(x, y engine.Info) int {
		if x.Cursor.Behind(y.Cursor) {
			return 1
		}
		return -1
	})
	return nil
}

// all reads all: an invocation that goes on meanwhile, and so moves in the list, too.
func (l *knownList) all() error {
	l.ended = true
	var found batches[engine.Info]
	defer func() { l.infos = slices.Concat(found...) }() // without the mutex
	l.e.mu.Lock()
	defer l.e.mu.Unlock()
	for p := range l.e.requests {
		if l.e.mu.closing {
			return unavailable(errClosed)
		}
		if l.q.Behind.IsZero() || p.cursor().Behind(l.q.Behind) {
			if in, ok := l.take(p); ok {
				found.add(in)
			}
		}
	}
	return nil
}

// page reads as much as one hold may. It takes several holds for that if others wait for the mutex.
func (l *knownList) page() error {
	if l.buffer == nil {
		l.buffer = make([]engine.Info, min(l.q.Limit, perHold/2))
		clear(l.buffer) // new memory is mapped by its first write, which should not be under the mutex
	}
	l.infos = l.buffer[:0]
	l.e.mu.Lock()
	defer l.e.mu.Unlock()
	l.e.mu.giveWay()
	f := l.e.mu.f
	for seen := 0; !l.e.mu.closing; l.e.rest() {
		l.part(f)
		if seen += f.seen; seen >= perHold/2 || len(l.infos) == l.q.Limit || l.ended {
			return nil
		}
	}
	return unavailable(errClosed)
}

// part reads until the hold has to end. mu is held.
func (l *knownList) part(f *flow) {
	for p := f.list.behind(l.from); p != nil; p = p.near.older {
		if l.e.mu.due() || len(l.infos) == l.q.Limit {
			return
		}
		f.seen++
		l.from = p.cursor()
		if in, ok := l.take(p); ok {
			l.infos = append(l.infos, in)
		}
	}
	l.ended = true
}

// take describes p if the query selects it. mu is held.
func (l *knownList) take(p *pending) (in engine.Info, ok bool) {
	if !l.q.HasActor(p.req.Actor) || l.q.Status == engine.StatusParked && p.end == nil { // before brief, which costs more
		return in, false
	}
	now := l.e.set.Now()
	in = p.brief(now)
	if !l.q.Selects(&in, l.e.origin) {
		return in, false
	}
	l.e.mu.f.relate(p, &in, now)
	return in, true
}
