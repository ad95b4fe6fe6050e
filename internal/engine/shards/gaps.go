package shards

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A view with engine.Gaps gives what the shards have that answer.

const (
	// awayEvery is the time between two looks whether a shard is away.
	awayEvery = 50 * time.Millisecond
	// heldUpAfter is the time that a shard gets for an answer while another shard is away, for which it may be waiting.
	heldUpAfter = 2 * time.Second
)

// outages reports whether a shard is away: it has no working leader, while another shard has one.
type outages struct {
	away   func(shard int) bool
	shards int
}

func (o outages) any() bool {
	for shard := range o.shards {
		if o.away(shard) {
			return true
		}
	}
	return false
}

// explain reports whether an outage is the reason that a shard has not answered since a time.
func (o outages) explain(shard int, since time.Time) bool {
	return o.away(shard) || time.Since(since) >= heldUpAfter && o.any()
}

var errAway = &engine.Error{Code: engine.ErrUnavailable, Err: errors.New("it does not answer: its server is unreachable, it has no leader, or it waits for such a shard")}

// unlessAway returns ask, which in a view with gaps ends with errAway rather than wait for an outage.
func unlessAway[T any](o operator, ask func(context.Context, int) (T, error)) func(context.Context, int) (T, error) {
	return func(ctx context.Context, shard int) (none T, _ error) {
		gaps := engine.GapsOf(ctx)
		if gaps == nil {
			return ask(ctx, shard)
		}
		if gaps.Has(shard) || o.away(shard) {
			return none, errAway
		}
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		go func() {
			for began := time.Now(); !o.explain(shard, began); {
				select {
				case <-time.After(awayEvery):
				case <-ctx.Done():
					return
				}
			}
			cancel(errAway)
		}()
		answer, err := ask(ctx, shard)
		if err != nil && context.Cause(ctx) == error(errAway) { //nolint:errorlint // Is would match each error with that code
			return none, errAway
		}
		return answer, err
	}
}

// AskShards calls ask for some shards at the same time, for a view that reads from their own sessions. With gaps it leaves out the
// shards that are unavailable, unless all are.
func (o operator) AskShards(ctx context.Context, shards []int, ask func(ctx context.Context, shard int) error) error {
	_, err := askAvailable(ctx, o, shards, func(ctx context.Context, shard int) (struct{}, error) { return struct{}{}, ask(ctx, shard) })
	return err
}

// askAvailable is askEach for a view. With gaps it leaves out the shards that are unavailable, unless all are. Their answers are zero.
func askAvailable[T any](ctx context.Context, o operator, shards []int, ask func(context.Context, int) (T, error)) ([]T, error) {
	gaps := engine.GapsOf(ctx)
	if gaps == nil {
		return askEach(ctx, shards, ask)
	}
	answers, errs, failed := askUntil(ctx, shards, unlessAway(o, ask), func(err error) bool { return err != nil && engine.CodeOf(err) != engine.ErrUnavailable })
	if failed < 0 && len(shards) > 0 && !slices.Contains(errs, nil) {
		failed = 0
	}
	if failed >= 0 {
		return nil, ofShard(shards[failed], errs[failed])
	}
	for i, err := range errs {
		if err != nil {
			gaps.Add(shards[i])
			answers[i] = *new(T)
		}
	}
	return answers, nil
}
