package dispatch

import (
	"cmp"
	"context"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// An attempt that waits for the next attempt of an action, or for its permit, keeps its goroutine. So each method has a bound on
// such waits (Method.MaxWaiting), beyond which its further requests do not begin. An outage then holds up only the
// methods that suffer from it, and no code runs twice because of load. The runs of workflows count while they wait in memory.
//
// A share or a priority without a waiting attempt may begin one beyond the bound, so that limits still serve all of them.
// A wait that counts ends by itself, so the bound causes no deadlock.

// defaultMaxWaiting is the default of Method.MaxWaiting.
const defaultMaxWaiting = 10_000

// waitingRoom counts the waits of one method, and holds its further requests. Worker.mu guards it.
type waitingRoom struct {
	c      *Worker
	typ    *hosted
	size   int
	count  int
	share  string // the label by which a limit of the method's actions is shared, if one has been seen
	shares map[shareKey]*share
	turns  []*share // the next first; all that hold requests, and some that hold none any more
	crowd  Crowd
}

type shareKey struct{ share, priority string }

// share is the part of a waitingRoom that has one share and priority.
type share struct {
	room    *waitingRoom
	key     shareKey
	count   int
	held    []*held
	inTurns bool
}

// held is a request that waits for room: an entry that has not begun, or an attempt whose code has not.
type held struct {
	id    engine.ID
	entry *entry
	delay *delay        // the entry waits here as long as it has this delay
	admit chan struct{} // of an attempt; nil once that has given up
}

// shareOf returns the share of a request. Worker.mu is held, as for all functions of waitingRoom and share.
func (c *Worker) shareOf(e *entry, m *Method) *share {
	k := e.actor.typ
	w := k.rooms[m]
	if w == nil {
		if k.rooms == nil {
			k.rooms = map[*Method]*waitingRoom{}
		}
		w = &waitingRoom{c: c, typ: k, size: cmp.Or(m.MaxWaiting, defaultMaxWaiting), shares: map[shareKey]*share{}}
		w.crowd.Type, w.crowd.Method, k.rooms[m] = k.Name, m.Name, w
	}
	labels := e.d.Request.Labels
	key := shareKey{priority: labels.Get(engine.LabelPriority)}
	if w.share != "" {
		key.share = labels.Get(w.share)
	}
	if w.shares[key] == nil {
		w.shares[key] = &share{room: w, key: key}
	}
	return w.shares[key]
}

// countWait counts a wait of an attempt, which is for a permit unless that is nil. The caller must call leave.
// Worker.mu is held.
func (attempt *Attempt) countWait(p *engine.Permit) *share {
	s := attempt.c.shareOf(attempt.e, attempt.m)
	w := s.room
	for ; p != nil && w.share == ""; p = p.With {
		if w.share = p.Limit.Share; w.share != "" {
			s.tidy()
			s = attempt.c.shareOf(attempt.e, attempt.m)
		}
	}
	s.count++
	if w.count++; w.count == w.size {
		w.typ.fullRooms.Add(1)
	}
	return s
}

// leave ends a wait that countWait has counted. s may be nil.
func (s *share) leave() {
	if s == nil {
		return
	}
	w := s.room
	if w.count == w.size {
		w.typ.fullRooms.Add(-1)
	}
	w.count--
	s.count--
	s.admitNext()
}

func (s *share) full() bool { return s.count > 0 && s.room.count >= s.room.size }

// hold adds a request to those that wait for room.
func (s *share) hold(h *held) {
	w := s.room
	if s.held = append(s.held, h); !s.inTurns {
		s.inTurns, w.turns = true, append(w.turns, s)
	}
	w.crowd.Changed(w.c, w)
}

// admitNext lets one request begin if there is room. That request calls admitNext again, since it may never have to wait.
func (s *share) admitNext() {
	defer s.tidy()
	if s.count == 0 && s.admit() {
		return
	}
	for w := s.room; w.count < w.size && len(w.turns) > 0; {
		next := w.turns[0]
		admitted := next.admit()
		if w.turns, next.inTurns = w.turns[1:], len(next.held) > 0; next.inTurns {
			w.turns = append(w.turns, next)
		}
		if next.tidy(); admitted {
			return
		}
	}
}

// admit lets the oldest request of the share begin. It returns false if none can.
func (s *share) admit() bool {
	c := s.room.c
	for len(s.held) > 0 {
		h := s.held[0]
		s.held[0], s.held = nil, s.held[1:]
		s.room.crowd.Changed(c, s.room)
		switch e := h.entry; {
		case h.admit != nil:
			close(h.admit)
			h.admit = nil
			return true
		case e != nil && e.delay == h.delay:
			c.undelay(e)
			e.admitted = true
			if c.schedule(e.actor); e.claimed() {
				return true
			}
			e.admitted = false
		}
	}
	return false
}

// tidy forgets a share that has nothing.
func (s *share) tidy() {
	if s.count == 0 && len(s.held) == 0 && !s.inTurns && s.room.shares[s.key] == s {
		delete(s.room.shares, s.key)
	}
}

// Waiting implements Bound.
func (w *waitingRoom) Waiting(most int) (size, waiting int, first []engine.ID) {
	w.c.mu.Lock()
	defer w.c.mu.Unlock()
	for _, s := range w.turns {
		s.held = slices.DeleteFunc(s.held, func(h *held) bool { return h.admit == nil && (h.entry == nil || h.entry.delay != h.delay) })
		for _, h := range s.held[:min(most-len(first), len(s.held))] {
			first = append(first, h.id)
		}
		waiting += len(s.held)
	}
	return w.size, waiting, first
}

// mayLackRoom reports whether holdIfFull has anything to do for a claimed entry.
func (e *entry) mayLackRoom() bool { return e.actor.typ.fullRooms.Load() > 0 || e.admitted }

// holdIfFull ends the claim of an entry whose method has no room, and then returns the next entry for this goroutine.
// A cancel needs no room, and neither does an attempt that has rested for its permit.
func (c *Worker) holdIfFull(e *entry, m *Method) (next *entry, holds bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	passes := func(s *share) bool {
		return !s.full() || e.delay != nil || e.seat != nil || e.canceled() != nil || e.overruling.Load() != nil
	}
	s := c.shareOf(e, m)
	if e.admitted {
		e.admitted = false
		s.admitNext()
		return nil, false
	}
	if !passes(s) && e.promiseBegin() {
		c.announceClaimed(e)
		s = c.shareOf(e, m)
	}
	if passes(s) {
		s.tidy()
		return nil, false
	}
	if e.last == justSent {
		e.last = 0
	}
	e.delay = &delay{}
	s.hold(&held{id: e.d.Request.ID, entry: e, delay: e.delay})
	return c.unclaim(e), true
}

// HasRoom reports whether the method of the attempt may have another wait. A binding that lets attempts wait
// before their code begins has to ask again after that, and to call AwaitRoom if the answer is false.
func (attempt *Attempt) HasRoom() bool {
	if attempt.e.actor.typ.fullRooms.Load() == 0 || attempt.e.canceled() != nil {
		return true
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	s := attempt.c.shareOf(attempt.e, attempt.m)
	defer s.tidy()
	return !s.full()
}

// AwaitRoom returns when the code of the attempt may begin, after a cancel, and with an error if the attempt has ended.
func (attempt *Attempt) AwaitRoom() error {
	c, admit := attempt.c, make(chan struct{})
	c.mu.Lock()
	g := attempt.progressing()
	c.mu.Unlock()
	if err := attempt.announce(); err != nil { // so that a crash puts no action in doubt
		return err
	}
	h := &held{id: attempt.req.ID, admit: admit}
	c.mu.Lock()
	s := c.shareOf(attempt.e, attempt.m)
	waits := s.full() && attempt.e.canceled() == nil
	if waits {
		g.held = h
		s.hold(h)
		c.wakeDrain()
	}
	c.mu.Unlock()
	var err error
	if waits {
		err = pause(context.Background(), attempt, admit, false)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	h.admit, g.held = nil, nil
	c.shareOf(attempt.e, attempt.m).admitNext()
	return err
}

// AwaitInDrain is for a binding that lets attempts wait before their code begins. It returns when ready is closed, or the attempt has ended.
// Meanwhile the attempt counts as halted, so a drain can move it.
func (attempt *Attempt) AwaitInDrain(ready <-chan struct{}) {
	c := attempt.c
	c.mu.Lock()
	g := attempt.progressing()
	c.mu.Unlock()
	_ = attempt.announce() // if it is refused, so is the attempt's next record
	c.mu.Lock()
	g.held = &held{id: attempt.req.ID}
	c.wakeDrain()
	c.mu.Unlock()
	select {
	case <-ready:
	case <-attempt.Done():
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	g.held = nil
}
