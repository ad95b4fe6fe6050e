package pawl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
	"github.com/pawl-go/pawl/internal/errmark"
	"github.com/pawl-go/pawl/internal/fate"
)

// Act runs f, an action on the outside world, and records its result under a name. If the method or workflow runs again, Act
// returns that result and does not run f. In a [Workflow], prefer [ActOn], whose input a replay can compare.
//
//	receipt, err := pawl.Act(ctx, "charge", func(ctx context.Context) (string, error) {
//		return bank.Charge(ctx, pawl.StepID(ctx), amount)
//	}, Refund.Undo())
//
// f begins when all that the method has seen is committed. It runs again if the process dies
// before its result is recorded, so pass [StepID] to the outside as an idempotency key. With its
// context, f cannot change cells, call or tell ([ErrReadOnly]). The method keeps its actor
// meanwhile, and may run several actions side by side on goroutines.
//
// A step ends after its open actions. When the method returns, their contexts end and no further try
// begins. Its outcome is recorded, and its undos are sent, only when each f has returned. The result of
// such an f is not recorded, since it may be incomplete, and Act returns [ErrEnded].
//
// In edition 3 an undo does not overtake its action. If the action has an [Undo] and a Timeout, and no ProgressTimeout, only that time-out
// ends the context of f. After a cancel, a failed branch or a lost race, Act waits for f, records its value for the undo, and returns the cancel.
//
// The name has at most 1 KiB and says what is done, such as "ship/"+sku. The order of actions
// does not matter. A name that is used twice in one attempt is [ErrKeyReused]; in a [Workflow] it counts up.
//
// An error of the network, a time-out, a deadlock or an outage of a database, and a [Temporary] error leave it open whether
// the action has happened. f then runs again with the same key, after 100 ms to 1 minute and without end,
// unless a [Backoff] says otherwise. If Act gives up, the action is in doubt.
//
// An error that is marked [Final] or registered ([RegisterError]) is a refusal: it says that
// nothing has happened. It is recorded like a result, and Act returns it as an [AppError]. If the method then returns [Retry], the
// action runs again with a new key. No error is a refusal once ctx has ended, as it does in an errgroup: Act then gives up.
//
// After any other error, such as a plain 503, f runs again with the same key: under a patient policy ([DefaultPolicy]) until it has an answer.
// Otherwise, after ten tries or the Attempts of a [Backoff], the
// invocation is parked with its undos, and its code never sees that error. Only a final error of a database, such as a violated constraint,
// is returned at once. The action is then in doubt, and an invocation that passes the error on is treated as after a panic.
//
// The action is in doubt once a try has ended without an answer, or an attempt that may have begun
// it was cut off. A refusal then speaks only for its own try: the undo stays, so does the key after
// [Retry], and [OutcomeUnknown] is true for the error. errors.Is and errors.As do not find that refusal.
// A refusal that is marked [HoldsForKey] ends the doubt, and so does that of a [ReadStep].
//
// An error that is marked [NotDone] adds no doubt. For a partner without idempotency keys, see [AtMostOnce].
//
// A long action calls [SaveProgress], so that its next try need not begin anew.
//
// A [Workflow] waits for the next try on disk, and a method in memory. While more than 1,000 actions
// of a process wait, a method leaves memory if its next try is more than a minute away, or its type has
// [ActionsOnly]: Act returns [ErrEnded], nothing that the method then does counts, and it runs again
// when the wait is over. It stays if that would repeat a call or a write, or if ctx has a deadline.
//
// A cancel ([Future.Cancel]) ends the context of any other f. Act then returns [ErrCanceled], unless f
// returns a value or has a recorded result; see also [CleanUp]. If the result cannot be
// encoded, is too large, or does not fit T any more ([ErrBadState]), the invocation is parked with
// its undos, whatever the method returns.
func Act[T any](ctx context.Context, name string, f func(context.Context) (T, error), opts ...ActOption) (out T, err error) {
	o, err := stepOrigin(ctx, "Act")
	if err != nil {
		return out, err
	}
	return perform(ctx, &action{origin: o, inputType: reflect.TypeFor[None]()}, name, f, opts)
}

// ActOn is [Act] for a function that takes an input. Prefer it in a [Workflow]:
//
//	receipt, err := pawl.ActOn(ctx, "charge", bank.Charge, order)
//
// A replay finds the result by the name and the input, so it cannot get the result of another order. If the run has
// this action on record with another input, it is parked. The input must be encodable like the argument of a call.
// In edition 3 each try gets its own copy of the input. Fields that are not encoded, such as a client, are shared.
func ActOn[In, T any](ctx context.Context, name string, f func(context.Context, In) (T, error), in In, opts ...ActOption) (out T, err error) {
	o, err := stepOrigin(ctx, "ActOn")
	if err != nil {
		return out, err
	}
	input, err := encode(o.app.cfg.Codec, in)
	if err != nil {
		return out, badPayload("encode", "input", in, err)
	}
	return perform(ctx, &action{origin: o, input: input, inputType: reflect.TypeFor[In]()}, name, withOwnInput(f, in, input), opts)
}

func perform[T any](ctx context.Context, a *action, name string, f func(context.Context) (T, error), opts []ActOption) (out T, err error) {
	o := a.origin
	a.resultType = reflect.TypeFor[T]()
	a.backoff = o.app.reg.defaultPolicy().policy()
	for _, opt := range opts {
		opt.actOption(a)
	}
	if err := a.undo.fits(a.inputType, a.resultType); err != nil {
		return out, o.app.placed(err)
	}
	res, err := a.outcome(ctx, name, func(ctx context.Context) (any, error) { return f(ctx) })
	if o.run().LeaveIfResting(); err != nil {
		return out, err
	}
	if res.Failure != nil && ctx.Err() != nil { // a group discards the errors of its canceled branches
		a.LeaveValue(dispatch.Unawaited)
	}
	if out, is := placeholderFor[T](ctx, o.run(), res); is {
		return out, nil
	}
	if run := o.run(); run != nil && a.Kept != nil {
		if err := parkIfLossy[T](run, o.app, fmt.Sprintf("the action %q", a.Name()), res.Value, !run.Checked()); err != nil {
			return out, err
		}
	}
	if out, err = resultOf[T](o.app, res); err != nil && res.Failure == nil {
		err = o.try.Fault(name, misuse(ErrBadState, fmt.Errorf("the recorded result of the action %q: %w", name, faultOfDecoding(err))))
	}
	if a.GivenUp() {
		err = Final(err)
	}
	return out, err
}

// ActOption is an option of [Act]: [Undo], a [Backoff], a [Declaration], [AtMostOnce], or up to four of [Limit] and [Limit.Cost].
type ActOption interface{ actOption(*action) }

// action is a call of Act.
type action struct {
	origin
	*dispatch.Action
	input   []byte // nil for none
	backoff dispatch.Backoff
	undo    *UndoOption
	limits  []dispatch.Use

	declared   dispatch.Declaration
	atMostOnce bool
	inputType  reflect.Type
	resultType reflect.Type
	noticed    atomic.Bool                // see watchedContext
	stall      atomic.Pointer[time.Timer] // see watchProgress
}

// outcome returns the recorded outcome of the action, after running f if there is none.
func (a *action) outcome(ctx context.Context, name string, f func(context.Context) (any, error)) (*engine.Outcome, error) {
	undo, err := a.undo.call(ctx)
	if a.atMostOnce {
		err = cmp.Or(err, a.app.placed(a.try.CheckAtMostOnce(a.declared)))
	}
	if err = cmp.Or(err, a.app.placed(cmp.Or(a.try.CheckLimits(a.limits), a.try.CheckWaits(&a.backoff)))); err != nil {
		return nil, err
	}
	ctx, scope, err := a.try.OpenAction(ctx)
	if err != nil {
		return nil, a.app.logged(err)
	}
	defer scope.Close()
	if a.Action, err = a.try.NewAction(name, a.input, undo); err == nil {
		a.Declared, a.Backoff, a.Language, a.AtMostOnce = a.declared, a.backoff, fate.Go, a.atMostOnce
		err = a.Begin(ctx, a.limits...)
	}
	if err != nil {
		return nil, a.app.placed(err)
	}
	if a.Kept != nil {
		return a.Kept, nil
	}
	if a.Finding() != nil {
		return a.examine()
	}
	inCode := false
	defer func() {
		if inCode {
			a.NotePanic()
		}
		a.Close()
	}()
	inner, cancel := a.TryContext(ctx)
	defer cancel(nil)
	for {
		if err := a.try.Returned(); err != nil && !a.Finishes() {
			return nil, err
		}
		inCode = true
		v, err := a.once(&tryContext{inner, a, a.Turn(), a.NewTryToken()}, f)
		if inCode = false; err != nil {
			if stop := a.Interrupted(); stop != nil {
				return nil, stop
			}
		}
		if stop := a.try.Returned(); stop != nil && !a.Finishes() {
			return nil, stop
		}
		if err == nil {
			return a.end(ctx, v)
		}
		if o, err := a.failed(ctx, name, err); o != nil || err != nil {
			return o, err
		}
	}
}

// failed takes the error of a try. It returns the end of the action, or nothing when the next try may run.
func (a *action) failed(ctx context.Context, name string, err error) (*engine.Outcome, error) {
	ending, err := a.describe(err)
	// stored text: a replay builds this error again, and package report recognizes it
	givenUp := Final(fmt.Errorf("give up the action %q after try %d: %w", name, a.Try(), unanswered{err}))
	if ctx.Err() != nil && !a.Finishes() { // many clients report that with an error of their own, which looks like a refusal
		return a.giveUp(ctx, givenUp)
	}
	if fault, ok := errors.AsType[*dispatch.ActionFault](err); ok && !Temporary(err) {
		return nil, a.try.Fault(a.Name(), fault.Err)
	}
	cause := failureOf(err)
	f := a.Decide(ending, cause)
	if f.Next == fate.Give && f.Form != fate.GivenUp {
		return a.Follow(ctx, f, a.failureOf(err))
	}
	last, stop := a.Follow(ctx, f, cause)
	switch {
	case stop != nil:
		return a.giveUp(ctx, stop)
	case last != nil && a.run() == nil && f.Doubt:
		return nil, givenUp
	}
	return last, nil
}

// giveUp ends an action without an answer. If the workflow has ended ctx itself, it may continue, and so records the error.
func (a *action) giveUp(ctx context.Context, err error) (*engine.Outcome, error) {
	if a.run() != nil && ctx.Err() != nil && cmp.Or(a.try.Check(), a.try.Returned(), a.Canceled()) == nil {
		f := a.failureOf(err)
		if errors.Is(ctx.Err(), context.Canceled) {
			f = errmark.Abandoned.Put(f)
		}
		return a.GiveUp(f)
	}
	return nil, err
}

// end records the value of the action's code.
func (a *action) end(ctx context.Context, v any) (*engine.Outcome, error) {
	value, err := encode(a.app.cfg.Codec, v)
	if err != nil {
		return nil, a.LoseResult(badPayload("encode", "result", v, err))
	}
	o := &engine.Outcome{Value: value}
	return o, cmp.Or(a.End(o), a.Withhold(ctx), a.try.Check(), a.try.Returned())
}

// unanswered is the error of a try that may have happened.
type unanswered struct{ error }

func (e unanswered) Unwrap() []error { return []error{e.error, ErrOutcomeUnknown} }

// refuse returns the error for something that the code of an action must not do. A replay skips that code, so its effect would be lost.
func (a *action) refuse(did, fix string) error {
	caller := "method"
	if a.run() != nil {
		caller = "workflow"
	}
	return a.app.logged(misuse(ErrReadOnly, fmt.Errorf("action %q %s into the %s, after %[1]q returns", a.Name(), did+". "+fix, caller)))
}

// refuseCall is refuse for a function of Pawl. Its name is "" if it is not known.
func (a *action) refuseCall(function string) error {
	switch function {
	case "Act", "ActOn":
		return a.refuse("started another action", "Actions cannot be nested. Move the inner call")
	case "":
		return a.refuse("tried to call or send through Pawl", "An action cannot call actors, start runs or send events. Move that call")
	}
	return a.refuse("called "+function, "An action cannot wait for Pawl or take steps. Move that call")
}

// refuseChange is refuse for a write to the state of the actor.
func (a *action) refuseChange(state fmt.Stringer) error {
	return a.refuse("tried to change "+state.String(), "An action cannot change durable fields. Return the value, and move the write")
}

// stepOrigin is originOf for a function that only methods may call.
func stepOrigin(ctx context.Context, what string) (origin, error) {
	o, err := originFor(ctx, what)
	if dispatch.From(ctx) == nil || err == nil && o.try == nil {
		err = misuse(ErrNotInMethod, fmt.Errorf("%s: %w", what, errNeedsMethod))
	}
	return o, err
}

// placed adds the caller's file and line to an error about a name, and logs that.
func (a *App) placed(err error) error {
	if e, ok := errors.AsType[*Error](err); ok && (e.Code == ErrKeyReused || e.Code == ErrBadMethod) {
		e.Err = at(callerPlace(), e.Err)
		return a.logged(err)
	}
	return err
}

// logged logs a misuse, once for each line of the application, and returns it. The error alone would go
// unnoticed on a goroutine that nobody waits for, or in a library that swallows the errors of its callbacks.
func (a *App) logged(err error) error {
	place := callerPlace()
	if _, known := a.misuses.LoadOrStore(place, true); !known {
		a.cfg.Logger.Warn("a workflow or a method misuses Pawl", "at", place, "error", err)
	}
	return err
}
