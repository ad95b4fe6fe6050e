package dispatch

import "github.com/pawl-go/pawl/internal/contract/engine"

// maxRunning bounds the invocations that run code at once without waiting in
// the dispatcher. Beyond it a ready actor waits, without a goroutine. A process with little memory has a lower bound.
const maxRunning = 10_000

// runQueue holds the claimed entries that wait for a slot. Free slots go to the methods in turn, and
// each method may run one entry beyond the bound. So a method that hangs stops no other.
type runQueue struct {
	lanes  map[laneKey]*lane
	turns  []*lane          // the next first; all that have entries, and some that have none any more
	extras map[*actor]*lane // the actors whose turn runs beyond the bound
	size   int
}

type laneKey struct {
	typ    *hosted
	method string
}

// lane holds the waiting entries of one method.
type lane struct {
	key            laneKey
	entries        []*entry
	extra, inTurns bool
}

// add reports whether e may run beyond the bound. If not, it waits.
func (b *runQueue) add(e *entry) (extra bool) {
	key := laneKey{e.actor.typ, e.d.Request.Method}
	n := b.lanes[key]
	if n == nil {
		if b.lanes == nil {
			b.lanes, b.extras = map[laneKey]*lane{}, map[*actor]*lane{}
		}
		n = &lane{key: key}
		b.lanes[key] = n
	}
	if !n.extra {
		n.extra, b.extras[e.actor] = true, n
		return true
	}
	if n.entries, b.size = append(n.entries, e), b.size+1; !n.inTurns {
		n.inTurns, b.turns = true, append(b.turns, n)
	}
	return false
}

// next removes the entry that gets a free slot. The run queue must not be empty.
func (b *runQueue) next() *entry {
	for {
		n := b.turns[0]
		e := b.pop(n)
		if b.turns, n.inTurns = b.turns[1:], len(n.entries) > 0; n.inTurns {
			b.turns = append(b.turns, n)
		}
		if b.tidy(n); e != nil {
			return e
		}
	}
}

// endExtra ends the run of an actor beyond the bound. It removes the entry that takes its place, if
// there is one.
func (b *runQueue) endExtra(a *actor) (heir *entry) {
	n := b.extras[a]
	delete(b.extras, a)
	if heir = b.pop(n); heir != nil {
		b.extras[heir.actor] = n
	}
	n.extra = heir != nil
	b.tidy(n)
	return heir
}

func (b *runQueue) pop(n *lane) (e *entry) {
	if len(n.entries) > 0 {
		e, n.entries[0] = n.entries[0], nil
		n.entries, b.size = n.entries[1:], b.size-1
	}
	return e
}

func (b *runQueue) tidy(n *lane) {
	if !n.extra && !n.inTurns {
		delete(b.lanes, n.key)
	}
}

// start hands a claimed entry to the caller that waits for it on this worker, or to a
// runner of its own. mu is held, as for the functions that follow.
func (c *Worker) start(e *entry) {
	switch {
	case c.handOver(e):
	case c.mu.running < c.mu.slots || c.mu.runQueue.add(e):
		c.mu.running++
		c.runOn(e)
	default:
		c.crowd.Changed(c, slots{c.life})
	}
}

// freeSlot is called when a runner waits or ends: another may run.
func (c *Worker) freeSlot() {
	if c.mu.running--; c.mu.runQueue.size > 0 && c.mu.running < c.mu.slots {
		c.runWaiting(c.mu.runQueue.next())
	}
}

// endExtra is called when the code that has the turn of an actor waits or ends. It reports whether
// that has run beyond the bound.
func (c *Worker) endExtra(a *actor) bool {
	if len(c.mu.runQueue.extras) == 0 || c.mu.runQueue.extras[a] == nil {
		return false
	}
	if heir := c.mu.runQueue.endExtra(a); heir != nil {
		c.runWaiting(heir)
	}
	return true
}

func (c *Worker) runWaiting(e *entry) {
	c.crowd.Changed(c, slots{c.life})
	c.mu.running++
	c.runOn(e)
}

// slots is maxRunning as a Bound.
type slots struct{ *life }

func (s slots) Waiting(most int) (size, waiting int, first []engine.ID) {
	c := s.newest.Load()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.mu.runQueue.turns {
		for _, e := range n.entries[:min(most-len(first), len(n.entries))] {
			first = append(first, e.d.Request.ID)
		}
	}
	return c.mu.slots, c.mu.runQueue.size, first
}
