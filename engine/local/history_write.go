package local

import (
	"bytes"
	"fmt"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/chronicle"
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
		if err := x.record(i, b); err != nil {
			return fmt.Errorf("read record %v: %w", i, err)
		}
	}
}

// excerpt writes the history of one cycle.
type excerpt struct {
	*chronicle.Writer
	e       *Engine
	kept    encoder // the ops of the present record
	steps   map[engine.ID]pastStep
	lookups int
	names   names
	pace    pacer
	request engine.Request // is decoded into
}

// pastStep describes the present step of an invocation.
type pastStep struct {
	names   [3]chronicle.Key
	created time.Time
}

func (x *excerpt) record(at queue.Index, b []byte) error {
	x.kept.reset()
	d := decoder{b: b}
	for d.next() {
		x.pace.step()
		switch {
		case d.n == opWrites:
			x.cellNames(d.p)
			continue
		case d.n == opLost:
			d.err = x.lost(d.p)
		case aboutInvocation(d.n):
			d.err = x.op(d.n, d.p)
		case d.n != opSession || x.kept.empty(): // that op comes last, with the time of the others
			continue
		}
		x.kept.bytes(d.n, d.p)
	}
	if !x.kept.empty() {
		x.Append(at, x.kept.b)
	}
	return d.err
}

// aboutInvocation reports whether an op begins with the id of an invocation.
func aboutInvocation(op protowire.Number) bool {
	switch op {
	case opRequest, opOutcome, opEnding, opBegin, opParked, opResumed, opSettled, opDue, opPostponed, opRetry:
		return true
	}
	return isProgress(op)
}

// cellNames keeps the names of the cells that a step has written.
func (x *excerpt) cellNames(op []byte) {
	by, w := idIn(op, 1), &x.kept
	if by.IsZero() {
		return
	}
	x.Mark(pastID(by))
	at := w.open(opWrites)
	w.id(by)
	var last []byte
	for d := (decoder{b: op}); d.next(); {
		for write := (decoder{b: d.p}); d.n == 5 && write.next(); {
			if write.n == 2 && !bytes.Equal(write.p, last) {
				from := w.open(5)
				w.bytes(2, write.p)
				w.shut(from)
				last = write.p
			}
		}
	}
	w.shut(at)
}

func (x *excerpt) op(op protowire.Number, b []byte) error {
	id := idIn(b, 1)
	x.Mark(pastID(id))
	switch op {
	case opRequest:
		return x.requested(id, b)
	case opLoaded:
		r, err := loadedRequest(b)
		x.remember(id, r)
		return err
	case opOutcome:
		var o outcomeOp
		if err := o.peek(b); err != nil {
			return err
		}
		if o.tail != nil {
			return x.requested(id, o.tail)
		}
		x.ended(id, o.asked, o.ended, o.out.Failure != nil)
	}
	return nil
}

func (x *excerpt) requested(id engine.ID, b []byte) error {
	x.request = engine.Request{}
	op := requestOp{r: &x.request}
	err := op.decode(b, &x.names)
	if x.remember(id, op.r); !op.caller.IsZero() {
		x.Mark(pastID(op.caller))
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
	var l losses
	err := l.decode(b)
	for _, c := range l.counted {
		x.Mark(pastID(c.id))
	}
	for _, id := range l.orphans {
		x.Mark(pastID(id))
		x.ended(id, 0, l.when, true)
	}
	return err
}
