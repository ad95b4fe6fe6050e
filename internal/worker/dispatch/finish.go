package dispatch

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/contract/trace"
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
func (c *Worker) finish(attempt *Attempt, end ending) *entry {
	attempt.run.Returned()
	attempt.run.unwatch()
	attempt.run.leaveWideRoom()
	attempt.run.awaitSaving()
	attempt.awaitActions()
	if res, late := attempt.stopTimeout(); late {
		end, attempt.hasTimedOut = ending{Result: res, how: timedOut}, true
	}
	attempt.concludeTrial()
	if attempt.run.replayBeforeEnd(end); attempt.Resting() {
		end = ending{how: rests}
	}
	if c.rehearsal != nil {
		return c.finishRehearsed(attempt, end)
	}
	if attempt.n > 1 {
		attempt.takeBackEffect()
	}
	overruling, err := attempt.join()
	if err == nil {
		end = attempt.afterCallBacks(end)
	}
	if err == nil && attempt.isMovedByDrain() {
		return c.recordRest(attempt)
	}
	attempt.run.prove()
	res := attempt.afterCancel(end)
	if again := attempt.retryOfActivation(res); again != nil {
		res = Result{Retry: again}
	}
	res.Failure = attempt.namingParkedCalls(attempt.run.explainMisfit(res.Failure))
	res.Failure = attempt.marked(res)
	attempt.run.conclude(end)
	attempt.run.survey()
	attempt.run.reportAbandoned(end)
	attempt.run.noteUnwinding(end)
	attempt.noteStandingCalls(&res)
	spoils := end.how != returned || attempt.inActivate || attempt.ahead(res.Failure)
	switch fault := cmp.Or(attempt.fault(res.Failure), attempt.run.endsEarly(end), attempt.retriesUnconfirmed(res.Retry)); {
	case err != nil:
		attempt.close(errFenced)
		if c.trace != nil {
			attempt.traceKind(trace.Gone)
		}
		return c.abandon(attempt.e)
	case fault != nil && attempt.run != nil && attempt.e.canceled() != nil && !attempt.run.endsInCleanUp():
		return c.park(attempt, fault) // the engine may end the run instead, and then reports the fault
	case overruling != nil && (end.how != rests || attempt.e.canceled() == nil): // see wakesForCancel
		return c.record(attempt, verdict{Outcome: overruling, discards: true, spoils: spoils})
	case fault != nil && attempt.run.endsInCleanUp():
		return c.record(attempt, verdict{Outcome: &engine.Outcome{Failure: canceledBy(attempt.e.canceled(), attempt.req)}, discards: true, spoils: spoils})
	case fault != nil:
		return c.park(attempt, fault)
	case end.how == rests && attempt.run != nil && attempt.run.suspendedFor != nil:
		return c.recordSuspension(attempt)
	case end.how == rests:
		return c.recordRest(attempt)
	case res.Retry != nil:
		if attempt.confirm() != nil {
			return c.undone(attempt)
		}
		attempt.noteProgress()
		attempt.forgetReads(!res.Retry.Unasked)
		attempt.noteProgress()
		return c.again(attempt, res.Retry)
	case res.Failure != nil:
		return c.endInError(attempt, res, spoils)
	}
	return c.succeed(attempt, res)
}

// succeed ends an attempt whose code has returned a value, or has made a tail call.
func (c *Worker) succeed(attempt *Attempt, res Result) *entry {
	if next, isHandled := c.endWithoutEffect(attempt); isHandled {
		return next
	}
	if res.Tail != nil {
		if why := attempt.stopBeforeTail(); why != nil {
			return c.park(attempt, why)
		}
		tail, err := attempt.tail(res.Tail)
		if err != nil {
			return c.recordError(attempt, failureOf(err), attempt.ahead(nil))
		}
		return c.record(attempt, verdict{Outcome: &engine.Outcome{Tail: tail}})
	}
	return c.record(attempt, verdict{Outcome: &engine.Outcome{Value: res.Value}})
}

// record records the outcome of a step.
func (c *Worker) record(attempt *Attempt, v verdict) *entry {
	if v.Failure != nil && attempt.settleBeforeUndos() != nil {
		return c.undone(attempt)
	}
	if !attempt.awaitLostAttempts() {
		return c.abandon(attempt.e)
	}
	attempt.run.sendRejections()
	if v.discards {
		v.spoils = v.spoils || attempt.hasWrites()
	}
	attempt.eff = newEffects()
	if !v.discards {
		if f := attempt.collect(v.Outcome); f != nil {
			return c.recordError(attempt, f, attempt.ahead(nil))
		}
	}
	if f := attempt.withUnsettled(attempt.withReleasedKeys(c.shortened(v.Failure))); f != v.Failure {
		v.Outcome = &engine.Outcome{Failure: f}
	}
	unused, unwanted := attempt.unusedValues()
	if v.Failure == nil {
		inDoubt, undone := attempt.actionsInDoubt()
		unused, unwanted = append(unused, inDoubt...), append(unwanted, undone...)
	}
	if attempt.reportCleanUps(); v.discards || unused != nil || attempt.undosNeedResults.Load() || attempt.owesAnnouncements(v.Outcome) || attempt.run.owesReceipt() {
		attempt.noteProgress()
	}
	if v.discards {
		attempt.eff.Effects = engine.Effects{}
		attempt.discard()
	}
	if v.Failure == nil {
		attempt.run.withdrawJoins()
	}
	if attempt.eff.Began = attempt.began; attempt.req.Nested() || v.Tail != nil {
		attempt.eff.Residue = attempt.residue(v)
		attempt.eff.Commits = v.Tail != nil && attempt.eff.Residue == engine.LeftStanding && attempt.e.actor.typ.HasFields
		attempt.eff.HasChanges = v.Tail != nil && attempt.req.Once && !attempt.isOpaque() && attempt.ownPart(attempt.eff.Writes) != nil
	}
	if attempt.n > 1 {
		c.mu.Lock()
		attempt.learnFacts()
		attempt.eff.Unreached, unwanted = attempt.e.history.unreached(), append(unwanted, attempt.unwantedEffects()...)
		c.mu.Unlock()
	}
	attempt.eff.Unreached, attempt.eff.Unwanted = slices.Concat(attempt.eff.Unreached, attempt.run.unusedDelegates(), unused), unwanted
	if !v.discards {
		attempt.eff.Writes = attempt.stored.With(attempt.eff.Writes)
	}
	if c.poster != nil {
		attempt.eff.Progress = attempt.lastResult(v.Outcome)
		if next, over := c.post(attempt, v); over {
			return next
		}
	}
	return c.conclude(attempt, v)
}

// owesAnnouncements reports whether a step that succeeds has an action without an answer, of which its later steps or its
// caller have to know.
func (attempt *Attempt) owesAnnouncements(o *engine.Outcome) bool {
	if o.Tail == nil && !attempt.req.Nested() {
		return false
	}
	due, lazy := attempt.unrecorded(false)
	return len(due) > lazy
}

// conclude records an outcome and its effects, and waits for that.
func (c *Worker) conclude(attempt *Attempt, v verdict) *entry {
	o := v.Outcome
	err := attempt.finishApart(o)
	if errors.Is(err, engine.ErrUnavailable) {
		err = c.insist(func() error { return attempt.finishApart(o) })
	}
	if isUnstored(err) {
		return c.park(attempt, failureOf(err))
	}
	switch { // about the engine's own limit: nothing was recorded
	case !errors.Is(err, engine.ErrTooLarge):
	case !v.discards:
		return c.recordError(attempt, attempt.tooLarge(err), v.spoils || attempt.ahead(nil))
	case o.Failure != nil && o.Failure.Size() > 2*briefFailure:
		v.Outcome = &engine.Outcome{Failure: o.Failure.Shortened(briefFailure)}
		return c.conclude(attempt, v)
	default: // by its undos
		return c.unable(attempt.e, attempt.tooLarge(err), c.pastOfEntry(attempt.e))
	}
	attempt.close(errEnded)
	attempt.noteWrites(attempt.eff.Writes)
	c.noteStateOf(attempt.e.actor, bytesOfWrites(attempt.eff.Writes))
	if err == nil {
		attempt.stored.Recorded(attempt.eff.Writes)
	}
	attempt.freeEffects()
	switch {
	case err != nil:
		// The attempt does not count: fenced, or ended by an operator.
		attempt.discard()
		v.spoils = true
		if c.trace != nil {
			attempt.traceKind(trace.Gone)
		}
	case attempt.inst != nil && !v.discards:
		attempt.recorded()
	}
	if attempt.inst != nil && attempt.e.under == nil {
		attempt.inst.Settle()
	}
	return c.leave(attempt.e, v.spoils)
}

func (attempt *Attempt) freeEffects() {
	attempt.eff.free()
	attempt.eff = nil
}

// ahead reports whether an object in another process may hold unrecorded state, which
// Discard cannot undo: its method succeeded, or returned an unreadable result (f). Such an
// object is dropped, and the next one loads the recorded state.
func (attempt *Attempt) ahead(f *engine.Failure) bool {
	if _, elsewhere := attempt.inst.(Leaver); !elsewhere {
		return false
	}
	return f == nil || f.Kind == engine.FailurePawl &&
		(f.Code == string(engine.ErrTooLarge) || f.Code == string(engine.ErrBadPayload))
}

// hasWrites reports whether the attempt of a WriteTracker has writes, reminders or tells that are not recorded.
func (attempt *Attempt) hasWrites() bool {
	tracker, ok := attempt.inst.(WriteTracker)
	if !ok {
		return false
	}
	wereRefused := attempt.eff != nil && len(attempt.eff.Writes) > 0 // the instance takes posted writes for recorded
	if wereRefused || !attempt.isAboveWrites() && tracker.HasWrites() {
		return true
	}
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	hasOffers := attempt.mu.extras != nil && len(attempt.mu.extras.offers) > 0
	return hasOffers || len(attempt.mu.rems)+len(attempt.mu.held)+len(attempt.mu.cancels) > 0
}

// collect gathers the effects of the step, and checks their size.
func (attempt *Attempt) collect(o *engine.Outcome) *engine.Failure {
	writes, err := attempt.inst.Writes(nil)
	if err != nil {
		return failureOf(err)
	}
	if attempt.isAboveWrites() {
		writes = nil
	}
	if f := attempt.run.unawaitedDelegate(); f != nil {
		return f
	}
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	attempt.eff.Effects = engine.Effects{Writes: writes, Reminders: attempt.mu.rems, Requests: attempt.mu.held, Stops: attempt.mu.cancels}
	attempt.collectExtras()
	return attempt.checkSize(o)
}

func (attempt *Attempt) checkSize(o *engine.Outcome) *engine.Failure {
	cfg := &attempt.c.cfg
	value, what := large.Size(o.Value), "the result"
	if o.Tail != nil {
		value, what = large.Size(o.Tail.Payload), "the argument of the tail call"
	}
	if err := engine.CheckValue(what, value, cfg.PayloadLimit); err != nil {
		return attempt.tooLarge(err)
	}
	total := weightBesideWrites(&attempt.eff.Effects, o)
	for _, w := range attempt.eff.Writes {
		if len(w.Value) > cfg.PayloadLimit {
			return attempt.tooLarge(engine.CheckValue(fmt.Sprintf("state %q", w.Field), len(w.Value), cfg.PayloadLimit))
		}
		total += len(w.Field) + len(w.Entry) + weight(w.Value)
	}
	if err := engine.CheckSize("the outcome, with its writes and tells,", total, cfg.OutcomeLimit); err != nil {
		return attempt.tooLarge(err)
	}
	return nil
}

func (attempt *Attempt) tooLarge(err error) *engine.Failure {
	f := engine.Fail(engine.ErrTooLarge, cmp.Or(errors.Unwrap(err), err).Error())
	f.Invocation, f.Actor, f.Method = attempt.req.ID.String(), attempt.req.Actor.String(), attempt.req.Method
	return f
}

// discard and recorded tell the instance that its writes are discarded or recorded, unless a waiting method has made those writes.
func (attempt *Attempt) discard() {
	if attempt.inst != nil && !attempt.isAboveWrites() {
		attempt.inst.Discard()
	}
}

func (attempt *Attempt) recorded() {
	if !attempt.isAboveWrites() {
		attempt.inst.Recorded()
	}
}

// unable parks a request that cannot be run. Behind is nil unless it is a method with effects that stand.
func (c *Worker) unable(e *entry, f *engine.Failure, behind *past) *entry {
	r := e.d.Request
	f = withFinalHint(r, e.holding(f.Shortened(briefFailure), behind))
	f.Actor, f.Method = r.Actor.String(), r.Method
	by := engine.Attempt{ID: r.ID, Step: r.Step, N: e.d.Attempts}
	c.mu.Lock()
	e.phase = parking
	c.mu.Unlock()
	about := []any{"actor", r.Actor, "method", r.Method, "invocation", r.ID, "cause", f.Message}
	switch _, differs := f.DiffersAt(); {
	case differs && r.IsRun() && c.cfg.Version != "":
		c.log.Warn("this release cannot continue a run: Pawl moves the run to another release, or parks it", about...)
	case f.IsFor(engine.ReasonUnreadable):
		c.log.Warn("this release cannot read a value: Pawl moves the actor to another release, or holds it", about...)
	case f.Holds() && f.Hold().AwaitsFix:
		c.log.Error("a method has stopped at an action that needs a fix, and holds its actor", append(about, "fix", fixInLog(r, f))...)
	case f.Holds():
		c.log.Error("a method has stopped after an effect, and holds its actor", append(about, "fix", fixInLog(r, f))...)
	case r.IsRun():
		c.log.Error("a run is parked", append(about, "fix", fixInLog(r, f))...)
	default:
		c.log.Error("invocation is parked", append(about, "fix", fixInLog(r, f))...)
	}
	err := c.insist(func() error {
		_, err := c.sessionOf(r.Actor).Park(by, f)
		return err
	})
	if err != nil && errors.Is(err, engine.ErrUnavailable) {
		return c.abandon(e)
	}
	if attempt := e.inv.Load(); attempt != nil {
		attempt.close(errEnded)
		if err != nil && c.trace != nil { // as in conclude, the attempt does not count
			attempt.traceKind(trace.Gone)
		}
	}
	if err == nil && f.Holds() && e.under != nil {
		if next, stays := c.keepOnHold(e); stays {
			return next
		}
	}
	return c.leave(e, true)
}

// refuse ends a claimed entry with the outcome that an operator, or the
// engine, has given it.
func (c *Worker) refuse(e *entry) *entry {
	c.withdraw(e)
	r := e.d.Request
	err := c.insist(func() error {
		_, err := c.sessionOf(r.Actor).Finish(engine.Attempt{ID: r.ID, Step: r.Step, N: e.d.Attempts}, &engine.Effects{}, e.overruling.Load())
		return err
	})
	if errors.Is(err, engine.ErrUnavailable) {
		return c.abandon(e)
	}
	return c.leave(e, false)
}

// abandon gives up an entry that does not count here any more. When the
// worker has ended it stays in the line: others will continue with it.
func (c *Worker) abandon(e *entry) *entry {
	c.mu.Lock()
	attempt, stopped := e.inv.Load(), c.mu.stopped
	if stopped {
		e.phase = waiting
		c.freeSlot()
	}
	c.mu.Unlock()
	if attempt != nil {
		attempt.close(errFenced)
	}
	if stopped {
		return nil
	}
	return c.leave(e, true)
}

// leave takes an entry whose step has ended out of the line, or puts the step
// it called in its place, and gives the turn on.
func (c *Worker) leave(e *entry, spoiled bool) *entry {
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
		c.freeSlot()
		return nil
	}
	if e.next != nil {
		a.box.yield(e)
		a.box.line.Replace(e, e.next)
		e.next.phase = waiting
		c.refuseIfOverruled(e.next)
		c.drop(a)
		c.wakeDrain()
	} else {
		c.leaveLine(e)
	}
	return c.take(a)
}

// take passes the turn: to an attempt that continues, to a caller that runs the entry itself,
// or to this goroutine, by returning the entry. mu is held; the goroutine counted as
// running.
func (c *Worker) take(a *actor) *entry {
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
	c.freeSlot()
	return nil
}
