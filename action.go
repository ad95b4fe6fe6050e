package pawl

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/codec/valuecodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
	"github.com/pawl-go/pawl/internal/worker/recorded"
)

// Act runs f as an action: code with a side effect, such as an HTTP request. Pawl records the result under the name. If
// your workflow or method runs again, Act returns the recorded result and does not run f. In a [Workflow], prefer
// [ActOn], which also detects a changed input.
//
//	receipt, err := pawl.Act(ctx, "charge", func(ctx context.Context) (string, error) {
//		return bank.Charge(ctx, pawl.StepID(ctx), amount)
//	}, Refund.Undo())
//
// If the process dies before the result is recorded, f runs again. So pass [StepID] to the service as an idempotency
// key. If the service takes no key, see [AtMostOnce].
//
// Actions cannot be nested. Inside f you can call read-only methods, [Find], [Count] and [ReadLog], which are no steps
// and see committed state. You cannot change durable fields, call other methods or wait for events: those calls fail
// with [ErrReadOnly]. Return a value, and do that work after Act.
//
// The name describes the action, such as "ship/"+sku, and has at most 1 KiB. A workflow may repeat a name. In a method
// each action needs a different name, or Act returns [ErrKeyReused]; the order of the actions does not matter.
//
// # Errors and retries
//
// If f returns a declared error, which is one that is registered ([RegisterError]) or marked [Final], Pawl takes that
// as proof that the action had no effect. It records the error like a result, and Act returns it as an [AppError]. If
// your code then returns [Retry], the action runs again with a new key.
//
// After any other error, such as a timeout or a 503, Pawl runs f again with the same key. The wait between attempts
// grows from 100 ms. By default their number has no limit, but Pawl parks the invocation once the action has been in
// doubt for 23 hours ([Backoff.KeyLife]). Set a [Backoff] or a [DefaultPolicy] to change that. When the Attempts of the
// policy are used up:
//
//   - after a network error, a timeout, a deadlock or an outage of a database, or a [Temporary] error, Act returns an
//     error for which [OutcomeUnknown] is true;
//   - after [NotDone], Act returns the error too, but OutcomeUnknown is true only if an earlier attempt may have taken
//     effect;
//   - after any other error, Pawl parks the invocation and runs no undo. Your code never sees that error.
//
// If f panics before it has called [StepID], a retry could repeat its effect. So Pawl parks the invocation until the
// next release, unless the action is a [ReadStep] or a [RepeatStep].
//
// A permanent error of a database, such as a violated constraint, is not retried. Act returns it at once and the action
// is in doubt. If your code returns that error, Pawl treats it like a panic.
//
// If the result cannot be encoded, is too large, or no longer decodes as T ([ErrBadState]), Pawl parks the invocation
// and runs no undo, whatever your code returns.
//
// # Actions in doubt
//
// Suppose the first attempt transfers the money but its response is lost, and the retry fails with "insufficient
// funds". The action is in doubt: it may or may not have taken effect. A crash during an attempt has the same result.
//
// Pawl then does not trust a later declared error. errors.Is and errors.As do not find that error, [OutcomeUnknown] is
// true, the undo stays registered, and [Retry] keeps the same key. There are three exceptions: an error marked
// [HoldsForKey] ends the doubt, so does the declared error of a [ReadStep], and an error marked [NotDone] causes no
// doubt.
//
// The undo of an action in doubt runs however the invocation ends, unless the action is a [KeepStep]. If the action has
// neither an undo nor a mark, Pawl parks the invocation before its next effect, unless your code calls [OutcomeUnknown].
//
// # Cancellation
//
// If the action has an [Undo] or is [AtMostOnce], only its timeout ends the context of f, so that the undo cannot
// overtake the action. After a cancellation, a failed branch or a lost race, Act waits for f, records its value for the
// undo, and then returns the cancellation error. That does not hold for long work, which has a ProgressTimeout, or has
// saved progress and has no Timeout.
//
// For other actions, a cancellation ([Future.Cancel]) ends the context of f. Act then returns [ErrCanceled], unless f
// still returns a value or has a recorded result. See also [CleanUp]. Once ctx has ended, as it does in an errgroup, no
// error counts as declared, and Act stops retrying.
//
// # Details
//
// f starts only when everything that your code has seen is committed. A long action should call [SaveProgress], so that
// a retry need not start over.
//
// A method keeps its actor locked during an action, and may run several actions in parallel on goroutines. If the
// method returns before them, their contexts end and they are not retried. Pawl records the method's result and runs
// its undos only when each f has returned. The result of such an f is not recorded, because it may be incomplete, and
// Act returns [ErrEnded].
//
// A workflow waits for a retry on disk, and a method in memory. While more than 1,000 actions of a process are waiting,
// Pawl frees a method whose retry is more than a minute away, or whose type has [ActionsOnly]: Act returns [ErrEnded],
// Pawl ignores whatever the method then does, and the method runs again when the wait is over. The method stays in
// memory if running it again would repeat a call or a write, or if ctx has a deadline.
func Act[T any](ctx context.Context, name string, f func(context.Context) (T, error), opts ...ActOption) (out T, err error) {
	o, err := stepOrigin(ctx, "Act")
	if err != nil {
		return out, err
	}
	return perform(ctx, &action{origin: o, inputType: reflect.TypeFor[None]()}, name, f, opts)
}

// ActOn runs f(ctx, in) as an action: code with a side effect, such as charging a card. Pawl records the result, so a
// replay returns that result and does not run f again. It is the usual way for a [Workflow] to reach the outside world:
//
//	receipt, err := pawl.ActOn(ctx, "charge", bank.Charge, order)
//
// By default Pawl retries f until it returns a value or a declared error ([RegisterError]), so f should send [StepID] as
// an idempotency key. [Act] has the full rules.
//
// Unlike Act, ActOn also compares the input. If a replay reaches the action with a different input, Pawl parks the run,
// so that your code cannot get the receipt of another order. The input must be encodable, by default as JSON. Each
// attempt gets its own copy of the input, except for fields that are not encoded, such as a client.
func ActOn[In, T any](ctx context.Context, name string, f func(context.Context, In) (T, error), in In, opts ...ActOption) (out T, err error) {
	o, err := stepOrigin(ctx, "ActOn")
	if err != nil {
		return out, err
	}
	input, err := valuecodec.Encode(o.app.cfg.Codec, in)
	if err != nil {
		return out, valuecodec.BadPayload("encode", "input", in, err)
	}
	noteFormerEncoding(&o, input, in)
	return perform(ctx, &action{origin: o, input: input, inputType: reflect.TypeFor[In]()}, name, withOwnInput(f, in, input), opts)
}

// ActOption is an option of [Act] and [ActOn]: an [Undo], a [Backoff], a [Declaration], [AtMostOnce], or up to four
// limits ([Limit], [Limit.Cost]).
type ActOption interface{ actOption(*action) }

// Declaration tells Pawl whether a step without an [Undo] may run again when a [Workflow] rewinds past it. A run
// rewinds in a redo ([Admin.Redo]), when a parent retries its child, and when it continues after a [CleanUp]. Without a
// declaration Pawl cannot know whether repeating the step is safe, and asks an operator.
//
// Pass it as an option of an action, a call, a tell, [Offer] or [Delegate]:
//
//	_, err := pawl.ActOn(ctx, "lock", locks.Take, door, pawl.RepeatStep)
type Declaration uint8

// The declarations.
const (
	// ReadStep marks a step without a side effect, such as a query. A redo repeats it, and a retry keeps its result.
	ReadStep = Declaration(dispatch.ReadStep)
	// RepeatStep marks a step that is safe to repeat, such as taking a lock. After a rewind it runs again with a new
	// key. If such an action is interrupted, Pawl lists nothing in `pawl problems`. So defer its [CleanUp] before the
	// action, or give it a [Finally].
	RepeatStep = Declaration(dispatch.RepeatStep)
	// KeepStep marks a step that must not happen twice, such as an email or a payout. After a rewind it returns its
	// recorded result. If such an action is in doubt, only a failure of the invocation runs its undo.
	KeepStep = Declaration(dispatch.KeepStep)
)

// AtMostOnce is an option for an action whose provider takes no idempotency key, such as an email or an SMS. Pawl does
// not retry such an action if it may have taken effect, because the retry could send it twice:
//
//	id, err := pawl.ActOn(ctx, "post", network.Post, text, pawl.AtMostOnce, pawl.Backoff{Timeout: time.Minute})
//	if pawl.OutcomeUnknown(err) {
//		return "unconfirmed", nil
//	}
//
// Pawl commits each attempt before it starts. After a crash, or any error that is neither declared nor marked
// [NotDone], your code gets an error for which [OutcomeUnknown] is true. If a workflow returns that error, it is parked
// until an operator settles the action (says whether it took effect).
//
// The action needs a timeout, in its [Backoff] or in the [DefaultPolicy]. Without one, Pawl parks the invocation before
// the action starts.
//
// No [Retry], resume, redo or rollback repeats the action, unless it was undone. AtMostOnce implies [KeepStep].
const AtMostOnce = atMostOnce(true)

func perform[T any](ctx context.Context, a *action, name string, f func(context.Context) (T, error), opts []ActOption) (out T, err error) {
	o := a.origin
	a.resultType = reflect.TypeFor[T]()
	a.backoff = o.app.reg.actionPolicy()
	for _, opt := range opts {
		opt.actOption(a)
	}
	if err := a.undo.fits(a.inputType, a.resultType); err != nil {
		return out, o.app.logged(err)
	}
	res, err := a.outcome(ctx, name, func(ctx context.Context) (any, error) { return f(ctx) })
	if o.run().LeaveIfResting(); err != nil {
		return out, err
	}
	if res.Failure != nil && ctx.Err() != nil { // a group discards the errors of its canceled branches
		a.LeaveValue(dispatch.Unawaited)
	}
	if out, is := recorded.PlaceholderFor[T](ctx, o.run(), res); is {
		return out, nil
	}
	if run := o.run(); run != nil && a.Kept != nil {
		if err := recorded.ParkIfLossy[T](run, o.app.values, fmt.Sprintf("the action %q", a.Name()), res.Value, false); err != nil {
			return out, err
		}
	}
	if out, err = resultOf[T](o.app, res); err != nil && res.Failure == nil {
		err = o.attempt.Fault(name, misuse.New(ErrBadState, fmt.Errorf("the recorded result of the action %q: %w", name, faultOfDecoding(err))))
	}
	if a.GivenUp() {
		err = Final(err)
	}
	return out, err
}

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
	noticed    atomic.Bool                    // see watchedContext
	watched    atomic.Pointer[watchedContext] // of the newest attempt
}

// outcome returns the recorded outcome of the action, after running f if there is none.
func (a *action) outcome(ctx context.Context, name string, f func(context.Context) (any, error)) (*engine.Outcome, error) {
	undo, err := a.undo.call(ctx)
	if a.atMostOnce {
		err = cmp.Or(err, a.app.placed(a.attempt.CheckAtMostOnce(a.declared)))
	}
	if err = cmp.Or(err, a.app.placed(cmp.Or(a.attempt.CheckLimits(a.limits), a.attempt.CheckWaits(&a.backoff)))); err != nil {
		return nil, err
	}
	if err := a.attempt.BeforeEffect(a.declared, dispatch.InCleanUp(ctx)); err != nil {
		return nil, err
	}
	ctx, scope, err := a.attempt.OpenAction(ctx)
	if err != nil {
		return nil, a.app.logged(err)
	}
	defer scope.Close()
	if a.Action, err = a.attempt.NewAction(name, a.input, undo); err == nil {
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
	inner, cancel := a.AttemptContext(ctx)
	defer cancel(nil)
	for {
		if err := a.attempt.Returned(); err != nil && !a.Finishes() {
			return nil, err
		}
		inCode = true
		own := &attemptContext{Context: inner, action: a, turn: a.Turn(), token: a.NewAttemptToken()}
		v, err := a.once(own, f)
		if inCode = false; err != nil {
			if stop := a.Interrupted(); stop != nil {
				return nil, stop
			}
		}
		if stop := a.attempt.Returned(); stop != nil && !a.Finishes() {
			return nil, stop
		}
		if err == nil {
			return a.end(ctx, v)
		}
		if o, err := a.failed(ctx, name, err, own.isKeyRead.Load()); o != nil || err != nil {
			return o, err
		}
	}
}

// failed takes the error of an attempt. It returns the end of the action, or nothing when the next attempt may run.
func (a *action) failed(ctx context.Context, name string, err error, isKeyRead bool) (*engine.Outcome, error) {
	ending, err := a.describe(err)
	ending.KeyUnread = ending.Bug && !isKeyRead
	lastError := &unanswered{err}
	givenUp := Final(fmt.Errorf(wording.ActionGivenUp+"%w", name, a.AttemptNumber(), error(lastError)))
	if ctx.Err() != nil && !a.Finishes() { // many clients report that with an error of their own, which looks like a declared error
		return a.giveUp(ctx, givenUp)
	}
	if fault, ok := errors.AsType[*dispatch.ActionFault](err); ok && !Temporary(err) {
		return nil, a.attempt.Fault(a.Name(), fault.Err)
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
		errcodec.NoteSource(lastError, last.Failure.Source)
		return nil, givenUp
	}
	return last, nil
}

// giveUp ends an action without an answer. If the workflow has ended ctx itself, it may continue, and so records the error.
func (a *action) giveUp(ctx context.Context, err error) (*engine.Outcome, error) {
	if a.run() != nil && ctx.Err() != nil && cmp.Or(a.attempt.Check(), a.attempt.Returned(), a.Canceled()) == nil {
		f := a.failureOf(err)
		if errors.Is(ctx.Err(), context.Canceled) {
			f = engine.FlagAbandoned.Put(f)
		}
		return a.GiveUp(f)
	}
	return nil, err
}

// end records the value of the action's code.
func (a *action) end(ctx context.Context, v any) (*engine.Outcome, error) {
	value, err := valuecodec.Encode(a.app.cfg.Codec, v)
	if err != nil {
		return nil, a.LoseResult(valuecodec.BadPayload("encode", "result", v, err))
	}
	o := &engine.Outcome{Value: value}
	return o, cmp.Or(a.End(o), a.Withhold(ctx), a.attempt.Check(), a.attempt.Returned())
}

// unanswered is the error of an attempt that may have happened.
type unanswered struct{ error }

func (e *unanswered) Unwrap() []error { return []error{e.error, ErrOutcomeUnknown} }

// refuse returns the error for something that the code of an action must not do. A replay skips that code, so its effect would be lost.
func (a *action) refuse(did, fix string) error {
	caller := "method"
	if a.run() != nil {
		caller = "workflow"
	}
	return a.app.logged(misuse.New(ErrReadOnly, fmt.Errorf("action %q %s into the %s, after %[1]q returns", a.Name(), did+". "+fix, caller)))
}

// refuseCall is refuse for a function of Pawl. Its name is "" if it is not known.
func (a *action) refuseCall(function string) error {
	switch function {
	case "Act", "ActOn":
		return a.refuse("started another action", "Actions cannot be nested. Move the inner call")
	case "":
		return a.refuse("tried to change something through Pawl", "An action may only read: it cannot tell actors, start runs or send events. Move that call")
	}
	return a.refuse("called "+function, "An action cannot wait for Pawl or take steps. Move that call")
}

// stepOrigin is originOf for a function that only methods may call.
func stepOrigin(ctx context.Context, what string) (origin, error) {
	o, err := originFor(ctx, what)
	if dispatch.From(ctx) == nil || err == nil && o.attempt == nil {
		err = misuse.New(ErrNotInMethod, fmt.Errorf("%s: %w", what, misuse.ErrNeedsMethod))
	}
	return o, err
}

// placed adds the caller's file and line to an error about a name, and logs that.
func (a *App) placed(err error) error {
	if e, ok := errors.AsType[*Error](err); ok && (e.Code == ErrKeyReused || e.Code == ErrBadMethod) {
		e.Err = misuse.At(misuse.CallerPlace(), e.Err)
		return a.logged(err)
	}
	return err
}

// logged logs a misuse, once for each line of the application, and returns it. The error alone would go
// unnoticed on a goroutine that nobody waits for, or in a library that swallows the errors of its callbacks.
func (a *App) logged(err error) error {
	place := misuse.CallerPlace()
	if _, known := a.misuses.LoadOrStore(place, true); !known {
		a.cfg.Logger.Warn("a workflow or a method misuses Pawl", "at", place, "error", err)
	}
	return err
}

func (d Declaration) actOption(a *action) { a.declared = dispatch.Declaration(d) }

func (d Declaration) callOption(c dispatch.Call) dispatch.Call { return d.tellOption(c) }

func (d Declaration) tellOption(c dispatch.Call) dispatch.Call {
	c.Declared = dispatch.Declaration(d)
	return c
}

type atMostOnce bool

func (atMostOnce) actOption(a *action) { a.atMostOnce = true }

// examine returns the outcome with which an operator has settled the action, if its function could have had that outcome.
func (a *action) examine() (_ *engine.Outcome, err error) {
	o := *a.Finding()
	if o.Failure == nil {
		err = a.checkSettledValue(a.app.cfg.Codec, "the result", o.Value, a.resultType)
	} else {
		o.Failure, err = a.settledRefusal(*o.Failure)
	}
	if err != nil {
		return nil, a.Reject(err.Error())
	}
	return &o, a.Accept(&o)
}

func (a *action) checkSettledValue(c Codec, what string, value []byte, t reflect.Type) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("the decoder of %v panics: %v", t, v)
		}
	}()
	if err := valuecodec.Decode(c, value, reflect.New(t).Interface()); err != nil {
		return fmt.Errorf("%s does not decode as %v: %w", what, t, err)
	}
	if _, isJSON := c.(exactjson.Codec); !isJSON || t == reflect.TypeFor[None]() {
		return nil
	}
	value = exactjson.FromGo126(value, t)
	switch gaps := exactjson.Gaps(value, t); {
	case len(gaps) == 0:
	case gaps[0] == "":
		return fmt.Errorf("%s is null, and the code needs a %v", what, t)
	default:
		return fmt.Errorf("%s lacks fields of %v: %s", what, t, strings.Join(gaps, ", "))
	}
	if field := exactjson.LostField(value, t); field != "" {
		return fmt.Errorf("%s has the field %q, which %v lacks", what, field, t)
	}
	return nil
}

// settledRefusal returns a declared error in which errors.Is and errors.As find the registered error.
func (a *action) settledRefusal(f engine.Failure) (*engine.Failure, error) {
	switch r := errcodec.RegisteredUnder(f.Code); {
	case r == nil && f.Code != engine.RefusalWithoutClass:
		codes := append(errcodec.Codes(), engine.RefusalWithoutClass+" for a declared error that is not registered")
		return nil, fmt.Errorf("no error is registered as %s: use %s", f.Code, strings.Join(codes, ", "))
	case r != nil && r.Type != nil:
		if len(f.Detail) == 0 || string(f.Detail) == "null" {
			f.Detail = []byte("{}")
		}
		return &f, a.checkSettledValue(exactjson.Codec{}, "the detail of the error", f.Detail, r.Type)
	}
	return &f, nil
}
