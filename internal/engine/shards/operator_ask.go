package shards

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/engine/bug"
)

// all returns the numbers of all shards.
func (o operator) all() []int {
	shards := make([]int, len(o.sessions))
	for i := range shards {
		shards[i] = i
	}
	return shards
}

// having returns the shards that may have the actors with an id and a prefix of the id. An empty text is no condition.
func (o operator) having(id, prefix string) []int {
	switch {
	case id != "":
		return []int{o.shardOf(id)}
	case (engine.Actor{ID: prefix}).Group() != prefix: // the prefix has the whole group
		return []int{o.shardOf(prefix)}
	}
	return o.all()
}

// askUntil asks shards at the same time. Once an answer decides, it ends the context of the other calls. It returns when all calls
// have returned, with the index of the answer that has decided, or -1.
func askUntil[T any](ctx context.Context, shards []int, ask func(context.Context, int) (T, error), decides func(error) bool) (answers []T, errs []error, decisive int) {
	answers, errs, decisive = make([]T, len(shards)), make([]error, len(shards)), -1
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var calls sync.WaitGroup
	var first sync.Once
	for i, shard := range shards {
		calls.Go(func() {
			func() {
				defer failOnPanic(&errs[i])
				answers[i], errs[i] = ask(ctx, shard)
			}()
			if decides(errs[i]) {
				first.Do(func() { decisive = i })
				cancel()
			}
		})
	}
	calls.Wait()
	return answers, errs, decisive
}

// failOnPanic is deferred by code that only asks shards and merges their answers, and so leaves nothing half changed.
func failOnPanic(err *error) {
	if v := recover(); v != nil {
		*err = failMerge(bug.Of(v))
	}
}

func failMerge(p *bug.Panic) error {
	slog.Error("shards: a bug in Pawl failed a query: report it with this stack", "panic", p.Value, "stack", p.Stack)
	return p.InQuery("of all shards")
}

// askEach returns the answer of each of the shards, or the first error.
func askEach[T any](ctx context.Context, shards []int, ask func(context.Context, int) (T, error)) ([]T, error) {
	answers, errs, failed := askUntil(ctx, shards, ask, func(err error) bool { return err != nil })
	if failed >= 0 {
		return nil, ofShard(shards[failed], errs[failed])
	}
	return answers, nil
}

// askThoseWith is askEach for something that shards may lack. It returns the answers of the others, and ErrNotFound if all lack it.
func askThoseWith[T any](ctx context.Context, shards []int, ask func(context.Context, int) (T, error)) (found []T, _ error) {
	answers, errs, failed := askUntil(ctx, shards, ask, func(err error) bool { return err != nil && !isNotFound(err) })
	if failed >= 0 {
		return nil, ofShard(shards[failed], errs[failed])
	}
	for i, err := range errs {
		if err == nil {
			found = append(found, answers[i])
		}
	}
	if found == nil {
		return nil, errs[0]
	}
	return found, nil
}

// actAtOwner is askOwner for a request that the owner may refuse. A refusal would wait for the answers of all shards, so during an
// outage it looks for the owner first.
func actAtOwner[T any](ctx context.Context, o operator, id engine.ID, act func(context.Context, engine.Operator) (T, error)) (T, error) {
	if o.any() {
		lookUp := func(ctx context.Context, shard int) (engine.Info, error) { return o.at(shard).Invocation(ctx, id) }
		if _, _, owner := askUntil(engine.WithGaps(ctx, nil), o.all(), unlessAway(o, lookUp), func(err error) bool { return err == nil }); owner >= 0 {
			answer, err := act(ctx, o.at(owner))
			return answer, ofShard(owner, err)
		}
	}
	return askOwner(ctx, o, id, act)
}

// askOwner returns the answer of the shard that has an invocation or a question. An id does not name its shard, so all are asked.
// A success does not wait for the others, and ErrNotFound needs the answer of each.
func askOwner[T any](ctx context.Context, o operator, id engine.ID, ask func(context.Context, engine.Operator) (T, error)) (none T, _ error) {
	answers, errs, owner := askUntil(ctx, o.all(), unlessAway(o, func(ctx context.Context, shard int) (T, error) { return ask(ctx, o.at(shard)) }),
		func(err error) bool { return err == nil })
	if owner >= 0 {
		return answers[owner], nil
	}
	if refusing := slices.IndexFunc(errs, func(err error) bool { return !isNotFound(err) && !isUnanswered(err) }); refusing >= 0 {
		return none, errs[refusing]
	}
	if silent := slices.IndexFunc(errs, isUnanswered); silent >= 0 {
		return none, ofShard(silent, errs[silent])
	}
	if slices.ContainsFunc(errs, func(err error) bool { return err.Error() != errs[0].Error() }) { // the owner has given its own reason
		_, _, owner = askUntil(ctx, o.all(), func(ctx context.Context, shard int) (engine.Info, error) { return o.at(shard).Invocation(ctx, id) },
			func(err error) bool { return err == nil })
	}
	return none, errs[max(owner, 0)]
}

func isNotFound(err error) bool { return engine.CodeOf(err) == engine.ErrNotFound }

// isUnanswered reports whether an error says nothing about the request itself.
func isUnanswered(err error) bool {
	code := engine.CodeOf(err)
	return code.Retryable() || code.OutcomeUnknown() || errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}

// ofShard adds the number of a shard to an error that says that the shard is unavailable.
func ofShard(shard int, err error) error {
	if engine.CodeOf(err) != engine.ErrUnavailable {
		return err
	}
	cause := strings.TrimPrefix(wording.Unprefixed(err.Error()), string(engine.ErrUnavailable)+": ")
	return &engine.Error{Code: engine.ErrUnavailable, Err: &shardError{fmt.Sprintf("shard %d: %s", shard, cause), err}}
}

// shardError replaces the text of its cause.
type shardError struct {
	text  string
	cause error
}

func (e *shardError) Error() string { return e.text }
func (e *shardError) Unwrap() error { return e.cause }
