package dispatch

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// Backoff is the policy for the attempts of a method or the attempts of an action.
type Backoff = fate.Backoff

// The policies of the dispatcher itself.
var (
	// withoutPolicy is for the attempts of a method that has no Backoff.
	withoutPolicy = Backoff{First: 10 * time.Millisecond, Max: 10 * time.Second}
	// afterDeaths is for a request whose attempts were lost more than once. The waits differ widely, so that
	// requests which merely ran beside a crashing invocation can end in between.
	afterDeaths = Backoff{First: 15 * time.Millisecond, Max: 30 * time.Second}
	// untilRoom is for a record that the engine cannot take now.
	untilRoom = Backoff{First: 10 * time.Millisecond, Max: time.Second}
)

// The parts of a wait that jittered may take. Half is for withoutPolicy and afterDeaths.
const (
	upToTenth = 10
	upToHalf  = 2
)

// LogMistake is the key of a log attribute that describes a mistake of the application which Pawl tolerates, since a
// release has accepted it. A test world fails on such an entry.
const LogMistake = "mistake"

// spread shortens a wait of a policy at random. It warns once of a maximum below the first wait.
func (c *Worker) spread(b *Backoff, wait time.Duration) time.Duration {
	if why := contradiction(b); why != "" && !c.warnedOfMax.Swap(true) {
		c.log.Warn("a retry policy contradicts itself", LogMistake, why)
	}
	return c.jittered(wait, upToTenth)
}

// jittered takes a random part from a wait, so that requests which failed together do not return together.
func (c *Worker) jittered(wait, part time.Duration) time.Duration {
	if wait >= part {
		wait -= c.cfg.Jitter(wait / part)
	}
	return wait
}

// contradiction returns "" unless the maximum of a policy, which may be nil, is below its first wait.
func contradiction(b *Backoff) string {
	if b == nil || b.Max <= 0 || b.Max >= b.First {
		return ""
	}
	return fmt.Sprintf("its maximum of %v is below its first wait of %v, so each wait is %[1]v: raise the maximum, or leave it out", b.Max, b.First)
}

// checkWaits returns ErrBadMethod if a policy of the type contradicts itself.
func (t *Type) checkWaits() error {
	for _, m := range t.Methods {
		if why := contradiction(cmp.Or(m.Backoff, t.Backoff)); why != "" {
			return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf("the retry policy of %s.%s contradicts itself: %s", t.Name, m.Name, why)}
		}
	}
	return nil
}

// CheckWaits is that check for the policy of an action.
func (attempt *Attempt) CheckWaits(b *Backoff) error {
	if why := contradiction(b); why != "" {
		return attempt.errorf(engine.ErrBadMethod, "the retry policy of an action contradicts itself: %s", why)
	}
	if b.KeyLife < 0 {
		return attempt.errorf(engine.ErrBadMethod, "the key life of a retry policy must be positive")
	}
	return nil
}

// CheckBackoff returns ErrBadMethod for a policy that makes no sense for a method.
func CheckBackoff(b *Backoff) error {
	if b.ProgressTimeout != 0 {
		return &engine.Error{Code: engine.ErrBadMethod, Err: errors.New("only an action saves progress, so the backoff of a method cannot have a ProgressTimeout")}
	}
	if b.Patient || b.KeyLife != 0 {
		return &engine.Error{Code: engine.ErrBadMethod, Err: errors.New("only the retry policy of an action can have the option `patient` or a key life: remove them from the method's policy")}
	}
	if min(b.First, b.Max, b.Timeout) < 0 || b.Attempts < 0 {
		return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf(
			"the backoff (first %v, max %v, timeout %v, attempts %d) has a negative field", b.First, b.Max, b.Timeout, b.Attempts)}
	}
	return nil
}

// SetBackoff checks a policy, and gives it to the method.
func (m *Method) SetBackoff(b Backoff) error {
	if m.ReadOnly {
		return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf("%s is read-only: it never runs again, and cannot have a backoff", m.Name)}
	}
	m.Backoff = &b
	return CheckBackoff(&b)
}

// Backoff returns the policy of the attempt's method, or else that of its type, or nil.
func (attempt *Attempt) Backoff() *Backoff {
	if attempt.read {
		return nil
	}
	return cmp.Or(attempt.m.Backoff, attempt.e.actor.typ.Backoff)
}

// Retry returns the request for another attempt by the policy of the method. A negative after is
// the policy's wait. Asked is false for a temporary error of Pawl, which no policy bounds. Otherwise Retry returns nil
// if the attempts are spent. A policy counts failures, and not attempts that a restart or a rest has ended.
func (attempt *Attempt) Retry(cause error, after time.Duration, asked bool) *Retry {
	failures := int(attempt.e.d.Failures) + 1
	if mutant.Is(mutant.RestartsAreFailures) {
		failures = int(attempt.n - attempt.e.d.Rests)
	}
	if b := attempt.Backoff(); b != nil && asked && b.Spent(failures) {
		attempt.isSpent = true
		return nil
	}
	return &Retry{Cause: cause, After: after, NamedWait: after >= 0, Unasked: !asked}
}

// wait returns the time until the attempt that r asks for.
func (attempt *Attempt) wait(r *Retry) time.Duration {
	if r.After >= 0 {
		return r.After
	}
	d := &attempt.e.d
	n := int(d.Failures-min(d.NamedWaits, d.Failures)) + 1
	if b := attempt.Backoff(); b != nil {
		return attempt.c.spread(b, b.Wait(n))
	}
	return attempt.c.jittered(withoutPolicy.Wait(n), upToHalf)
}

// timeout ends an attempt as a context.
type timeout struct {
	at    time.Time
	timer *time.Timer
}

// StartTimeout starts the Timeout of the method's policy, if it has one. A binding calls it just
// before the code of the method.
func (attempt *Attempt) StartTimeout() {
	if b := attempt.Backoff(); b != nil && b.Timeout > 0 {
		attempt.c.mu.Lock()
		defer attempt.c.mu.Unlock()
		attempt.progressing().timeout.Store(&timeout{time.Now().Add(b.Timeout), time.AfterFunc(b.Timeout, func() { attempt.close(errTimedOut) })})
	}
}

func (attempt *Attempt) timeout() *timeout {
	if g := attempt.progress.Load(); g != nil {
		return g.timeout.Load()
	}
	return nil
}

// stopTimeout stops the time-out of an attempt whose code has returned. If it is too late, stopTimeout
// returns the result that replaces that of the code.
func (attempt *Attempt) stopTimeout() (_ Result, late bool) {
	if t := attempt.timeout(); t == nil || t.timer.Stop() {
		return Result{}, false
	}
	f := engine.Fail(engine.ErrExpired, fmt.Sprintf("the attempt has timed out after %v", attempt.Backoff().Timeout))
	if r := attempt.Retry(&FailureError{f}, -1, true); r != nil {
		r.Unasked = !mutant.Is(mutant.AnyRetryRenews)
		return Result{Retry: r}, true
	}
	return Result{Failure: f}, true
}
