package views

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/pace"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// catalog lets a reader skip the parts of the journal that are not about its subject, as the filters
// of the history do. It is in memory only. The first reader of a cycle makes its part, so it costs
// nothing until the first query.
type catalog struct {
	sync.Mutex
	cycles map[uint32]*cycleCatalog
}

// cycleCatalog divides one cycle into blocks, each with a filter of its keys.
type cycleCatalog struct {
	sync.Mutex
	blocks  []chronicle.Block // only appended to
	block   chronicle.Block   // is the block that is being filled
	next    queue.Index       // the first record that was not read
	size    int
	keys    map[chronicle.Key]struct{}
	steps   map[engine.ID]pastStep // has the invocations that have not ended
	v       *Views
	lookups int // counts the requests that were read from earlier cycles
}

const catalogBlock = 128 << 10 // bytes of records

// blocksOf returns the blocks of a cycle. Unless the cycle is over, the last one has no filter and no end.
func (v *Views) blocksOf(ctx context.Context, c queue.CycleInfo, over bool) ([]chronicle.Block, error) {
	all := &v.readings.catalog
	all.Lock()
	maps.DeleteFunc(all.cycles, func(n uint32, _ *cycleCatalog) bool { return n < v.src.First().Cycle() })
	if all.cycles == nil {
		all.cycles = map[uint32]*cycleCatalog{}
	}
	y := all.cycles[c.Number]
	if y == nil {
		y = &cycleCatalog{v: v, block: chronicle.Block{First: c.First}, next: c.First, keys: map[chronicle.Key]struct{}{}, steps: map[engine.ID]pastStep{}}
		all.cycles[c.Number] = y
	}
	all.Unlock()
	y.Lock()
	defer y.Unlock()
	if err := v.eachRecord(ctx, y.next, c.Last, y.add); err != nil {
		return nil, err
	}
	if over && y.next > c.Last {
		y.endBlock()
		y.keys, y.steps = nil, nil
		return y.blocks, nil
	}
	return append(slices.Clip(y.blocks), chronicle.Block{First: y.block.First, Last: queue.NewIndex(c.Number, math.MaxUint32)}), nil
}

// eachRecord calls f with the records of the journal between two places, both included.
func (v *Views) eachRecord(ctx context.Context, from, to queue.Index, f func(queue.Index, []byte)) error {
	if from > to {
		return nil
	}
	t := v.src.NewTailer(from)
	defer t.Close()
	var p pace.Pacer
	for ; ctx.Err() == nil; p.Step() {
		i, b, ok, err := t.TryNext()
		if _, lost := errors.AsType[*queue.LostError](err); lost {
			continue
		}
		if errors.Is(err, queue.ErrReleased) || err == nil && (!ok || i > to) {
			return nil
		}
		if err != nil {
			return unavailable(err)
		}
		f(i, v.erased.Strip(b, engine.Position(i)))
	}
	return context.Cause(ctx)
}

func (y *cycleCatalog) add(at queue.Index, ops []byte) {
	for d := (record.Decoder{Rest: ops}); d.NextOp(); {
		y.op(d.Field, d.Body)
	}
	y.next, y.size = at+1, y.size+len(ops)
	if y.size >= catalogBlock {
		y.endBlock()
	}
}

func (y *cycleCatalog) endBlock() {
	if y.next > y.block.First {
		y.block.Last, y.block.Filter = y.next-1, chronicle.FilterOf(y.keys)
		y.blocks, y.block, y.size = append(y.blocks, y.block), chronicle.Block{First: y.next}, 0
		clear(y.keys)
	}
}

func (y *cycleCatalog) mark(k chronicle.Key) { y.keys[k] = struct{}{} }

// op marks the block as excerpt.record marks one of the history. The reader of an op reports its damage.
func (y *cycleCatalog) op(op protowire.Number, b []byte) {
	storyKeys(op, b, y.mark)
	if op == record.OpLost {
		var l record.Losses
		_ = l.Decode(b)
		for _, c := range l.Counted {
			y.mark(KeyOfID(c.ID))
		}
		for _, id := range l.Orphans {
			y.ended(id, l.When, true)
		}
	}
	if op != record.OpWrites && !aboutInvocation(op) {
		return
	}
	id := idIn(b, 1)
	y.mark(KeyOfID(id))
	switch request := requestIn(op, b); {
	case request != nil:
		a := actorIn(request, 3)
		y.steps[id] = pastStep{pastNames(a.Type, a.ID, string(fieldIn(request, 5))), timeIn(request, 15)}
		y.mark(KeyOfID(idIn(request, 7)))
	case op == record.OpOutcome:
		var x record.OutcomeOp
		_ = x.Peek(b)
		if _, known := y.steps[id]; !known && x.Asked != 0 && y.lookups < pastLookups {
			y.lookups++
			r, _ := y.v.readRequest(id, x.Asked) // else it is unnamed
			y.remember(id, r)
		}
		y.ended(id, x.Ended, x.Out.Failure != nil)
	case op == record.OpLoaded:
		r, _ := flow.LoadedRequest(b)
		y.remember(id, r)
	}
}

func (y *cycleCatalog) remember(id engine.ID, r *engine.Request) {
	if r != nil {
		y.steps[id] = pastStep{pastNames(r.Actor.Type, r.Actor.ID, r.Method), r.Created}
	}
}

func (y *cycleCatalog) ended(id engine.ID, when time.Time, failed bool) {
	step, known := y.steps[id]
	delete(y.steps, id)
	y.block.Count(step.created, when)
	for _, k := range [...]chronicle.Key{step.names[0], step.names[1], step.names[2], KeyOfID(id)} {
		y.mark(k)
	}
	if !known {
		y.mark(pastUnnamed)
	}
	if failed {
		y.mark(pastFailed)
	}
}

// JournalBlocks yields the blocks of the journal that a scan selects, cut to its bounds.
func (v *Views) JournalBlocks(ctx context.Context, scan chronicle.Scan) iter.Seq2[chronicle.Block, error] {
	to := cmp.Or(scan.To, math.MaxUint64)
	return func(yield func(chronicle.Block, error) bool) {
		cycles := v.src.Cycles()
		for i, c := range directed(cycles, scan.Backward) {
			if c.Entries == 0 || c.Last < scan.From || c.First > to {
				continue
			}
			blocks, err := v.blocksOf(ctx, c, i < len(cycles)-1)
			if err != nil {
				yield(chronicle.Block{}, err)
				return
			}
			for k, b := range directed(blocks, scan.Backward) {
				b.First, b.Last = max(b.First, scan.From), min(b.Last, to)
				if b.First <= b.Last && (b.Filter == nil || scan.Wants(&blocks[k])) && !yield(b, nil) {
					return
				}
			}
		}
	}
}

func directed[T any](list []T, backward bool) iter.Seq2[int, T] {
	if backward {
		return slices.Backward(list)
	}
	return slices.All(list)
}
