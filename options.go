package pawl

import (
	"time"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// CallOption is an option of [Call], [Go] and [CallRaw].
type CallOption interface {
	callOption(dispatch.Call) dispatch.Call
}

// TellOption is an option of [Tell], [Publish], [Offer], [Delegate] and [Workflow.Start]. Each of them says which
// options it takes.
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

// Key gives a request an idempotency key of at most 1 KiB, so that you can safely repeat it after a timeout. Requests
// to one actor with the same key run once, and all get the same result, for as long as the engine retains the key:
//
//	balance, err := pawl.Call(ctx, account, (*Account).Deposit, 500, pawl.Key(paymentID))
//
// If the method or the argument differs from the first request, the error is [ErrKeyReused]. An empty key has no
// effect.
//
// Keys are per actor. So if the request creates an actor, derive the actor's id from the key, and do not pick a new id
// for each attempt.
func Key(k string) SendOption {
	return callFunc(func(c dispatch.Call) dispatch.Call { c.Key = k; return c })
}

// Once names a call that a method makes, so that a retry of the method does not repeat the call. The retry gets the
// result of the earlier call with the same name. Use it for every call that changes another actor:
//
//	left, err := pawl.Call(ctx, stock, (*Stock).Reserve, item, pawl.Once("reserve"))
//
// A call that failed is made again if the method returns [Retry], or if an operator resumes it.
//
// The name has at most 1 KiB, and must be unique within the method's step. Workflows do not need Once. In a client the
// error is [ErrNotInMethod]; use [Key] there, and for a call with the context of [Detach].
func Once(name string) SendOption {
	return callFunc(func(c dispatch.Call) dispatch.Call { c.Once = name; return c })
}

// ReleaseLock makes a tail call to the same actor release the actor's lock, so that other
// requests may run before the next step. Tail calls to other actors always release it.
func ReleaseLock() TailOption {
	return tailFunc(func(t dispatch.Tail) dispatch.Tail { t.Release = true; return t })
}

// Delay is the time at which a request starts or a reminder fires. Create it with [After] or [At], and pass it as an
// option of a call or a tell, or to [Schedule] or [Timer]. A nested call, which a method or a workflow makes with
// its own context, cannot be delayed, even if you start it with [Go]. Use [Tell] there.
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
