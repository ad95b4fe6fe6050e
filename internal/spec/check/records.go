package check

import (
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/spec"
)

// client is the return address of every call from outside: the trace does not identify
// clients.
const client = spec.ID("client")

// recorded checks an event of a record, and applies it.
func (c *Checker) recorded(e *trace.Event) error {
	if e.At != c.newest {
		if e.At < c.newest {
			return edge("record %d follows record %d", e.At, c.newest)
		}
		if len(c.record.undos) > 0 {
			return broken(15, "record %d sends undos, and has no error", c.newest)
		}
		c.mark(e.At)
		c.newest = e.At
		c.report.Records++
		c.record.writes, c.record.sends = 0, 0
	}
	ends := e.Kind == trace.Join || e.Kind == trace.Fail || e.Kind == trace.Leave
	if e.Session != 0 && !ends && !c.sessions[e.Session] {
		return broken(7, "a record of session %d, which has ended or never joined", e.Session)
	}
	return c.apply(e)
}

// apply applies the rule of an event of a record.
func (c *Checker) apply(e *trace.Event) error {
	id := spec.ID(e.ID)
	switch e.Kind {
	case trace.Epoch:
		if !e.Kept {
			c.loseAll()
		}
	case trace.Join:
		put(c, c.sessions, e.Session, true)
	case trace.Fail, trace.Leave:
		c.report.Failures++
		return c.lose(e.Session)
	case trace.Counted:
		return c.counted(e)
	case trace.Cancel:
		return c.canceled(id)
	case trace.Send:
		return c.send(e)
	case trace.Undo, trace.Result, trace.Ask, trace.Reply:
		return c.progress(e)
	case trace.Note:
		return c.noted(e)
	case trace.Due:
		return c.due(e)
	case trace.Write:
		return c.write(e)
	case trace.Outcome:
		return c.outcome(e)
	case trace.Overrule:
		put(c, c.decided, id, true)
		c.overruled[id] = true
		put(c, c.cleansUp, id, e.Code == "canceled")
		c.s.Wake(id)
		return c.s.Overrule(id, valueOf(e))
	case trace.Park:
		return c.park(e)
	case trace.Resume:
		return c.resume(e)
	case trace.Drop:
		return c.drop(id)
	case trace.Postpone:
		return c.postpone(e)
	case trace.Purge:
		return c.purge(e)
	case trace.Remind:
		if k := (reminder{e.Actor, e.Name}); e.Removed {
			take(c, c.reminders, k)
		} else {
			put(c, c.reminders, k, true)
		}
	case trace.Fire:
		if !c.reminders[reminder{e.Actor, e.Name}] {
			return edge("the reminder %s of %s is due, but is not set", e.Name, e.Actor)
		}
	}
	// Begun is followed by a begin, which is checked, and again by a retry, which was
	// checked. Pause and unpause change neither F nor S.
	return nil
}

// noted applies the rules suspend and wake. Other notes change neither F nor S.
func (c *Checker) noted(e *trace.Event) error {
	if key, isSettlement := strings.CutPrefix(e.Name, "@settled "); isSettlement && e.Session == 0 {
		c.s.Correct(spec.ID(e.ID), spec.ID(key))
	}
	switch e.Op {
	case trace.OpSuspends:
		if err := c.restInsteadOfPark(e); err != nil {
			return err
		}
		return c.s.Suspend(spec.ID(e.ID))
	case trace.OpRedoes:
		put(c, c.redone, spec.ID(e.ID), true)
		put(c, c.resumed, spec.ID(e.ID), append([]outcome{}, c.resumed[spec.ID(e.ID)]...))
	case trace.OpReopens:
		return c.reopen(e)
	case trace.OpFinal:
		c.forgive(spec.ID(e.ID), e.Callee)
	case trace.OpOutlasts:
		c.reclaim(c.s.Request(spec.ID(e.ID)))
	case trace.OpWakes:
		c.s.Wake(spec.ID(e.ID))
	}
	return nil
}

// restInsteadOfPark applies the rule rest to an attempt that is live when its own record suspends its run. The attempt
// has asked to be parked, and could not know that a cancel gives the run another attempt.
func (c *Checker) restInsteadOfPark(e *trace.Event) error {
	p := c.s.Live(spec.ID(e.ID))
	if p == nil || p.N != int(e.N) {
		return nil
	}
	return c.rest(p.Attempt)
}

// send applies the rules call, call once and tell, or adds a request from outside.
func (c *Checker) send(e *trace.Event) error {
	if e.Op == trace.OpReport || e.Op == trace.OpUnused {
		return c.unused(e)
	}
	if e.Callee != "" {
		c.record.undos = append(c.record.undos, *e)
		return nil
	}
	c.record.sends++
	m := spec.Message{
		ID: spec.ID(e.ID), Once: e.Once, Unnamed: e.Op == trace.OpUnnamed, Sender: attemptOf(e.By),
		Actor: spec.Actor(e.Actor), Method: e.Method, Arg: spec.Value(e.Hash),
	}
	if e.Keyed && e.Method == workflowMethod { // the id of an ended run becomes free, by its time, by a purge or for the next run
		if last, has := c.outcomes[m.ID]; has {
			put(c, c.replaced, m.ID, replacedOutcome{last, e.At})
		}
		take(c, c.outcomes, m.ID)
		c.s.E = slices.DeleteFunc(slices.Clone(c.s.E), func(p spec.Process) bool { return p.Zombie && p.ID == m.ID }) // the new attempts have their numbers
	}
	if e.Scheduled {
		put(c, c.scheduled, m.ID, m)
		return nil
	}
	put(c, c.rests, m.ID, e.At)
	switch e.Form {
	case trace.FormNested:
		return c.call(e, m)
	case trace.FormCall:
		m.Kind, m.Return, m.Sender = spec.Call, client, spec.Attempt{}
		return c.outside(m)
	}
	if m.Sender == (spec.Attempt{}) {
		return c.outside(m)
	}
	return c.acting(m.Sender, func() error { return c.s.Tell(m.Sender, m, spec.AtOnce) })
}

// replacedOutcome is the outcome of a run whose id a later run has taken at a position. An answer from an earlier record may still be on its way.
type replacedOutcome struct {
	outcome
	at uint64
}

// workflowMethod is engine.WorkflowMethod.
const workflowMethod = "@workflow"

// outside adds a request of a client or a reminder, or a detached one.
func (c *Checker) outside(m spec.Message) error {
	if _, ended := c.outcomes[m.ID]; ended || c.s.Request(m.ID) != nil {
		return broken(2, "a request is recorded with the id %s, which is in use", m.ID)
	}
	return c.s.Send(m)
}

// call applies the rule call or call once.
func (c *Checker) call(e *trace.Event, m spec.Message) error {
	m.Kind, m.Return = spec.Nested, spec.ID(e.Caller)
	if m.Sender == (spec.Attempt{}) { // replayed
		if p := c.s.Live(m.Return); p != nil {
			m.Sender = p.Attempt
		}
	}
	put(c, c.caller, m.ID, m.Return)
	return c.acting(m.Sender, func() error {
		if m.Once {
			return c.s.CallOnce(m.Sender, m)
		}
		return c.s.Call(m.Sender, m)
	})
}

// acting applies a rule for an attempt of which another goroutine may wait: the
// dispatcher allows the other goroutines of a method to send requests meanwhile.
func (c *Checker) acting(a spec.Attempt, rule func() error) error {
	p := c.s.Process(a)
	if p == nil || !p.Waiting() {
		return rule()
	}
	waits := p.Waits
	p.Waits = nil
	err := rule()
	if p = c.s.Process(a); p != nil {
		p.Waits = waits
	}
	return err
}

// due adds a scheduled tell to F.
func (c *Checker) due(e *trace.Event) error {
	m, there := c.scheduled[spec.ID(e.ID)]
	if !there {
		return edge("%s is due, but was not scheduled", e.ID)
	}
	take(c, c.scheduled, m.ID)
	put(c, c.rests, m.ID, e.At)
	m.Sender = spec.Attempt{}
	return c.outside(m)
}

// write applies the writes of an attempt or of an operator.
func (c *Checker) write(e *trace.Event) error {
	c.record.writes++
	if by := attemptOf(e.By); by != (spec.Attempt{}) && !e.Replayed {
		p := c.s.Process(by)
		switch {
		case p == nil || p.Zombie:
			return broken(7, "writes of attempt %s, which is not running", e.By)
		case string(p.Actor) != e.Actor:
			return broken(9, "attempt %s runs on %s, but writes to %s", e.By, p.Actor, e.Actor)
		}
	}
	c.undoes(c.fields.of(e.Actor).write(e.At, e.Fields))
	return nil
}

// counted sets the number of attempts of a request after a failure. The next attempt
// waits for the commit of this record.
func (c *Checker) counted(e *trace.Event) error {
	id := spec.ID(e.ID)
	q := c.s.Request(id)
	switch {
	case q == nil:
		return edge("attempts of %s are counted, which is not in the flow", id)
	case c.s.Live(id) != nil:
		return broken(7, "attempts of %s are counted as lost, but one is running", id)
	case !q.InPlace && !slices.Contains(c.s.Held(q.Actor), id):
		return edge("attempts of %s are counted, which is not in its actor's chain", id)
	}
	q.Attempts = max(q.Attempts, int(e.N))
	put(c, c.rests, id, e.At)
	return nil
}

// canceled applies the rule cancel.
func (c *Checker) canceled(id spec.ID) error {
	if err := c.s.Cancel(id); err != nil {
		return err
	}
	take(c, c.rests, id)
	take(c, c.caller, id)
	return nil
}

// postpone applies the rule postpone, for a retry that lets other requests pass.
func (c *Checker) postpone(e *trace.Event) error {
	id := spec.ID(e.ID)
	a, asked := c.retried[id]
	if !asked {
		return edge("%s is moved to the end of the flow, but no attempt of it has asked for another", id)
	}
	delete(c.retried, id)
	if err := c.s.Postpone(a); err != nil {
		return err
	}
	put(c, c.rests, id, e.At)
	return nil
}

// retries applies the rule retry to an attempt that has asked for another one, once it
// is clear that it is not postponed.
func (c *Checker) retries(id spec.ID) error {
	a, asked := c.retried[id]
	if !asked {
		return nil
	}
	delete(c.retried, id)
	return c.s.Retry(a)
}

// park applies the rule park. If an attempt could not read its state, it has begun
// before.
func (c *Checker) park(e *trace.Event) error {
	id := spec.ID(e.ID)
	if err := c.retries(id); err != nil {
		return err
	}
	if p := c.s.Live(id); p != nil && !p.Waiting() {
		if err := c.s.Retry(p.Attempt); err != nil {
			return err
		}
	}
	if e.Op == trace.OpHeld {
		return c.hold(id)
	}
	if q := c.s.Request(id); q != nil && q.Decided && e.Method == workflowMethod {
		if err := c.s.Withdraw(id); err != nil {
			return err
		}
		take(c, c.decided, id)
		take(c, c.overruled, id)
	}
	if err := c.s.Park(id, valueOf(e)); err != nil {
		return err
	}
	c.forgetResponses(id)
	c.forgive(c.caller[id], e.ID)
	c.ended(id, valueOf(e))
	return nil
}

// forgetResponses drops those of the calls whose wait the code of a parked invocation has abandoned.
func (c *Checker) forgetResponses(id spec.ID) {
	for _, m := range slices.Clone(c.s.F) {
		if m.Response && m.Return == id {
			_ = c.s.Forget(m.ID) // no attempt is left to read it
		}
	}
}

// hold notes a held method. Its request stays in F, so the rules let nothing else begin on its actor, and let its caller not end.
func (c *Checker) hold(id spec.ID) error {
	if c.s.Request(id) == nil {
		return edge("%s is held, but is not in the flow", id)
	}
	c.forgetResponses(id)
	put(c, c.held, id, true)
	return nil
}

// resume applies an operator's resume of a parked invocation or a failed tell.
func (c *Checker) resume(e *trace.Event) error {
	id := spec.ID(e.ID)
	if c.held[id] {
		put(c, c.held, id, false)
		put(c, c.rests, id, e.At)
		c.reclaim(c.s.Request(id))
		return nil
	}
	put(c, c.resumed, id, append(slices.Clip(c.resumed[id]), c.outcomes[id]))
	take(c, c.outcomes, id)
	take(c, c.reopenable, id)
	put(c, c.rests, id, e.At)
	if err := c.s.Resume(id); err != nil {
		return err
	}
	if c.reclaim(c.s.Request(id)); e.Kind != trace.Resume || e.Caller == "" {
		return nil
	}
	put(c, c.caller, id, spec.ID(e.Caller))
	return c.s.Rejoin(id, spec.ID(e.Caller))
}

// drop deletes a scheduled, failed or parked invocation.
func (c *Checker) drop(id spec.ID) error {
	if _, scheduled := c.scheduled[id]; scheduled {
		take(c, c.scheduled, id)
		return nil
	}
	return c.s.Skip(id)
}

// purge deletes an actor. No request may be left that would create it again.
func (c *Checker) purge(e *trace.Event) error {
	c.undoes(c.fields.of(e.Actor).clear(e.At))
	for k := range c.reminders {
		if k.actor == e.Actor {
			take(c, c.reminders, k)
		}
	}
	for _, list := range [][]spec.Message{c.s.F, c.s.Parked, slices.Collect(maps.Values(c.scheduled))} {
		for _, m := range list {
			if string(m.Actor) == e.Actor && !m.Void {
				return edge("%s is purged, but its invocation %s is left", e.Actor, m.ID)
			}
		}
	}
	return nil
}

func attemptOf(a trace.Attempt) spec.Attempt {
	return spec.Attempt{ID: spec.ID(a.ID), Step: int(a.Step), N: int(a.N)}
}
