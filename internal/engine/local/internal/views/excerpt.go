package views

import (
	"bytes"
	"fmt"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/pace"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// Before a file of the journal (a cycle) is deleted, its ops about invocations are copied into the history (package chronicle),
// without the values of durable fields and the long results of actions. The ops keep their positions, so the same code reads the journal and the history (records.go). The history
// has ops, and not one row for each invocation, since a row would show only the last step. Only operators read the history.

// Each block of the history has a filter of keys, so that a search skips most blocks. A block has the key of each id in its ops.
// For an invocation that ends in it, the block also has the keys of the type, the actor and the method, and these:
var (
	pastFailed  = chronicle.KeyOf('f', "")
	pastUnnamed = chronicle.KeyOf('u', "") // the names of an invocation were not looked up
)

// KeyOfID returns the key that marks the blocks with ops about an invocation or an action.
func KeyOfID(id engine.ID) chronicle.Key { return chronicle.Key(id.Hi*0x9e3779b97f4a7c15 + id.Lo) }

func pastNames(typ, id, method string) [3]chronicle.Key {
	return [...]chronicle.Key{chronicle.KeyOf('t', typ), chronicle.KeyOf('a', id), chronicle.KeyOf('m', method)}
}

// pastLookups bounds the reads in earlier cycles that find the names of the invocations which end in one cycle.
const pastLookups = 500

// ExcerptOf reads a cycle of the journal, and returns the part that belongs into the history. The history keeps that part
// for the time age. It calls rest before each record.
func (v *Views) ExcerptOf(c queue.CycleInfo, age time.Duration, rest func()) (*chronicle.Writer, error) {
	x := &excerpt{v: v, Writer: chronicle.NewWriter(c.Number, c.Created, c.Ended), steps: map[engine.ID]pastStep{}}
	x.results = pastResults{src: v.src, age: age, cycle: c, rest: rest}
	t := v.src.NewTailer(c.First)
	defer t.Close()
	for {
		rest()
		i, b, ok, err := t.TryNext()
		if err != nil {
			return nil, fmt.Errorf("read journal: %w", err)
		}
		if !ok || i > c.Last {
			return x.Writer, nil
		}
		if err := x.record(i, v.erased.Strip(b, engine.Position(i))); err != nil {
			return nil, fmt.Errorf("read record %v: %w", i, err)
		}
	}
}

// excerpt writes the history of one cycle.
type excerpt struct {
	*chronicle.Writer
	v       *Views
	kept    record.Encoder // the ops of the present record
	steps   map[engine.ID]pastStep
	results pastResults
	lookups int
	names   record.Names
	pace    pace.Pacer
	request engine.Request // is reused for decoding
}

// pastStep describes the present step of an invocation.
type pastStep struct {
	names   [3]chronicle.Key
	created time.Time
}

func (x *excerpt) record(at queue.Index, b []byte) error {
	x.kept.Reset()
	d := record.Decoder{Rest: b}
	for d.NextOp() {
		x.pace.Step()
		switch {
		case d.Field == record.OpWrites:
			x.fieldNames(d.Body)
			continue
		case d.Field == record.OpLost:
			d.Err = x.lost(d.Body)
		case aboutInvocation(d.Field):
			d.Err = x.op(d.Field, d.Body)
			fallthrough
		case d.Field == record.OpReminder, d.Field == record.OpAdvanced:
			storyKeys(d.Field, d.Body, func(k chronicle.Key) { x.Mark(k) })
		case d.Field != record.OpSession || x.kept.Empty(): // the op session ends a record, and has the time of its other ops
			continue
		}
		if d.Field == record.OpResult {
			d.Body = x.results.shorten(d.Body)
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

// fieldNames keeps the names of the durable fields that a step has written.
func (x *excerpt) fieldNames(op []byte) {
	by, w := idIn(op, 1), &x.kept
	if by.IsZero() {
		return
	}
	x.Mark(KeyOfID(by))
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
	x.Mark(KeyOfID(id))
	switch op {
	case record.OpRequest:
		return x.requested(id, b)
	case record.OpLoaded:
		r, err := flow.LoadedRequest(b)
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
	x.remember(id, op.Request)
	if !op.Caller.IsZero() {
		x.Mark(KeyOfID(op.Caller))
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
		r, _ := x.v.readRequest(id, asked) // after an error the block gets pastUnnamed
		x.remember(id, r)
	}
	step, known := x.steps[id]
	delete(x.steps, id)
	x.Count(step.created, when)
	x.Mark(step.names[:]...)
	if !known {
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
		x.Mark(KeyOfID(c.ID))
	}
	for _, id := range l.Orphans {
		x.Mark(KeyOfID(id))
		x.ended(id, 0, l.When, true)
	}
	return err
}
