package lines

import (
	"container/list"
	"context"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// slots bounds the runs whose code runs in the application. Free slots go to the methods in turn,
// and a method without any gets one beyond the bound. So one method that hangs stops no other.
type slots struct {
	size  int
	crowd dispatch.Crowd

	draining context.Context // ends when the application begins to leave
	drain    context.CancelFunc

	mu    sync.Mutex
	used  int
	lanes map[*dispatch.Method]*lane
	turns list.List // of the lanes with claims, the next first
}

// lane holds the slots of one method, and its claims to further ones.
type lane struct {
	used   int
	claims list.List
	turn   *list.Element // in slots.turns
}

type claim struct {
	attempt *dispatch.Attempt
	place   *list.Element // nil once it is granted
	granted chan struct{}
}

func newSlots(size int) *slots {
	s := &slots{size: size, lanes: map[*dispatch.Method]*lane{}}
	s.draining, s.drain = context.WithCancel(context.Background())
	return s
}

// takeFirst returns the slot with which the code of an attempt begins. While the attempt has waited for that slot, its method may have
// come to its bound of waits, each of which may keep a thread of the application. A drain moves an attempt that waits here, since
// the holders of the slots may be slow.
func (s *slots) takeFirst(attempt *dispatch.Attempt, method *dispatch.Method) (*lane, error) {
	for {
		n := s.take(attempt, method, func(granted <-chan struct{}) {
			select {
			case <-granted:
			case <-attempt.Done():
			case <-s.draining.Done():
				attempt.AwaitInDrain(granted)
			}
		})
		if err := attempt.Check(); err != nil {
			s.free(n)
			return nil, err
		}
		if attempt.HasRoom() {
			return n, nil
		}
		s.free(n)
		if err := attempt.AwaitRoom(); err != nil {
			return nil, err
		}
	}
}

// take returns the lane of a slot. If none is free, it calls wait, and returns nil if wait returns before the grant.
func (s *slots) take(attempt *dispatch.Attempt, method *dispatch.Method, wait func(granted <-chan struct{})) *lane {
	s.mu.Lock()
	n := s.lanes[method]
	if n == nil {
		n = &lane{}
		s.lanes[method] = n
	}
	if s.used < s.size || n.used == 0 {
		s.used++
		n.used++
		s.mu.Unlock()
		return n
	}
	c := &claim{attempt: attempt, granted: make(chan struct{})}
	if c.place = n.claims.PushBack(c); n.turn == nil {
		n.turn = s.turns.PushBack(n)
	}
	s.crowd.Changed(attempt.Worker(), s)
	s.mu.Unlock()
	wait(c.granted)
	s.mu.Lock()
	defer s.mu.Unlock()
	if c.place != nil {
		s.remove(n, c)
		return nil
	}
	return n
}

// free gives a slot back. The lane may be nil.
func (s *slots) free(n *lane) {
	if n == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.used--
	if n.used--; n.used == 0 && n.turn != nil {
		s.grant(n)
	} else if s.used < s.size && s.turns.Len() > 0 {
		s.grant(s.turns.Front().Value.(*lane))
	}
}

func (s *slots) grant(n *lane) {
	c := n.claims.Front().Value.(*claim)
	s.used++
	n.used++
	s.turns.MoveToBack(n.turn)
	s.remove(n, c)
	close(c.granted)
}

func (s *slots) remove(n *lane, c *claim) {
	n.claims.Remove(c.place)
	if c.place = nil; n.claims.Len() == 0 {
		s.turns.Remove(n.turn)
		n.turn = nil
	}
	s.crowd.Changed(c.attempt.Worker(), s)
}

// Waiting implements dispatch.Bound.
func (s *slots) Waiting(most int) (size, waiting int, first []engine.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for turn := s.turns.Front(); turn != nil; turn = turn.Next() {
		claims := &turn.Value.(*lane).claims
		waiting += claims.Len()
		for e := claims.Front(); e != nil && len(first) < most; e = e.Next() {
			first = append(first, e.Value.(*claim).attempt.ID())
		}
	}
	return s.size, waiting, first
}

// release gives up the slot of a run before a wait. A run that has waited for a call, an answer
// or a permit continues without one, since the holders of the slots may wait for it.
func (r *run) release() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.mu.waits++
	r.inst.slots().free(r.mu.slot)
	r.mu.slot = nil
}

// retake follows the release for the next attempt of an action. It waits for a slot, unless the run
// has had another kind of wait, or is in one.
func (r *run) retake(ctx context.Context, idly func(wait func())) {
	r.mu.Lock()
	r.mu.waits--
	due := r.mu.waits == 0
	r.mu.Unlock()
	if !due {
		return
	}
	slot := r.inst.slots().take(r.attempt, r.method, func(granted <-chan struct{}) {
		idly(func() {
			select {
			case <-granted:
			case <-ctx.Done():
			case <-r.attempt.Done():
			}
		})
	})
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.mu.waits == 0 && r.mu.slot == nil {
		r.mu.slot, slot = slot, nil
	}
	r.inst.slots().free(slot)
}
