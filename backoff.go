package pawl

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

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
	// Timeout limits one attempt, by ending its context. 0 means no limit. The attempt then counts as failed whatever
	// its code returns, and the next attempt waits until that code has returned. As an exception, the late result of an
	// action counts if its code never looked at the context. A method whose last attempt times out ends with
	// [ErrExpired].
	Timeout time.Duration
	// ProgressTimeout is a heartbeat timeout: it ends an attempt of an action that has not called [SaveProgress] or
	// [CommitProgress] for this long. 0 means no limit. It is only for actions.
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

// selects reports whether a policy, which may be nil, adds err to the errors that are tried again.
func selects(b *dispatch.Backoff, err error) bool { return b != nil && b.On != nil && b.On(err) }
