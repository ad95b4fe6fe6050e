package pawl

import (
	"context"
	"strconv"

	"github.com/pawl-go/pawl/internal/dispatch"
)

// InvocationID returns the id of the invocation to which ctx belongs. It is the same for all
// steps and attempts of the invocation, and unique across applications. Outside of methods it
// is "".
func InvocationID(ctx context.Context) string {
	if try := dispatch.From(ctx); try != nil {
		return try.ID().String()
	}
	return ""
}

// StepID returns an id of the current step, in the form "<invocation>/<step>". It is the same
// for all attempts of the step, and unique across applications. In an action ([Act]) it is
// the action's idempotency key: 26 letters and digits, derived from the step and the action's name.
//
// The id stays the same if a restored copy of the data runs the step again, or if a client
// repeats a request with its [Key]. If that key comes again after its retention, the actions of the
// new run have new keys. StepID panics outside of methods.
func StepID(ctx context.Context) string {
	if a := actionOf(ctx); a != nil {
		return a.Key()
	}
	try := inMethod(ctx, "StepID")
	return try.ID().String() + "/" + strconv.FormatUint(uint64(try.Step()), 10)
}

// Attempt returns the number of the current attempt of the step, beginning with 1. Outside of
// methods it returns 0.
func Attempt(ctx context.Context) int {
	if try := dispatch.From(ctx); try != nil {
		return try.Number()
	}
	return 0
}

// FenceToken returns a number that rises whenever the actor is placed on a component, also
// across restarts, hosts and restored copies. Stores can use it to reject writes with an older
// token. All writes of one placement have the same number, so it does not stop a write that outlasts
// its timeout: use [TryToken] for that. FenceToken panics outside of methods.
//
// Tokens contain the time of the wall clock. If a restored copy is opened while the clock is
// set back, its tokens may be lower than those issued since the copy was made, until the
// application is restarted after that time.
func FenceToken(ctx context.Context) uint64 { return inMethod(ctx, "FenceToken").Token() }

// TryToken returns the fencing token of the present try of an action ([Act]). It is greater than the token of
// each try that began earlier on the same actor or run, whatever the action, method or process. A store that
// rejects a write whose token is less than that of its last write is therefore safe from a write that lands
// after its timeout:
//
//	UPDATE counters SET value = $2, token = $3 WHERE id = $1 AND token <= $3
//
// A token has 36 characters. Store and compare it as a string. Of two actions that run in parallel, the one
// whose try began later has the greater token. The tokens of different actors have no useful order.
// [FenceToken] describes the effect of a clock that is set back. TryToken panics outside of actions.
func TryToken(ctx context.Context) string {
	if _, err := runningAction(ctx, "TryToken"); err != nil {
		panic(err)
	}
	return tryOf(ctx).token.String()
}

// CallerGone returns a channel that is closed when the caller of the method has failed. A
// method can then stop early, since its result is only used by the retry of the caller. Outside
// of methods it returns nil.
func CallerGone(ctx context.Context) <-chan struct{} {
	if try := dispatch.From(ctx); try != nil {
		return try.CallerGone()
	}
	return nil
}
