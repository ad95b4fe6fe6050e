package check

import (
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/spec"
)

// debt is an undo on record. The checker keeps them itself, since a trace says whether an
// operator's outcome is an error, and the rules do not.
type debt struct {
	of, to string
	step   int    // the step that has abandoned the action; 0 for none
	when   string // trace.OpAlways, trace.OpFinally, trace.OpDeferred, or empty if only an error sends it
}

// owe adds an undo, or replaces that of an action which is abandoned. For before see trace.AdoptedLast.
func (c *Checker) owe(owner spec.ID, d debt, before string) {
	debts := slices.Clone(c.debts[owner])
	if at := slices.IndexFunc(debts, func(x debt) bool { return x.of == d.of }); at >= 0 && (d.when == trace.OpAlways || before != "") {
		debts[at] = d
	} else if at := slices.IndexFunc(debts, func(x debt) bool { return x.of == before }); at >= 0 {
		debts = slices.Insert(debts, at, d)
	} else {
		debts = append(debts, d)
	}
	put(c, c.debts, owner, debts)
}

// reclaim applies a resume to the undos of the actions that the present step has abandoned: only an error sends them.
func (c *Checker) reclaim(q *spec.Message) {
	debts := slices.Clone(c.debts[q.ID])
	for i := range debts {
		if debts[i].step == q.Step {
			debts[i].when, debts[i].step = "", 0
			put(c, c.debts, q.ID, debts)
		}
	}
}

// owed returns the undos that an outcome must send, the last one first.
func (c *Checker) owed(e *trace.Event) []debt {
	var deferred, others []debt
	for _, d := range c.debts[spec.ID(e.ID)] {
		switch {
		case e.End == trace.EndTail && (d.when != trace.OpFinally || e.ToMethod != workflowMethod):
		case d.when == trace.OpDeferred:
			deferred = append(deferred, debt{of: d.of, to: d.to})
		case d.when == trace.OpAlways || d.when == trace.OpFinally || e.End == trace.EndError:
			others = append(others, debt{of: d.of, to: d.to})
		}
	}
	return append(deferred, others...)
}

// progress applies the rules undo, result, ask and reply.
func (c *Checker) progress(e *trace.Event) error {
	a, i, failed := attemptOf(e.Attempt), spec.ID(e.Callee), e.End == trace.EndError
	if p := c.s.Live(a.ID); p != nil && a.N == 0 { // replayed
		a = p.Attempt
	}
	switch e.Kind {
	case trace.Undo:
		if e.Op == trace.OpUnused {
			c.forgive(a.ID, e.Callee)
			c.forgiveEnded(a.ID, e.Callee)
			return nil
		}
		d := debt{of: e.Callee, to: e.To, when: e.Op}
		if q := c.s.Request(a.ID); q != nil && e.Op == trace.OpAlways {
			d.step = q.Step
		}
		c.owe(a.ID, d, e.Name)
		return nil
	case trace.Ask:
		if c.resumed[a.ID] != nil { // a redo opens closed questions, and the end of a run takes unreceived answers away
			c.s.Kept = slices.DeleteFunc(slices.Clone(c.s.Kept), func(m spec.Message) bool { return m.ID == i })
		}
		return c.s.Ask(a, i)
	case trace.Reply:
		if q := c.s.Request(a.ID); q != nil && q.After == i {
			put(c, c.rests, a.ID, e.At)
		}
		return c.s.Reply(i, valueOf(e), failed)
	}
	if failed {
		c.forgive(a.ID, e.Callee)
	}
	if e.Session == 0 && c.maySettle(a.ID) {
		return c.s.Settle(a.ID, i, valueOf(e), failed)
	}
	if kept := c.s.Outcome(i); kept != nil && kept.Return != a.ID && (c.resumed[a.ID] != nil || c.resumed[kept.Return] != nil || c.isParked(kept.Return)) {
		return nil // a parked or resumed call made once shares the keys that are not spent with its repetition
	}
	return c.s.Result(a, i, valueOf(e), failed)
}

// maySettle reports whether an invocation is parked or held, or waits for an attempt after its resume.
func (c *Checker) maySettle(id spec.ID) bool {
	_, wasHeld := c.held[id]
	return c.isParked(id) || (wasHeld || c.resumed[id] != nil) && c.s.Live(id) == nil
}

func (c *Checker) isParked(id spec.ID) bool {
	return slices.ContainsFunc(c.s.Parked, func(m spec.Message) bool { return m.ID == id })
}

// forgive drops the undo of an action or call that has failed.
func (c *Checker) forgive(owner spec.ID, of string) {
	if debts := c.debts[owner]; debts != nil {
		put(c, c.debts, owner, slices.DeleteFunc(slices.Clone(debts), func(d debt) bool { return d.of == of }))
	}
}

// settle checks property 15 for an outcome, and sends the undos that precede it in its record.
func (c *Checker) settle(e *trace.Event) error {
	id, sends := spec.ID(e.ID), c.record.undos
	c.record.undos = nil
	var sent []debt
	for _, u := range slices.Backward(sends) {
		sent = append(sent, debt{of: u.Callee, to: u.Actor})
	}
	owed := c.owed(e)
	if c.redone[id] || c.reopened[id] { // its undos follow the order of its steps, which a trace does not show
		byID := func(a, b debt) int { return strings.Compare(a.of, b.of) }
		sent, owed = slices.SortedFunc(slices.Values(sent), byID), slices.SortedFunc(slices.Values(owed), byID)
	}
	if e.End == trace.EndError {
		c.forgive(c.caller[id], e.ID)
	}
	purged := slices.DeleteFunc(slices.Clone(owed), func(d debt) bool { return e.Operator && d.to == e.Actor })
	if !slices.Equal(sent, owed) && !slices.Equal(sent, purged) {
		return broken(15, "%s ends with the undos %v, not %v", id, sent, owed)
	}
	if e.End != trace.EndTail {
		take(c, c.debts, id)
	}
	for _, u := range sends {
		c.forgive(id, u.Callee)
		m := spec.Message{ID: spec.ID(u.ID), Undoes: spec.ID(u.Callee), Actor: spec.Actor(u.Actor), Method: u.Method, Arg: spec.Value(u.Hash)}
		if u.Scheduled {
			put(c, c.scheduled, m.ID, m)
			continue
		}
		var replaces spec.ID
		if u.InPlace {
			replaces = id
		}
		put(c, c.rests, m.ID, e.At)
		put(c, c.caller, m.ID, spec.ID(u.Caller))
		c.s.SendUndo(m, spec.ID(u.Caller), replaces)
	}
	return nil
}

// unused adds the undo of an effect that is not used, which is a tell to the rules, or its report, which is a
// failed tell. Package internal/spec/books has the rules for these.
func (c *Checker) unused(e *trace.Event) error {
	m := spec.Message{ID: spec.ID(e.ID), Actor: spec.Actor(e.Actor), Method: e.Method, Arg: spec.Value(e.Hash), Step: 1}
	if e.Op == trace.OpReport {
		m.Kind = spec.Tell
		c.s.Parked = append(slices.Clip(c.s.Parked), m)
		return nil
	}
	if e.Scheduled {
		put(c, c.scheduled, m.ID, m)
		return nil
	}
	if put(c, c.rests, m.ID, e.At); e.Form == trace.FormNested { // a method waits for it
		m.Once, m.Sender = true, attemptOf(e.By)
		return c.call(e, m)
	}
	return c.outside(m)
}
