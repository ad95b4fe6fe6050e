package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/trace"
)

// finish ends an attempt whose code has returned: it waits for the nested
// calls still out, records effects and outcome in one step (the rules end,
// tail-other and tail-self), or has it run again (the rule retry).
func (c *Component) finish(try *Attempt, res Result, panicked bool) *entry {
	e := try.e
	try.awaitActions()
	if failed, late := try.timedOut(); late {
		res, panicked = failed, true
	}
	rests := try.resting()
	if rests {
		res, panicked = Result{}, true
	}
	cancel, err := try.join()
	res = try.afterCancel(res)
	switch fault := try.fault(res.Failure); {
	case err != nil:
		try.close(errFenced)
		if c.trace != nil {
			try.traceKind(trace.Gone)
		}
		return c.abandon(e)
	case cancel != nil:
		return c.record(try, cancel, true, panicked || try.ahead(res.Failure))
	case fault != nil:
		return c.park(try, fault)
	case rests:
		return c.recordRest(try)
	case res.Retry != nil:
		if try.confirm() != nil {
			return c.undone(try)
		}
		try.noteProgress()
		return c.again(try, res.Retry)
	case res.Failure != nil:
		return c.record(try, &engine.Outcome{Failure: res.Failure}, true, panicked || try.ahead(res.Failure))
	case res.Tail != nil:
		tail, err := try.tail(res.Tail)
		if err != nil {
			return c.recordError(try, failureOf(err), try.ahead(nil))
		}
		return c.record(try, &engine.Outcome{Tail: tail}, false, false)
	}
	return c.record(try, &engine.Outcome{Value: res.Value}, false, false)
}

// record records the outcome. With discard its writes, tells and reminders are
// not; spoiled says that the instance in memory cannot be trusted any more.
func (c *Component) record(try *Attempt, o *engine.Outcome, discard, spoiled bool) *entry {
	if !discard {
		if f := try.collect(o); f != nil {
			return c.recordError(try, f, spoiled || try.ahead(nil))
		}
	}
	if f := try.withDoubtedKeys(c.shortened(o.Failure)); f != o.Failure {
		o = &engine.Outcome{Failure: f}
	}
	if discard {
		try.noteProgress() // an operator may resume it
		try.eff = engine.Effects{}
		try.discard()
	}
	try.eff.Began = try.began
	if c.poster != nil {
		if next, over := c.post(try, o, discard, spoiled); over {
			return next
		}
	}
	return c.conclude(try, o, discard, spoiled)
}

// conclude records an outcome and its effects, and waits for that.
func (c *Component) conclude(try *Attempt, o *engine.Outcome, discard, spoiled bool) *entry {
	_, err := c.session.Finish(try.attempt(), &try.eff, o)
	if errors.Is(err, engine.ErrUnavailable) {
		err = c.insist(func() error {
			_, err := c.session.Finish(try.attempt(), &try.eff, o)
			return err
		})
	}
	switch { // about the engine's own limit: nothing was recorded
	case !errors.Is(err, engine.ErrTooLarge):
	case !discard:
		return c.recordError(try, try.tooLarge(err), spoiled || try.ahead(nil))
	case o.Failure != nil && o.Failure.Size() > 2*briefFailure:
		return c.conclude(try, &engine.Outcome{Failure: o.Failure.Shortened(briefFailure)}, true, spoiled)
	default: // by its undos
		return c.unable(try.e, try.tooLarge(err))
	}
	try.close(errEnded)
	switch {
	case err != nil:
		// The attempt does not count: fenced, or ended by an operator.
		try.discard()
		spoiled = true
		if c.trace != nil {
			try.traceKind(trace.Gone)
		}
	case try.inst != nil && !discard:
		try.inst.Recorded()
	}
	if try.inst != nil && try.e.under == nil {
		try.inst.Settle()
	}
	return c.leave(try.e, spoiled)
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

// again has the step run again later. The lock is kept, but for a type that
// lets others pass.
func (c *Component) again(try *Attempt, r *Retry) *entry {
	e := try.e
	try.endPreviews(engine.ResetRetry)
	try.discard()
	try.close(errEnded)
	if c.trace != nil {
		try.traceAgain()
	}
	e.retries++
	after := r.After
	if after < 0 {
		after = c.retryBackoff(int(e.retries))
	}
	c.mu.Lock()
	c.backoff(e, after) // before an operator can end it
	c.mu.Unlock()
	c.tellRetry(try, r.Cause, time.Now().Add(after))
	c.mu.Lock()
	e.begun, e.rested, e.asked = false, false, r.asked()
	e.giveUpErrors()
	e.inv.Store(nil)
	e.actor.stale.Store(true)
	e.actor.box.yield(e)
	c.drop(e.actor)
	e.postponing = e.actor.typ.PassWhileRetrying && !try.req.InPlace
	postpone := e.postponing
	next := c.take(e.actor)
	c.refuseIfUnwanted(e)
	c.checkDrained()
	c.mu.Unlock()
	if postpone {
		c.postpone(try)
	}
	return next
}

// tellRetry tells operators why an attempt has failed, and when the next one is due.
func (c *Component) tellRetry(try *Attempt, err error, next time.Time) {
	cause := engine.Fail("", "the method asks for another attempt")
	if err != nil {
		cause = failureOf(err).Shortened(briefFailure)
	}
	level := slog.LevelWarn
	if try.n&(try.n-1) != 0 {
		level = slog.LevelDebug // attempts 1, 2, 4, 8 and so on are enough in a log
	}
	c.log.Log(context.Background(), level, "an attempt has failed, and is repeated", "actor", try.req.Actor, "method", try.req.Method,
		"invocation", try.req.ID, "attempts", try.n, "next_attempt", next, "last_error", cause.Text())
	c.session.Retry(try.attempt(), cause, next)
}

func (c *Component) postpone(try *Attempt) {
	_, err := c.session.Postpone(try.attempt())
	if err != nil {
		c.log.Warn("cannot let others pass", "invocation", try.req.ID, "error", err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	try.e.postponing = false
	switch {
	case try.e.next != nil:
	case err == nil: // the engine delivers it later, behind tells that are on disk
		c.leaveLine(try.e)
	default: // it stays
		c.refuseIfCancelled(try.e)
	}
	c.schedule(try.e.actor)
}

// retryBackoff grows from 10 ms to 10 s, with jitter.
func (c *Component) retryBackoff(n int) time.Duration {
	d := min(10*time.Millisecond<<min(n-1, 10), 10*time.Second)
	return d/2 + c.cfg.Jitter(d/2)
}

// unable parks a request that cannot be run.
func (c *Component) unable(e *entry, f *engine.Failure) *entry {
	r := e.d.Request
	f = f.Shortened(briefFailure)
	f.Actor, f.Method = r.Actor.String(), r.Method
	by := engine.Attempt{ID: r.ID, Step: r.Step, N: e.d.Attempts}
	c.mu.Lock()
	e.parking = true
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
		e.begun = false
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
	e.begun = false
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
		e.next.behind = false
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
