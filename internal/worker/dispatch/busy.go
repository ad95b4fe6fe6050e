package dispatch

import (
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A call of an actor of a type with a BusyTimeout waits for its turn no longer than that:
// it is answered ErrDeadlock. A cycle of calls is found by the engine at once; this is for
// the rest, such as a method that waits in its own code for a request behind it. It ends
// only calls that are at step 1 and have never begun. Tells and reminders do not expire.
// The time is that since the request came to this worker; a pause by an operator does
// not count.

// queue notes an entry that has to wait for its turn. mu is held.
func (c *Worker) queue(e *entry) {
	r, k := e.d.Request, e.actor.typ
	if k.BusyTimeout <= 0 || e.claimed() || e.d.Attempts > 0 || r.Step > 1 || r.Kind == engine.KindTell || r.Undo != nil {
		return
	}
	e.since = time.Now().UnixNano()
	k.waiting = append(k.waiting, e)
	c.rouseSweeper()
}

// sweepBusy answers those that have waited for too long, and forgets those that wait
// no more.
func (c *Worker) sweepBusy() {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.coarse.Load()
	for _, k := range c.types {
		k.waiting = slices.DeleteFunc(k.waiting, func(e *entry) bool { return !c.waitsOn(e, now) })
	}
}

// waitsOn reports whether an entry continues waiting, and ends it if it has waited
// for too long. mu is held.
func (c *Worker) waitsOn(e *entry, now int64) bool {
	a := e.actor
	switch {
	case e.claimed() || e.phase == left || e.d.Attempts > 0 || e.overruling.Load() != nil:
		return false
	case a.paused || c.mu.draining:
		e.since = now
		return true
	case now-e.since < int64(a.typ.BusyTimeout):
		return true
	}
	f := engine.Fail(engine.ErrDeadlock, fmt.Sprintf("timed out after %v waiting for a turn on %v", a.typ.BusyTimeout, a.Actor()))
	f.Invocation, f.Actor, f.Method = e.d.Request.ID.String(), a.Actor().String(), e.d.Request.Method
	e.overruling.Store(&engine.Outcome{Failure: f})
	c.refuseIfOverruled(e)
	return false
}
