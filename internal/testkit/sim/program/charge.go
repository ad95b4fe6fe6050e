package program

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// The limits of a program with a bank. An operator may pause them.
var (
	actionLimit = engine.Limit{Name: "bank", AtOnce: 1}
	methodLimit = engine.Limit{Name: "desk", AtOnce: 1}
)

// The methods that clean up. They are no scripts, and any other method is one.
const (
	methodRefund   = "refund"   // an undo
	methodDelegate = "delegate" // an undo that delegates its work to methodRepay, and continues in methodRepaid
	methodRepay    = "repay"
	methodRepaid   = "repaid"
	methodEnded    = "ended" // a deferred method
)

// buy does the act Charge, which has an index in its script.
func (r *run) buy(index int, a Act) *dispatch.Result {
	name := fmt.Sprintf("%d.%d", r.stamp.Script, index)
	failure, res := r.pay(name, r.counted(name), a)
	if res == nil && failure != nil && a.Catch == SecondCard && !failure.InDoubt() && !failure.Is(engine.ErrCanceled) {
		failure, res = r.pay(r.counted(name)+secondCard, r.counted(name)+secondCard, a)
	}
	if res != nil {
		return res
	}
	return r.caught(a, failure)
}

// secondCard ends the name of the action that follows a refusal.
const secondCard = "b"

// caught returns the result with which an error of an act ends the method, or nil.
func (r *run) caught(a Act, f *engine.Failure) *dispatch.Result {
	switch {
	case f == nil:
		return nil
	case a.Catch == Retry && r.try.Run() != nil:
		r.retryFor = f
		return &dispatch.Result{}
	case a.Catch == Retry:
		return new(r.retry(f, -1))
	case a.Pass: // as text, which says nothing of doubt
		return new(failed("passed on by " + r.stamp.Key + ": " + failureText(f)))
	}
	return nil
}

// retry asks for another attempt, unless the policy of the type has none left.
func (r *run) retry(cause *engine.Failure, after time.Duration) dispatch.Result {
	again := r.try.Retry(&dispatch.FailureError{Failure: cause}, after, true)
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
	case r.stamp.Script%3 == 0:
		return &dispatch.Call{To: r.helper(), Method: methodDelegate}
	}
	return &dispatch.Call{To: r.helper(), Method: methodRefund}
}

// pay runs an action as the SDKs do. It returns the error of the action, or a result that ends the method.
// Unique is the name with the count of a loop.
func (r *run) pay(name, unique string, a Act) (*engine.Failure, *dispatch.Result) {
	var limits []dispatch.Use
	if a.Limit {
		limits = append(limits, dispatch.Use{Limit: actionLimit})
	}
	action, err := r.try.BeginAction(r.try, name, r.undo(a), limits...)
	if err != nil {
		return r.interrupted(err)
	}
	outcome := action.Kept
	if outcome == nil {
		defer action.Close()
		if outcome, err = r.tries(action, a); err != nil {
			return r.interrupted(err)
		}
	}
	if outcome.Failure == nil {
		r.stamp.Paid = append(r.stamp.Paid, string(outcome.Value))
	}
	r.w.actionEnded(r, unique, outcome.Failure)
	if f := outcome.Failure; f != nil {
		r.w.passes(r, unique, describe(f), true)
	} else {
		r.w.passes(r, unique, string(outcome.Value), false)
	}
	return outcome.Failure, nil
}

// tries tries an action until it has an outcome.
func (r *run) tries(action *dispatch.Action, a Act) (*engine.Outcome, error) {
	ctx, cancel := context.WithCancel(r.try)
	defer cancel()
	action.OnCancel(cancel)
	policy := &dispatch.Backoff{Attempts: a.Tries, First: a.After}
	for {
		r.w.tryBegins(r, action, a)
		answer := r.w.charge(ctx, r.invocation, r.invocation.name+":"+action.Name(), action.Key(), a.Undo)
		r.w.tryEnded(r, action.Key(), answer)
		if err := r.inst.c.pass(r.try); err != nil {
			return nil, err
		}
		if answer == nil {
			o := &engine.Outcome{Value: []byte(action.Key())}
			return o, action.End(o)
		}
		if err := action.Interrupted(); err != nil {
			r.w.tryEnded(r, action.Key(), errNoAnswer)
			return nil, err
		}
		f := &engine.Failure{Code: "bank", Message: answer.Error()}
		if errors.Is(answer, errRefused) {
			o := &engine.Outcome{Failure: f}
			return o, action.End(o)
		}
		if last, err := action.Failed(r.try, policy, f, -1); last != nil || err != nil {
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
func (i *instance) cleanUp(try *dispatch.Attempt, arg []byte) dispatch.Result {
	w := i.c.life.w
	defer w.cleanUpBegins(i, try)()
	of := string(arg)
	if u := try.Request().Undo; u != nil {
		of = u.Of.String()
	}
	switch try.Method() {
	case methodDelegate:
		q, err := try.Delegate(try, "repay", dispatch.Call{To: i.id, Method: methodRepay, Payload: []byte(of)})
		if err != nil {
			return again(-1)
		}
		return dispatch.Result{Tail: &dispatch.Tail{To: i.id, Method: methodRepaid, Join: &dispatch.Join{All: true, Parts: []*dispatch.Question{q}}}}
	case methodRefund, methodRepay:
		action, err := try.BeginAction(try, "refund", nil)
		if err == nil && action.Kept == nil {
			defer action.Close()
			if err = w.linger(try, time.Second); err == nil {
				w.refund(of)
				err = action.End(&engine.Outcome{})
			}
		}
		if err != nil {
			return again(-1)
		}
	}
	return dispatch.Result{}
}

var cleanUpMethods = []string{methodRefund, methodDelegate, methodRepay, methodRepaid, methodEnded}

func cleansUp(method string) bool { return slices.Contains(cleanUpMethods, method) }
