package flow

import (
	"bytes"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
	"github.com/pawl-go/pawl/internal/sys/mutant"
	"github.com/pawl-go/pawl/queue"
)

// ReplayRecord applies a record of the journal.
func (f *Flow) ReplayRecord(b []byte, at engine.Position) error {
	d := record.Decoder{Rest: b}
	for d.NextOp() {
		if err := f.replayOp(d.Field, d.Body, at); err != nil {
			return fmt.Errorf("replay record %v: op %d: %w", queue.Index(at), d.Field, err)
		}
	}
	if d.Err != nil {
		return fmt.Errorf("replay record %v: %w", queue.Index(at), d.Err)
	}
	f.Last = at
	return nil
}

func (f *Flow) replayOp(op protowire.Number, b []byte, at engine.Position) error {
	switch op {
	case record.OpRequest:
		x := record.RequestOp{Request: f.spare.request()}
		if err := x.Decode(b, &f.Names); err != nil {
			return err
		}
		f.replayRequest(&x, at)
		return nil
	case record.OpOutcome:
		return f.replayOutcome(b, at)
	case record.OpWrites:
		x := &f.spare.writes
		if err := x.Decode(b, &f.Names); err != nil {
			return err
		}
		f.replayWrites(x, at)
		return nil
	case record.OpReminder:
		c, err := record.DecodeReminder(b)
		if err == nil {
			f.Remind(&c, at)
		}
		return err
	case record.OpOffer:
		return f.replayOffer(b)
	case record.OpBooked:
		return f.replayBooked(b)
	case record.OpOverride:
		return f.Limits.replay(b)
	case record.OpLost:
		var l record.Losses
		if err := l.Decode(b); err != nil {
			return err
		}
		f.ApplyLosses(&l, at)
		return nil
	case record.OpOpened:
		var x record.OpenedOp
		if err := x.Decode(b); err != nil {
			return err
		}
		f.ApplyOpened(&x)
		return nil
	case record.OpJoined:
		var x record.JoinedOp
		if err := x.Decode(b); err != nil {
			return err
		}
		f.ApplyJoin(x)
		return nil
	case record.OpFormat:
		return f.adoptFormat(b)
	case record.OpParcel, record.OpShard:
		return f.replayShardOp(op, b)
	case record.OpPaged:
		return f.replayPaged(b)
	case record.OpIndexed:
		return f.Indexes.Replay(b)
	case record.OpSession:
		var x record.SessionOp
		if err := x.Decode(b); err != nil {
			return err
		}
		f.ApplySession(&x)
		return nil
	case record.OpAdvanced, record.OpPaused, record.OpPurged:
		x, err := record.DecodeActorOp(b)
		if err == nil {
			f.replayActorOp(op, &x, at)
		}
		return err
	case record.OpBegin, record.OpEnding, record.OpParked, record.OpResumed, record.OpSettled, record.OpDue, record.OpPostponed, record.OpRetry, record.OpStored:
		return f.replayIDOp(op, b, at)
	}
	if record.IsProgress(op) {
		return f.replayProgress(op, b, at)
	}
	if op == record.OpImported {
		return f.replayImported(b, at)
	}
	return UnknownOp(op)
}

func (f *Flow) replayRequest(x *record.RequestOp, at engine.Position) {
	if !x.Caller.IsZero() {
		x.Request.Caller = f.frameOf(x.Caller)
	}
	var finger uint64
	if x.Request.Keyed {
		finger = fingerprint.Of(x.Request)
	}
	f.ApplyRequest(x.Request, finger, x.Sender, x.Scheduled, at)
}

// frameOf is the frame of an invocation that calls. It is in the flow, since its requests
// are recorded only while it is.
func (f *Flow) frameOf(id engine.ID) *engine.Frame {
	if p := f.Requests[id]; p != nil {
		return &p.Request.Frame
	}
	return &engine.Frame{ID: id}
}

func (f *Flow) replayOutcome(b []byte, at engine.Position) error {
	x := &f.spare.outcome
	*x = record.OutcomeOp{}
	if err := x.Peek(b); err != nil {
		return err
	}
	p := f.Requests[x.ID]
	if p == nil || x.Tail == nil && mutant.Is(mutant.CompletionForgotten) {
		return nil
	}
	if p.Request.Once || p.Request.Lasts || p.parkedCall() != nil || x.Flags&record.FlagKept != 0 { // it stays
		out := x.Out
		out.Value = bytes.Clone(out.Value)
		x.Outcome = &out
	}
	if x.Tail != nil && p.Status == InFlow {
		var t record.RequestOp
		if err := t.Decode(x.Tail, &f.Names); err != nil {
			return err
		}
		x.Outcome.Tail = p.Request.Tail(t.Request.Actor, t.Request.Method, t.Request.Payload, t.Request.InPlace)
		x.Outcome.Tail.Step, x.Outcome.Tail.Labels, x.Outcome.Tail.After = t.Request.Step, t.Request.Labels, t.Request.After
		x.Outcome.Tail.Release, x.Outcome.Tail.Arrival = t.Request.Release, t.Request.Arrival
		x.Outcome.Tail.Reached = t.Request.Reached
	}
	f.Conclude(p, &x.Ending, at)
	return nil
}

func (f *Flow) replayWrites(x *record.WritesOp, at engine.Position) {
	a := x.Actor
	if x.By.IsZero() {
		f.Edits.Add(a, at)
	} else {
		p := f.Requests[x.By]
		if p == nil {
			return
		}
		a = p.Request.Actor
	}
	f.Write(f.Entry(a), x.Writes)
}

func (f *Flow) replayActorOp(op protowire.Number, x *record.SmallOp, at engine.Position) {
	switch op {
	case record.OpAdvanced:
		f.Advance(x.Actor, x.Name, x.Time, x.Fired, at)
	case record.OpPaused:
		f.Pause(x.Actor, x.Nums[3] != 0)
	case record.OpPurged:
		f.Purge(x.Actor, at)
	}
}

func (f *Flow) replayIDOp(op protowire.Number, b []byte, at engine.Position) error {
	if op == record.OpEnding {
		x := &record.OutcomeOp{}
		if err := x.Decode(b); err != nil {
			return err
		}
		if p := f.Requests[x.ID]; p != nil {
			f.Overrule(p, &x.Out)
		}
		return nil
	}
	x, err := record.DecodeIDOp(b)
	p := f.Requests[x.ID]
	if err != nil || p == nil {
		return err
	}
	// An op that does not fit the status was overtaken by a checkpoint, or is not ours.
	switch {
	case op == record.OpBegin:
		f.Begin(x.ID, uint32(x.Nums[4]))
	case op == record.OpParked && p.Status == InFlow:
		f.Park(p, uint32(x.Nums[5]), x.Fail, x.Time, at)
	case op == record.OpResumed && p.awaitsOperator() && f.Requests[x.Caller] != nil:
		f.Rejoin(p, &x, at)
	case op == record.OpResumed && (p.Status == Parked || p.Status == Failed):
		f.Resume(p, x.Stay, at)
	case op == record.OpSettled && p.Status != InFlow && p.Status != Asleep:
		f.Discard(p)
	case op == record.OpStored && p.Status == Failed:
		f.StoreAway(p)
	case op == record.OpStored && p.Status == Asleep:
		f.SleepOn(p)
	case op == record.OpDue && p.Status == Scheduled:
		f.Arrive(p, at)
	case op == record.OpPostponed && p.Status == InFlow:
		f.Postpone(p, uint32(x.Nums[4]), at)
	case op == record.OpRetry && p.Status == InFlow:
		f.Retry(p, uint32(x.Nums[5]), x.Setback())
	}
	return nil
}

// spares are objects that a replay reuses: most requests end a few records after they were
// made.
type spares struct {
	requests []*engine.Request
	pendings []*Pending
	writes   record.WritesOp
	outcome  record.OutcomeOp
}

func (s *spares) request() *engine.Request {
	if n := len(s.requests); n > 0 {
		r := s.requests[n-1]
		s.requests = s.requests[:n-1]
		return r
	}
	return &engine.Request{}
}

func (s *spares) pending() *Pending {
	if n := len(s.pendings); n > 0 {
		p := s.pendings[n-1]
		s.pendings = s.pendings[:n-1]
		return p
	}
	return &Pending{}
}

// give keeps an ended request for reuse. A replay delivers it to no worker, and no
// frame points to it unless it has made a call.
func (s *spares) give(p *Pending) {
	if p.called || p.row.saved || len(s.pendings) > 1000 {
		return
	}
	*p.Request = engine.Request{}
	s.requests = append(s.requests, p.Request)
	*p = Pending{}
	s.pendings = append(s.pendings, p)
}
