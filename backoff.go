package pawl

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/dispatch"
)

// Backoff is a policy for retries: how many, after which waits, and for which errors.
//
//	var policy = pawl.Backoff{Attempts: 8, First: time.Second, Timeout: 10 * time.Second}.On(isBusy)
//
// As an option of [Act] it applies to the tries of the action, by [Retried] to the attempts of a
// method, and as an option of [Register] to those of all other methods of the type. The count and
// the time of the next one are recorded, so they outlast a restart.
type Backoff struct {
	First time.Duration // wait after the first attempt; default 100 ms
	Max   time.Duration // maximum of the wait, which doubles with each attempt; default 1 minute, or First if that is longer
	// Attempts is the maximum number of failures, after which the error is the outcome. 0 means
	// no limit. For a method it does not apply to temporary errors of Pawl itself, such as
	// [ErrUnavailable]. An error of an action that is neither a refusal nor known to be temporary
	// parks the invocation instead, after this number of tries or else, unless Patient, after ten ([Act]).
	Attempts int
	// Timeout ends the context of an attempt. That attempt has failed whatever its code returns,
	// and the next one waits for that code. 0 means no limit. A method whose last attempt times
	// out ends with [ErrExpired]. In edition 3 the late end of an action's try counts if its code has not looked at the context.
	Timeout time.Duration
	// ProgressTimeout ends a try of an action as Timeout does, if the try has not called [SaveProgress] or
	// [CommitProgress] for so long. 0 means no limit. A method cannot have it.
	ProgressTimeout time.Duration

	// Patient tries an action until it has a value or a refusal: any other error, and a panic, counts like an error of the network.
	// Without Max, the longest wait grows from a minute to a tenth of the trouble's age, and at most to 15 minutes.
	// Declare an action whose provider takes no idempotency key as [AtMostOnce]. See [DefaultPolicy].
	Patient bool
	// KeyLife is the time for which the provider remembers an idempotency key. An action in doubt whose key is older gets no
	// further try, and parks its invocation until an operator settles it. The default is 23 hours with Patient, and else no limit.
	// A [ReadStep], a [RepeatStep] and a transaction have no limit. Neither has an action with saved progress, unless it sets KeyLife in edition 3.
	KeyLife time.Duration

	on *func(error) bool // a pointer, so that a Backoff is comparable
}

// On returns a policy that also tries again after the errors for which retry is true, unless they
// are marked [Final]. For an action, such an error leaves it open whether the action has happened, and never parks the invocation.
func (b Backoff) On(retry func(error) bool) Backoff {
	others := b.on
	b.on = new(func(err error) bool { return others != nil && (*others)(err) || retry(err) })
	return b
}

func (b Backoff) policy() dispatch.Backoff {
	p := dispatch.Backoff{First: b.First, Max: b.Max, Attempts: b.Attempts, Timeout: b.Timeout, ProgressTimeout: b.ProgressTimeout, Patient: b.Patient, KeyLife: b.KeyLife}
	if b.on != nil {
		p.On = *b.on
	}
	return p
}

func (b Backoff) actOption(a *action) {
	a.backoff = b.policy().Under(a.app.reg.defaultPolicy().policy())
}

func (b Backoff) typeOption(r *registration) {
	r.t.rt.Backoff = new(b.policy())
	if err := dispatch.CheckBackoff(r.t.rt.Backoff); err != nil {
		r.mistake("Backoff: %w", err)
	}
}

// Retried gives a method a policy of its own, in place of that of its type. The method runs again
// after a [Temporary] error, after an error that [Backoff.On] selects, and after a time-out.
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
