// Package probe is how the test kit looks at the actors of an app. An engine that is a
// [Source] is notified of the actions of its app's methods. With other engines this costs
// nothing.
package probe

import (
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// Source is an engine that wants to be told.
type Source interface {
	// Probe returns the receiver of the notifications, or nil. It is asked once, by pawl.Open.
	Probe() Probe
}

// Probe is notified of the actions of methods. The calls come on the goroutine that runs
// the method, with no lock held; they may block, or end the goroutine.
type Probe interface {
	// Begins comes before the code of a method; actor is its receiver. Read-only
	// methods are among them.
	Begins(attempt *dispatch.Attempt, actor any)
	// Ended comes when the code has returned or panicked, before its outcome is
	// recorded. It does not come for a goroutine that Begins has ended.
	Ended(attempt *dispatch.Attempt, actor any)
	// Acts comes before each attempt of an action.
	Acts(attempt *dispatch.Attempt, name string)
	// Jitter takes the place of chance in backoffs; see dispatch.Config.
	Jitter(n time.Duration) time.Duration
}

// Resting is an optional interface of a Probe.
type Resting interface {
	// Rests reports whether an attempt rests at every wait at which it may.
	Rests() bool
}

// Replaying is an optional interface of a Probe.
type Replaying interface {
	// OnTestReplay returns the value for dispatch.Config.OnTestReplay, which may be nil.
	OnTestReplay() func(run engine.ID)
}

// Losing is an optional interface of a Probe.
type Losing interface {
	// Attempts runs the code of one attempt of an action, or does not, and returns the end of the attempt.
	Attempts(attempt *dispatch.Attempt, a *dispatch.Action, code func() (any, error)) (any, error)
}

// Mortal is an optional interface of a Probe.
type Mortal interface {
	// UntilDeath returns a context for an attempt of an action, which also ends if the test kills the process.
	UntilDeath(ctx context.Context, attempt *dispatch.Attempt) (context.Context, context.CancelFunc)
}

// Tail is an error by which a method ends with a tail call.
type Tail interface {
	error
	// Made returns the tail call; argument decodes its argument into the pointer v.
	Made() (to engine.Actor, method string, argument func(v any) error)
}

// Functions of package pawl, which sets them when it is initialised.
var (
	// MethodName gives the name of a method expression.
	MethodName func(m any) (string, error)
	// TypeName gives the name of the actor type of which m is a method expression,
	// or "" if m names it through an interface.
	TypeName func(m any) string
	// NewApp makes a *pawl.App with a pawl.Config on an engine that is open already.
	NewApp func(eng engine.Engine, config any) (any, error)
	// AppName gives the name of the application that a context has or whose method it belongs to, or "".
	AppName func(context.Context) string
	// Origin gives the identity of that application's data. The app must run.
	Origin func(context.Context) (engine.Origin, error)
	// Worker gives the worker of a *pawl.App that has started.
	Worker func(app any) *dispatch.Worker
	// LacksRelay reports whether the app of a context runs on an engine of a test that has no relay of the outbox.
	LacksRelay func(ctx context.Context, relayType string) bool
	// FailureOf encodes an error as an outcome keeps it.
	FailureOf func(error) *engine.Failure
)
