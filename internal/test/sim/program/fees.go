package program

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// A fee is a run that books its number once. Each kind of start begins such runs, and each build has another name for a field of their input.
// This file has their code and that of their starters, feeclient.go their client, and feeworld.go the checks.

const (
	feeType        = "Fee"
	feeStarterType = "FeeStarter" // a workflow
	feeClerkType   = "FeeClerk"   // an actor with a method
	feeLabel       = "fee"
	feeEvent       = "note"
	feeSchedule    = "rarely"
)

var errBugOfFee = errors.New("the fee has met a bug")

func isOfFees(actorType string) bool { return strings.HasPrefix(actorType, feeType) }

// StartKind is a way to start a run.
type StartKind string

// The kinds that a client makes, that a method makes, and that a workflow makes.
const (
	byClient       StartKind = "a client's start"
	byClientAgain  StartKind = "a client's new run"
	byEvent        StartKind = "an event's start"
	byNextRun      StartKind = "an event's next run"
	byMethod       StartKind = "a method's start"
	byRun          StartKind = "a workflow's start"
	byRunAgain     StartKind = "a workflow's new run"
	byParent       StartKind = "a child"
	byFiring       StartKind = "a firing"
	bySingleFiring StartKind = "a single firing"
)

// StartKinds lists all kinds.
var StartKinds = []StartKind{byClient, byClientAgain, byEvent, byNextRun, byMethod, byRun, byRunAgain, byParent, byFiring, bySingleFiring}

func (k StartKind) replacesRun() bool { return k == byClientAgain || k == byNextRun || k == byRunAgain }

// feeAttempt is an attempt of a fee or of its starter.
type feeAttempt struct {
	*desk
	*fee
}

// runFee is the code of all three types. Each input is the number of a fee, and is empty for the earlier run with its id.
func (w *world) runFee(attempt *dispatch.Attempt, build int) dispatch.Result {
	number, err := strconv.Atoi(string(attempt.Request().Payload))
	if err != nil {
		return dispatch.Result{}
	}
	a := feeAttempt{&desk{w: w, attempt: attempt, release: build}, w.fees.find(number)}
	if attempt.Self().Type == feeType {
		err = a.book()
	} else {
		err = a.startFee()
	}
	if errors.Is(err, errBugOfFee) {
		return dispatch.Result{Failure: engine.Fail(engine.ErrBadState, err.Error())}
	}
	if err != nil {
		res := again(-1)
		res.Retry.Unasked = true
		return res
	}
	return dispatch.Result{Value: a.input()}
}

func (a feeAttempt) book() error {
	run, fits := a.attempt.Run(), a.w.fees.fits(a.fee, a.release)
	if fits {
		run.Decoded(nil, nil, false)
	} else {
		run.Decoded(nil, []string{"renamed"}, true)
	}
	if err := a.sleep(stepWork, a.takes); err != nil {
		return err
	}
	if !a.attempt.Rehearsed() && a.w.fees.meetsBug(a.fee) {
		return errBugOfFee
	}
	return a.act(a.attempt, "book", "", dispatch.KeepStep, func(key string) error {
		a.w.booksFee(a.fee, key, fits, a.attempt.Request())
		return nil
	})
}

func (a feeAttempt) startFee() error {
	call := a.start()
	if !a.attempt.Rehearsed() {
		a.w.fees.sends(a.fee, a.release)
	}
	switch a.kind {
	case byFiring, bySingleFiring:
		r := engine.Reminder{Actor: call.To, Name: feeSchedule, Method: call.Method, Payload: call.Payload, Due: time.Now().Add(a.takes)}
		if a.kind == byFiring {
			r.Every, r.Overlap = never, engine.OverlapSkip
		}
		return a.attempt.Remind(a.attempt, engine.ReminderChange{Reminder: r})
	case byParent:
		call.Key = ""
		child, err := a.attempt.Delegate(a.attempt, stepChild, call)
		if err != nil {
			return err
		}
		return a.expect(string(a.input()), child.Wait)
	}
	call.AtOnce = a.kind == byMethod && a.number%2 == 0 // each retry then repeats the start
	id, err := a.attempt.Tell(a.attempt, call)
	switch {
	case err != nil:
		return err
	case a.kind == byMethod:
		return a.awaitInMethod(id)
	}
	return a.followStart(id)
}

// awaitInMethod lets some methods wait for their runs. Unlike a workflow, a method gets the error of a run that is parked.
func (a feeAttempt) awaitInMethod(id engine.ID) error {
	if a.number%3 == 0 {
		return nil
	}
	if err := a.attempt.SendHeldStart(id); err != nil {
		return err
	}
	o, err := a.attempt.Worker().AwaitRun(a.attempt, id, a.attempt.LastHandle(id))
	isParked := err == nil && o.Failure != nil && o.Failure.Is(engine.ErrParked)
	switch {
	case errors.Is(err, engine.ErrNotFound):
		a.w.fail("fees: the method that has started %v finds no run", a.fee)
	case !isParked:
		return a.w.checkResult(a.fee, o, err)
	}
	return err
}

// followStart asks about a start, perhaps after the time of its report, and waits for its result.
func (a feeAttempt) followStart(id engine.ID) error {
	run := a.attempt.Run()
	start := run.LastStart(id)
	err := a.sleep(stepWork, a.asksAfter)
	if err == nil && a.asks {
		var began dispatch.Pending
		if began, err = start.Began(); err == nil {
			err = a.expect(strconv.FormatBool(!a.isDropped()), began.Outcome)
		}
	}
	if err != nil || a.kind.replacesRun() {
		return err
	}
	result, err := run.Observe("result")
	if err != nil {
		return err
	}
	o, err := result.Await(func(ctx context.Context) (*engine.Outcome, error) { return run.OutcomeOf(ctx, id, start) }).Outcome(a.attempt)
	if a.attempt.Rehearsed() {
		return err
	}
	return a.w.checkResult(a.fee, o, err)
}

func (a feeAttempt) expect(want string, wait func(context.Context) (*engine.Outcome, error)) error {
	o, err := wait(a.attempt)
	if err == nil && !a.attempt.Rehearsed() && (o.Failure != nil || string(o.Value) != want) {
		a.w.fail("fees: the starter of %v gets %q, %v; want %s", a.fee, o.Value, o.Failure, want)
	}
	return err
}

func (f *fee) input() []byte { return fmt.Append(nil, f.number) }

func (f *fee) start() dispatch.Call {
	return dispatch.Call{
		To: engine.Actor{Type: feeType, ID: fmt.Sprint("f", f.number, ":")}, Method: engine.WorkflowMethod, Payload: f.input(),
		Key: "fee", NewRun: f.kind.replacesRun(), Tracked: true,
	}
}
