package shards

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/report"
)

// rule answers an inquiry from the shards.
type rule func(o operator, ctx context.Context, q engine.Inquiry) ([]byte, error)

var rules = map[engine.Subject]rule{
	engine.SubjectProblems:  operator.merged,
	engine.SubjectStats:     operator.merged,
	engine.SubjectTotals:    operator.merged,
	engine.SubjectUndos:     operator.merged,
	engine.SubjectReach:     operator.merged,
	engine.SubjectSearch:    operator.merged,
	engine.SubjectRetention: operator.merged,
	engine.SubjectIndexes:   operator.merged,
	engine.SubjectReleases:  operator.merged,
	engine.SubjectWorkflows: operator.merged,
	engine.SubjectUses:      operator.merged,
	engine.SubjectCounts:    operator.mergedForQuery,
	engine.SubjectActors:    operator.mergedForQuery,
	engine.SubjectSchedules: operator.mergedForQuery,
	engine.SubjectHistory:   operator.ofInvocation,
	engine.SubjectSteps:     operator.ofInvocation,
	engine.SubjectSaved:     operator.ofInvocation,
	engine.SubjectActor:     operator.ofActor,
	engine.SubjectStory:     operator.story,
	engine.SubjectMembers:   operator.ofFirstShard, // a component joins each shard
	engine.SubjectWaits:     operator.waits,
	engine.SubjectLimits:    operator.limits,
	engine.SubjectIndexed:   operator.indexed,
	engine.SubjectErasure:   operator.erase,
}

func (o operator) Report(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	answer := rules[q.Subject]
	if answer == nil {
		return nil, &engine.Error{Code: engine.ErrNoMethod, Err: fmt.Errorf("the engine has no report %q: upgrade its process", q.Subject)}
	}
	return answer(o, ctx, q)
}

// part returns a function that gets the part of a shard.
func (o operator) part(q engine.Inquiry) func(context.Context, int) ([]byte, error) {
	q.Part = true
	return func(ctx context.Context, shard int) ([]byte, error) { return o.at(shard).Report(ctx, q) }
}

func (o operator) mergedFrom(ctx context.Context, shards []int, q engine.Inquiry) ([]byte, error) {
	parts, err := askEach(ctx, shards, o.part(q))
	if err != nil {
		return nil, err
	}
	return report.Merge(&q, parts)
}

func (o operator) merged(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	return o.mergedFrom(ctx, o.all(), q)
}

func (o operator) mergedForQuery(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	return o.mergedFrom(ctx, o.having(q.Query.ID, q.Query.Prefix), q)
}

func (o operator) ofInvocation(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	return askOwner(ctx, o, q.Invocation, func(ctx context.Context, op engine.Operator) ([]byte, error) { return op.Report(ctx, q) })
}

func (o operator) ofActor(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	return o.at(o.shardOf(q.Query.ID)).Report(ctx, q)
}

func (o operator) ofFirstShard(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	return o.at(0).Report(ctx, q)
}

// story does not follow a message into another shard.
func (o operator) story(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	if q.Invocation.IsZero() {
		return o.ofActor(ctx, q)
	}
	return o.ofInvocation(ctx, q)
}

// waits leaves a shard out of a picture of the past if its keeper has opened the engine since then.
func (o operator) waits(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	parts, err := askThoseWith(ctx, o.all(), o.part(q))
	if err != nil {
		return nil, err
	}
	merged, err := report.Merge(&q, parts)
	if err != nil || !q.At.IsZero() {
		return merged, err
	}
	return o.explainLimits(ctx, merged)
}

func (o operator) indexed(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	ids := make([][][]byte, len(o.sessions))
	for _, id := range q.Actors {
		shard := o.shardOf(string(id))
		ids[shard] = append(ids[shard], id)
	}
	parts, err := askEach(ctx, o.all(), func(ctx context.Context, shard int) ([]json.RawMessage, error) {
		if ids[shard] == nil {
			return nil, nil
		}
		return engine.Inquire[[]json.RawMessage](ctx, o.at(shard), engine.Inquiry{Subject: q.Subject, Query: q.Query, Actors: ids[shard]})
	})
	if err != nil {
		return nil, err
	}
	all := make([]json.RawMessage, len(q.Actors))
	for i, id := range q.Actors {
		shard := o.shardOf(string(id))
		all[i], parts[shard] = parts[shard][0], parts[shard][1:]
	}
	return json.Marshal(all)
}

// erase begins in the actor's shard, which may refuse. The others have the records of their messages to the actor.
func (o operator) erase(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	if len(q.Actors) != 1 {
		return o.ofFirstShard(ctx, q) // has the error
	}
	home := o.shardOf(string(q.Actors[0]))
	own, err := o.at(home).Report(ctx, q)
	if err != nil {
		return nil, err
	}
	others, err := askEach(ctx, slices.Delete(o.all(), home, home+1), o.part(q))
	if err != nil {
		return nil, err
	}
	return report.Merge(&q, append(others, own))
}

// Stats has sums, also of the positions and the epochs: they grow with each record and each take-over, but are no place in a log.
func (o operator) Stats(ctx context.Context) (engine.Stats, error) {
	parts, err := askEach(ctx, o.all(), func(ctx context.Context, shard int) (engine.Stats, error) { return o.at(shard).Stats(ctx) })
	if err != nil {
		return engine.Stats{}, err
	}
	sum, sessionOf := engine.Stats{Durability: parts[0].Durability, Live: map[uint64]int{}}, map[string]uint64{}
	for _, m := range o.sessions[0].Members().All() {
		sessionOf[m.Name] = m.Session
	}
	for shard, p := range parts {
		sum.InFlow, sum.Scheduled, sum.Parked = sum.InFlow+p.InFlow, sum.Scheduled+p.Scheduled, sum.Parked+p.Parked
		sum.Reminders, sum.Questions, sum.Paused = sum.Reminders+p.Reminders, sum.Questions+p.Questions, append(sum.Paused, p.Paused...)
		sum.Last, sum.Committed, sum.Epoch = sum.Last+p.Last, sum.Committed+p.Committed, sum.Epoch+p.Epoch
		sum.JournalBytes, sum.Records = sum.JournalBytes+p.JournalBytes, sum.Records+p.Records
		for _, m := range o.sessions[shard].Members().All() { // a component has another number in each shard
			if session, ok := sessionOf[m.Name]; ok {
				sum.Live[session] += p.Live[m.Session]
			}
		}
		for _, f := range p.Findings {
			f.Says = fmt.Sprintf("shard %d: %s", shard, f.Says)
			sum.Findings = append(sum.Findings, f)
		}
	}
	slices.SortFunc(sum.Paused, compareActors)
	return sum, nil
}
