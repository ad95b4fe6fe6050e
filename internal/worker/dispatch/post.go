package dispatch

import "github.com/pawl-go/pawl/internal/contract/engine"

// An engine in another process answers an outcome when it counts. The next request of the
// actor does not wait for that: its code runs on the state in memory, while the outcomes
// before it are on their way (posts). Nothing of it leaves before they are answered
// (Invocation.confirm), but its own outcome, which rests on them.

// goesAhead reports whether e may begin while outcomes of its actor are not answered: a
// first attempt on the instance that there is. A firing waits, since such an outcome may remove it.
// Worker.mu is held.
func (e *entry) goesAhead() bool {
	a := e.actor
	m := a.typ.method(e.d.Request)
	return e.d.Attempts == 0 && e.again == nil && e.overruling.Load() == nil && m != nil && !m.ReadOnly &&
		a.inst != nil && !a.stale.Load() && e.d.Request.Reminder == ""
}

// post sends an outcome that need not be waited for, and gives the turn on. Else it returns
// when all that the attempt rests on is answered. Over says that the attempt has ended.
func (c *Worker) post(attempt *Attempt, v verdict) (next *entry, over bool) {
	e, o := attempt.e, v.Outcome
	var draft engine.Draft
	if c.mayPost(e) && !v.spoils && (o.Tail == nil || !o.Tail.InPlace) && !attempt.hasLargeValues(o) {
		draft = c.poster.Draft(attempt.ref(), attempt.req.Actor, &attempt.eff.Effects, o)
	}
	c.mu.Lock()
	room := maxPosts
	if draft == nil {
		room = 1
	}
	if !c.wait(e, room) {
		c.mu.Unlock()
		return c.undone(attempt), true
	}
	if draft == nil || c.mu.stopped {
		c.mu.Unlock()
		return nil, false
	}
	c.mu.known.noteWrites(e.actor, attempt.eff.Writes)
	e.actor.noteState(bytesOfWrites(attempt.eff.Writes))
	attempt.stored.Recorded(attempt.eff.Writes) // if the engine refuses them, the instance is dropped
	draft.Post(e.actor.box.post(e), func(a engine.Answer) { c.answered(attempt, v, a) })
	c.mu.Unlock()
	attempt.close(errEnded)
	if !v.discards {
		attempt.inst.Recorded()
	}
	attempt.inst.Settle()
	return c.leave(e, false), true
}

// mayPost reports whether the outcome of e need not be waited for. The outcome is waited
// for after a retry, for a while after a loss, if calls are nested in e, and if e has
// undos.
func (c *Worker) mayPost(e *entry) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	m := e.actor.box
	top, _ := m.line.Top()
	if e.d.Attempts > 1 || e.under != nil || top != e || e.overruling.Load() != nil || e.d.Undos {
		return false
	}
	if m.posts.careful > 0 {
		m.posts.careful--
		return false
	}
	return true
}

// wait returns when fewer than room outcomes of e's actor are not answered, or the
// worker has ended. It reports whether e's attempt still counts. Worker.mu is held,
// and given up meanwhile.
func (c *Worker) wait(e *entry, room int) bool {
	for p := &e.actor.box.posts; e.post != void && len(p.unanswered) >= room && !c.mu.stopped; {
		if p.settled == nil {
			p.settled = make(chan struct{})
		}
		settled := p.settled
		c.mu.Unlock()
		select {
		case <-settled:
		case <-c.ended:
		}
		c.mu.Lock()
	}
	return e.post != void
}

// confirm returns when every outcome that the attempt rests on is answered. It is called
// before the attempt asks anything of the session, and fails if one was refused.
func (attempt *Attempt) confirm() error {
	c := attempt.c
	if c.poster == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if attempt.e.actor.box == nil || c.wait(attempt.e, 1) {
		return nil
	}
	return attempt.errorf(engine.ErrEnded, "the engine rejected an earlier outcome, so this attempt runs again")
}

// answered takes the answer to a posted outcome. One that was refused is sent again when
// the requests before it have ended, and then waited for; one that rests on it is run
// again.
func (c *Worker) answered(attempt *Attempt, v verdict, answer engine.Answer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.mu.stopped {
		return
	}
	a := attempt.e.actor
	a.box.answered(answer == engine.Recorded)
	if answer != engine.Recorded {
		c.recall(a)
	}
	switch {
	case answer == engine.Recorded:
		attempt.freeEffects()
	case answer == engine.Refused:
		attempt.e.again = func() *entry { return c.conclude(attempt, v) }
	case answer == engine.Undone && c.trace != nil:
		attempt.traceAgain()
	}
	c.goOn(a)
}

// recall abandons the attempts of an actor that depend on unanswered outcomes. mu is held.
func (c *Worker) recall(a *actor) {
	a.box.recall()
	for h := range a.box.line.Held {
		if attempt := h.inv.Load(); h.post == void && attempt != nil {
			attempt.close(errFenced)
		}
	}
	c.poster.Recalled(a.Actor())
}

// undone ends an attempt that has begun on a refused outcome: it is run again.
func (c *Worker) undone(attempt *Attempt) *entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.trace != nil {
		attempt.traceAgain()
	}
	return c.unclaim(attempt.e)
}

// unclaim lets a claimed entry wait again, and returns the next one for this goroutine. mu is held.
func (c *Worker) unclaim(e *entry) *entry {
	e.phase, e.post = waiting, 0
	e.inv.Store(nil)
	e.actor.box.yield(e)
	c.restore(e.actor)
	next := c.take(e.actor)
	c.refuseIfUnwanted(e) // a cancel may have come during the claim
	c.wakeDrain()
	return next
}

// goOn resumes the work that waited for answers. mu is held.
func (c *Worker) goOn(a *actor) {
	c.restore(a)
	c.settleDown(a)
	c.schedule(a)
	c.wakeDrain()
}

// restore ends the recall of an actor if it can. mu is held.
func (c *Worker) restore(a *actor) {
	if a.box.restore() {
		a.stale.Store(true)
		c.drop(a)
	}
}
