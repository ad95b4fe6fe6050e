package flow

import (
	"cmp"
	"container/heap"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Walk comes once to each request that was in memory at its beginning, the newest first, although it takes many holds of the
// mutex. A request that leaves its place in the list before the walk has come there stays in the walk.
type Walk struct {
	f     *Flow
	next  *Pending // the newest request that is still at its place, and that the walk has not come to
	moved movedRequests
}

type movedRequest struct {
	p    *Pending
	from engine.Cursor
}

// BeginWalk begins a walk behind a place in lists. The caller must end the walk.
func (f *Flow) BeginWalk(behind engine.Cursor) *Walk {
	w := &Walk{f: f, next: f.list.behind(behind)}
	f.list.walks = append(f.list.walks, w)
	return w
}

// End ends the walk. It may be called again.
func (w *Walk) End() {
	w.f.list.walks = slices.DeleteFunc(w.f.list.walks, func(x *Walk) bool { return x == w })
}

// Next returns the next request and the place that it had, or nil. The request may have ended since. If it has been
// stored since, it is as it was then.
func (w *Walk) Next() (*Pending, engine.Cursor) {
	p := w.next
	switch {
	case len(w.moved) > 0 && (p == nil || p.Cursor().Behind(w.moved[0].from)):
		m := heap.Pop(&w.moved).(movedRequest)
		return cmp.Or(w.f.Requests[m.p.Request.ID], m.p), m.from
	case p == nil:
		return nil, engine.Cursor{}
	}
	w.next = p.near.older
	return p, p.Cursor()
}

// leaves is called before p leaves its place.
func (w *Walk) leaves(p *Pending) {
	if w.next == nil || w.next.Cursor().Behind(p.Cursor()) {
		return
	}
	heap.Push(&w.moved, movedRequest{p, p.Cursor()})
	if p == w.next {
		w.next = p.near.older
	}
}

// movedRequests is a heap with the newest place on top.
type movedRequests []movedRequest

func (h *movedRequests) Len() int           { return len(*h) }
func (h *movedRequests) Less(i, j int) bool { return (*h)[j].from.Behind((*h)[i].from) }
func (h *movedRequests) Swap(i, j int)      { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }
func (h *movedRequests) Push(x any)         { *h = append(*h, x.(movedRequest)) }

func (h *movedRequests) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
