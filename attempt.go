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
// token. FenceToken panics outside of methods.
//
// Tokens contain the time of the wall clock. If a restored copy is opened while the clock is
// set back, its tokens may be lower than those issued since the copy was made, until the
// application is restarted after that time.
func FenceToken(ctx context.Context) uint64 { return inMethod(ctx, "FenceToken").Token() }

// CallerGone returns a channel that is closed when the caller of the method has failed. A
// method can then stop early, since its result is only used by the retry of the caller. Outside
// of methods it returns nil.
func CallerGone(ctx context.Context) <-chan struct{} {
	if try := dispatch.From(ctx); try != nil {
		return try.CallerGone()
	}
	return nil
}
