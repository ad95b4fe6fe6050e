package shards

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// The shard of an invocation only knows the name of the limit for which that waits, and the shard of the limits only knows the id of
// the invocation. The functions here put the two together.

// mostNamed bounds the waiters whose names one report of the limits looks up. The others keep only their ids.
const mostNamed = 200

// limits needs the other shards only for limits on open runs, whose names each shard knows.
func (o operator) limits(ctx context.Context, q engine.Inquiry) ([]byte, error) {
	all, err := decodeLimits(o.ofShard(ctx, limitsShard, q))
	if slices.ContainsFunc(all.Items, func(l report.Limit) bool { return l.OpenRuns }) {
		all, err = decodeLimits(o.view(ctx, q))
	}
	if err != nil {
		return nil, err
	}
	left := mostNamed
	for _, l := range all.Items {
		for i, w := range l.Waiters {
			id, err := engine.ParseID(w.ID)
			if w.Type != "" || err != nil || left == 0 {
				continue
			}
			left--
			if in, err := o.invocation(ctx, id); err == nil { // else it has ended, or its shard is away
				l.Waiters[i].Name = report.NameOf(in.Request)
			}
		}
	}
	return json.Marshal(all)
}

// decodeLimits reads the answer to an inquiry for the limits.
func decodeLimits(b []byte, err error) (all report.Limits, _ error) {
	if err != nil {
		return all, err
	}
	if err := json.Unmarshal(b, &all); err != nil {
		return all, fmt.Errorf("read the limits: %w", err)
	}
	return all, nil
}

// SetLimit goes to all shards that answer, since the name may be that of a limit on open runs, now or in the next release. A shard
// that is away is an error only for such a limit: operators need the other limits in an outage.
func (o operator) SetLimit(ctx context.Context, name string, x engine.Override) error {
	if err := o.at(limitsShard).SetLimit(ctx, name, x); err != nil {
		return err
	}
	ctx = engine.WithGaps(ctx, nil)
	err := o.AskShards(ctx, o.all(), func(ctx context.Context, shard int) error {
		if shard == limitsShard {
			return nil
		}
		return o.at(shard).SetLimit(ctx, name, x)
	})
	missing := slices.IndexFunc(o.all(), engine.GapsOf(ctx).Has)
	if err != nil || missing < 0 {
		return err
	}
	all, err := decodeLimits(o.ofShard(ctx, limitsShard, engine.Inquiry{Subject: engine.SubjectLimits}))
	if !slices.ContainsFunc(all.Items, func(l report.Limit) bool { return l.OpenRuns && l.Name == name }) {
		return err
	}
	return &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf("the limit %s is changed only in the shards that answer: repeat the change when shard %d is back", name, missing)}
}

// limitTexts reads the limits when the first invocation needs them.
type limitTexts struct {
	all  []report.Limit
	read bool
	away bool // limitsShard has not answered
}

const limitsAway = "shard 0, which grants the permits of all limits, is unreachable"

// find returns the limit of methods and actions with a name, or nil.
func (t *limitTexts) find(ctx context.Context, o operator, name string) *report.Limit {
	if !t.read {
		// After an error the names have to do.
		all, err := decodeLimits(o.ofShard(engine.WithGaps(ctx, nil), limitsShard, engine.Inquiry{Subject: engine.SubjectLimits}))
		t.all, t.read, t.away = all.Items, true, engine.CodeOf(err) == engine.ErrUnavailable
	}
	if i := slices.IndexFunc(t.all, func(l report.Limit) bool { return l.Name == name && !l.OpenRuns }); i >= 0 {
		return &t.all[i]
	}
	return nil
}

// complete adds the use of the limit to an invocation that only has the limit's name.
func (t *limitTexts) complete(ctx context.Context, o operator, in *engine.Info) {
	hasReason := strings.Contains(in.Limit, ": ") // as for a place, which the own shard gives
	if in.Limit == "" || hasReason || o.shardOf(in.Request.Actor.ID) == limitsShard {
		return
	}
	l := t.find(ctx, o, in.Limit)
	if t.away {
		in.Why += ": " + limitsAway
	}
	if l == nil {
		return
	}
	text := fmt.Sprintf("%s: %d queued", l.Name, l.Waiting)
	if why := reasonOf(l, in.Request.ID.String()); why != "" {
		text = fmt.Sprintf("%s: %s, %d queued", l.Name, why, l.Waiting)
	}
	in.Why, in.Limit = strings.Replace(in.Why, "the limit "+in.Limit, "the limit "+text, 1), text
}

// reasonOf returns the part of a limit that holds an invocation back, or "" if that is not known. A limit names only its oldest
// waiters, but without shares all have one reason.
func reasonOf(l *report.Limit, id string) string {
	for _, w := range l.Waiters {
		if w.ID == id {
			return w.Why
		}
	}
	if l.Share == "" && len(l.Waiters) > 0 {
		return l.Waiters[0].Why
	}
	return ""
}

// explainLimits adds the state of the limits to a picture of the waits.
func (o operator) explainLimits(ctx context.Context, picture []byte) ([]byte, error) {
	var w report.Waits
	if err := json.Unmarshal(picture, &w); err != nil {
		return nil, fmt.Errorf("read the merged waits: %w", err)
	}
	var limits limitTexts
	for _, h := range w.Holders {
		if h.State != report.Limited {
			continue
		}
		if l := limits.find(ctx, o, h.Limit); l != nil && len(l.Waiters) > 0 {
			h.Why, h.Paused = l.Waiters[0].Why, l.Override.Paused
		} else if limits.away {
			h.Why = cmp.Or(h.Why, limitsAway) // the wait for a place has its reason
		}
	}
	return json.Marshal(&w)
}
