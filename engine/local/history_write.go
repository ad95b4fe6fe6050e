package local

import (
	"bytes"
	"fmt"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/chronicle"
	"github.com/pawl-go/pawl/engine/local/internal/pace"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// Before a cycle of the journal is deleted, its ops about invocations go into the history (package
// chronicle), without the values of cells. They keep their positions, so the code that reads the
// journal reads them too (history_read.go). Nothing that runs depends on the history.

// historyName is the directory of the history.
const historyName = "history"

// The keys of a block. An id marks every op about it; the others mark the end of an invocation.
var (
	pastFailed  = chronicle.KeyOf('f', "")
	pastUnnamed = chronicle.KeyOf('u', "") // the names of an invocation were not looked up
)

func pastID(id engine.ID) chronicle.Key { return chronicle.Key(id.Hi*0x9e3779b97f4a7c15 + id.Lo) }

func pastNames(typ, id, method string) [3]chronicle.Key {
	return [...]chronicle.Key{chronicle.KeyOf('t', typ), chronicle.KeyOf('a', id), chronicle.KeyOf('m', method)}
}

const (
	// pastLookups bounds the requests that are read from earlier cycles for the outcomes of one.
	pastLookups = 500
	// pastAtClosing bounds the bytes of journal that an engine moves into the history while it closes.
	pastAtClosing = 32 << 20
)

// keepPast adds the cycles but the last to the history. It returns the number of the first that
// the journal must keep. A cycle that cannot be added is left out: the disk may need its room.
func (e *Engine) keepPast(cycles []queue.CycleInfo) uint32 {
	var moved int64
	for _, c := range cycles[:len(cycles)-1] {
		if e.set.history == 0 || e.set.historyBytes == 0 || c.Entries == 0 || e.past.Reaches(c.Number) || c.Ended.Before(e.pastBegins()) {
			continue
		}
		if e.hurried() && (e.lease.Tenure != nil || moved >= pastAtClosing) { // a successor waits
			return c.Number
		}
		moved += c.Bytes
		switch err := e.addPast(c); {
		case err != nil && (e.hurried() || e.log.Err() != nil):
			return c.Number
		case err != nil:
			e.again.Warn("local engine: a part of the journal is missing in the history", "dir", e.set.dir, "error", err)
		}
	}
	return cycles[len(cycles)-1].Number
}

// hurried reports whether the engine is being closed.
func (e *Engine) hurried() bool { return e.lease.patience.Err() != nil }

// pastBegins is the time before which no history is kept.
func (e *Engine) pastBegins() time.Time { return e.set.Now().Add(-e.set.history) }

// trimPast deletes the history that is too old or too much. No checkpoint runs beside it.
func (e *Engine) trimPast() {
	defer e.split.forget()
	if err := e.past.Trim(e.lease.patience, e.pastBegins(), e.set.historyBytes); err != nil && !e.hurried() {
		e.again.Warn("local engine: old history stays for now", "dir", e.set.dir, "error", err)
	}
}

// keepTrimming trims the history of an engine that is too quiet for checkpoints.
func (e *Engine) keepTrimming() {
	for tick := time.Tick(10 * time.Minute); ; {
		select {
		case <-e.quit:
			return
		case <-tick:
			end := e.saver.exclude()
			e.trimPast()
			end()
		}
	}
}

func (e *Engine) addPast(c queue.CycleInfo) error {
	x := &excerpt{e: e, Writer: chronicle.NewWriter(c.Number, c.Created, c.Ended), steps: map[engine.ID]pastStep{}}
	t := e.log.NewTailer(c.First)
	defer t.Close()
	for {
		i, b, ok, err := t.TryNext()
		if err != nil {
			return fmt.Errorf("read journal: %w", err)
		}
		if !ok || i > c.Last {
			return e.past.Add(e.lease.patience, x.Writer)
		}
		if err := x.record(i, e.erased.strip(b, engine.Position(i))); err != nil {
			return fmt.Errorf("read record %v: %w", i, err)
		}
	}
}

// excerpt writes the history of one cycle.
type excerpt struct {
	*chronicle.Writer
	e       *Engine
	kept    record.Encoder // the ops of the present record
	steps   map[engine.ID]pastStep
	lookups int
	names   record.Names
	pace    pace.Pacer
	request engine.Request // is decoded into
}

// pastStep describes the present step of an invocation.
type pastStep struct {
	names   [3]chronicle.Key
	created time.Time
}

func (x *excerpt) record(at queue.Index, b []byte) error {
	x.kept.Reset()
	d := record.Decoder{Rest: b}
	for d.Next() {
		x.pace.Step()
		switch {
		case d.Field == record.OpWrites:
			x.cellNames(d.Body)
			continue
		case d.Field == record.OpLost:
			d.Err = x.lost(d.Body)
		case aboutInvocation(d.Field):
			d.Err = x.op(d.Field, d.Body)
			fallthrough
		case d.Field == record.OpReminder, d.Field == record.OpAdvanced:
			storyKeys(d.Field, d.Body, func(k chronicle.Key) { x.Mark(k) })
		case d.Field != record.OpSession || x.kept.Empty(): // that op comes last, with the time of the others
			continue
		}
		x.kept.Bytes(d.Field, d.Body)
	}
	if !x.kept.Empty() {
		x.Append(at, x.kept.Buf)
	}
	return d.Err
}

// aboutInvocation reports whether an op begins with the id of an invocation.
func aboutInvocation(op protowire.Number) bool {
	switch op {
	case record.OpRequest, record.OpOutcome, record.OpEnding, record.OpBegin, record.OpParked, record.OpResumed, record.OpSettled, record.OpDue, record.OpPostponed, record.OpRetry:
		return true
	}
	return record.IsProgress(op)
}

// cellNames keeps the names of the cells that a step has written.
func (x *excerpt) cellNames(op []byte) {
	by, w := idIn(op, 1), &x.kept
	if by.IsZero() {
		return
	}
	x.Mark(pastID(by))
	at := w.Open(record.OpWrites)
	w.ID(by)
	var last []byte
	for d := (record.Decoder{Rest: op}); d.Next(); {
		for write := (record.Decoder{Rest: d.Body}); d.Field == 5 && write.Next(); {
			if write.Field == 2 && !bytes.Equal(write.Body, last) {
				from := w.Open(5)
				w.Bytes(2, write.Body)
				w.Shut(from)
				last = write.Body
			}
		}
	}
	w.Shut(at)
}

func (x *excerpt) op(op protowire.Number, b []byte) error {
	id := idIn(b, 1)
	x.Mark(pastID(id))
	switch op {
	case record.OpRequest:
		return x.requested(id, b)
	case record.OpLoaded:
		r, err := loadedRequest(b)
		x.remember(id, r)
		return err
	case record.OpOutcome:
		var o record.OutcomeOp
		if err := o.Peek(b); err != nil {
			return err
		}
		if o.Tail != nil {
			return x.requested(id, o.Tail)
		}
		x.ended(id, o.Asked, o.Ended, o.Out.Failure != nil)
	}
	return nil
}

func (x *excerpt) requested(id engine.ID, b []byte) error {
	x.request = engine.Request{}
	op := record.RequestOp{Request: &x.request}
	err := op.Decode(b, &x.names)
	if x.remember(id, op.Request); !op.Caller.IsZero() {
		x.Mark(pastID(op.Caller))
	}
	return err
}

func (x *excerpt) remember(id engine.ID, r *engine.Request) {
	if r != nil {
		x.steps[id] = pastStep{pastNames(r.Actor.Type, r.Actor.ID, r.Method), r.Created}
	}
}

func (x *excerpt) ended(id engine.ID, asked engine.Position, when time.Time, failed bool) {
	if _, known := x.steps[id]; !known && asked != 0 && x.lookups < pastLookups {
		x.lookups++
		r, _ := x.e.readRequest(id, asked) // else it is unnamed
		x.remember(id, r)
	}
	step, known := x.steps[id]
	delete(x.steps, id)
	x.Count(step.created, when)
	if x.Mark(step.names[:]...); !known {
		x.Mark(pastUnnamed)
	}
	if failed {
		x.Mark(pastFailed)
	}
}

func (x *excerpt) lost(b []byte) error {
	var l record.Losses
	err := l.Decode(b)
	for _, c := range l.Counted {
		x.Mark(pastID(c.ID))
	}
	for _, id := range l.Orphans {
		x.Mark(pastID(id))
		x.ended(id, 0, l.When, true)
	}
	return err
}
