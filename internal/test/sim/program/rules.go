package program

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file has the checks made while a program runs. Attempts of workers that are gone,
// and those that an operator has ended by force, are not held to it: they are zombies.

// counts reports whether the attempt's effects can still be recorded, as far as the world
// knows.
func (r *run) counts() bool { return !r.inst.c.gone.Load() && r.attempt.Check() == nil }

func (r *run) text() string {
	return fmt.Sprintf("attempt %d of %s (script %d) on %v at %s", r.stamp.Attempt, r.stamp.Key, r.stamp.Script, r.inst.id, r.inst.c.name)
}

// begins is called when the code of an attempt begins.
func (w *world) begins(r *run) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if r.invocation = w.meet(r.attempt, r.stamp.Script); !r.counts() {
		return
	}
	if w.noteMove(r); w.p.Bank {
		w.attemptBegins(r)
		w.checkRollBack(r)
		w.noteBuild(r)
		r.show(signCode)
	}
	for o := range w.running {
		switch {
		case !o.counts():
		case o.attempt.ID() == r.attempt.ID():
			w.failLocked("%s begins, and %s has not ended", r.text(), o.text())
		case o.attempt.Request().NestedIn(r.attempt.ID()) && !w.exempt(cancelOnItsWay, o.invocation.id, w.p.Leaders && o.invocation.isForced()):
			w.failLocked("%s begins, and %s, which is nested in it, has not ended", r.text(), o.text())
		}
	}
	if strings.Contains(r.inst.get(fieldLog), `{"key":"`+r.stamp.Key+`"`) {
		w.failLocked("%s begins after its outcome", r.text())
	}
	w.running[r], w.begun = struct{}{}, append(w.begun, r)
	w.enter(r)
}

// enters is called when the code of an attempt continues.
func (w *world) enters(r *run) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.enter(r)
}

func (w *world) enter(r *run) {
	if !r.counts() || r.isBranch {
		return
	}
	if o := w.busy[r.inst.id]; o != nil && o != r && o.counts() {
		w.failLocked("%s runs, and so does %s", r.text(), o.text())
	}
	w.busy[r.inst.id] = r
}

// leaves is called when the code of an attempt waits or has ended.
func (w *world) leaves(r *run) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.busy[r.inst.id] == r {
		delete(w.busy, r.inst.id)
	}
}

// returns is called when the code of an attempt returns an outcome.
func (w *world) returns(r *run) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if r.counts() {
		r.invocation.returnedAt, r.invocation.tails = time.Now(), r.script.tails()
		r.show(signReturn)
	}
}

// over is called when the code of an attempt has ended.
func (w *world) over(r *run) {
	w.leaves(r)
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.running, r)
	r.endedAt = time.Now()
}

// brokenOff is called when an error of the runtime ends an attempt.
func (w *world) brokenOff(r *run, err error) {
	if w.p.Leaders && errors.Is(err, engine.ErrFenced) { // a call may hear of the end of its session before the worker does
		select {
		case <-r.attempt.Done():
		case <-time.After(time.Nanosecond): // virtual time passes only when all goroutines wait
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if !r.invocation.isRun || !r.attempt.Resting() { // a suspension is no failure
		r.invocation.failures[r.stamp.Script]++
	}
	canceled := errors.Is(err, engine.ErrCanceled) && (w.isOverruled(r.stamp.Script) || r.attempt.Canceled() != nil)
	switch {
	case !r.counts(), canceled, w.filled && errors.Is(err, engine.ErrUnavailable):
	case w.exempt(lostEarlyBegin, r.inst.c.name, w.p.Leaders && w.p.beginsEarly() && errors.Is(err, engine.ErrFenced)): // see undisturbed
	case w.exempt(ranAhead, r.stamp.Key, w.p.Leaders && errors.Is(err, engine.ErrEnded) && w.operatedOn(r.inst.id)):
	default:
		w.failLocked("%s: %w, although its component has not failed", r.text(), err)
	}
}

// mayBeCanceled is isOverruled without mu.
func (w *world) mayBeCanceled(script int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.isOverruled(script)
}

// expectFailure checks that a failure is one that the script makes.
func (w *world) expectFailure(script int, f *engine.Failure, who string) {
	switch {
	case w.p.Bank: // the books check these
		if id, err := engine.ParseID(f.Invocation); err == nil && f.Is(engine.ErrParked) {
			w.parkingSeen(script, id, f)
		}
	case f.Code == "" && (w.p.fails(script) || !w.p.Ordered || w.mayBeCanceled(script)):
	case f.Code == string(engine.ErrCanceled) && w.mayBeCanceled(script):
	case (f.Code == string(engine.ErrDeadlock) || f.Code == string(engine.ErrParked)) && !w.p.Ordered:
	default:
		w.fail("%s of script %d was answered %q", who, script, failureText(f))
	}
}
