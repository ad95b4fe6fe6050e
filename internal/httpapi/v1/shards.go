package v1

import (
	"cmp"
	"context"
	"fmt"

	"github.com/pawl-go/pawl/engine"
)

// shardSeparator stands between the parts of a cursor or a position that belong to several shards.
const shardSeparator = "_"

// shardsOf returns the session with each log of the application.
func shardsOf(s engine.Session) []engine.Session {
	if sharded, ok := s.(engine.Sharded); ok {
		return sharded.Shards()
	}
	return []engine.Session{s}
}

// Shard has the counts of one of several shards.
type Shard struct {
	Epoch        uint64 `json:"epoch"`
	InFlow       int    `json:"in_flow"`
	Parked       int    `json:"parked"`
	JournalBytes int64  `json:"journal_bytes"`
	Records      int64  `json:"records"` // in the journal
}

// describeShards returns nil for an application with one log.
func describeShards(ctx context.Context, s engine.Session) (all []Shard, _ error) {
	sharded, ok := s.(engine.Sharded)
	if !ok {
		return nil, nil
	}
	for _, shard := range sharded.Shards() {
		st, err := shard.Operator().Stats(ctx)
		if err != nil {
			return nil, err
		}
		all = append(all, Shard{Epoch: st.Epoch, InFlow: st.InFlow, Parked: st.Parked, JournalBytes: st.JournalBytes, Records: st.Records})
	}
	return all, nil
}

// shards writes the gauges that only an application with several shards has.
func (x *exposition) shards(shards []Shard, hosts []Keeper) {
	if shards == nil {
		return
	}
	x.family("pawl_shard_keeper", "gauge", "1 for the process that keeps a shard.")
	for _, k := range hosts {
		if engine.KeeperRole(k.Role) == engine.RoleKeeper {
			fmt.Fprintf(x, "pawl_shard_keeper{shard=\"%d\",component=\"%s\"} 1\n", k.Shard, escapeLabel(cmp.Or(k.Component, k.Address)))
		}
	}
	x.family("pawl_shard_in_flow", "gauge", "The part of pawl_in_flow in a shard.")
	for i, s := range shards {
		fmt.Fprintf(x, "pawl_shard_in_flow{shard=\"%d\"} %d\n", i, s.InFlow)
	}
	x.family("pawl_shard_journal_bytes", "gauge", "Size of the journal of a shard.")
	for i, s := range shards {
		fmt.Fprintf(x, "pawl_shard_journal_bytes{shard=\"%d\"} %d\n", i, s.JournalBytes)
	}
}
