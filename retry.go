package pawl

import (
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/errcodec"
)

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

// Retry marks an error so that the method that returns it runs again. The writes and tells of
// the current attempt are discarded, and the actor stays locked. By default the wait between
// attempts grows from 10 ms to 10 s, without a limit on their number; a [Backoff] changes that.
// The actions that were refused and the calls with [Once] that have failed since the last effect or wait are made anew; the other
// steps keep their results. A workflow retries in the same way, and an action that returns the error gets another try,
// by default without end, whereas a plain error parks its invocation after ten tries, unless its policy is patient. Retry(nil) returns nil.
func Retry(err error) error { return retryIn(err, -1) }

// RetryAfter is like [Retry], but waits for d before the next attempt. A negative d means no
// wait. RetryAfter(nil, d) returns nil.
func RetryAfter(err error, d time.Duration) error { return retryIn(err, max(d, 0)) }

func retryIn(err error, d time.Duration) error {
	if err == nil {
		return nil
	}
	return &retryError{err: err, after: d}
}

// NotDone marks the error of an action's try that has certainly had no effect, and asks for another try:
//
//	if resp.StatusCode == http.StatusTooManyRequests {
//		return "", pawl.NotDone(errors.New(resp.Status))
//	}
//
// Unlike [Retry], it does not put the action in doubt: a later refusal reaches the code, the key does not age ([Backoff.KeyLife]), and an
// [AtMostOnce] action is tried again. It speaks for the whole try, and not for earlier tries. To pass on the wait that a server has named,
// wrap a [RetryAfter]: that wait then only lengthens the wait of the policy. Outside of an action, NotDone is Retry. NotDone(nil) returns nil.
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

// isNotDone reports whether NotDone speaks for all of err. Of joined errors, another one may have had an effect.
func isNotDone(err error) bool {
	if e, ok := err.(*retryError); ok && e.notDone { //nolint:errorlint // one level at a time is the point
		return true
	}
	below := errcodec.Unwrap(err)
	return len(below) > 0 && !slices.ContainsFunc(below, func(e error) bool { return e == nil || !isNotDone(e) })
}

// Final marks an error as the outcome of the method that returns it, even if the error is
// [Temporary] or the type has [RetryErrors]. In an action it marks a refusal, which says that the try has had
// no effect ([Act]). Code that has to recognize the refusal needs [RegisterError] instead. Final(nil) returns nil.
func Final(err error) error {
	if err == nil {
		return nil
	}
	return &finalError{err: err}
}

// HoldsForKey marks the refusal of an action as the provider's answer for the idempotency key, as Stripe's status 402 is:
//
//	return "", pawl.HoldsForKey(ErrDeclined)
//
// In edition 2 such a refusal reaches the code also after a crash or a lost answer, where any other becomes an error in doubt ([Act]).
// Use it only if the provider would have repeated an earlier success under that key. HoldsForKey(nil) returns nil.
func HoldsForKey(err error) error {
	if err == nil {
		return nil
	}
	return &finalError{err: err, forKey: true}
}

// Temporary reports whether a method that returns err runs again. This is the case if err is or
// wraps an error marked with [Retry] or [RetryAfter], or one of the codes [ErrNoHost],
// [ErrOverloaded], [ErrUnavailable] and [ErrOutcomeUnknown], and is not marked [Final]. An
// [AppError], which is the outcome of another invocation, is never temporary.
func Temporary(err error) bool {
	v, _ := judge(err, errcodec.MaxCauses)
	return v == again || v == asked
}

// OutcomeUnknown reports whether a request or an action ([Act]) that failed with err may still have
// had effects. For the error of an invocation it is true exactly if an action of that invocation, or of a callee or
// delegate, may have happened without an answer, however the invocation has ended.
func OutcomeUnknown(err error) bool {
	return errors.Is(err, ErrOutcomeUnknown) || errors.Is(err, ErrFenced)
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
