package pawl

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// Retry marks an error so that Pawl runs the method, workflow or action that returns it again. Retry(nil) returns nil.
//
//	return 0, pawl.Retry(err)
//
// For a method, the writes and tells of the failed attempt are discarded, and the actor stays locked. By default the
// wait between attempts grows from 10 ms to 10 s, and their number has no limit. A [Backoff] changes that.
//
// The next attempt of a method or workflow repeats only the failures since its last successful effect or wait: actions
// that ended with a declared error, and failed calls with [Once]. All other steps keep their recorded results.
//
// An action that returns the error is retried with the same key, and counts as one that may have taken effect. If you
// know that it had none, use [NotDone].
func Retry(err error) error { return retryIn(err, -1) }

// RetryAfter is like [Retry], but waits for d before the next attempt. A negative d means no
// wait. RetryAfter(nil, d) returns nil.
func RetryAfter(err error, d time.Duration) error { return retryIn(err, max(d, 0)) }

// NotDone marks an error of an action as "this attempt certainly had no effect, so retry it". Use it, for example, for
// a rate limit:
//
//	if resp.StatusCode == http.StatusTooManyRequests {
//		return "", pawl.NotDone(errors.New(resp.Status))
//	}
//
// Unlike [Retry], it does not leave the action in doubt. So a later declared error reaches your code, the key does not
// age ([Backoff.KeyLife]), and even an [AtMostOnce] action is retried. It must be true of the whole attempt, and says
// nothing about earlier attempts.
//
// To honor a Retry-After header, wrap a [RetryAfter]; that can only lengthen the policy's wait. Outside of an action,
// NotDone is the same as Retry. NotDone(nil) returns nil.
func NotDone(err error) error {
	if err == nil {
		return nil
	}
	marked := &retryError{err: err, after: -1, notDone: true}
	if named, ok := errors.AsType[*retryError](err); ok {
		marked.after = named.after
	}
	return marked
}

// Final declares an error without registering it, so that Pawl neither retries it nor treats it as a bug.
// Final(nil) returns nil.
//
//   - From an action, it says that the attempt had no effect. Pawl records the error, and [Act] returns it.
//   - From a workflow, it fails the run, and Pawl runs the undos.
//   - From a method, it is the result, even if the error is [Temporary] or the type has [RetryErrors].
//
// Pawl still parks an undo that returns the error, and a [Tell] without undos, because no caller would see the error.
//
// If callers must recognize the error with errors.Is, use [RegisterError] instead.
func Final(err error) error {
	if err == nil {
		return nil
	}
	return &finalError{err: err}
}

// HoldsForKey marks an error of an action as the provider's stored response for the idempotency key, such as Stripe's
// status 402:
//
//	return "", pawl.HoldsForKey(ErrDeclined)
//
// Normally Pawl does not trust a declared error that follows a crash or a lost response, because the earlier attempt
// may have succeeded (see [Act]). With HoldsForKey, your code gets the error even then.
//
// Use it only if the provider returns the same response whenever it sees the same key. Otherwise your workflow may
// believe "declined" after a successful charge, and charge another card. HoldsForKey(nil) returns nil.
func HoldsForKey(err error) error {
	if err == nil {
		return nil
	}
	return &finalError{err: err, forKey: true}
}

// Temporary reports whether Pawl would retry a method that returns err. That is so if err is or wraps an error marked
// with [Retry] or [RetryAfter], or one of [ErrNoHost], [ErrOverloaded], [ErrUnavailable] and [ErrOutcomeUnknown], and
// is not marked [Final]. An [AppError] is never temporary, because it is the final result of another invocation.
func Temporary(err error) bool {
	v, _ := judge(err, errcodec.MaxCauses)
	return v == again || v == asked
}

// OutcomeUnknown reports whether the action or request that failed with err may still have taken effect. If such an
// action has neither an undo nor a mark such as [RepeatStep], Pawl parks a workflow or a method that continues to
// another effect, until an operator has settled the action. A call of OutcomeUnknown tells Pawl that your code handles
// the doubt itself, so the code then continues.
//
// For the error of a whole invocation, it is true exactly if an action of that invocation, or of a callee or child, is
// in doubt, however the invocation ended.
func OutcomeUnknown(err error) bool {
	isUnknown := errors.Is(err, ErrOutcomeUnknown) || errors.Is(err, ErrFenced)
	if isUnknown {
		errcodec.NoteTested(err)
	}
	return isUnknown
}

// Backoff is a retry policy: how many attempts to make, how long each may take, and how long to wait in between.
//
//	var policy = pawl.Backoff{Attempts: 8, First: time.Second, Timeout: 10 * time.Second}.On(isBusy)
//
// Pass it to [Act] or [ActOn] for one action, or to [DefaultPolicy] for all actions. To retry a whole method, pass it
// to [Retried], or to [Register] for all other methods of the type. Pawl records the count and the time of the next
// attempt, so they survive a restart.
type Backoff struct {
	First time.Duration // wait after the first attempt; default 100 ms
	// Max is the maximum of the wait, which doubles with each attempt. The default is 1 minute, or First if that is
	// longer. For an action, that default grows to a tenth of the time for which it has been failing, up to 15 minutes.
	Max time.Duration
	// Attempts is the maximum number of failed attempts, after which your code or its caller gets the error. 0 means no
	// limit. If the last error of an action is neither declared nor known to be temporary, Pawl parks the invocation
	// instead (see [Act]). For a method, temporary errors of Pawl itself, such as [ErrUnavailable], do not count.
	Attempts int
	// Timeout limits one attempt, by ending its context. The attempt then counts as failed whatever
	// its code returns, and the next attempt waits until that code has returned. As an exception, the late result of an
	// action counts if its code never looked at the context. A method whose last attempt times out ends with
	// [ErrExpired].
	//
	// A method has no limit by default. An action without a Timeout and a ProgressTimeout gets 5 minutes, which double
	// after each expiry. Each [SaveProgress] restarts that time, and its expiries use no Attempts.
	Timeout time.Duration
	// ProgressTimeout is a heartbeat timeout: it ends an attempt of an action that has not called [SaveProgress] or
	// [CommitProgress] for this long. It is only for actions.
	ProgressTimeout time.Duration

	// KeyLife is how long the provider remembers an idempotency key. A later retry could charge twice. So if an action
	// may have taken effect and its key is older, Pawl stops retrying, and parks the invocation until an operator
	// settles the action (says whether it took effect).
	//
	// The default is 23 hours. A [ReadStep], a [RepeatStep] and a database transaction have no limit. Neither has an
	// action with saved progress, unless it sets KeyLife.
	KeyLife time.Duration

	on *func(error) bool // a pointer, so that a Backoff is comparable
}

// On returns a policy that also treats the errors for which retry returns true as temporary, unless they are marked
// [Final]. For an action, such an error means that the action may have taken effect, and it never parks the invocation.
func (b Backoff) On(retry func(error) bool) Backoff {
	others := b.on
	b.on = new(func(err error) bool { return others != nil && (*others)(err) || retry(err) })
	return b
}

// Retried is an option of [Register] that gives one method its own retry policy, in place of its type's. The method
// runs again after a [Temporary] error, after an error that [Backoff.On] selects, and after a timeout.
func Retried[A, In, Out any](m func(A, context.Context, In) (Out, error), b Backoff) TypeOption {
	return typeFunc(func(r *registration) {
		if named, ok := namedMethod(r, "Retried", m); ok {
			if err := named.SetBackoff(b.policy()); err != nil {
				r.mistake("Retried: %w", err)
			}
		}
	})
}

// DefaultPolicy sets the retry policy for all actions of the app, including database transactions and undo functions.
// Call it in the function that registers your workflows and actors, so that tests, [App.Check] and production have the
// same policy:
//
//	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
//
// The nonzero fields of an action's own [Backoff] override the default, so give a long action a larger Timeout. An
// action with its own ProgressTimeout does not get the default Timeout.
//
// Without Attempts, Pawl retries an action until it returns a value or a declared error, and treats any other error
// like a network error. If the provider takes no idempotency key, mark the action [AtMostOnce].
func DefaultPolicy(app *App, b Backoff) {
	g, place := &app.reg, misuse.CallerPlace()
	switch {
	case g.closed:
		panic(misuse.New(ErrNoApp, errors.New("declare the default policy: the app has started. Call pawl.DefaultPolicy before app.Start")))
	case g.policy != Backoff{} && g.policy != b:
		g.errs = append(g.errs, misuse.At(place, errors.New("the app has another default policy already: call pawl.DefaultPolicy only once")))
	case min(b.First, b.Max, b.Timeout, b.ProgressTimeout, b.KeyLife) < 0 || b.Attempts < 0 || b.Max > 0 && b.Max < b.First:
		g.errs = append(g.errs, misuse.At(place, errors.New("the default policy has a negative field, or a Max below its First")))
	default:
		g.policy = b
	}
}

// retryError is an error that asks for another attempt.
type retryError struct {
	err     error
	after   time.Duration // negative: the backoff of the type
	notDone bool          // see NotDone
}

func (e *retryError) Error() string { return e.err.Error() }
func (e *retryError) Unwrap() error { return e.err }

// finalError is an error that rules out another attempt.
type finalError struct {
	err    error
	forKey bool // see HoldsForKey
}

func (e *finalError) Error() string { return e.err.Error() }
func (e *finalError) Unwrap() error { return e.err }

func retryIn(err error, d time.Duration) error {
	if err == nil {
		return nil
	}
	return &retryError{err: err, after: d}
}

// isNotDone reports whether NotDone speaks for all of err. Of joined errors, another one may have had an effect.
func isNotDone(err error) bool {
	if e, ok := err.(*retryError); ok && e.notDone { //nolint:errorlint // one level at a time is the point
		return true
	}
	below := errcodec.Unwrap(err)
	return len(below) > 0 && !slices.ContainsFunc(below, func(e error) bool { return e == nil || !isNotDone(e) })
}

// verdict is what an error says about another attempt.
type verdict int

const (
	undecided verdict = iota // an error of the application
	again                    // temporary: an error of the infrastructure
	asked                    // the application has asked for another attempt
	never                    // marked final, or an error of Pawl that a retry cannot change
)

// judge examines err and the errors that it wraps, the outermost first. after is the wait
// before another attempt. Of joined errors, a final one decides, or else the first one with a
// verdict.
func judge(err error, depth int) (v verdict, after time.Duration) {
	if err == nil || depth == 0 {
		return undecided, 0
	}
	switch e := err.(type) { //nolint:errorlint // one level at a time is the point
	case *finalError:
		return never, 0
	case *retryError:
		return asked, e.after
	case *AppError:
		return undecided, 0
	case *Error:
		return judgeCode(e.Code), -1
	case Code:
		return judgeCode(e), -1
	}
	for _, below := range errcodec.Unwrap(err) {
		switch bv, d := judge(below, depth-1); {
		case bv == never:
			return never, 0
		case v == undecided:
			v, after = bv, d
		}
	}
	return v, after
}

func judgeCode(c Code) verdict {
	if c.Retryable() {
		return again
	}
	return never
}

func (b Backoff) policy() dispatch.Backoff {
	p := dispatch.Backoff{First: b.First, Max: b.Max, Attempts: b.Attempts, Timeout: b.Timeout, ProgressTimeout: b.ProgressTimeout, KeyLife: b.KeyLife}
	if b.on != nil {
		p.On = *b.on
	}
	return p
}

func (b Backoff) actOption(a *action) {
	a.backoff = b.policy().Under(a.app.reg.actionPolicy())
}

func (b Backoff) typeOption(r *registration) {
	r.t.rt.Backoff = new(b.policy())
	if err := dispatch.CheckBackoff(r.t.rt.Backoff); err != nil {
		r.mistake("Backoff: %w", err)
	}
}

// selects reports whether a policy, which may be nil, adds err to the errors that are tried again.
func selects(b *dispatch.Backoff, err error) bool { return b != nil && b.On != nil && b.On(err) }

// actionPolicy returns the policy of an action that has none of its own.
func (g *registry) actionPolicy() dispatch.Backoff {
	p := g.policy.policy()
	p.Patient = true
	return p
}
