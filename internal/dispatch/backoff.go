package dispatch

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/edition"
	"github.com/pawl-go/pawl/internal/fate"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// Backoff is the policy for the attempts of a method or the tries of an action. A zero field has
// its default.
type Backoff struct {
	First, Max time.Duration // of the wait, which doubles; default 100 ms, and 1 minute or First
	Timeout    time.Duration // of one attempt or try; default none
	// ProgressTimeout ends a try of an action that saves no progress for so long. The binding enforces it, like Timeout.
	ProgressTimeout time.Duration
	Attempts        int // default no limit
	// Patient and KeyLife are those of fate.Policy, and only for actions.
	Patient bool
	KeyLife time.Duration
	// On selects further errors to try again. The binding evaluates it.
	On func(error) bool

	halved bool // the random part of a wait is up to a half of it, not a tenth
}

// The policies of the dispatcher itself.
var (
	// withoutPolicy is for the attempts of a method that has no Backoff.
	withoutPolicy = Backoff{First: 10 * time.Millisecond, Max: 10 * time.Second, halved: true}
	// afterDeaths is for a request whose attempts were lost more than once. The waits differ widely, so that
	// requests which merely ran beside a crashing invocation can end in between.
	afterDeaths = Backoff{First: 15 * time.Millisecond, Max: 30 * time.Second, halved: true}
	// untilRoom is for a record that the engine cannot take now.
	untilRoom = Backoff{First: 10 * time.Millisecond, Max: time.Second}
)

// LogMistake is the key of a log attribute that describes a mistake of the application which Pawl tolerates, since a
// release has accepted it. A test world fails on such an entry.
const LogMistake = "mistake"

// spread shortens a wait of a policy at random. It warns once of a maximum below the first wait.
func (c *Component) spread(b *Backoff, wait time.Duration) time.Duration {
	if why := b.contradiction(); why != "" && !c.warnedOfMax.Swap(true) {
		c.log.Warn("a retry policy contradicts itself", LogMistake, why)
	}
	return b.shortened(wait, c.cfg.Jitter)
}

// contradiction returns "" unless the maximum of a policy, which may be nil, is below its first wait. Edition 2 refuses such a policy.
func (b *Backoff) contradiction() string {
	if b == nil || b.Max <= 0 || b.Max >= b.First {
		return ""
	}
	return fmt.Sprintf("its maximum of %v is below its first wait of %v, so each wait is %[1]v: raise the maximum, or leave it out", b.Max, b.First)
}

// checkWaits returns ErrBadMethod if a policy of the type contradicts itself.
func (t *Type) checkWaits() error {
	for _, m := range t.Methods {
		if why := cmp.Or(m.Backoff, t.Backoff).contradiction(); why != "" {
			return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf("the retry policy of %s.%s contradicts itself: %s", t.Name, m.Name, why)}
		}
	}
	return nil
}

// CheckWaits is that check for the policy of an action.
func (attempt *Attempt) CheckWaits(b *Backoff) error {
	if why := b.contradiction(); why != "" && attempt.Edition().Has(edition.Policies) {
		return attempt.errorf(engine.ErrBadMethod, "the retry policy of an action contradicts itself: %s", why)
	}
	if b.KeyLife < 0 || (b.Patient || b.KeyLife > 0) && !attempt.Edition().Has(edition.Policies) && !attempt.read {
		return attempt.errorf(engine.ErrBadMethod, "a patient policy and the life of a key need edition 2, and that life must be positive")
	}
	return nil
}

// Check returns ErrBadMethod for a policy that makes no sense for a method.
func (b *Backoff) Check() error {
	if b.ProgressTimeout != 0 {
		return &engine.Error{Code: engine.ErrBadMethod, Err: errors.New("only an action saves progress, so the backoff of a method cannot have a ProgressTimeout")}
	}
	if b.Patient || b.KeyLife != 0 {
		return &engine.Error{Code: engine.ErrBadMethod, Err: errors.New("only the policy of an action can be patient, or have the life of a key")}
	}
	if min(b.First, b.Max, b.Timeout) < 0 || b.Attempts < 0 {
		return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf(
			"the backoff (first %v, max %v, timeout %v, attempts %d) has a negative field", b.First, b.Max, b.Timeout, b.Attempts)}
	}
	return nil
}

func (b *Backoff) policy() fate.Policy {
	return fate.Policy{First: b.First, Max: b.Max, Attempts: b.Attempts, Patient: b.Patient, KeyLife: b.KeyLife, Timeout: b.Timeout, ProgressTimeout: b.ProgressTimeout}
}

// wait returns the time between failure n, counted from 1, and the next attempt.
func (b *Backoff) wait(n int, jitter func(time.Duration) time.Duration) time.Duration {
	return b.shortened(b.policy().Wait(n), jitter)
}

// shortened takes a random part of up to a tenth from a wait, so that requests which failed together do not return together.
func (b *Backoff) shortened(d time.Duration, jitter func(time.Duration) time.Duration) time.Duration {
	part := time.Duration(10)
	if b.halved {
		part = 2
	}
	if d >= part {
		d -= jitter(d / part)
	}
	return d
}

// SetBackoff checks a policy, and gives it to the method.
func (m *Method) SetBackoff(b Backoff) error {
	if m.ReadOnly {
		return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf("%s is read-only: it never runs again, and cannot have a backoff", m.Name)}
	}
	m.Backoff = &b
	return b.Check()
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
	if b := attempt.Backoff(); b != nil && asked && b.policy().Spent(failures) {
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
	d, b := &attempt.e.d, cmp.Or(attempt.Backoff(), &withoutPolicy)
	return attempt.c.spread(b, b.policy().Wait(int(d.Failures-min(d.NamedWaits, d.Failures))+1))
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
