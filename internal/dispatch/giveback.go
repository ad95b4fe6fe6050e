package dispatch

// astray reports whether an entry can begin neither here, since the component lacks its
// method, nor elsewhere, since an attempt that waits for it runs on its actor here. It
// begins where that is run again, when this component has ended.
func (e *entry) astray() bool {
	return e.under != nil && !e.claimed() && e.actor.typ.method(e.d.Request) == nil
}

// giveBack ends the turn of a claimed entry whose method this component lacks, and
// under which nothing runs: the actor goes to a component that has the method, with all
// that waits here.
func (c *Component) giveBack(e *entry) *entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	e.phase = waiting
	e.actor.box.yield(e)
	e.actor.misplaced = true
	return c.take(e.actor)
}

// vacate lets go of an actor if no code runs on it any more: its instance is
// deactivated, and then it may begin elsewhere, or in the incarnation that follows c.
func (c *Component) vacate(a *actor) {
	c.mu.Lock()
	misplaced := a.misplaced
	held := a.leaving || c.mu.actors.Get(a.Actor()) != a || a.box != nil && (!a.box.quiet() || misplaced && a.box.busy())
	if !held {
		a.leaving = true
		a.typ.removeIdle(a)
		if l, ok := a.inst.(Leaver); ok {
			l.Leave()
		}
	}
	c.mu.Unlock()
	if held {
		return
	}
	c.deactivate(a.Actor(), a.inst)
	if misplaced {
		c.sweepLeft() // an instance of the actor may be among them
		c.mu.Lock()
		a.box.givenBack = true
		c.mu.Unlock()
		c.session.GiveBack(a.Actor(), a.token)
	}
	c.mu.Lock()
	c.dropActor(a)
	c.mu.Unlock()
	for n := c.heir.Load(); n != nil; n = n.heir.Load() {
		n.vacated(a.Actor())
	}
}

// dropActor forgets an actor and the requests delivered for it. It may have come back
// already: then there is another entry of it. mu is held.
func (c *Component) dropActor(a *actor) {
	if c.mu.actors.Get(a.Actor()) == a {
		c.mu.actors.Remove(a)
	}
	if a.box == nil {
		return
	}
	for e := range a.box.line.All {
		e.phase = left
		c.undelay(e)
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
