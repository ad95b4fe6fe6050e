package dispatch

import (
	"cmp"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A call back runs on the instance of a method that waits, and sees that method's unrecorded writes. To record those with the call back would leave the
// waiting method half done. So they stay unrecorded, and a call back that writes on top of them is refused (docs/internals/books.md, rule 6).

// enterBelow is called before a call back begins, with the writes of the instance. It records them if only Activate has made them, since a
// call back that fails would discard them.
func (attempt *Attempt) enterBelow(writes []engine.Write) error {
	root := attempt.e.under
	for root.under != nil {
		root = root.under
	}
	outer := root.inv.Load()
	a := outer.activation.Load()
	if a == nil || len(writesSince(a.writes, writes)) > 0 {
		attempt.outerWrites = writes
		return nil
	}
	outer.mu.Lock()
	e := engine.Effects{Writes: writes, Requests: outer.mu.held[:min(a.tells, len(outer.mu.held))], Reminders: outer.mu.rems[:min(a.reminders, len(outer.mu.rems))]}
	outer.mu.Unlock()
	err := attempt.c.insist(func() error {
		_, err := outer.record(new(e))
		return err
	})
	if err != nil {
		return err
	}
	outer.mu.Lock()
	outer.mu.held, outer.mu.rems = outer.mu.held[len(e.Requests):], outer.mu.rems[len(e.Reminders):]
	outer.mu.Unlock()
	outer.activation.Store(nil)
	attempt.noteWrites(writes)
	attempt.inst.Recorded()
	return nil
}

// isAboveWrites reports whether the attempt is a call back on an instance with unrecorded writes of a waiting method.
func (attempt *Attempt) isAboveWrites() bool { return len(attempt.outerWrites) > 0 }

// refuseWrites returns nil unless such a call back has written. Its writes cannot be told from the others any more, so the waiting methods fail too.
func (attempt *Attempt) refuseWrites() *engine.Failure {
	if !attempt.isAboveWrites() {
		return nil
	}
	writes, err := attempt.inst.Writes(nil)
	if err == nil && len(writesSince(attempt.outerWrites, writes)) == 0 {
		return nil
	}
	outer := attempt.e.under.d.Request.Method
	f := engine.Fail(engine.ErrBadMethod, fmt.Sprintf("%s was called back and wrote to %s, while %s waits with writes of its own, which an error of %[3]s could then not discard. "+
		"Let %[3]s write after its call, or let the call back only read", attempt.req.Method, attempt.req.Actor.Type, outer))
	f.Actor, f.Method = attempt.req.Actor.String(), attempt.req.Method
	attempt.outerWrites = nil
	attempt.spoilWaiting(f)
	return f
}

// spoilWaiting ends the methods that wait below a call back with an error, since their writes are lost.
func (attempt *Attempt) spoilWaiting(f *engine.Failure) {
	attempt.spoiledBy.CompareAndSwap(nil, f)
	for e := attempt.e.under; e != nil; e = e.under {
		outer := e.inv.Load()
		outer.spoiledBy.CompareAndSwap(nil, f)
		outer.close(errSpoiled)
	}
}

// afterCallBacks returns the ending that counts for an attempt that is a call back, or has waited during one.
func (attempt *Attempt) afterCallBacks(end ending) ending {
	if f := cmp.Or(attempt.spoiledBy.Load(), attempt.refuseWrites()); f != nil {
		attempt.outerWrites = nil
		return ending{Result: Result{Failure: f}, how: broke}
	}
	return end
}

// keepOnHold leaves a held call back in its actor's line, unless an operator has acted on it already.
func (c *Worker) keepOnHold(e *entry) (next *entry, stays bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e.next != nil || e.overruling.Load() != nil {
		return nil, false
	}
	e.phase = onHold
	e.inv.Store(nil)
	e.actor.stale.Store(true)
	e.actor.box.yield(e)
	c.wakeDrain()
	return c.take(e.actor), true
}
