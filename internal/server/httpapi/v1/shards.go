package v1

import (
	"cmp"
	"context"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// shardSeparator stands between the parts of a position that belong to several shards.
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

	Missing bool   `json:"missing,omitempty"` // it does not answer, and has no counts
	Warning string `json:"warning,omitempty"` // names a group that has most of the work of the application
}

// describeShards returns nil for an application with one log.
func describeShards(ctx context.Context, s engine.Session) (all []Shard, _ error) {
	sharded, ok := s.(engine.Sharded)
	if !ok {
		return nil, nil
	}
	for i, shard := range sharded.Shards() {
		if engine.GapsOf(ctx).Has(i) {
			all = append(all, Shard{Missing: true})
			continue
		}
		st, err := shard.Operator().Stats(ctx)
		if err != nil {
			return nil, err
		}
		all = append(all, Shard{Epoch: st.Epoch, InFlow: st.InFlow, Parked: st.Parked, JournalBytes: st.JournalBytes, Records: st.Records})
	}
	return all, nil
}

// groupSample is the number of a shard's newest invocations whose groups dominantGroup counts.
const groupSample = 200

// dominantGroup looks for the cause if one shard has more than two thirds of the records: a group with most of that shard's invocations.
func dominantGroup(ctx context.Context, s engine.Session, shards []Shard) (shard int, warning string) {
	var total int64
	for i, x := range shards {
		if x.Missing {
			return 0, ""
		}
		if total += x.Records; x.Records > shards[shard].Records {
			shard = i
		}
	}
	if len(shards) == 0 || 3*shards[shard].Records <= 2*total {
		return 0, ""
	}
	var tally engine.GroupTally
	for in, err := range shardsOf(s)[shard].Operator().Invocations(ctx, engine.Query{Limit: groupSample, WithoutValues: true}) {
		if err != nil {
			return 0, "" // the next request looks again
		}
		tally.Add(in.Request.Actor)
	}
	return shard, tally.Warning(fmt.Sprintf("the newest invocations of a shard that has %d %% of all records", 100*shards[shard].Records/total))
}

// shards writes the gauges that only an application with several shards has.
func (x *exposition) shards(shards []Shard, hosts []Leader) {
	if shards == nil {
		return
	}
	x.family("pawl_shard_keeper", "gauge", "1 for the leader of a shard.")
	for _, k := range hosts {
		if engine.LeaderRole(k.Role) == engine.RoleLeader {
			fmt.Fprintf(x, "pawl_shard_keeper{shard=\"%d\",component=\"%s\"} 1\n", k.Shard, escapeLabel(cmp.Or(k.Worker, k.Address)))
		}
	}
	x.family("pawl_shard_up", "gauge", "0 while a shard does not answer.")
	for i, s := range shards {
		fmt.Fprintf(x, "pawl_shard_up{shard=\"%d\"} %d\n", i, map[bool]int{false: 1}[s.Missing])
	}
	ofAnswering := func(name, help string, value func(Shard) any) {
		x.family(name, "gauge", help)
		for i, s := range shards {
			if !s.Missing {
				fmt.Fprintf(x, "%s{shard=\"%d\"} %d\n", name, i, value(s))
			}
		}
	}
	ofAnswering("pawl_shard_in_flow", "The part of pawl_in_flow in a shard.", func(s Shard) any { return s.InFlow })
	ofAnswering("pawl_shard_journal_bytes", "Size of the journal of a shard.", func(s Shard) any { return s.JournalBytes })
}
