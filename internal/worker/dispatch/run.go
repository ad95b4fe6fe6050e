package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// run makes one attempt of a claimed entry and records how it ended. It
// returns the next entry of the actor, claimed, for the same goroutine.
func (c *Worker) run(e *entry) *entry {
	a := e.actor
	e = c.attempt(e)
	if c.returning.Load() {
		c.vacate(a)
	}
	c.yieldToSweeper()
	return e
}

func (c *Worker) attempt(e *entry) *entry {
	if again := e.again; again != nil {
		e.again = nil
		return again()
	}
	e.dropIfUnwanted()
	m := e.actor.typ.method(e.d.Request)
	if m != nil && e.mayLackRoom() {
		if next, held := c.holdIfFull(e, m); held {
			return next
		}
	}
	switch {
	case e.skipsCode():
	case m == nil:
		return c.giveBack(e)
	case m.Limit != nil:
		s, next := c.admit(e, m.Limit)
		if s == nil {
			return next
		}
		defer s.close()
		return c.attemptIn(s, e)
	}
	return c.attemptIn(nil, e)
}

func (c *Worker) attemptIn(s *seat, e *entry) *entry {
	if c.gate != nil {
		r := e.d.Request
		if err := c.gate.Starting(engine.Attempt{ID: r.ID, Step: r.Step, N: e.d.Attempts + 1}, r); err != nil {
			return c.abandon(e)
		}
	}
	if e.waitsForCommit() {
		if err := c.commit(context.Background(), e.d.At); err != nil {
			return c.abandon(e)
		}
	}
	e.dropIfUnwanted() // a cancel may have come during the wait
	if e.skipsCode() {
		return c.refuse(e)
	}
	wakes := e.wouldWake()
	attempt, f := c.prepare(e)
	switch {
	case f != nil:
		return c.unable(e, f, c.pastOfEntry(e))
	case attempt == nil:
		return c.abandon(e)
	case e.overruling.Load() != nil && (!wakes || e.canceled() == nil || attempt.over.Load()): // while the beginning was recorded
		attempt.close(errEnded)
		return c.refuse(e)
	}
	if c.trace != nil && !attempt.traceBegin() {
		return c.undone(attempt)
	}
	attempt.seat = s
	end := attempt.invoke()
	s.close()
	return c.finish(attempt, end)
}

// waitsForCommit reports whether an attempt begins only when its request is
// committed.
func (e *entry) waitsForCommit() bool {
	if mutant.Is(mutant.TellBeforeCommit) && e.d.Request.Kind == engine.KindTell {
		return false
	}
	return !e.d.StartsAtOnce() && !e.early()
}

// prepare makes the attempt: it finds the instance, and records the beginning
// where that is due. Nil without a failure: the worker ended.
func (c *Worker) prepare(e *entry) (*Attempt, *engine.Failure) {
	r, k := e.d.Request, e.actor.typ
	if int(e.d.Lost) >= k.MaxAttempts {
		return nil, engine.Fail(engine.ErrParked,
			fmt.Sprintf("%d attempts ended by the death of their process", e.d.Lost))
	}
	if e.under == nil && e.actor.stale.Swap(false) {
		c.mu.Lock()
		c.letGo(e.actor)
		c.mu.Unlock()
	}
	attempt := &Attempt{c: c, e: e, req: r, n: e.d.Attempts + 1, m: k.method(r), began: r.Created}
	attempt.runOn(e.actor.inst)
	if e.last != justSent {
		attempt.began = time.Now()
	}
	if e.history != nil || e.d.Failures > 0 {
		c.mu.Lock()
		if e.history.begin(); !r.IsRun() && !k.Opaque {
			e.history.markForgotten()
			attempt.startClock()
		}
		c.mu.Unlock()
	}
	if err := c.prepareRun(attempt); err != nil {
		return nil, failureOf(err)
	}
	e.inv.Store(attempt)
	select {
	case <-c.ended: // before inv was there to be closed
		return nil, nil
	default:
	}
	if err := c.begin(attempt); isUnstored(err) {
		return nil, failureOf(err)
	} else if err != nil {
		return nil, nil // there is nobody to tell
	}
	return attempt, nil
}

// begin records that the attempt begins. A plain first attempt is not recorded. An instance that is no WriteTracker has the paper's flush at
// re-entry: that record also has the writes so far of the attempt below it on its actor. For the others, see callback.go.
func (c *Worker) begin(attempt *Attempt) error {
	var writes []engine.Write
	var under engine.Attempt
	if attempt.e.under != nil && attempt.inst != nil && !mutant.Is(mutant.NoFlushAtReentry) {
		var err error
		if writes, err = attempt.inst.Writes(nil); err != nil {
			// The writes of the outer method cannot be recorded: that is its own failure.
			attempt.inst.Discard()
			attempt.spoilWaiting(failureOf(err))
			attempt.spoiledBy.Store(nil)
			writes = nil
		}
		if _, tracks := attempt.inst.(WriteTracker); tracks && len(writes) > 0 {
			if err := attempt.enterBelow(writes); err != nil {
				return err
			}
			writes = nil
		}
		under = attempt.e.under.inv.Load().ref()
	}
	if attempt.n > 1 || len(writes) > 0 || attempt.e.recordsBegin {
		attempt.announcing.Store(announcing) // its actions wait for the commit of this record anyway
		if len(writes) > 0 {
			writes = attempt.stored.With(writes)
		}
		err := c.insist(func() error {
			_, err := attempt.withReferences(&engine.Effects{Writes: writes}, nil, func(e *engine.Effects, _ *engine.Outcome) (engine.Position, error) {
				return attempt.Session().Begin(attempt.ref(), under, e.Writes)
			})
			return err
		})
		if err != nil {
			return err
		}
		if len(writes) > 0 {
			attempt.e.under.inv.Load().repeats.Store(true)
			attempt.noteWrites(writes)
			attempt.stored.Recorded(writes)
			attempt.inst.Recorded()
		}
	}
	attempt.e.dropIfUnwanted() // the engine tells of a cancel before it records the beginning
	attempt.e.d.Attempts, attempt.e.last = attempt.n, 0
	return nil
}

// insist calls record until it succeeds: a full disk delays work and does not lose it. It
// gives up when the error is another, or the worker has ended.
func (c *Worker) insist(record func() error) error {
	for n := 1; ; n++ {
		err := record()
		if err == nil || !errors.Is(err, engine.ErrUnavailable) {
			return err
		}
		select {
		case <-c.ended:
			return err
		case <-time.After(c.jittered(untilRoom.Wait(n), upToTenth)):
		}
		c.log.Warn("cannot record, trying again", "component", c.cfg.Name, "error", err)
	}
}

// invoke activates the instance if need be and runs the method.
func (attempt *Attempt) invoke() (end ending) {
	end.how = broke
	defer func() {
		if end.how != broke || end.Failure != nil || end.Retry != nil {
			return
		}
		if v := recover(); v != nil {
			end.Result = attempt.panicked(v)
			return
		}
		attempt.exited()
	}()
	if attempt.m == convertMethod {
		return ending{Result: attempt.convertOnly()}
	}
	if f := attempt.yieldToSender(); f != nil {
		return ending{Result: Result{Failure: f}}
	}
	if attempt.inst == nil {
		if r, ok := attempt.activate(); !ok {
			return ending{Result: r, how: broke}
		}
	}
	if f := attempt.failedTakeBack(); f != nil {
		return ending{Result: Result{Failure: f}}
	}
	if attempt.standsIn() {
		return ending{Result: Result{Failure: errStandIn(attempt.req)}}
	}
	if f := attempt.wouldRepeatChanges(); f != nil {
		return ending{Result: Result{Failure: f}}
	}
	if tail := attempt.towardsLastLink(); tail != nil {
		return ending{Result: Result{Tail: tail}}
	}
	if attempt.m.Name == engine.WorkflowMethod && attempt.run == nil {
		return ending{Result: attempt.startRun()}
	}
	if err := cmp.Or(attempt.run.readDelegates(), attempt.run.awaitUndos(), attempt.fetchInput()); err != nil {
		return ending{Result: Result{Retry: unasked(err)}}
	}
	return ending{Result: attempt.inst.Invoke(attempt, attempt.m, attempt.Request().Payload)}
}

// unasked returns the request for another attempt after an error of Pawl.
func unasked(cause error) *Retry { return &Retry{Cause: cause, After: -1, Unasked: true} }

// Panic lets a binding pass on the panic of another goroutine, as the value of its own panic.
type Panic struct {
	Value any
	Stack []byte
}

// NotePanic notes that the code of the action has panicked, so that the log names the action.
func (a *Action) NotePanic() { a.attempt.progress.Load().panicked.Store(new(a.name)) }

// panicked makes the outcome of a panic.
func (attempt *Attempt) panicked(v any) Result {
	if attempt.Err() != nil { // fenced: later errors of its code do not matter
		return Result{}
	}
	p, elsewhere := v.(*Panic)
	if !elsewhere {
		p = &Panic{v, debug.Stack()}
	}
	f := attempt.c.shortened(&engine.Failure{
		Kind: engine.FailurePanic, Message: fmt.Sprint(p.Value), Detail: p.Stack,
		Invocation: attempt.req.ID.String(), Actor: attempt.req.Actor.String(), Method: attempt.req.Method,
	})
	log := attempt.c.log
	if g := attempt.progress.Load(); g != nil && g.panicked.Load() != nil {
		log = log.With("action", *g.panicked.Load())
	}
	text := "method panicked"
	switch attempt.req.Method {
	case engine.WorkflowMethod:
		text = "a workflow has panicked"
	case engine.UndoMethod:
		text = "an undo has panicked"
	}
	log.Error(text, "actor", attempt.req.Actor, "method", attempt.req.Method,
		"invocation", attempt.req.ID, "panic", f.Message, "stack", string(f.Detail))
	return Result{Failure: f.From(stepsOfPanic(p.Value)...)}
}

// exited deals with a method that called runtime.Goexit: its goroutine cannot
// be kept, with all that wait on it, so the rest is done by another.
func (attempt *Attempt) exited() {
	if attempt.read {
		return
	}
	c := attempt.c
	res := attempt.panicked("the method ended its goroutine (runtime.Goexit)")
	c.wg.Go(func() {
		c.mu.Lock()
		waiting := attempt.waiting
		attempt.waiting = false
		c.mu.Unlock()
		if waiting {
			if err := attempt.takeBack(); err != nil {
				return
			}
		}
		c.drain(c.finish(attempt, ending{Result: res, how: broke}))
		if c.returning.Load() {
			c.vacate(attempt.e.actor)
		}
	})
}

// failureOf encodes an error of ours that the dispatcher makes an outcome of.
func failureOf(err error) *engine.Failure {
	if f, ok := errors.AsType[*FailureError](err); ok {
		return f.Failure
	}
	return engine.FailureOf(err)
}

// FailureError lets a binding hand over an error that it has already encoded.
type FailureError struct{ Failure *engine.Failure }

// Error gives the failure's message.
func (e *FailureError) Error() string { return e.Failure.Message }
