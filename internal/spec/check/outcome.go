package check

import (
	"slices"

	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/spec"
)

// refusals are the codes of errors with which the engine or the dispatcher ends
// requests that cannot run. The request must be at step 1 and must not have begun.
var refusals = []string{"deadlock", "no_host", "no_method", "overloaded", "too_deep", "key_reused"}

// outcome applies the rules end, tail-other and tail-self, and ends by operators or
// refusals.
func (c *Checker) outcome(e *trace.Event) error {
	id := spec.ID(e.ID)
	if err := c.retries(id); err != nil {
		return err
	}
	if e.End == trace.EndError && !e.Operator && e.Op != trace.OpAccepted && c.record.writes+c.record.sends > 0 {
		return broken(9, "an error is recorded with %d writes and %d requests", c.record.writes, c.record.sends)
	}
	unsent := c.unsent(e)
	if err := c.settle(e); err != nil {
		return err
	}
	if e.End == trace.EndTail {
		return c.tail(e)
	}
	c.s.Wake(id) // an operator may end a suspended run
	v, q := valueOf(e), c.s.Request(id)
	var was spec.Message
	if q != nil {
		was = *q
		if q.Decided && q.Verdict != v {
			return broken(2, "the outcome is %s, but an operator has set it to %s", v, q.Verdict)
		}
	}
	if (e.End == trace.EndError || e.End == trace.EndValue && was.Method == runMethod) && !e.Forced {
		c.noteEnded(id, unsent)
	}
	var kept []spec.Message
	if e.Kept {
		kept = slices.DeleteFunc(slices.Clone(c.s.Kept), func(m spec.Message) bool { return m.Return != id })
	}
	if err := c.end(e, v); err != nil {
		return err
	}
	if e.Operator {
		put(c, c.decided, id, true)
	}
	if e.Kept { // like a parked invocation: an operator may resume it
		was.Kind, was.Return, was.Sender, was.InPlace = spec.Tell, "", spec.Attempt{}, false
		c.s.Parked, c.s.Kept = append(slices.Clip(c.s.Parked), was), append(c.s.Kept, kept...)
	}
	c.ended(id, v)
	return nil
}

// tail applies a tail call by the running attempt.
func (c *Checker) tail(e *trace.Event) error {
	a, err := c.ender(e)
	if err != nil {
		return err
	}
	put(c, c.rests, a.ID, e.At)
	if e.Callee != "" {
		return c.s.OnAnswer(a, spec.ID(e.Callee), e.ToMethod)
	}
	if e.InPlace {
		if e.To != e.Actor {
			return edge("a tail call from %s to %s is recorded as in place", e.Actor, e.To)
		}
		return c.s.TailSelf(a, e.ToMethod, spec.Value(e.Hash))
	}
	return c.s.TailOther(a, spec.Actor(e.To), e.ToMethod, spec.Value(e.Hash), true)
}

// end applies the rule by which an invocation gets its final outcome v.
func (c *Checker) end(e *trace.Event, v spec.Value) error {
	id := spec.ID(e.ID)
	switch {
	case c.s.Live(id) == nil: // also with force: the request was claimed, and its code had not begun
		return c.endIdle(e, v)
	case e.Forced:
		err := c.s.Force(id, v)
		c.forget() // responses that it had not read
		return err
	}
	a, err := c.ender(e)
	if err != nil {
		return err
	}
	return c.s.End(a, v, e.End == trace.EndError)
}

// ender returns the attempt that ends its step, after reading the responses of its
// calls: the dispatcher has them even if the code does not use them.
func (c *Checker) ender(e *trace.Event) (spec.Attempt, error) {
	a := attemptOf(e.Attempt)
	if a.N == 0 { // the journal does not contain the attempt
		if p := c.s.Live(a.ID); p != nil {
			a = p.Attempt
		}
	}
	if p := c.s.Process(a); p != nil && !p.Zombie {
		if err := c.collect(a); err != nil {
			return a, err
		}
	}
	return a, nil
}

// collect reads the responses for which the code has not waited.
func (c *Checker) collect(a spec.Attempt) error {
	for _, i := range slices.Clone(c.s.Process(a).Calls) {
		if c.s.Response(i) == nil {
			continue
		}
		if err := c.s.Wait(a, i); err != nil {
			return err
		}
		if err := c.s.Return(a, i); err != nil {
			return err
		}
	}
	return nil
}

// endIdle ends an invocation that does not run: with an operator's outcome, or with the
// error of a request that cannot run.
func (c *Checker) endIdle(e *trace.Event, v spec.Value) error {
	id := spec.ID(e.ID)
	q := c.s.Request(id)
	_, scheduled := c.scheduled[id]
	switch {
	case scheduled:
		take(c, c.scheduled, id)
		return nil
	case e.Code == "deadlock" && c.reopened[id]: // a renewed child would wait for the place of its ancestor
		return c.s.Answer(id, v)
	case e.End == trace.EndError && slices.Contains(refusals, e.Code):
		return c.s.Refuse(id, v)
	case e.Operator || e.Op == trace.OpStopped && e.Code == "canceled" || q != nil && q.Decided:
		return c.s.Answer(id, v)
	case e.Code == "canceled" && c.belowDecided(id):
		return c.s.Refuse(id, v) // an operator's cancel also ends descendants that have never begun
	case e.Code == "canceled":
		return c.s.Cancel(id)
	}
	return edge("an outcome of %s, which has no running attempt", id)
}

// belowDecided reports whether an operator has set the outcome of a caller in the chain
// above id.
func (c *Checker) belowDecided(id spec.ID) bool {
	for id = c.caller[id]; id != ""; id = c.caller[id] {
		if c.decided[id] || c.overruled[id] {
			return true
		}
	}
	return false
}

// ended records a final outcome.
func (c *Checker) ended(id spec.ID, v spec.Value) {
	c.report.Outcomes++
	if parked, was := c.outcomes[id]; was { // a parked invocation is skipped or canceled, and its caller keeps the earlier answer
		put(c, c.resumed, id, append(slices.Clip(c.resumed[id]), parked))
	}
	put(c, c.outcomes, id, outcome{v})
	take(c, c.rests, id)
	take(c, c.early, id)
	take(c, c.held, id)
	take(c, c.caller, id)
	if r := c.s.Response(id); r != nil {
		if r.Kind == spec.Call {
			_ = c.s.Release(id) // clients outside get it from outcomes
		} else {
			_ = c.s.Forget(id) // returns an error while its caller lives
		}
	}
}
