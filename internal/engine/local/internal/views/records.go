package views

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sort"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/completed"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/sys/tripwire"
	"github.com/pawl-go/pawl/queue"
)

// pastBlocks yields blocks of the history until ctx ends. It logs and skips those that cannot be
// read, so that a damaged day does not hide the others.
func (v *Views) pastBlocks(ctx context.Context, scan chronicle.Scan) iter.Seq[[]chronicle.Record] {
	return func(yield func([]chronicle.Record) bool) {
		for records, err := range v.past.Blocks(ctx, scan) {
			if len(records) > 0 && uint64(records[0].At) <= v.erased.last.Load() {
				records = slices.Clone(records)
				for i, r := range records {
					records[i].Data = v.erased.Strip(r.Data, engine.Position(r.At))
				}
			}
			if ctx.Err() != nil || err == nil && !yield(records) {
				return
			}
			if err != nil {
				v.again.Warn("local engine: a part of the history cannot be read", "error", err)
			}
		}
	}
}

// ReadRecord reads a record from the journal, or its excerpt from the history. The error matches
// queue.ErrReleased if neither has it.
func (v *Views) ReadRecord(at engine.Position) ([]byte, error) {
	tripwire.Pass(tripwire.Read, "")
	i := queue.Index(at)
	b, err := v.src.Read(i)
	if at == 0 || !errors.Is(err, queue.ErrReleased) {
		return v.erased.Strip(b, at), err
	}
	for records := range v.pastBlocks(v.life, chronicle.Scan{From: i, To: i}) {
		if k, ok := sort.Find(len(records), func(k int) int { return cmp.Compare(i, records[k].At) }); ok {
			return records[k].Data, nil
		}
	}
	return nil, err
}

// pastEnded yields the invocations that have ended in the selected blocks and are behind a place
// in a list, the last ended first.
func (v *Views) pastEnded(ctx context.Context, scan chronicle.Scan, behind engine.Cursor) iter.Seq2[completed.Listed, error] {
	scan.To, scan.Backward = queue.Index(behind.At), true
	return func(yield func(completed.Listed, error) bool) {
		for records := range v.pastBlocks(ctx, scan) {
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

// FindEnded returns the record of the newest outcome of an invocation, in the journal or in the
// history; 0 if there is none.
func (v *Views) FindEnded(id engine.ID) (engine.Position, error) {
	if at, err := v.done.Find(id); at != 0 || err != nil || len(v.past.Segments()) == 0 {
		return at, err
	}
	if at, err := v.findKeptInHistory(id); at != 0 || err != nil {
		return at, err
	}
	scan := chronicle.Scan{Wants: func(b *chronicle.Block) bool { return b.MayHave(KeyOfID(id)) }}
	for x, err := range v.pastEnded(v.life, scan, engine.Cursor{}) {
		if err != nil {
			return 0, unavailable(errClosing)
		}
		if x.ID == id {
			return x.At, nil
		}
	}
	return 0, nil
}

// endedFor yields the ended invocations that a query may select, the last ended first.
func (v *Views) endedFor(ctx context.Context, q *engine.Query) iter.Seq2[completed.Listed, error] {
	return func(yield func(completed.Listed, error) bool) {
		behind := q.Behind
		for x, err := range v.EndedInJournal(ctx, q) {
			behind = x.Cursor()
			if !yield(x, err) {
				return
			}
		}
		if v.reachesPast(q) {
			v.pastEnded(ctx, chronicle.Scan{Since: q.Since, Wants: blocksFor(q)}, behind)(yield)
		}
	}
}

// reachesPast reports whether a query may select invocations of the history.
func (v *Views) reachesPast(q *engine.Query) bool {
	all := v.past.Segments()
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

// Retention describes how far the journal and the history reach back, under the given bounds of the history.
func (v *Views) Retention(maxAge time.Duration, maxBytes int64) *report.Retention {
	r := &report.Retention{MaxAge: maxAge, MaxBytes: maxBytes}
	if cycles := v.src.Cycles(); len(cycles) > 0 {
		r.Since, r.JournalSince = cycles[0].Created, cycles[0].Created
	}
	for _, s := range slices.Backward(v.past.Segments()) {
		r.Since, r.Invocations, r.Bytes = time.Unix(s.Began, 0), r.Invocations+s.Counted, r.Bytes+s.Bytes
	}
	for _, h := range v.past.Holes() {
		r.Holes = append(r.Holes, report.Hole{From: time.Unix(h.Began, 0), To: time.Unix(h.Ended, 0)})
	}
	for cycle, n := range v.done.Sizes() {
		if !v.past.Reaches(cycle) {
			r.InJournal += n
		}
	}
	return r
}

// EndedRecord is the journal's record of an ended invocation.
type EndedRecord struct {
	At    engine.Position // is the record of its outcome; 0 if nothing is kept
	asked engine.Position // is the record of its last request
	record.Ending
}

// ReadOutcome reads the outcome of an invocation from its record.
func (v *Views) ReadOutcome(id engine.ID, at engine.Position) (*EndedRecord, error) {
	b, err := v.readAbout(id, at)
	if errors.Is(err, queue.ErrReleased) {
		return &EndedRecord{}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read outcome of %s: %w", id, err)
	}
	d := record.Decoder{Rest: b}
	for d.Next() {
		switch d.Field {
		case record.OpOutcome:
			x := &record.OutcomeOp{}
			if err := x.Decode(d.Body); err != nil {
				return nil, fmt.Errorf("read outcome of %s: %w", id, err)
			}
			if x.ID == id && x.Tail == nil {
				return &EndedRecord{At: at, asked: x.Asked, Ending: x.Ending}, nil
			}
		case record.OpLost: // it was cancelled as an orphan
			var l record.Losses
			if err := l.Decode(d.Body); err != nil {
				return nil, fmt.Errorf("read outcome of %s: %w", id, err)
			}
			if slices.Contains(l.Orphans, id) {
				x := flow.CanceledEnding(&flow.Pending{Request: &engine.Request{Frame: engine.Frame{ID: id}}}, "its caller has failed", l.When)
				return &EndedRecord{At: at, Ending: *x}, nil
			}
		}
	}
	return &EndedRecord{}, d.Err
}

// LookBack finds the outcome of an invocation in the journal.
func (v *Views) LookBack(id engine.ID) (*EndedRecord, error) {
	at, err := v.done.Find(id)
	if err != nil || at == 0 {
		return &EndedRecord{}, err
	}
	return v.ReadOutcome(id, at)
}
