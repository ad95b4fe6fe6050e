package dispatch

import (
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// Deliver puts a request into its actor's mailbox: at its end, past the others if it is
// nested in the invocation that holds the actor, or in the place of the step that called
// it. If it may begin, it is handed to the caller that waits for it here, or to a runner.
func (c *Worker) Deliver(d engine.Delivery) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.mu.stopped { // it does not count here
		return
	}
	a := c.place(&d)
	if a == nil {
		return
	}
	if d.Moves {
		c.misplace(a)
	}
	e := newEntry(a, &d)
	for _, id := range d.Await {
		c.addWait(id, &Wait{c: c, id: id, retry: e})
	}
	if d.Mark != nil {
		e.cancelMark.Store(d.Mark)
		defer c.refuseIfUnwanted(e)
	}
	if c.takesPlace(e) {
		return
	}
	switch {
	case a.box.comesBack(e):
		a.box.line.AddFirst(e)
	case d.Request.Undo != nil && d.Request.Step == 1:
		c.addUndo(e)
	default:
		a.box.line.Add(e)
	}
	if d.Lost > 0 {
		a.box.posts.lost()
	}
	switch {
	case e.delayed():
	case d.Wait > 0 && d.Mark == nil:
		c.backoff(e, d.Wait)
	case d.Lost > 1 && d.Attempts > 0:
		c.delayLost(e)
	}
	c.refuseIfIDTaken(e)
	c.schedule(a)
	c.queue(e)
	if e.astray() {
		c.wakeDrain()
	}
}

// place finds or makes the actor, with a mailbox. It is nil if the delivery belongs to a
// placement that is being given back. mu is held.
func (c *Worker) place(d *engine.Delivery) *actor {
	id := d.Request.Actor
	a := c.mu.actors.Get(id)
	if a != nil && a.leaving {
		if d.Token == a.token {
			return nil
		}
		c.removeActor(a)
		a = nil
	}
	if a == nil {
		a = &actor{id: id.ID, typ: c.types[id.Type], token: d.Token}
		c.mu.actors.Put(a)
	}
	moved := a.token != d.Token
	if moved {
		// The actor was placed again: the instance may be older than the recorded state.
		a.token, a.misplaced = d.Token, false
		c.mu.known.forget(a)
		a.stale.Store(true)
	}
	a.paused = d.Paused || a.paused && !moved // the end of an earlier pause may have gone to another worker
	a.typ.removeIdle(a)
	if a.box == nil {
		a.box = c.newBox()
		a.box.state = d.State
	} else if moved {
		a.box.state = nil
	}
	return a
}

// removeActor takes an actor out of the table. mu is held.
func (c *Worker) removeActor(a *actor) {
	c.mu.actors.Remove(a)
	c.mu.known.forget(a)
}

// takesPlace handles the deliveries that take the place of an entry that is
// already in the line. mu is held.
func (c *Worker) takesPlace(e *entry) bool {
	r := e.d.Request
	for old := range e.actor.box.line.Held {
		if old.d.Request.ID != r.ID {
			continue
		}
		if r.InPlace && old.d.Request.Step+1 == r.Step && !mutant.Is(mutant.ReleaseOnTailSelf) {
			old.next, e.phase = e, behind
			return true
		}
		if (r.InPlace || e.d.WasHeld) && old.phase == parking { // parked, and resumed already: it keeps the actor
			old.next, e.phase = e, behind
			return true
		}
		if old.phase == onHold {
			e.actor.box.line.Replace(old, e)
			c.schedule(e.actor)
			return true
		}
		if old.phase == postponing {
			e.delay = old.delay
			e.d.Attempts = max(e.d.Attempts, old.d.Attempts)
			old.next = e // its timer continues for e
			e.actor.box.line.Remove(old)
			return false
		}
	}
	return false
}

// schedule gives the turn to the next request that may have it. mu is held.
func (c *Worker) schedule(a *actor) {
	e, resumed := c.next(a)
	switch {
	case e == nil:
	case resumed:
		e.wake <- struct{}{}
	default:
		c.start(e)
	}
}

// next gives the turn to the next request that may have it (see mailbox.next). mu is held.
func (c *Worker) next(a *actor) (e *entry, resumed bool) {
	if a.box == nil {
		return nil, false
	}
	if a.misplaced {
		c.giveBackIfQuiet(a)
	}
	return a.box.next(c.mayBegin)
}

// mayBegin checks the conditions for a begin that are not rules of the semantics.
func (c *Worker) mayBegin(e *entry) bool {
	a := e.actor
	return !a.paused && !e.beginsElsewhere() && !e.astray() && !c.mu.stopped && (e.seat == nil || e.seat.granted) &&
		(!c.mu.draining || e.d.Request.Nested() && !c.isDrained()) && !c.mu.before.occupies(a.Actor()) &&
		(len(c.mu.releasing) == 0 || !c.mu.releasing[a.Actor()]) &&
		(len(a.box.posts.unanswered) == 0 || e.goesAhead())
}

// handOver gives a claimed entry to the caller that waits for it and would run it on its
// own goroutine, if there is one. mu is held.
func (c *Worker) handOver(e *entry) bool {
	if e.d.Attempts > 0 || c.poster != nil && e.early() { // that caller waits for a reply, which waits for the commit
		return false
	}
	p := c.mu.waits[e.d.Request.ID]
	if p == nil || !p.inline {
		return false
	}
	p.inline, e.last = false, justSent
	p.claimed.Store(e)
	c.mu.running++
	return true
}

// Respond passes an outcome to all its waits on this worker.
func (c *Worker) Respond(r engine.Response) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.mu.waits[r.ID]
	if p == nil {
		return
	}
	delete(c.mu.waits, r.ID)
	for p != nil {
		next := p.also
		if isOfCode := p.attempt != nil || p.retry != nil || p.ofRun != nil; r.ForClients && isOfCode {
			c.addWait(r.ID, p)
		} else {
			c.settle(p, r)
		}
		p = next
	}
}

// settle ends one wait. mu is held.
func (c *Worker) settle(p *Wait, r engine.Response) {
	if e := p.retry; e != nil {
		if m := e.history.find(r.ID); m != nil && m.Facts != nil {
			e.history.callEnded(&r, nil)
			e.noteStanding()
		} else if m != nil {
			e.history.ended(r.ID, r.Outcome.Failure)
		}
		e.await--
		if e.await == 0 {
			c.schedule(e.actor)
			c.refuseIfOverruled(e)
		}
		return
	}
	if p.resp = r; p.keepsResult && large.Is(r.Outcome.Value) {
		p.keepResult()
	}
	p.settled.Store(true)
	if p.ready != nil {
		close(p.ready)
	}
	if p.attempt != nil && p.nested {
		switch h := &p.attempt.e.history; {
		case p.req.ID.IsZero() && h.find(r.ID) != nil: // an undo that takes an effect back
			h.callEnded(&r, nil)
		case p.attempt.remembers():
			p.attempt.noteCall(p)
		case p.req.Once:
			h.ended(r.ID, r.Outcome.Failure)
		}
		p.attempt.noteParkedCall(p)
		p.attempt.returned()
	} else if p.ofRun != nil {
		p.ofRun.hear(r)
	}
}

// Cancel implements engine.Handler.
func (c *Worker) Cancel(r *engine.Request, o *engine.Outcome, begun bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.find(r)
	if e == nil || !begun && (e.claimed() || e.d.Attempts > 0) {
		return
	}
	if e.phase == onHold {
		c.leaveLine(e)
		c.schedule(e.actor)
		return
	}
	e.overruling.Store(o)
	if attempt := e.inv.Load(); attempt != nil {
		attempt.interrupt()
	}
	c.refuseIfOverruled(e)
}

// Revoke implements engine.Handler.
func (c *Worker) Revoke(r *engine.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch e := c.find(r); {
	case e == nil:
	case e.inv.Load() != nil:
		e.inv.Load().close(errCanceled)
	case !e.claimed() && e.last == rested: // it does not wake for a cancel any more
		e.last = 0
		c.refuseIfOverruled(e)
	}
}

// CallerGone implements engine.Handler.
func (c *Worker) CallerGone(r *engine.Request) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.find(r)
	switch {
	case e == nil:
	case e.inv.Load() != nil:
		e.inv.Load().callerGone()
	case !e.claimed() && e.d.Attempts == 0 && r.MayBeOrphan():
		e.overruling.Store(&engine.Outcome{Failure: engine.Fail(engine.ErrCanceled, "its caller has failed").For(engine.ReasonOrphaned)})
		c.refuseIfOverruled(e)
	}
}

// refuseIfOverruled ends an overruled entry of which no code runs, no callee is
// awaited, and that is neither about to be delivered anew nor still behind the step
// before it. mu is held.
func (c *Worker) refuseIfOverruled(e *entry) {
	if e.overruling.Load() == nil || e.phase != waiting || e.post == posted || e.await > 0 || c.mu.stopped || e.actor.leaving {
		return
	}
	if e.wakesForCancel() && !e.actor.paused { // a paused actor begins no attempt
		return
	}
	e.phase, e.last = refusing, 0
	c.mu.running++
	c.runOn(e)
}

func (c *Worker) find(r *engine.Request) *entry {
	a := c.mu.actors.Get(r.Actor)
	if a == nil || a.box == nil {
		return nil
	}
	return a.box.find(r)
}

// Pause implements engine.Handler.
func (c *Worker) Pause(id engine.Actor, on bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if a := c.mu.actors.Get(id); a != nil {
		a.paused = on
		a.suspendWaitingRun()
		c.schedule(a)
	}
}

// Forget implements engine.Handler.
func (c *Worker) Forget(id engine.Actor) {
	c.mu.Lock()
	defer c.mu.Unlock()
	a := c.mu.actors.Get(id)
	c.mu.known.forget(a)
	switch {
	case a == nil:
	case a.box == nil:
		c.letGo(a)
	default:
		a.stale.Store(true)
		a.box.state = nil
		if len(a.box.posts.unanswered) > 0 {
			c.recall(a) // attempts begun since the change would not see it
			return
		}
	}
	if c.poster != nil {
		c.poster.Recalled(id)
	}
}

// Begun implements engine.Handler.
func (c *Worker) Begun(r *engine.Request) (since time.Time, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.find(r)
	if e == nil || !e.claimed() {
		return since, false
	}
	if inv := e.inv.Load(); inv != nil {
		since = inv.began
	}
	return since, true
}

func (c *Worker) newBox() *mailbox {
	if n := len(c.mu.boxes); n > 0 {
		b := c.mu.boxes[n-1]
		c.mu.boxes = c.mu.boxes[:n-1]
		return b
	}
	return &mailbox{}
}

// leaveLine takes an entry out of its actor's line when its step has ended,
// and puts the actor among the idle if it was the last. mu is held.
func (c *Worker) leaveLine(e *entry) {
	if e.d.Lost >= leastSuspect {
		c.endSuspect(e)
	}
	a := e.actor
	if a.box == nil {
		return
	}
	a.box.yield(e)
	a.box.line.Remove(e)
	e.phase = left
	c.restore(a)
	c.drop(a)
	c.settleDown(a)
	c.wakeDrain()
}

// settleDown puts an actor among the idle if nothing is left of its requests. mu is held.
func (c *Worker) settleDown(a *actor) {
	if a.box != nil && a.box.line.Len() == 0 && !a.box.posts.away() {
		a.box.posts.careful, a.box.state, a.box.activationFailsSince = 0, nil, time.Time{}
		if len(c.mu.boxes) < 1024 {
			c.mu.boxes = append(c.mu.boxes, a.box)
		}
		a.box, a.misplaced = nil, false
		c.rouseSweeper()
		a.used = c.coarse.Load()
		a.typ.addIdle(a)
		if k := a.typ; k.MaxLive > 0 && k.idle > k.MaxLive || k.idleRoom.isFull() {
			c.wakeSweeper()
			if k.MaxLive > 0 && k.idle > k.MaxLive+sweptAtOnce || k.idleRoom.isOverrun() {
				c.crowded.Store(true)
			}
		}
	}
}

// drop lets a stale instance go when nothing is left on it. mu is held.
func (c *Worker) drop(a *actor) {
	if a.stale.Load() && a.box.quiet() {
		c.letGo(a)
		a.stale.Store(false)
	}
}
