package check

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/spec"
)

// attempt checks an event of an attempt. The actions of a zombie have no effect and are
// not modelled: only its records would be a violation.
func (c *Checker) attempt(e *trace.Event) error {
	a := attemptOf(e.Attempt)
	switch e.Kind {
	case trace.Begin:
		return c.begin(e)
	case trace.Read:
		return c.reads(e, false)
	case trace.Load:
		return c.reads(e, true)
	case trace.Gone:
		if p := c.s.Process(a); p != nil && p.Zombie {
			take(c, c.of, a)
			return c.s.Gone(a)
		}
		return nil
	}
	p := c.s.Process(a)
	if !c.sessions[e.Session] || p == nil || p.Zombie {
		return nil
	}
	switch e.Kind {
	case trace.Wait:
		return c.wait(a, spec.ID(e.Callee))
	case trace.Return:
		return c.returned(a, spec.ID(e.Callee), valueOf(e))
	case trace.GoOn:
		if err := c.s.GoOn(a); err != nil {
			return err
		}
		return c.collect(a)
	case trace.Rest:
		return c.rest(a)
	case trace.Retry:
		c.retried[a.ID] = a
		return c.collect(a) // reads the responses of calls that the code has not waited for
	}
	return nil
}

// rest applies the rule rest, after reading the responses of calls that the code has not waited for.
func (c *Checker) rest(a spec.Attempt) error {
	if err := c.collect(a); err != nil {
		return err
	}
	return c.s.Rest(a)
}

// begin applies the rule begin, and checks the conditions of the edges.
func (c *Checker) begin(e *trace.Event) error {
	if !c.sessions[e.Session] {
		return nil
	}
	a := attemptOf(e.Attempt)
	if err := c.retries(a.ID); err != nil {
		return err
	}
	if q := c.s.Request(a.ID); q != nil {
		if rests := c.dependsOn(q, e.AtOnce); !c.counts(rests) {
			return edge("attempt %s begins, but depends on record %d, which is not committed", e.Attempt, rests)
		}
	}
	if c.held[a.ID] {
		return edge("attempt %s begins, but its method is held", e.Attempt)
	}
	if len(e.Fields) > 0 {
		return broken(10, "attempt %s begins on an instance with %d unrecorded writes", e.Attempt, len(e.Fields))
	}
	if d := c.descendant(a.ID); d != "" {
		return broken(4, "attempt %s begins, but %s, called by an earlier attempt of it or of a callee, has not ended", e.Attempt, d)
	}
	if err := c.beginsElsewhere(e, a); err != nil || c.s.Process(a) == nil {
		return err
	}
	c.of[a] = e.Session
	c.report.Attempts++
	return nil
}

// beginsElsewhere applies the rule begin for a worker that may be in another
// process. There an attempt may begin before the process learns that an operator has
// ended the invocation: then the attempt is a zombie, or has the operator's outcome.
func (c *Checker) beginsElsewhere(e *trace.Event, a spec.Attempt) error {
	q := c.s.Request(a.ID)
	switch {
	case q != nil && q.Method == workflowMethod && c.cleansUp[a.ID]:
		q.Rested = true
	case !e.Elsewhere:
	case q == nil && c.decided[a.ID]:
		return nil
	case q != nil && q.Decided:
		q.Decided = false
		defer func() { q.Decided = true }()
	}
	return c.s.Begin(a)
}

// descendant returns a request in F, or a running attempt, that has i in its birth
// chain.
func (c *Checker) descendant(i spec.ID) spec.ID {
	born := func(x spec.ID) bool {
		for x = c.caller[x]; x != ""; x = c.caller[x] {
			if x == i {
				return true
			}
		}
		return false
	}
	for at := range c.s.F {
		if m := &c.s.F[at]; !m.Response && m.Kind == spec.Nested && born(m.ID) {
			return m.ID
		}
	}
	for at := range c.s.E {
		if p := &c.s.E[at]; !p.Zombie && born(p.ID) {
			return p.ID
		}
	}
	return ""
}

// reads checks property 10 for the recorded state.
func (c *Checker) reads(e *trace.Event, whole bool) error {
	p := c.s.Process(attemptOf(e.Attempt))
	if e.Op != "read" && (!c.sessions[e.Session] || p == nil || p.Zombie) {
		return nil
	}
	if err := c.fields.holds(e.Actor, e.At, e.Fields, whole); err != nil {
		return broken(10, "attempt %s reads state that is not recorded: %v", e.Attempt, err)
	}
	return nil
}

// wait applies the rule wait: an attempt gives up its turn, for one outcome, or at its
// end for all its calls.
func (c *Checker) wait(a spec.Attempt, callee spec.ID) error {
	if callee == "" && len(c.s.Process(a).Calls) > 0 { // else it waits for a run that it has joined
		return c.s.Wait(a, c.s.Process(a).Calls...)
	}
	if err := c.joins(a, callee); err != nil {
		return err
	}
	if p := c.s.Process(a); !slices.Contains(p.Calls, callee) {
		p.Waits = []spec.ID{callee} // of a detached call, which is not nested
		return nil
	}
	return c.s.Wait(a, callee)
}

// joins applies the rule call once if it makes no request: the attempt joins the call
// of an earlier one, running or ended. The trace shows this when the attempt asks for
// the outcome.
func (c *Checker) joins(a spec.Attempt, callee spec.ID) error {
	if slices.Contains(c.s.Process(a).Calls, callee) {
		return nil
	}
	if q := c.s.Request(callee); q != nil && q.Kind == spec.Tell && c.resumed[callee] != nil {
		return nil // the call was parked and is resumed as a tell, so its caller only reads the earlier answer
	}
	for _, list := range [][]spec.Message{c.s.F, c.s.Kept} {
		for _, m := range list {
			if m.ID == callee && m.Once && m.Return == a.ID {
				m.Sender, m.Kind, m.Response = a, spec.Nested, false
				return c.s.CallOnce(a, m)
			}
		}
	}
	return nil
}

// returned applies the rule return. Without a wait before it, the outcome was already
// there and the attempt kept its turn.
func (c *Checker) returned(a spec.Attempt, callee spec.ID, v spec.Value) error {
	if o, known := c.outcomes[callee]; known && o.value != v && !slices.Contains(c.resumed[callee], outcome{v}) { // the caller keeps "parked"
		return broken(2, "attempt %v continues with the outcome %s of %s, but it is %s", a, v, callee, o.value)
	}
	if err := c.joins(a, callee); err != nil {
		return err
	}
	p := c.s.Process(a)
	switch {
	case !slices.Contains(p.Calls, callee) && !p.Waiting():
		return nil // of a detached call
	case !slices.Contains(p.Calls, callee):
		return c.s.GoOn(a)
	case !slices.Contains(p.Waits, callee):
		if err := c.s.Wait(a, callee); err != nil {
			return err
		}
	}
	return c.s.Return(a, callee)
}
