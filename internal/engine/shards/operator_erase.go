package shards

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// remains joins the findings of all shards. A tree stays in its shard, so each shard finds whole trees.
func (o operator) remains(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	parts, err := askEach(ctx, o.all(), unlessAway(o, func(ctx context.Context, shard int) (engine.Remains, error) {
		own := q
		own.Remains = slices.DeleteFunc(slices.Clone(q.Remains), func(r engine.Remain) bool { return o.shardOf(string(r.Name)) != shard })
		return engine.Inquire[engine.Remains](ctx, o.at(shard), own)
	}))
	if err != nil {
		return nil, err
	}
	var all engine.Remains
	for shard, p := range parts {
		foreign := map[engine.ID]bool{} // the shard has only the message that has started them
		for _, r := range p.Items {
			if r.Shard = shard; r.Name == nil || o.shardOf(string(r.Name)) == shard {
				all.Items = append(all.Items, r)
			} else {
				foreign[r.ID] = true
			}
		}
		all.Open = append(all.Open, slices.DeleteFunc(p.Open, func(id engine.ID) bool { return foreign[id] })...)
		all.OfActors, all.Busy = append(all.OfActors, p.OfActors...), append(all.Busy, p.Busy...)
	}
	return json.Marshal(&all)
}

// erase has two rounds, since other shards have the records of their messages to an actor or a run. A named actor begins in its
// own shard, which may refuse. A run ends there, since only that shard can find it again after a crash.
func (o operator) erase(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	list, err := q.ToErase()
	if err != nil {
		return nil, err
	}
	first, second := make([][]engine.Remain, len(o.sessions)), make([][]engine.Remain, len(o.sessions))
	for _, r := range list {
		home, own, others := r.Shard, second, first
		if r.IsActor() {
			home, own, others = o.shardOf(string(r.Name)), first, second
		}
		for shard := range o.sessions {
			if shard == home {
				own[shard] = append(own[shard], r)
			} else if r.Name != nil {
				others[shard] = append(others[shard], engine.Remain{Type: r.Type, Name: r.Name})
			}
		}
	}
	var parts [][]byte
	for _, round := range [][][]engine.Remain{first, second} {
		shards := slices.DeleteFunc(o.all(), func(shard int) bool { return round[shard] == nil })
		done, err := askEach(ctx, shards, func(ctx context.Context, shard int) ([]byte, error) {
			return o.at(shard).Report(ctx, engine.Inquiry{Subject: q.Subject, Remains: round[shard], Part: true})
		})
		if err != nil {
			return nil, err
		}
		parts = append(parts, done...)
	}
	return report.Merge(&q, slices.DeleteFunc(parts, isMissing))
}
