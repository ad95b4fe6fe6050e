package dispatch

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// keepPermit is how long the permit of a resting action waits for the next attempt. The bound
// keeps limits free of deadlocks, whatever that attempt waits for.
const keepPermit = time.Second

// delay is the reason why an entry waits: a time, the permit of an action, or with neither its turn among the suspects, or
// room (waiting.go). After the grant it
// keeps the permit for the next attempt. Worker.mu guards it, and is held for the functions here.
type delay struct {
	timer *time.Timer
	claim *claim
}

// claim is the request of an action for a permit. It outlasts an attempt that rests.
type claim struct {
	engine.Permit
	action  engine.ID
	granted bool
	resting *entry // nil while the action's attempt has it
}

// backoff holds the next attempt of an entry back for a while.
func (c *Worker) backoff(e *entry, d time.Duration) {
	if c.undelay(e); d <= 0 {
		return
	}
	x := &delay{}
	e.delay = x
	x.timer = time.AfterFunc(d, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if e.next != nil { // postponed, and delivered anew since
			e = e.next
		}
		if e.delay == x {
			c.undelay(e)
			c.schedule(e.actor)
		}
	})
}

// delayUntilGrant holds the next attempt of an entry back until a claim is granted.
func (c *Worker) delayUntilGrant(e *entry, k *claim) {
	c.undelay(e)
	e.delay, k.resting = &delay{claim: k}, e
}

// grant notes that a claim is granted. If its attempt rests, the next one begins. If something else
// hinders that, the permit is freed.
func (c *Worker) grant(k *claim) {
	e := k.resting
	if k.granted = true; e == nil || e.delay == nil || e.delay.claim != k || c.mu.stopped {
		return
	}
	x := e.delay
	if c.schedule(e.actor); !e.claimed() {
		c.undelay(e)
		return
	}
	x.timer = time.AfterFunc(keepPermit, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if e.delay == x {
			c.undelay(e)
			e.permitLapsed = true
		}
	})
}

// takeClaim returns the granted claim for which an action has rested, or nil.
func (e *entry) takeClaim(action engine.ID) *claim {
	x := e.delay
	if x == nil || x.claim == nil || x.claim.action != action || !x.claim.granted {
		return nil
	}
	x.timer.Stop()
	e.delay, x.claim.resting = nil, nil
	return x.claim
}

// undelay ends the delay of an entry, if it has one, and frees its permit.
func (c *Worker) undelay(e *entry) {
	x := e.delay
	if x == nil {
		return
	}
	e.delay = nil
	if x.timer != nil {
		x.timer.Stop()
	}
	if k := x.claim; k != nil && !c.mu.stopped { // permits end with their session
		c.wg.Go(func() { c.session.Free(&k.Permit) })
	}
}
