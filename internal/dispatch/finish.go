package dispatch

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/trace"
)

// ending is how the code of an attempt has ended.
type ending struct {
	Result
	how how
}

// how says whether the result of an ending is that of the method.
type how uint8

const (
	returned how = iota
	broke        // the method has panicked or ended its goroutine, or the instance could not be made
	timedOut     // the result is that of the policy's Timeout
	rests        // the attempt has ended in order to rest, and has no result
)

// verdict is the outcome with which a step is about to end.
type verdict struct {
	*engine.Outcome
	// discards is true if the writes, tells and reminders of the attempt do not count.
	discards bool
	// spoils is true if the instance in memory cannot be trusted any more.
	spoils bool
}

// finish ends an attempt whose code has returned: it waits for the nested
// calls still out, records effects and outcome in one step (the rules end,
// tail-other and tail-self), or has it run again (the rule retry).
func (c *Component) finish(try *Attempt, end ending) *entry {
	try.awaitActions()
	if res, late := try.stopTimeout(); late {
		end = ending{Result: res, how: timedOut}
	}
	if try.resting() {
		end = ending{how: rests}
	}
	overruling, err := try.join()
	res := try.afterCancel(end)
	spoils := end.how != returned || try.ahead(res.Failure)
	switch fault := try.fault(res.Failure); {
	case err != nil:
		try.close(errFenced)
		if c.trace != nil {
			try.traceKind(trace.Gone)
		}
		return c.abandon(try.e)
	case overruling != nil:
		return c.record(try, verdict{Outcome: overruling, discards: true, spoils: spoils})
	case fault != nil:
		return c.park(try, fault)
	case end.how == rests:
		return c.recordRest(try)
	case res.Retry != nil:
		if try.confirm() != nil {
			return c.undone(try)
		}
		try.noteProgress()
		return c.again(try, res.Retry)
	case res.Failure != nil:
		return c.record(try, verdict{Outcome: &engine.Outcome{Failure: res.Failure}, discards: true, spoils: spoils})
	case res.Tail != nil:
		tail, err := try.tail(res.Tail)
		if err != nil {
			return c.recordError(try, failureOf(err), try.ahead(nil))
		}
		return c.record(try, verdict{Outcome: &engine.Outcome{Tail: tail}})
	}
	return c.record(try, verdict{Outcome: &engine.Outcome{Value: res.Value}})
}

// record records the outcome of a step.
func (c *Component) record(try *Attempt, v verdict) *entry {
	if !v.discards {
		if f := try.collect(v.Outcome); f != nil {
			return c.recordError(try, f, try.ahead(nil))
		}
	}
	if f := try.withReleasedKeys(c.shortened(v.Failure)); f != v.Failure {
		v.Outcome = &engine.Outcome{Failure: f}
	}
	if v.discards || try.leavesDoubt(v.Outcome) {
		try.noteProgress()
	}
	if v.discards {
		try.eff = engine.Effects{}
		try.discard()
	}
	try.eff.Began = try.began
	if try.n > 1 {
		c.mu.Lock()
		try.eff.Unreached = try.e.history.unreached()
		c.mu.Unlock()
	}
	if c.poster != nil {
		if next, over := c.post(try, v); over {
			return next
		}
	}
	return c.conclude(try, v)
}

// leavesDoubt reports whether a step that succeeds has an action without an answer, of which its later steps or its
// caller have to know.
func (try *Attempt) leavesDoubt(o *engine.Outcome) bool {
	if o.Tail == nil && !try.req.Nested() {
		return false
	}
	_, open := try.unrecorded()
	return len(open) > 0
}

// conclude records an outcome and its effects, and waits for that.
func (c *Component) conclude(try *Attempt, v verdict) *entry {
	o := v.Outcome
	_, err := c.session.Finish(try.attempt(), &try.eff, o)
	if errors.Is(err, engine.ErrUnavailable) {
		err = c.insist(func() error {
			_, err := c.session.Finish(try.attempt(), &try.eff, o)
			return err
		})
	}
	switch { // about the engine's own limit: nothing was recorded
	case !errors.Is(err, engine.ErrTooLarge):
	case !v.discards:
		return c.recordError(try, try.tooLarge(err), v.spoils || try.ahead(nil))
	case o.Failure != nil && o.Failure.Size() > 2*briefFailure:
		v.Outcome = &engine.Outcome{Failure: o.Failure.Shortened(briefFailure)}
		return c.conclude(try, v)
	default: // by its undos
		return c.unable(try.e, try.tooLarge(err))
	}
	try.close(errEnded)
	switch {
	case err != nil:
		// The attempt does not count: fenced, or ended by an operator.
		try.discard()
		v.spoils = true
		if c.trace != nil {
			try.traceKind(trace.Gone)
		}
	case try.inst != nil && !v.discards:
		try.inst.Recorded()
	}
	if try.inst != nil && try.e.under == nil {
		try.inst.Settle()
	}
	return c.leave(try.e, v.spoils)
}

// ahead reports whether an object in another process may hold unrecorded state, which
// Discard cannot undo: its method succeeded, or returned an unreadable result (f). Such an
// object is dropped, and the next one loads the recorded state.
func (try *Attempt) ahead(f *engine.Failure) bool {
	if _, elsewhere := try.inst.(Leaver); !elsewhere {
		return false
	}
	return f == nil || f.Kind == engine.FailurePawl &&
		(f.Code == string(engine.ErrTooLarge) || f.Code == string(engine.ErrBadPayload))
}

// collect gathers the effects of the step, and checks their size.
func (try *Attempt) collect(o *engine.Outcome) *engine.Failure {
	writes, err := try.inst.Writes(try.eff.Writes[:0])
	if err != nil {
		return failureOf(err)
	}
	try.mu.Lock()
	defer try.mu.Unlock()
	try.eff = engine.Effects{Writes: writes, Reminders: try.mu.rems, Requests: try.mu.held, Stops: try.mu.stops}
	if f := try.collectExtras(); f != nil {
		return f
	}
	return try.checkSize(o)
}

func (try *Attempt) checkSize(o *engine.Outcome) *engine.Failure {
	cfg := &try.c.cfg
	value, what := len(o.Value), "the result"
	if o.Tail != nil {
		value, what = len(o.Tail.Payload), "the argument of the tail call"
	}
	if err := engine.CheckSize(what, value, cfg.PayloadLimit); err != nil {
		return try.tooLarge(err)
	}
	total := value
	for _, w := range try.eff.Writes {
		if len(w.Value) > cfg.PayloadLimit {
			return try.tooLarge(engine.CheckSize(fmt.Sprintf("state %q", w.Cell), len(w.Value), cfg.PayloadLimit))
		}
		total += len(w.Cell) + len(w.Entry) + len(w.Value)
	}
	for _, r := range try.eff.Requests {
		total += len(r.Payload)
	}
	for i := range try.eff.Offers {
		total += len(try.eff.Offers[i].Value)
	}
	for i := range try.eff.Reminders {
		total += len(try.eff.Reminders[i].Payload)
	}
	if err := engine.CheckSize("the outcome, with its writes and tells,", total, cfg.OutcomeLimit); err != nil {
		return try.tooLarge(err)
	}
	return nil
}

func (try *Attempt) tooLarge(err error) *engine.Failure {
	f := engine.Fail(engine.ErrTooLarge, cmp.Or(errors.Unwrap(err), err).Error())
	f.Invocation, f.Actor, f.Method = try.req.ID.String(), try.req.Actor.String(), try.req.Method
	return f
}

func (try *Attempt) discard() {
	if try.inst != nil {
		try.inst.Discard()
	}
}

// unable parks a request that cannot be run.
func (c *Component) unable(e *entry, f *engine.Failure) *entry {
	r := e.d.Request
	f = f.Shortened(briefFailure)
	f.Actor, f.Method = r.Actor.String(), r.Method
	by := engine.Attempt{ID: r.ID, Step: r.Step, N: e.d.Attempts}
	c.mu.Lock()
	e.phase = parking
	c.mu.Unlock()
	c.log.Error("invocation is parked", "actor", r.Actor, "method", r.Method, "invocation", r.ID, "cause", f.Message)
	err := c.insist(func() error {
		_, err := c.session.Park(by, f)
		return err
	})
	if err != nil && errors.Is(err, engine.ErrUnavailable) {
		return c.abandon(e)
	}
	if try := e.inv.Load(); try != nil {
		try.close(errEnded)
	}
	return c.leave(e, true)
}

// refuse ends a claimed entry with the outcome that an operator, or the
// engine, has given it.
func (c *Component) refuse(e *entry) *entry {
	c.withdraw(e)
	r := e.d.Request
	err := c.insist(func() error {
		_, err := c.session.Finish(engine.Attempt{ID: r.ID, Step: r.Step, N: e.d.Attempts}, &engine.Effects{}, e.cancel.Load())
		return err
	})
	if errors.Is(err, engine.ErrUnavailable) {
		return c.abandon(e)
	}
	return c.leave(e, false)
}

// abandon gives up an entry that does not count here any more. When the
// component has ended it stays in the line: others will go on with it.
func (c *Component) abandon(e *entry) *entry {
	c.mu.Lock()
	try, stopped := e.inv.Load(), c.mu.stopped
	if stopped {
		e.phase = waiting
		c.rest()
	}
	c.mu.Unlock()
	if try != nil {
		try.close(errFenced)
	}
	if stopped {
		return nil
	}
	return c.leave(e, true)
}

// leave takes an entry whose step has ended out of the line, or puts the step
// it called in its place, and gives the turn on.
func (c *Component) leave(e *entry, spoiled bool) *entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	a := e.actor
	e.phase = waiting
	e.inv.Store(nil)
	c.undelay(e)
	if spoiled {
		a.stale.Store(true)
	}
	if a.box == nil {
		c.endExtra(a)
		c.rest()
		return nil
	}
	if e.next != nil {
		a.box.yield(e)
		a.box.line.Replace(e, e.next)
		e.next.phase = waiting
		c.refuseIfCancelled(e.next)
		c.drop(a)
		c.checkDrained()
	} else {
		c.leaveLine(e)
	}
	return c.take(a)
}

// take passes the turn: to an attempt that goes on, to a caller that runs the entry itself,
// or to this goroutine, by returning the entry. mu is held; the goroutine counted as
// running.
func (c *Component) take(a *actor) *entry {
	if a.misplaced && !a.box.busy() {
		c.wg.Go(func() { c.vacate(a) })
	}
	extra := c.endExtra(a)
	e, resumed := c.next(a)
	switch {
	case e == nil:
	case resumed:
		e.wake <- struct{}{}
	case extra:
		c.start(e)
	case c.handOver(e):
	default:
		return e
	}
	c.rest()
	return nil
}
