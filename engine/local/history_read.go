package local

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"sort"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/chronicle"
	"github.com/pawl-go/pawl/engine/local/internal/completed"
	"github.com/pawl-go/pawl/engine/report"
	"github.com/pawl-go/pawl/queue"
)

// pastBlocks yields blocks of the history until ctx ends. It logs and skips those that cannot be
// read, so that a damaged day does not hide the others.
func (e *Engine) pastBlocks(ctx context.Context, scan chronicle.Scan) iter.Seq[[]chronicle.Record] {
	return func(yield func([]chronicle.Record) bool) {
		for records, err := range e.past.Blocks(ctx, scan) {
			if len(records) > 0 && uint64(records[0].At) <= e.erased.last.Load() {
				records = slices.Clone(records)
				for i, r := range records {
					records[i].Data = e.erased.strip(r.Data, engine.Position(r.At))
				}
			}
			if ctx.Err() != nil || err == nil && !yield(records) {
				return
			}
			if err != nil {
				e.again.Warn("local engine: a part of the history cannot be read", "error", err)
			}
		}
	}
}

// readRecord reads a record from the journal, or its excerpt from the history. The error matches
// queue.ErrReleased if neither has it.
func (e *Engine) readRecord(at engine.Position) ([]byte, error) {
	i := queue.Index(at)
	b, err := e.log.Read(i)
	if at == 0 || !errors.Is(err, queue.ErrReleased) {
		return e.erased.strip(b, at), err
	}
	for records := range e.pastBlocks(e.lease.patience, chronicle.Scan{From: i, To: i}) {
		if k, ok := sort.Find(len(records), func(k int) int { return cmp.Compare(i, records[k].At) }); ok {
			return records[k].Data, nil
		}
	}
	return nil, err
}

// pastEnded yields the invocations that have ended in the selected blocks and are behind a place
// in a list, the last ended first.
func (e *Engine) pastEnded(ctx context.Context, scan chronicle.Scan, behind engine.Cursor) iter.Seq2[completed.Listed, error] {
	scan.To, scan.Backward = queue.Index(behind.At), true
	return func(yield func(completed.Listed, error) bool) {
		for records := range e.pastBlocks(ctx, scan) {
			var y completed.Batch
			for _, r := range records {
				_ = y.Add(r.Data, engine.Position(r.At)) // it was decoded when it was added
			}
			if !y.NewestFirst(behind, yield) {
				return
			}
		}
		if ctx.Err() != nil {
			yield(completed.Listed{}, context.Cause(ctx))
		}
	}
}

// findEnded returns the record of the newest outcome of an invocation, in the journal or in the
// history; 0 if there is none.
func (e *Engine) findEnded(id engine.ID) (engine.Position, error) {
	if at, err := e.done.Find(id); at != 0 || err != nil || len(e.past.Segments()) == 0 {
		return at, err
	}
	scan := chronicle.Scan{Wants: func(b *chronicle.Block) bool { return b.MayHave(pastID(id)) }}
	for x, err := range e.pastEnded(e.lease.patience, scan, engine.Cursor{}) {
		if err != nil {
			return 0, unavailable(errClosed)
		}
		if x.ID == id {
			return x.At, nil
		}
	}
	return 0, nil
}

// endedFor yields the ended invocations that a query may select, the last ended first.
func (e *Engine) endedFor(ctx context.Context, q *engine.Query) iter.Seq2[completed.Listed, error] {
	return func(yield func(completed.Listed, error) bool) {
		behind := q.Behind
		for x, err := range e.endedInJournal(ctx, q) {
			if behind = x.Cursor(); !yield(x, err) {
				return
			}
		}
		if e.reachesPast(q) {
			e.pastEnded(ctx, chronicle.Scan{Since: q.Since, Wants: blocksFor(q)}, behind)(yield)
		}
	}
}

// reachesPast reports whether a query may select invocations of the history.
func (e *Engine) reachesPast(q *engine.Query) bool {
	all := e.past.Segments()
	return q.LooksBack() && len(all) > 0 && all[len(all)-1].Ended >= q.Since.Unix()
}

// blocksFor returns the condition for the blocks in which a query may select something.
func blocksFor(q *engine.Query) func(*chronicle.Block) bool {
	keys := pastNames(q.Type, q.ID, q.Method)
	onlyErrors := q.Error != "" || !q.HasStatus(engine.StatusDone)
	return func(b *chronicle.Block) bool {
		for i, name := range []string{q.Type, q.ID, q.Method} {
			if name != "" && !b.MayHave(keys[i]) && !b.MayHave(pastUnnamed) {
				return false
			}
		}
		inTime := b.Latest >= q.Since.Unix() && (q.Until.IsZero() || b.Earliest <= q.Until.Unix())
		return b.Counted > 0 && inTime && (!onlyErrors || b.MayHave(pastFailed))
	}
}

func (e *Engine) reportRetention() *report.Retention {
	r := &report.Retention{MaxAge: e.set.history, MaxBytes: e.set.historyBytes}
	if cycles := e.log.Cycles(); len(cycles) > 0 {
		r.Since, r.JournalSince = cycles[0].Created, cycles[0].Created
	}
	for _, s := range slices.Backward(e.past.Segments()) {
		r.Since, r.Invocations, r.Bytes = time.Unix(s.Began, 0), r.Invocations+s.Counted, r.Bytes+s.Bytes
	}
	for cycle, n := range e.done.Sizes() {
		if !e.past.Reaches(cycle) {
			r.InJournal += n
		}
	}
	return r
}
