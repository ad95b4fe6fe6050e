package views

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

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
	spans map[ledger.ErasureMark][]span // has those of the marks that have bounds, under the marks without them
}

type span struct{ from, to engine.Position }

// Newest returns the last record that a mark is for, or 0 if there is no mark.
func (x *Erased) Newest() engine.Position { return engine.Position(x.last.Load()) }

// Set sets marks for the records up to one; for 0 it removes them.
func (x *Erased) Set(marks []ledger.ErasureMark, upto engine.Position) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.marks == nil {
		x.marks, x.spans = map[ledger.ErasureMark]engine.Position{}, map[ledger.ErasureMark][]span{}
	}
	for _, m := range marks {
		x.marks[m] = upto
		if upto == 0 {
			delete(x.marks, m)
		}
		if of, from, to, isBounded := m.Bounds(); isBounded {
			x.setSpan(of, span{from, to}, upto != 0)
		}
	}
	x.last.Store(max(x.last.Load(), uint64(upto)))
	if len(x.marks) == 0 {
		x.last.Store(0)
	}
}

func (x *Erased) setSpan(of ledger.ErasureMark, s span, on bool) {
	list := slices.DeleteFunc(x.spans[of], func(other span) bool { return other == s })
	if on {
		list = append(list, s)
	}
	if x.spans[of] = list; len(list) == 0 {
		delete(x.spans, of)
	}
}

// hides reports whether a mark holds for a record. mu is held.
func (x *Erased) hides(m ledger.ErasureMark, at engine.Position) bool {
	return x.marks[m] >= at || slices.ContainsFunc(x.spans[m], func(s span) bool { return s.from <= at && at <= s.to })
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
		return x.hides(ledger.InvocationMark(idIn(b, 1)), at) || x.hides(ledger.ActorMark(actorIn(b, 3)), at)
	case record.OpReminder, record.OpAdvanced, record.OpPaused, record.OpPurged, record.OpOffer:
		return x.hides(ledger.ActorMark(actorIn(b, 1)), at)
	}
	return aboutInvocation(op) && x.hides(ledger.InvocationMark(idIn(b, 1)), at)
}

// InvocationsOn adds the invocations that have had a step on one of some actors to a map. It reads the records behind one, and up to another.
func (v *Views) InvocationsOn(ctx context.Context, actors map[engine.Actor]bool, behind, upto engine.Position, ids map[engine.ID]engine.Actor) error {
	if len(actors) == 0 || behind >= upto {
		return nil
	}
	var keys []chronicle.Key
	for a := range actors {
		keys = append(keys, actorKey(a))
	}
	scan := chronicle.Scan{From: queue.Index(behind + 1), To: queue.Index(upto), Backward: true, Wants: anyOf(&keys)}
	return v.scanRecords(ctx, scan, func(b []byte, _ engine.Position) bool {
		for d := (record.Decoder{Rest: b}); d.Next(); {
			if request := requestIn(d.Field, d.Body); request != nil && actors[actorIn(request, 3)] {
				ids[idIn(d.Body, 1)] = actorIn(request, 3)
			} else if d.Field == record.OpLoaded {
				if r, _ := flow.LoadedRequest(d.Body); r != nil && actors[r.Actor] { // the reader of the op reports damage
					ids[idIn(d.Body, 1)] = r.Actor
				}
			}
		}
		return true
	})
}

// fewActors is the number of actors up to which a list for each is quicker than one list for their type.
const fewActors = 8

// ListedOn is InvocationsOn for the invocations that lists have, whose first record may be gone.
func (v *Views) ListedOn(ctx context.Context, actors []engine.Actor, upto engine.Position, ids map[engine.ID]engine.Actor) error {
	wanted, queries := map[engine.Actor]bool{}, map[engine.Query]bool{}
	for _, a := range actors {
		q := engine.Query{Type: a.Type, ID: a.ID, WithoutValues: true}
		if len(actors) > fewActors {
			q.ID, q.Since = "", time.Unix(1, 0) // a time makes the list look into the history
		}
		wanted[a], queries[q] = true, true
	}
	for q := range queries {
		for in, err := range v.Invocations(ctx, q) {
			if err != nil {
				return err
			}
			if in.Cursor.At <= upto && wanted[in.Request.Actor] {
				ids[in.Request.ID] = in.Request.Actor
			}
		}
	}
	return nil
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
