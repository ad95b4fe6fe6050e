package shards

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// operator is the engine.Operator of all shards. It names each method itself, so a new method of the interface does not compile
// until it has a rule here.
type operator struct {
	sessions []engine.Session // by shard
	lead     int              // the shard whose numbers of sessions the application shows
	outages
}

// limitsShard has the limits of methods and actions. Each shard has its own places for open runs.
const limitsShard = 0

func (o operator) at(shard int) engine.Operator { return o.sessions[shard].Operator() }

func (o operator) shardOf(id string) int { return engine.Actor{ID: id}.Shard(len(o.sessions)) }

func (o operator) of(a engine.Actor) engine.Operator { return o.at(o.shardOf(a.ID)) }

func (o operator) Holders(ctx context.Context, a engine.Actor) ([]engine.ID, error) {
	return o.of(a).Holders(ctx, a)
}

func (o operator) PauseReminder(ctx context.Context, a engine.Actor, name string, on bool) error {
	return o.of(a).PauseReminder(ctx, a, name, on)
}

func (o operator) Pause(ctx context.Context, a engine.Actor) error { return o.of(a).Pause(ctx, a) }

func (o operator) Unpause(ctx context.Context, a engine.Actor) error { return o.of(a).Unpause(ctx, a) }

func (o operator) Purge(ctx context.Context, a engine.Actor) error { return o.of(a).Purge(ctx, a) }

func (o operator) Write(ctx context.Context, a engine.Actor, writes []engine.Write) error {
	return o.of(a).Write(ctx, a, writes)
}

func (o operator) Maps(ctx context.Context, a engine.Actor) ([]string, error) {
	return o.of(a).Maps(ctx, a)
}

func (o operator) Invocation(ctx context.Context, id engine.ID) (engine.Info, error) {
	in, err := o.invocation(ctx, id)
	if err == nil {
		new(limitTexts).complete(ctx, o, &in)
	}
	return in, err
}

// invocation returns an invocation as its shard describes it.
func (o operator) invocation(ctx context.Context, id engine.ID) (engine.Info, error) {
	return askOwner(ctx, o, id, func(ctx context.Context, op engine.Operator) (engine.Info, error) { return op.Invocation(ctx, id) })
}

func (o operator) PlanRedo(ctx context.Context, id engine.ID, from string) (*engine.RedoPlan, error) {
	return actAtOwner(ctx, o, id, func(ctx context.Context, op engine.Operator) (*engine.RedoPlan, error) {
		return op.PlanRedo(ctx, id, from)
	})
}

// act does an act in the shard that has an invocation.
func (o operator) act(ctx context.Context, id engine.ID, act func(context.Context, engine.Operator) error) error {
	_, err := actAtOwner(ctx, o, id, func(ctx context.Context, op engine.Operator) (struct{}, error) { return struct{}{}, act(ctx, op) })
	return err
}

func (o operator) Cancel(ctx context.Context, id engine.ID, reason string, force bool) error {
	return o.act(ctx, id, func(ctx context.Context, op engine.Operator) error { return op.Cancel(ctx, id, reason, force) })
}

func (o operator) Answer(ctx context.Context, id engine.ID, out *engine.Outcome) error {
	return o.act(ctx, id, func(ctx context.Context, op engine.Operator) error { return op.Answer(ctx, id, out) })
}

func (o operator) Resume(ctx context.Context, id engine.ID) error {
	return o.act(ctx, id, func(ctx context.Context, op engine.Operator) error { return op.Resume(ctx, id) })
}

func (o operator) ResumeAccepting(ctx context.Context, id engine.ID, a engine.Acceptance) error {
	return o.act(ctx, id, func(ctx context.Context, op engine.Operator) error { return op.ResumeAccepting(ctx, id, a) })
}

func (o operator) Redo(ctx context.Context, id engine.ID, from, digest string) error {
	return o.act(ctx, id, func(ctx context.Context, op engine.Operator) error { return op.Redo(ctx, id, from, digest) })
}

func (o operator) TryNow(ctx context.Context, id engine.ID) error {
	return o.act(ctx, id, func(ctx context.Context, op engine.Operator) error { return op.TryNow(ctx, id) })
}

func (o operator) Settle(ctx context.Context, id engine.ID, settlement engine.Settlement) error {
	return o.act(ctx, id, func(ctx context.Context, op engine.Operator) error { return op.Settle(ctx, id, settlement) })
}

func (o operator) Skip(ctx context.Context, id engine.ID) error {
	return o.act(ctx, id, func(ctx context.Context, op engine.Operator) error { return op.Skip(ctx, id) })
}

func (o operator) Reply(ctx context.Context, question engine.ID, answer []byte) error {
	_, err := askOwner(ctx, o, question, func(ctx context.Context, op engine.Operator) (struct{}, error) {
		return struct{}{}, op.Reply(ctx, question, answer)
	})
	return err
}

// Bar goes to all shards. After an error some may have the change, so the operator has to repeat it.
func (o operator) Bar(ctx context.Context, version string, on bool) error {
	_, err := askThoseWith(ctx, o.all(), func(ctx context.Context, shard int) (struct{}, error) {
		return struct{}{}, o.at(shard).Bar(ctx, version, on)
	})
	return err
}

// UseRelease goes to all shards, like Bar. A shard that the release has not joined yet is an error, since that shard would keep its choice.
func (o operator) UseRelease(ctx context.Context, version string) error {
	changed, err := askThoseWith(ctx, o.all(), func(ctx context.Context, shard int) (struct{}, error) {
		return struct{}{}, o.at(shard).UseRelease(ctx, version)
	})
	if err == nil && len(changed) < len(o.all()) {
		return &engine.Error{Code: engine.ErrUnavailable, Err: errors.New("the release has not joined all shards yet, and is current only in some: repeat the command")}
	}
	return err
}

// Ready needs only one shard in a view with gaps, since the process serves that shard.
func (o operator) Ready(ctx context.Context) error {
	ask := func(ctx context.Context, shard int) (struct{}, error) {
		err := o.at(shard).Ready(ctx)
		if errors.Is(err, context.DeadlineExceeded) { // with this code the error names the shard
			err = &engine.Error{Code: engine.ErrUnavailable, Err: &shardError{"it does not answer: it has no leader, or its server is unreachable", err}}
		}
		return struct{}{}, err
	}
	_, err := askAvailable(ctx, o, o.all(), ask)
	return err
}

// Tail refuses, since a position belongs to one log.
func (o operator) Tail(context.Context, engine.Position, engine.EventFilter) (engine.Tail, error) {
	return nil, &engine.Error{Code: engine.ErrBadMethod, Err: errors.New("each shard has its own events: read them from the sessions of engine.Sharded")}
}
