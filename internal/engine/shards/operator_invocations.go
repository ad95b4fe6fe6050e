package shards

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/bug"
)

// Invocations merges the lists of the shards. Each keeps its order, and times decide between them.
func (o operator) Invocations(ctx context.Context, q engine.Query) iter.Seq2[engine.Info, error] {
	return bug.Contain(func(yield func(engine.Info, error) bool) {
		if err := o.list(ctx, q, func(in engine.Info) bool { return yield(in, nil) }); err != nil {
			yield(engine.Info{}, err)
		}
	}, failMerge)
}

func (o operator) list(ctx context.Context, q engine.Query, give func(engine.Info) bool) error {
	places, err := parsePlaces(q.Behind, len(o.sessions))
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	lists, now := make([]*shardList, len(places)), time.Now()
	asked := slices.DeleteFunc(o.having(q.ID, q.Prefix), func(shard int) bool { return places[shard] == endOfList })
	ends := make([]context.CancelFunc, len(places)) // a list has a context of its own, since it outlives its first call
	for _, shard := range asked {
		var own context.Context
		own, ends[shard] = context.WithCancel(ctx)
		q.Behind = places[shard]
		next, stop := iter.Pull2(o.at(shard).Invocations(own, q))
		defer stop()
		lists[shard] = &shardList{next: next, order: q.Order, now: now}
	}
	_, err = askAvailable(ctx, o, asked, func(ctx context.Context, shard int) (struct{}, error) {
		defer context.AfterFunc(ctx, ends[shard])()
		return struct{}{}, lists[shard].fill()
	})
	if err != nil {
		return err
	}
	for shard, l := range lists {
		if l == nil || len(l.read) == 0 || engine.GapsOf(ctx).Has(shard) {
			lists[shard], places[shard] = nil, endOfList
		} else if places[shard].IsZero() { // else a later page would begin with the invocations that have changed meanwhile
			places[shard] = engine.Cursor{At: l.read[0].Cursor.At, N: l.read[0].Cursor.N + 1}
		}
	}
	var limits limitTexts
	for left := q.Limit; ; left-- {
		shard := firstOf(lists)
		if shard < 0 {
			return nil
		}
		l := lists[shard]
		in := l.read[0].Info
		l.read, places[shard] = l.read[1:], in.Cursor
		l.bytes -= valueBytes(&in)
		in.Cursor = engine.Cursor{Shards: formatPlaces(places)}
		if limits.complete(ctx, o, &in); !give(in) || left == 1 {
			return nil
		}
		if err := l.fill(); err != nil {
			return ofShard(shard, err)
		}
	}
}

// shardList reads the list of one shard.
type shardList struct {
	next  func() (engine.Info, error, bool)
	order engine.Order
	now   time.Time
	read  []ranked // and not given yet
	bytes int      // of their values
	ended bool
}

// ranked is an invocation with its key in the merged list. The lowest is first.
type ranked struct {
	engine.Info
	key int64
}

// These bound the invocations that are read from a list at a time.
const (
	readAhead      = 256
	readAheadBytes = 8 << 20
)

func valueBytes(in *engine.Info) int {
	return len(in.Request.Payload) + len(cmp.Or(in.Outcome, &engine.Outcome{}).Value)
}

// fill reads on when half of the invocations are given.
func (l *shardList) fill() error {
	if l.ended || len(l.read) > readAhead/2 {
		return nil
	}
	for !l.ended && len(l.read) < readAhead && l.bytes < readAheadBytes {
		in, err, ok := l.next()
		if err != nil {
			return err
		}
		if l.ended = !ok; ok {
			l.read, l.bytes = append(l.read, ranked{in, l.keyOf(&in)}), l.bytes+valueBytes(&in)
		}
	}
	// An invocation has changed no earlier than those behind it. Without this, an old run that has just woken would hold up the list.
	for i := len(l.read) - 2; i >= 0 && l.order == ""; i-- {
		l.read[i].key = min(l.read[i].key, l.read[i+1].key)
	}
	return nil
}

func (l *shardList) keyOf(in *engine.Info) int64 {
	created := nanos(in.Request.Created)
	switch l.order {
	case engine.OrderOldest:
		return created
	case engine.OrderLongest:
		return created - cmp.Or(nanos(in.Ended), nanos(l.now))
	}
	changed := max(created, nanos(in.Ended), nanos(in.AtSince)) // no Info has the time of its last record
	if in.Question != nil {
		changed = max(changed, nanos(in.Question.Asked))
	}
	return -changed
}

func nanos(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixNano()
}

// firstOf returns the shard that has the next invocation, or -1.
func firstOf(lists []*shardList) int {
	first := -1
	for shard, l := range lists {
		if l != nil && len(l.read) > 0 && (first < 0 || l.read[0].key < lists[first].read[0].key) {
			first = shard
		}
	}
	return first
}

// endOfList is the place of a shard that has nothing for a list.
var endOfList = engine.Cursor{N: 1}

// formatPlaces returns engine.Cursor.Shards: "17.0_0.1_9.2".
func formatPlaces(places []engine.Cursor) string {
	b := make([]byte, 0, 16*len(places))
	for _, p := range places {
		b = append(strconv.AppendUint(b, uint64(p.At), 10), '.')
		b = append(strconv.AppendUint(b, uint64(p.N), 10), '_')
	}
	return string(b[:len(b)-1])
}

func parsePlaces(c engine.Cursor, shards int) ([]engine.Cursor, error) {
	places := make([]engine.Cursor, shards)
	if c.IsZero() {
		return places, nil
	}
	parts := strings.Split(c.Shards, "_")
	if len(parts) != shards {
		return nil, foreignCursor(c.Shards, shards)
	}
	for i, part := range parts {
		record, number, _ := strings.Cut(part, ".")
		at, err := strconv.ParseUint(record, 10, 64)
		n, err2 := strconv.ParseUint(number, 10, 32)
		if places[i] = (engine.Cursor{At: engine.Position(at), N: uint32(n)}); err != nil || err2 != nil {
			return nil, foreignCursor(c.Shards, shards)
		}
	}
	return places, nil
}

func foreignCursor(text string, shards int) error {
	return &engine.Error{Code: engine.ErrBadPayload, Err: fmt.Errorf("the cursor %.80q does not come from a list of these %d shards: begin the list again", text, shards)}
}
