package dispatch

// astray reports whether an entry can begin neither here, since the worker lacks its
// method, nor elsewhere, since an attempt that waits for it runs on its actor here. It
// begins where that is run again, when this worker has ended.
func (e *entry) astray() bool {
	return e.under != nil && !e.claimed() && e.actor.typ.method(e.d.Request) == nil
}

// giveBack ends the turn of a claimed entry whose method this worker lacks, and
// under which nothing runs: the actor goes to a worker that has the method, with all
// that waits here.
func (c *Worker) giveBack(e *entry) *entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	e.phase = waiting
	e.actor.box.yield(e)
	e.actor.misplaced = true
	return c.take(e.actor)
}

// beginsElsewhere reports whether an entry waits for its actor to be given back. A running attempt may need a call back into its actor, and
// an outcome that the engine has refused must be recorded here.
func (e *entry) beginsElsewhere() bool { return e.actor.misplaced && e.under == nil && e.again == nil }

// giveBackIfQuiet gives a misplaced actor back once the engine has all that its attempts have done. mu is held.
func (c *Worker) giveBackIfQuiet(a *actor) {
	if c.mu.stopped || a.leaving || a.box.posts.away() {
		return
	}
	for e := range a.box.line.All {
		if e.claimed() || e.phase == postponing || e.again != nil {
			return
		}
	}
	if old, leaves := c.beginLeaving(a); leaves {
		c.wg.Go(func() {
			select {
			case <-c.joined: // an engine may deliver before
				c.endLeaving(a, old, true)
			case <-c.ended:
				c.endLeaving(a, old, false)
			}
		})
	}
}

// vacate lets go of an actor of a worker that has ended, if no code runs on the actor any more.
func (c *Worker) vacate(a *actor) {
	c.mu.Lock()
	old, leaves := c.beginLeaving(a)
	c.mu.Unlock()
	if leaves {
		c.endLeaving(a, old, false)
	}
}

// beginLeaving returns false if code runs on the actor, or the actor has left. Otherwise the caller must call endLeaving. mu is held.
func (c *Worker) beginLeaving(a *actor) (_ outOfUse, leaves bool) {
	if a.leaving || c.mu.actors.Get(a.Actor()) != a || a.box != nil && !a.box.quiet() {
		return outOfUse{}, false
	}
	a.leaving = true
	a.typ.removeIdle(a)
	return c.retire(a), true
}

// endLeaving deactivates the instance. Then the actor may begin elsewhere, or in the incarnation that follows c.
func (c *Worker) endLeaving(a *actor, old outOfUse, givesBack bool) {
	c.deactivate(old)
	if givesBack {
		c.sweepLeft() // an instance of the actor may be among them
		if swept, isPending := c.deactivations.of(old.id); isPending {
			c.deactivate(swept)
		}
		c.mu.Lock()
		a.box.givenBack = true
		c.mu.Unlock()
		c.session.GiveBack(a.Actor(), a.token)
	}
	c.mu.Lock()
	c.dropActor(a)
	c.wakeDrain()
	c.mu.Unlock()
	for n := c.heir.Load(); n != nil; n = n.heir.Load() {
		n.vacated(a.Actor())
	}
}

// dropActor forgets an actor and the requests delivered for it. It may have come back
// already: then there is another entry of it. mu is held.
func (c *Worker) dropActor(a *actor) {
	if c.mu.actors.Get(a.Actor()) == a {
		c.removeActor(a)
	}
	if a.box == nil {
		return
	}
	for e := range a.box.line.All {
		e.phase = left
		c.undelay(e)
		if e.d.Lost >= leastSuspect {
			c.endSuspect(e)
		}
		if s := e.seat; s != nil && !c.mu.stopped { // permits end with their session
			e.seat = nil
			c.wg.Go(s.close)
		}
		for _, id := range e.d.Await {
			for p := c.mu.waits[id]; p != nil; p = p.also {
				if p.retry == e {
					c.removeWait(p)
					break
				}
			}
		}
	}
}
