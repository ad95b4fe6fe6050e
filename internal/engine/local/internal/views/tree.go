package views

import (
	"cmp"
	"fmt"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/queue"
)

// treeReader gives a report.Tree the events of records, with the details that events lack.
type treeReader struct {
	*report.Tree
	told    Teller
	results storedResults
	origin  *report.Name
	changed bool // the tree has taken an op
}

func (t *treeReader) read(ops []byte, at engine.Position) error {
	s, d := senders{ops: ops}, record.Decoder{Rest: ops}
	var when time.Time
	var person string
	for stamped := false; d.NextOp(); {
		detail, wanted, err := t.examine(d.Field, d.Body, &s, d.Rest)
		t.told.at, t.told.out = at, t.told.out[:0]
		if wanted && err == nil {
			err = t.told.op(d.Field, d.Body)
		}
		if err != nil {
			return fmt.Errorf("tell record %v: op %d: %w", queue.Index(at), d.Field, err)
		}
		for i := range t.told.out {
			if !stamped {
				when, person = record.StampOf(ops)
			}
			e := &t.told.out[i]
			e.Time, e.Person, stamped, t.changed = cmp.Or(e.Time, when), person, true, true
			t.Add(e, &detail)
			if !t.Follows(e.ID) {
				delete(t.told.places, e.ID)
			}
		}
	}
	return d.Err
}

// examine reports whether the tree needs the events of an op. The ops in rest follow it in its record.
func (t *treeReader) examine(op protowire.Number, b []byte, s *senders, rest []byte) (d report.Detail, wanted bool, err error) {
	switch op {
	case record.OpLost:
		return d, true, nil
	case record.OpReminder, record.OpAdvanced:
		if op == record.OpReminder {
			d.Sender = s.sender()
		}
		return d, t.Story && (t.Follows(d.Sender) || t.Awaits(report.ReminderKey{Actor: actorIn(b, 1), Name: string(fieldIn(b, 3))})), nil
	case record.OpRequest:
		d = s.detail(b, rest)
		fired := d.Reminder != "" && t.Awaits(report.ReminderKey{Actor: actorIn(b, 3), Name: d.Reminder})
		return d, fired || t.Follows(idIn(b, 1)) || t.Follows(idIn(b, 7)) || t.Follows(d.Sender) && (t.Story || d.Link == report.LinkUndo), nil
	}
	switch id := idIn(b, 1); {
	case op != record.OpWrites && !aboutInvocation(op):
	case t.Counts(id):
		return d, false, t.count(id, op, b)
	case !t.Follows(id):
	case op == record.OpResult, op == record.OpReply:
		x, err := record.DecodeProgress(b)
		if err == nil {
			err = t.results.complete(x)
		}
		return report.Detail{Key: x.ID, Value: x.Out.Value, Omitted: x.Omitted, Doubt: x.Kind.InDoubt()}, true, err
	case op == record.OpUndo:
		return d, false, t.owe(b)
	default:
		return d, true, nil
	}
	return d, false, nil
}

func (t *treeReader) owe(op []byte) error {
	x, err := record.DecodeProgress(op)
	if err != nil {
		return err
	}
	u, err := x.Undo(nil)
	if err == nil {
		t.Owe(x.Invocation, u)
	}
	return err
}

// count takes an op about an invocation in a fold. It makes no event, which would look up the names.
func (t *treeReader) count(id engine.ID, op protowire.Number, b []byte) error {
	t.changed = true
	switch op {
	case record.OpResumed:
		t.Count(id, engine.StatusQueued, time.Time{}, nil)
	case record.OpSettled:
		t.Count(id, engine.StatusFailed, time.Time{}, nil)
	case record.OpParked:
		x, err := record.DecodeIDOp(b)
		t.Count(id, engine.StatusParked, x.Time, x.Fail)
		return err
	case record.OpOutcome:
		var x record.OutcomeOp
		if err := x.Peek(b); err != nil || x.Tail != nil {
			return err
		}
		t.Count(id, statusAfter(&x), x.Ended, x.Out.Failure)
	}
	return nil
}

// statusAfter returns the status of an invocation after its last outcome.
func statusAfter(x *record.OutcomeOp) engine.Status {
	switch f := x.Out.Failure; {
	case f == nil:
		return engine.StatusDone
	case x.Flags&record.FlagKept != 0:
		return engine.StatusParked
	case x.Flags&(record.FlagOperator|record.FlagStopped) != 0 && f.Code == string(engine.ErrCanceled):
		return engine.StatusCanceled
	}
	return engine.StatusFailed
}

// senders finds the invocations that have made the requests of a record. Most requests do not name
// theirs: a tell stands in the record of the outcome of its sender.
type senders struct {
	ops   []byte // is the whole record
	id    engine.ID
	known bool
}

// sender returns the invocation whose effects the record has, or the zero ID for a client.
func (s *senders) sender() engine.ID {
	if s.known {
		return s.id
	}
	var requested engine.ID // by the op before
	for d := (record.Decoder{Rest: s.ops}); d.Next(); {
		var x record.OutcomeOp
		switch {
		case d.Field == record.OpWrites, d.Field == record.OpWorkflow && len(d.Body) > 0:
			s.id = idIn(d.Body, 1)
		case d.Field == record.OpRequest:
			requested, s.id = idIn(d.Body, 1), cmp.Or(s.id, idIn(d.Body, 7))
		case d.Field != record.OpOutcome || x.Peek(d.Body) != nil || x.Flags&record.FlagOperator != 0:
		case x.ID != requested: // else both were copied from a backup
			s.id = x.ID
		}
	}
	s.known = true
	return s.id
}

// detail describes an op request. The ops in rest follow it.
func (s *senders) detail(op, rest []byte) (d report.Detail) {
	var kind engine.Kind
	var undo record.SmallOp
	for f := (record.Decoder{Rest: op}); f.Next(); {
		switch f.Field {
		case 10:
			kind = engine.Kind(f.Num)
		case 12, 13:
			f.ID(&d.Sender, f.Field-12)
		case 17, 18:
			f.ID(&d.Sender, f.Field-17)
		case 23:
			undo, _ = record.DecodeIDOp(f.Body) // the decoder of the request reports damage
		case 25:
			d.Reminder = string(f.Body)
		case 30:
			d.Link, d.Sender = report.LinkDelegate, idIn(f.Body, 1)
		}
	}
	switch {
	case d.Link != "":
	case engine.UndoWhen(undo.Nums[6]) == engine.UndoDeferred:
		d.Link, d.Sender = report.LinkDeferred, nextOutcome(rest)
	case !undo.ID.IsZero():
		d.Link, d.Sender, d.Key = report.LinkUndo, nextOutcome(rest), undo.ID
	case d.Reminder != "":
		d.Link = report.LinkReminder
	case kind == engine.KindTell:
		d.Link = report.LinkTell
		if d.Sender.IsZero() {
			d.Sender = s.sender()
		}
	case kind == engine.KindCall && !d.Sender.IsZero():
		d.Link = report.LinkDetached
	}
	return d
}

// nextOutcome returns the invocation of the first outcome among ops.
func nextOutcome(ops []byte) engine.ID {
	for d := (record.Decoder{Rest: ops}); d.Next(); {
		if d.Field == record.OpOutcome {
			return idIn(d.Body, 1)
		}
	}
	return engine.ID{}
}
