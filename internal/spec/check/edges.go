package check

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/spec"
)

// open begins a life: a crash has undone the records above e.At, and all earlier
// attempts and sessions are lost, unless the sessions are kept.
func (c *Checker) open(e *trace.Event) error {
	c.report.Lives++
	if e.At < c.commit {
		return broken(8, "the journal ends at record %d, but the records up to %d were committed: committed records are lost", e.At, c.commit)
	}
	if e.At > c.newest {
		return edge("the journal ends at record %d, but the trace has records up to %d only", e.At, c.newest)
	}
	c.report.Cut += c.cut(e.At)
	c.newest, c.atOnce = e.At, e.AtOnce
	if c.atOnce {
		c.undo = undo{}
	}
	if !e.Kept {
		c.loseAll()
	}
	living := map[spec.Attempt]uint64{}
	for _, p := range slices.Clone(c.s.E) {
		if session := c.of[p.Attempt]; c.sessions[session] {
			living[p.Attempt] = session
		} else if err := c.s.Gone(p.Attempt); err != nil { // the code of a dead process does not run
			return err
		}
	}
	c.of = living
	c.forget()
	return nil
}

// loseAll ends every session, with its attempts.
func (c *Checker) loseAll() {
	clear(c.sessions)
	clear(c.retried)
	var actors []spec.Actor
	for i := range c.s.E {
		actors = append(actors, c.s.E[i].Actor)
	}
	_ = c.s.Failure(actors...) // the rule has no condition
	c.restOnCallees()
	c.forget()
}

// restOnCallees counts a lost attempt as one that rests if it has left a call made once behind.
func (c *Checker) restOnCallees() {
	for i := range c.s.F {
		if m := &c.s.F[i]; !m.Response && m.Once && m.Kind == spec.Nested {
			if q := c.s.Request(m.Return); q != nil && !q.Decided && c.s.Live(q.ID) == nil {
				q.Rested = true
			}
		}
	}
}

// lose ends a session: its attempts become zombies.
func (c *Checker) lose(session uint64) error {
	if !c.sessions[session] {
		return edge("session %d ends, but has not joined or has ended before", session)
	}
	put(c, c.sessions, session, false)
	var actors []spec.Actor
	var locked []spec.Attempt
	for i := range c.s.E {
		p := &c.s.E[i]
		switch {
		case c.of[p.Attempt] != session:
		case c.locks(p.Attempt): // its actor is placed elsewhere
			locked = append(locked, p.Attempt)
		case !p.Zombie:
			actors = append(actors, p.Actor)
			delete(c.retried, p.ID)
		}
	}
	if err := c.s.Failure(actors...); err != nil {
		return err
	}
	c.restOnCallees()
	for _, a := range locked {
		if err := c.s.Gone(a); err != nil {
			return err
		}
	}
	c.forget()
	return nil
}

// locks reports whether an attempt that was ended by force keeps its actor.
func (c *Checker) locks(a spec.Attempt) bool {
	q := c.s.Request(a.ID)
	return q != nil && q.TombOf(a)
}

// forget applies the rule forget to every response without a waiting caller.
func (c *Checker) forget() {
	for i := 0; i < len(c.s.F); {
		if m := &c.s.F[i]; !m.Response || c.s.Forget(m.ID) != nil {
			i++
		}
	}
}

// committed records that the records up to e.At are committed.
func (c *Checker) committed(e *trace.Event) error {
	if e.At > c.newest {
		return edge("the records up to %d are committed, but the newest record is %d", e.At, c.newest)
	}
	if e.At > c.commit {
		c.commit = e.At
		c.undo.settle(e.At)
	}
	return nil
}

// counts reports whether the record at a position is committed.
func (c *Checker) counts(at uint64) bool {
	if c.atOnce {
		return at <= c.newest
	}
	return at <= c.commit
}

// release checks that a result that leaves the process is committed, and that an answer
// is the outcome.
func (c *Checker) release(e *trace.Event) error {
	if !c.counts(e.At) {
		return broken(12, "%s leaves the process, but depends on record %d, which is not committed", e.Op, e.At)
	}
	if e.Op != "answer" {
		return nil
	}
	o, known := c.outcomes[spec.ID(e.ID)]
	switch earlier := c.replaced[spec.ID(e.ID)]; {
	case e.At < earlier.at && earlier.value == valueOf(e):
	case slices.Contains(c.resumed[spec.ID(e.ID)], outcome{valueOf(e)}):
	case !known:
		return broken(12, "a client gets an answer of %s, which has no outcome", e.ID)
	case o.value != valueOf(e):
		return broken(2, "a client gets the answer %s, but the outcome is %s", valueOf(e), o.value)
	}
	return nil
}

// valueOf returns an outcome, or an answer, as a value of package spec.
func valueOf(e *trace.Event) spec.Value {
	if e.Code == "" {
		return spec.Value(e.Hash)
	}
	return spec.Value(e.Hash + " " + e.Code)
}

// seenKey names 64 numbered events of a session.
type seenKey struct{ session, block uint64 }

// repeated reports whether a resumed session has traced the event before, and no crash has
// undone that.
func (c *Checker) repeated(e *trace.Event) bool {
	if e.Seq == 0 {
		return false
	}
	k, bit := seenKey{e.Session, e.Seq / 64}, uint64(1)<<(e.Seq%64)
	before := c.seen[k]
	put(c, c.seen, k, before|bit)
	return before&bit != 0
}
