package pawl

import (
	"time"

	"github.com/pawl-go/pawl/internal/dispatch"
)

// CallOption is an option of [Call], [Go] and [CallRaw].
type CallOption interface {
	callOption(dispatch.Call) dispatch.Call
}

// TellOption is an option of [Tell] and [Publish].
type TellOption interface {
	tellOption(dispatch.Call) dispatch.Call
}

// TailOption is an option of [TailCall] and [TailSelf].
type TailOption interface {
	tailOption(dispatch.Tail) dispatch.Tail
}

// SendOption is both a [CallOption] and a [TellOption].
type SendOption interface {
	CallOption
	TellOption
}

// callFunc implements SendOption.
type callFunc func(dispatch.Call) dispatch.Call

func (f callFunc) callOption(c dispatch.Call) dispatch.Call { return f(c) }
func (f callFunc) tellOption(c dispatch.Call) dispatch.Call { return f(c) }

type tailFunc func(dispatch.Tail) dispatch.Tail

func (f tailFunc) tailOption(t dispatch.Tail) dispatch.Tail { return f(t) }

// Key gives the request an idempotency key of at most 1 KiB. A key names one request to one
// actor: for the retention time of the engine, all requests to that actor with the same key lead
// to one invocation and receive its result. If method or argument differ from those of the first
// request, the error is [ErrKeyReused]. An empty key has no effect.
//
// The same key for another actor is another request. If the request creates an actor, derive
// the actor's id from the key instead of drawing a new id for each try.
func Key(k string) SendOption {
	return callFunc(func(c dispatch.Call) dispatch.Call { c.Key = k; return c })
}

// Once makes a nested call only once for each step of the calling method. If the method runs
// again, it receives the result of the earlier call with the same name. A call that has failed
// is made again if the method returns [Retry], or if an operator resumes it.
//
// The name has at most 1 KiB, and must differ between the calls of a step. Outside of methods
// the error is [ErrNotInMethod]; use [Key] there.
func Once(name string) SendOption {
	return callFunc(func(c dispatch.Call) dispatch.Call { c.Once = name; return c })
}

// ReleaseLock makes a tail call to the same actor release the actor's lock, so that other
// requests may run before the next step. Tail calls to other actors always release it.
func ReleaseLock() TailOption {
	return tailFunc(func(t dispatch.Tail) dispatch.Tail { t.Release = true; return t })
}

// Delay is a time at which a request begins or a reminder fires. Use it as an option of calls
// and tells, or as the schedule of [Schedule]. Nested calls cannot be delayed.
type Delay struct {
	after time.Duration
	at    time.Time // used if it is not zero
}

// After returns a [Delay] until d from now. A d of zero or less means now. If the wall clock is
// set back meanwhile, the request begins d after that at the latest.
func After(d time.Duration) Delay { return Delay{after: d} }

// At returns a [Delay] until t by the wall clock. A t in the past means now.
func At(t time.Time) Delay { return Delay{at: t} }

func (d Delay) callOption(c dispatch.Call) dispatch.Call { return d.tellOption(c) }

func (d Delay) tellOption(c dispatch.Call) dispatch.Call {
	if d.at.IsZero() && d.after <= 0 {
		c.NotBefore = time.Time{}
		return c
	}
	c.NotBefore = d.moment()
	return c
}

func (d Delay) moment() time.Time {
	if d.at.IsZero() {
		return time.Now().Add(d.after)
	}
	return d.at
}
