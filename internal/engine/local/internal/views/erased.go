package views

import (
	"context"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/queue"
)

func isErased(f *engine.Failure) bool {
	return f.IsFor(engine.ReasonErased)
}

// Erased has the marks of the ledger in memory. It is safe for concurrent use.
type Erased struct {
	last atomic.Uint64 // no mark is for a later record

	mu    sync.RWMutex
	marks map[ledger.ErasureMark]engine.Position
}

// Newest returns the last record that a mark is for, or 0 if there is no mark.
func (x *Erased) Newest() engine.Position { return engine.Position(x.last.Load()) }

// Set sets marks for the records up to one; for 0 it removes them.
func (x *Erased) Set(marks []ledger.ErasureMark, upto engine.Position) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.marks == nil {
		x.marks = map[ledger.ErasureMark]engine.Position{}
	}
	for _, m := range marks {
		x.marks[m] = upto
		if upto == 0 {
			delete(x.marks, m)
		}
	}
	x.last.Store(max(x.last.Load(), uint64(upto)))
	if len(x.marks) == 0 {
		x.last.Store(0)
	}
}

// Before returns the marks that are only for records before one.
func (x *Erased) Before(at engine.Position) (marks []ledger.ErasureMark) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	for m, upto := range x.marks {
		if upto < at {
			marks = append(marks, m)
		}
	}
	return marks
}

// NewestBefore returns the last record of the newest mark that Before returns, or 0.
func (x *Erased) NewestBefore(at engine.Position) (newest engine.Position) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	for _, upto := range x.marks {
		if upto < at {
			newest = max(newest, upto)
		}
	}
	return newest
}

// Strip returns a record without the ops that are erased. The last outcome of an invocation stays without its
// value, so that the invocation does not run again. It returns the record itself if nothing is erased.
func (x *Erased) Strip(rec []byte, at engine.Position) []byte {
	if uint64(at) > x.last.Load() {
		return rec
	}
	x.mu.RLock()
	defer x.mu.RUnlock()
	var w record.Encoder
	changed := false
	for d := (record.Decoder{Rest: rec}); ; {
		rest := d.Rest
		if !d.Next() {
			if d.Err != nil || !changed { // the reader reports damage
				return rec
			}
			return w.Buf
		}
		if !x.covers(d.Field, d.Body, at) {
			w.Buf = append(w.Buf, rest[:len(rest)-len(d.Rest)]...)
			continue
		}
		changed = true
		if o := (record.OutcomeOp{}); d.Field == record.OpOutcome && o.Peek(d.Body) == nil && o.Tail == nil {
			w.Outcome(record.OpOutcome, &record.Ending{ID: o.ID, Step: o.Step, Ended: o.Ended, Finger: o.Finger, Outcome: &engine.Outcome{Failure: flow.ErasedFailure}})
		}
	}
}

// covers reports whether an op of a record is erased. mu is held.
func (x *Erased) covers(op protowire.Number, b []byte, at engine.Position) bool {
	switch op {
	case record.OpWrites:
		return x.marks[ledger.InvocationMark(idIn(b, 1))] >= at || x.marks[ledger.ActorMark(actorIn(b, 3))] >= at
	case record.OpReminder, record.OpAdvanced, record.OpPaused, record.OpPurged, record.OpOffer:
		return x.marks[ledger.ActorMark(actorIn(b, 1))] >= at
	}
	return aboutInvocation(op) && x.marks[ledger.InvocationMark(idIn(b, 1))] >= at
}

// InvocationsOn returns the invocations that have had a step on an actor up to a record.
func (v *Views) InvocationsOn(ctx context.Context, a engine.Actor, upto engine.Position) (map[engine.ID]bool, error) {
	ids := map[engine.ID]bool{}
	for in, err := range v.Invocations(ctx, engine.Query{Type: a.Type, ID: a.ID}) { // also those whose first record is gone
		if err != nil {
			return nil, err
		}
		if in.Cursor.At <= upto {
			ids[in.Request.ID] = true
		}
	}
	scan := chronicle.Scan{To: queue.Index(upto), Backward: true, Wants: Marked(actorKey(a))}
	return ids, v.scanRecords(ctx, scan, func(b []byte, _ engine.Position) bool {
		for d := (record.Decoder{Rest: b}); d.Next(); {
			if request := requestIn(d.Field, d.Body); request != nil && actorIn(request, 3) == a {
				ids[idIn(d.Body, 1)] = true
			}
		}
		return true
	})
}

// ForgetAll drops the results of earlier inquiries, which may have erased data.
func (v *Views) ForgetAll() {
	v.split.forget()
	v.readings.Lock()
	v.readings.list = nil
	v.readings.Unlock()
	w := &v.watch
	w.Lock()
	defer w.Unlock()
	w.census, w.past, w.lags, w.ended, w.places = report.Census{}, report.Past{}, report.Lags{}, nil, nil
}
