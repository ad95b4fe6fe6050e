package local

import (
	"context"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// mapErased is the map of the ledger with the marks of erasures: mark -> the last record that it is for. A backup
// leaves it out, since a copy has other positions and nothing that is erased.
const mapErased = "erased"

func invocationMark(id engine.ID) string { return "i" + idKey(id) }

// actorMark is a digest, since the id of an actor may name a person.
func actorMark(a engine.Actor) string { return "a" + string(digest([]byte(partsKey(a.Type, a.ID)))) }

// erasedFailure stands for the outcome of an erased invocation.
var erasedFailure = engine.Fail(engine.ErrNotFound, "the invocation has ended, and was erased with its actor")

func isErased(f *engine.Failure) bool {
	return f != nil && f.Kind == erasedFailure.Kind && f.Message == erasedFailure.Message && f.Invocation == ""
}

// erased has the marks of mapErased in memory. It is safe for concurrent use.
type erased struct {
	wake chan struct{} // one slot: there are new marks
	last atomic.Uint64 // no mark is for a later record

	mu    sync.RWMutex
	marks map[string]engine.Position
}

func (x *erased) due() {
	select {
	case x.wake <- struct{}{}:
	default:
	}
}

// set sets marks for the records up to one; for 0 it removes them.
func (x *erased) set(marks []string, upto engine.Position) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.marks == nil {
		x.marks = map[string]engine.Position{}
	}
	for _, m := range marks {
		if x.marks[m] = upto; upto == 0 {
			delete(x.marks, m)
		}
	}
	if x.last.Store(max(x.last.Load(), uint64(upto))); len(x.marks) == 0 {
		x.last.Store(0)
	}
}

// before returns the marks that are only for records before one.
func (x *erased) before(at engine.Position) (marks []string) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	for m, upto := range x.marks {
		if upto < at {
			marks = append(marks, m)
		}
	}
	return marks
}

// loadErased reads the marks, before the engine serves.
func (e *Engine) loadErased() error {
	e.erased.wake = make(chan struct{}, 1)
	for c, err := range e.entries(context.Background(), mapErased, "") {
		if err != nil {
			return err
		}
		e.erased.set([]string{c.Entry}, engine.Position(keyNumber(string(c.Value))))
		e.erased.due()
	}
	return nil
}

// strip returns a record without the ops that are erased. The last outcome of an invocation stays without its
// value, so that the invocation does not run again. It returns the record itself if nothing is erased.
func (x *erased) strip(rec []byte, at engine.Position) []byte {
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
			w.Outcome(record.OpOutcome, &record.Ending{ID: o.ID, Step: o.Step, Ended: o.Ended, Finger: o.Finger, Outcome: &engine.Outcome{Failure: erasedFailure}})
		}
	}
}

// covers reports whether an op of a record is erased. mu is held.
func (x *erased) covers(op protowire.Number, b []byte, at engine.Position) bool {
	switch op {
	case record.OpWrites:
		return x.marks[invocationMark(idIn(b, 1))] >= at || x.marks[actorMark(actorIn(b, 3))] >= at
	case record.OpReminder, record.OpAdvanced, record.OpPaused, record.OpPurged, record.OpOffer:
		return x.marks[actorMark(actorIn(b, 1))] >= at
	}
	return aboutInvocation(op) && x.marks[invocationMark(idIn(b, 1))] >= at
}
