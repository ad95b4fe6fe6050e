package pawl

import (
	"context"
	"strconv"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/misuse"
)

// InvocationID returns the id of the current invocation: the run of a workflow, or the request to an actor. The id is
// the same for all steps and attempts, and unique across applications. Outside of workflows and methods it is "".
func InvocationID(ctx context.Context) string {
	if attempt := dispatch.From(ctx); attempt != nil {
		return attempt.ID().String()
	}
	return ""
}

// StepID returns the idempotency key of the current action. Send it to the outside service, so that the service
// recognizes a retry and does not charge twice:
//
//	req.Header.Set("Idempotency-Key", pawl.StepID(ctx))
//
// The key has 26 letters and digits. It is the same for all attempts of the action, and unique across applications. It
// also stays the same if a restored backup runs the step again, or if a client repeats a request with its [Key]. If a
// client reuses a [Key] after Pawl has forgotten it, the new run's actions get new keys.
//
// Outside of an action, StepID returns the id of the current step, in the form "<invocation>/<step>". It panics outside
// of workflows and methods.
func StepID(ctx context.Context) string {
	if a := actionOf(ctx); a != nil {
		return a.Key()
	}
	attempt := misuse.InMethod(ctx, "StepID")
	return attempt.ID().String() + "/" + strconv.FormatUint(uint64(attempt.Step()), 10)
}

// Attempt returns the number of the current attempt of the method or workflow, starting at 1. It does not count the
// attempts of an action. Outside of workflows and methods it returns 0.
func Attempt(ctx context.Context) int {
	if attempt := dispatch.From(ctx); attempt != nil {
		return attempt.Number()
	}
	return 0
}

// FenceToken returns a number that grows whenever the actor is placed on a worker, also across restarts, hosts and
// restored backups. Send it with your writes to an outside store, so that the store can reject a write from a worker
// that has lost the actor.
//
// All writes of one placement have the same number, so it does not stop a write that lands after its timeout. Use
// [TryToken] for that. FenceToken panics outside of methods.
//
// Tokens contain the wall-clock time. If you open a restored backup while the clock is set back, its tokens may be
// lower than those issued since the backup, until you restart the application after that time.
func FenceToken(ctx context.Context) uint64 { return misuse.InMethod(ctx, "FenceToken").Token() }

// TryToken returns a fencing token for the current attempt of an action ([Act]). Suppose a write times out, the retry
// succeeds, and the first write lands later and overwrites newer data. To prevent that, let the store reject a token
// that is less than that of its last write:
//
//	UPDATE counters SET value = $2, token = $3 WHERE id = $1 AND token <= $3
//
// The token is greater than that of every attempt that started earlier on the same actor or run, in any action, method
// or process. That also orders actions that run in parallel. Tokens of different actors have no useful order.
//
// A token has 36 characters. Store and compare it as a string. [FenceToken] describes the effect of a clock that is set
// back. TryToken panics outside of actions.
func TryToken(ctx context.Context) string {
	if _, err := runningAction(ctx, "TryToken"); err != nil {
		panic(err)
	}
	return attemptOf(ctx).token.String()
}

// CallerGone returns a channel that is closed when the caller of the current method has failed. A long method can then
// stop early, because only a retry of the caller could use its result. Outside of methods it returns nil.
func CallerGone(ctx context.Context) <-chan struct{} {
	if attempt := dispatch.From(ctx); attempt != nil {
		return attempt.CallerGone()
	}
	return nil
}
