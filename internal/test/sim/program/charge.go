package program

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/rehearsal"
)

// The limits of a program with a bank. An operator may pause them.
var (
	actionLimit = engine.Limit{Name: "bank", AtOnce: 1}
	methodLimit = engine.Limit{Name: "desk", AtOnce: 1}
)

// The methods that clean up. They are no scripts, and any other method is one.
const (
	methodRefund   = "refund"   // an undo
	methodDelegate = "delegate" // an undo that leaves its work to a call of methodRepay
	methodRepay    = "repay"
	methodEnded    = "ended" // a deferred method
)

// buy does the act Charge, which has an index in its script. The act has one debt in each round, however many actions it takes.
func (r *run) buy(index int, a Act) *dispatch.Result {
	act, most := fmt.Sprintf("%d.%d", r.stamp.Script, index), a.UntilPaid
	if a.Catch == SecondCard {
		most = 2
	}
	for n := 0; ; n++ {
		place := r.counted(act) + when(n > 0, "%c", 'a'+n)
		name := place
		switch {
		case a.UntilPaid > 0 && r.attempt.Run() != nil && !a.Beside: // Pawl counts the uses of the name
			name = fmt.Sprint("charge", r.stamp.Script)
		case n == 0:
			name = act
		}
		f, res := r.pay(r.invocation.name+":"+r.counted(act), name, place, a)
		if res != nil {
			return res
		}
		if f == nil || n+1 >= most || f.InDoubt() || f.Is(engine.ErrCanceled) {
			return r.caught(a, f)
		}
	}
}

// testForDoubt is called with the error of a step, or nil. No script takes a doubt for a refusal, as the programs of test/doubts do.
func (r *run) testForDoubt(f *engine.Failure) { r.attempt.Tested(f.Steps()) }

// caught returns the result with which an error of an act ends the method, or nil.
func (r *run) caught(a Act, f *engine.Failure) *dispatch.Result {
	switch {
	case f == nil:
		return nil
	case a.Catch == Retry && r.attempt.Run() != nil:
		r.retryFor = f
		return &dispatch.Result{}
	case a.Catch == Retry:
		return new(r.retry(f, -1))
	case a.Pass && a.Unchanged:
		r.w.passesOn(r, f)
		return &dispatch.Result{Failure: new(*f)}
	case a.Pass: // as text, which says nothing of doubt
		return new(failed("passed on by "+r.stamp.Key+": "+failureText(f), f.Steps()...))
	}
	return nil
}

// retry asks for another attempt, unless the policy of the type has none left.
func (r *run) retry(cause *engine.Failure, after time.Duration) dispatch.Result {
	again := r.attempt.Retry(&dispatch.FailureError{Failure: cause}, after, true)
	r.w.attemptFails(r, again != nil)
	if again == nil {
		return failed("given up by " + r.stamp.Key)
	}
	return dispatch.Result{Retry: again}
}

// undo returns the undo of an act, or nil.
func (r *run) undo(a Act) *dispatch.Call {
	switch {
	case !a.Undo:
		return nil
	case a.Function:
		return r.undoFunction(false)
	case r.stamp.Script%3 == 0:
		return &dispatch.Call{To: r.helper(), Method: methodDelegate}
	}
	return &dispatch.Call{To: r.helper(), Method: methodRefund}
}

// pay runs an action as the SDKs do. It returns the error of the action, or a result that ends the method.
// Place names the action within its step, as the program sees it.
func (r *run) pay(debt, name, place string, a Act) (*engine.Failure, *dispatch.Result) {
	var limits []dispatch.Use
	if a.Limit {
		limits = append(limits, dispatch.Use{Limit: actionLimit})
	}
	action, err := r.beginCharge(debt, name, a, limits)
	if a.CleanUp && errors.Is(err, engine.ErrCanceled) && r.attempt.Check() == nil && r.attempt.Canceled() != nil {
		r.w.fail("rule 4: a cancel keeps %s from cleaning up with the action %s", r.text(), name)
	}
	if err != nil {
		return r.interrupted(err)
	}
	outcome := action.Kept
	if outcome == nil {
		outcome, err = r.tries(action, debt, a)
		if outcome != nil && err != nil { // a time-out has come between the answer and its record
			r.w.losesAnswer(r)
		}
		if action.Close(); err != nil {
			return r.interrupted(err)
		}
	}
	if r.testForDoubt(outcome.Failure); rehearsal.PlaceholderOf(outcome) != rehearsal.NoPlaceholder { // a dry pass or a cancel passes over an added charge
		return nil, nil
	}
	if (outcome.Failure != nil || a.Verb == Stretch) && r.w.isBorrowed(r, action.Key(), debt) {
		if outcome.Failure == nil {
			r.stamp.Unpaid = debt
		}
		return outcome.Failure, nil
	}
	if outcome.Failure == nil {
		r.stamp.Paid = append(r.stamp.Paid, string(outcome.Value))
	}
	r.w.actionEnded(r, debt, outcome)
	f := outcome.Failure
	if f == nil || f.InDoubt() {
		r.w.seals(r)
	}
	if f != nil {
		r.w.passes(r, place, describe(f), true)
	} else {
		r.w.checkReceipt(r, place, string(outcome.Value))
		r.w.passes(r, place, string(outcome.Value), false)
	}
	return outcome.Failure, nil
}

// beginCharge begins an action. In a run the debt is its input, and unless a release changes the action, it stands
// under a patch that the code has always had.
func (r *run) beginCharge(debt, name string, a Act, limits []dispatch.Use) (*dispatch.Action, error) {
	var input []byte
	if run := r.attempt.Run(); run != nil {
		if input = []byte(debt); a.Verb != Stretch && !run.Patched("charges", "") && r.counts() && !r.w.holdsPatches(r.invocation) {
			r.w.fail("a run: %s has not always had its patch", r.text())
		}
	}
	action, err := r.attempt.NewAction(name, input, r.undo(a))
	if err == nil {
		action.Declared, action.Language, action.AtMostOnce = a.Declared, fate.Go, r.isAtMostOnce(debt, a)
		action.Backoff = dispatch.Backoff{Attempts: a.Attempts, First: a.After, Patient: !r.typ().Impatient && !r.typ().Opaque}
		if action.AtMostOnce {
			action.Backoff.Timeout = 2 * lateBy
		}
		err = action.Begin(r.scope(a), limits...)
	}
	return action, err
}

// tries tries an action until it has an outcome.
func (r *run) tries(action *dispatch.Action, debt string, a Act) (*engine.Outcome, error) {
	ctx, cancel := action.AttemptContext(r.attempt)
	defer cancel(nil)
	for {
		r.w.actionAttemptBegins(r, action, a)
		r.w.checkToken(r, action)
		r.w.checkStretches(r, debt)
		if err := r.saveProgress(action, a); err != nil {
			return nil, err
		}
		r.w.checkAtMostOnce(r, action)
		timed, stop := context.WithTimeout(ctx, action.TimeToFinish())
		answer := r.w.charge(timed, r.invocation, debt, r.invocation.name+":"+action.Name(), action.Key(), a.Undo)
		hasExpired := errors.Is(timed.Err(), context.DeadlineExceeded) && ctx.Err() == nil
		stop()
		r.w.attemptEnded(r, action.Key(), answer)
		if err := r.inst.c.pass(r.attempt); err != nil {
			return nil, err
		}
		if answer == nil {
			o := &engine.Outcome{Value: []byte(action.Key())}
			err := action.End(o)
			if err == nil && !r.counts() {
				r.w.keepsLateValue(action.Key())
			}
			return o, err
		}
		if err := action.Interrupted(); err != nil {
			r.w.attemptEnded(r, action.Key(), errNoAnswer)
			return nil, err
		}
		f := &engine.Failure{Code: refusalCode, Message: answer.Error()}
		if errors.Is(answer, errRefused) && !r.isNotDone(action, debt) {
			o := &engine.Outcome{Failure: f}
			return o, action.End(o)
		}
		ending := fate.Ending{Kind: fate.NotDone}
		if hasExpired {
			ending = fate.Ending{Kind: fate.Retry, TimedOut: true, Expired: true}
		} else if !errors.Is(answer, errRefused) {
			ending = r.w.bank.endingOf(debt, action.AttemptNumber(), r.attempt.Run() != nil)
		}
		if ending.SQLState != "" {
			f.Code = ""
		}
		if last, err := action.Failed(r.attempt, ending, f); last != nil || err != nil {
			return last, err
		}
	}
}

// interrupted turns a cancel into an error for the script. Any other error breaks the attempt off.
func (r *run) interrupted(err error) (*engine.Failure, *dispatch.Result) {
	if !errors.Is(err, engine.ErrCanceled) {
		return nil, r.broken(err)
	}
	f := engine.FailureOf(err)
	if errors.Is(err, engine.ErrOutcomeUnknown) {
		f = f.Doubted()
	}
	return f, nil
}

// cleanUp runs one of the methods that clean up.
func (i *instance) cleanUp(attempt *dispatch.Attempt, arg []byte) dispatch.Result {
	w := i.c.life.w
	defer w.cleanUpBegins(i, attempt)()
	of := string(arg)
	if u := attempt.Request().Undo; u != nil {
		of = u.Of.String()
	}
	switch attempt.Method() {
	case methodDelegate:
		o, err := attempt.Call(attempt, dispatch.Call{To: i.id, Method: methodRepay, Payload: []byte(of), Once: "repay"})
		if err != nil {
			return again(-1)
		}
		return dispatch.Result{Failure: o.Failure}
	case methodRefund, methodRepay, engine.UndoMethod:
		action, err := attempt.BeginAction(attempt, "refund", nil)
		if err == nil && action.Kept == nil {
			defer action.Close()
			if err = w.linger(attempt, time.Second); err == nil {
				w.showUndo(attempt, i.c, of)
				w.takeBack(attempt.Request(), of)
				err = action.End(&engine.Outcome{})
			}
		}
		if err != nil {
			return again(-1)
		}
	}
	return dispatch.Result{}
}

var cleanUpMethods = []string{methodRefund, methodDelegate, methodRepay, methodEnded, engine.UndoMethod}

func cleansUp(method string) bool { return slices.Contains(cleanUpMethods, method) }
