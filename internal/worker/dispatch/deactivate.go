package dispatch

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// An instance goes out of use when it is idle, when its memory cannot be trusted any more, and when its actor moves. Its Deactivate then runs
// outside of Worker.mu, and ends before the next instance of the actor is activated in this process. Otherwise a late Deactivate could
// close or release what the next Activate has opened.

// deactivateWithin bounds the wait of an activation, so that a hook that hangs does not block its actor for ever.
const deactivateWithin = 5 * time.Second

// outOfUse is an instance that has yet to be deactivated.
type outOfUse struct {
	id   engine.Actor
	inst Instance
	hook *hookRun // nil unless the type has Deactivates
}

// hookRun is one call of Deactivate. The sweeper makes that call, or the next activation if that comes first.
type hookRun struct {
	begun atomic.Bool
	done  chan struct{}
}

// deactivations has the last instance of each actor whose hook has not ended. All incarnations share it.
type deactivations struct {
	mu      sync.Mutex
	pending map[engine.Actor]outOfUse
}

// retire tells the instance of an actor that it is out of use. The caller must pass the result to deactivate. mu is held.
func (c *Worker) retire(a *actor) outOfUse {
	old := outOfUse{id: a.Actor(), inst: a.inst}
	if l, ok := a.inst.(Leaver); ok {
		l.Leave()
	}
	if a.inst == nil || !a.typ.Deactivates {
		return old
	}
	old.hook = &hookRun{done: make(chan struct{})}
	d := &c.deactivations
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.pending == nil {
		d.pending = map[engine.Actor]outOfUse{}
	}
	d.pending[old.id] = old
	return old
}

// letGo takes the instance from an actor that stays here, and leaves its hook to the sweeper. mu is held.
func (c *Worker) letGo(a *actor) {
	old := c.retire(a)
	if _, leaves := a.inst.(Leaver); leaves || old.hook != nil {
		c.mu.left = append(c.mu.left, old)
		c.wakeSweeper()
	}
	a.inst = nil
}

// sweepLeft deactivates the instances that letGo has taken out of use.
func (c *Worker) sweepLeft() {
	c.mu.Lock()
	left := c.mu.left
	c.mu.left = nil
	c.mu.Unlock()
	for _, old := range left {
		c.deactivate(old)
	}
}

// deactivate returns when the hook of an instance has ended.
func (c *Worker) deactivate(old outOfUse) {
	switch {
	case old.hook == nil:
		c.callDeactivate(old)
	case old.hook.begun.Swap(true):
		<-old.hook.done
	default:
		defer c.deactivations.end(old)
		c.callDeactivate(old)
	}
}

func (d *deactivations) of(id engine.Actor) (old outOfUse, isPending bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	old, isPending = d.pending[id]
	return old, isPending
}

func (d *deactivations) end(old outOfUse) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.pending[old.id].hook == old.hook {
		delete(d.pending, old.id)
	}
	close(old.hook.done)
}

func (c *Worker) callDeactivate(old outOfUse) {
	if old.inst == nil {
		return
	}
	defer func() {
		if v := recover(); v != nil {
			c.log.Error("Deactivate panicked", "actor", old.id, "panic", v)
		}
	}()
	old.inst.Deactivate()
}

// awaitDeactivation returns when the last instance of the attempt's actor is deactivated, or after deactivateWithin.
func (attempt *Attempt) awaitDeactivation() {
	c, a := attempt.c, attempt.e.actor
	if !a.typ.Deactivates {
		return
	}
	old, isPending := c.deactivations.of(a.Actor())
	if !isPending {
		return
	}
	c.wg.Go(func() { c.deactivate(old) }) // the sweeper may be busy with the hook of another actor
	c.idly(a, func() {
		select {
		case <-old.hook.done:
		case <-c.ended:
		case <-time.After(deactivateWithin):
			c.log.Warn("Deactivate has not returned, and the actor is activated again beside it", "actor", old.id, "waited", deactivateWithin)
		}
	})
}

// Deactivate drops every idle instance. Call it before Close if the deactivation hooks need
// the worker: Close runs them after the session has ended.
func (c *Worker) Deactivate() {
	c = c.newest.Load()
	c.sweepLeft()
	c.mu.Lock()
	_, instances := c.takeIdle(1<<62, func(*hosted, *actor) bool { return true })
	c.mu.Unlock()
	for _, old := range instances {
		c.deactivate(old)
	}
}
