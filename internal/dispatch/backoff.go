package dispatch

import (
	"cmp"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// Backoff is the policy for the attempts of a method or the tries of an action. A zero field has
// its default.
type Backoff struct {
	First, Max time.Duration // of the wait, which doubles; default 100 ms and 1 minute
	Timeout    time.Duration // of one attempt or try; default none
	Attempts   int           // default no limit
	// On selects further errors to try again. The binding evaluates it.
	On func(error) bool
}

// Check returns ErrBadMethod for a policy that makes no sense.
func (b *Backoff) Check() error {
	if min(b.First, b.Max, b.Timeout) < 0 || b.Attempts < 0 {
		return &engine.Error{Code: engine.ErrBadMethod, Err: fmt.Errorf(
			"the backoff (first %v, max %v, timeout %v, attempts %d) has a negative field", b.First, b.Max, b.Timeout, b.Attempts)}
	}
	return nil
}

func (b *Backoff) spent(n int) bool { return b.Attempts > 0 && n >= b.Attempts }

// wait returns the time between failure n, counted from 1, and the next attempt. It is shortened by
// a random part of up to a tenth, so that requests which failed together do not return together.
func (b *Backoff) wait(n int, jitter func(time.Duration) time.Duration) time.Duration {
	d, most := cmp.Or(max(b.First, 0), 100*time.Millisecond), cmp.Or(max(b.Max, 0), time.Minute)
	for i := 1; i < n && d < most; i++ {
		d += min(d, most-d)
	}
	if d = min(d, most); d >= 10 {
		d -= jitter(d / 10)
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
func (try *Attempt) Backoff() *Backoff {
	if try.read {
		return nil
	}
	return cmp.Or(try.m.Backoff, try.e.actor.typ.Backoff)
}

// Retry returns the request for another attempt by the policy of the method. A negative after is
// the policy's wait. If bounded is set and the attempts are spent, Retry returns nil.
func (try *Attempt) Retry(cause error, after time.Duration, bounded bool) *Retry {
	b, n := try.Backoff(), int(try.n-min(try.e.d.Rests, try.n-1))
	switch {
	case b == nil:
	case bounded && b.spent(n):
		return nil
	case after < 0:
		after = b.wait(n, try.c.cfg.Jitter)
	}
	return &Retry{Cause: cause, After: after}
}

// timeout ends an attempt as a context.
type timeout struct {
	at    time.Time
	timer *time.Timer
}

// StartTimeout starts the Timeout of the method's policy, if it has one. A binding calls it just
// before the code of the method.
func (try *Attempt) StartTimeout() {
	if b := try.Backoff(); b != nil && b.Timeout > 0 {
		try.c.mu.Lock()
		defer try.c.mu.Unlock()
		try.progressing().timeout.Store(&timeout{time.Now().Add(b.Timeout), time.AfterFunc(b.Timeout, func() { try.close(errTimedOut) })})
	}
}

func (try *Attempt) timeout() *timeout {
	if g := try.progress.Load(); g != nil {
		return g.timeout.Load()
	}
	return nil
}

// timedOut stops the time-out of an attempt whose code has returned. If it is too late, timedOut
// returns the result that replaces that of the code.
func (try *Attempt) timedOut() (_ Result, late bool) {
	if t := try.timeout(); t == nil || t.timer.Stop() {
		return Result{}, false
	}
	f := engine.Fail(engine.ErrExpired, fmt.Sprintf("the attempt has timed out after %v", try.Backoff().Timeout))
	if r := try.Retry(&FailureError{f}, -1, true); r != nil {
		return Result{Retry: r}, true
	}
	try.c.mu.Lock()
	defer try.c.mu.Unlock()
	if g := try.progress.Load(); len(g.open) > 0 || g.unfinished {
		f = f.Doubted()
	}
	return Result{Failure: f}, true
}
