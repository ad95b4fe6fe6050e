// Package tracing turns a record of the journal into the events of a trace (package trace), which package internal/spec/check
// compares with the semantics. The events come from the bytes of the record, so no kind of op can be forgotten.
package tracing

import (
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/queue"
)

// traced holds the trace events of a record, before it is applied.
type traced struct {
	f      *flow.Flow
	at     engine.Position
	maker  record.Maker
	events []trace.Event
}

// Record gives a recorder the events of the record in b, which stands at a position and is not applied to the flow yet.
func Record(t trace.Recorder, f *flow.Flow, b []byte, at engine.Position, m record.Maker) error {
	x := traced{f: f, at: at, maker: m}
	d := record.Decoder{Rest: b}
	for d.NextOp() {
		if err := x.op(d.Field, d.Body); err != nil {
			return fmt.Errorf("trace record %v: op %d: %w", queue.Index(at), d.Field, err)
		}
	}
	if d.Err != nil {
		return fmt.Errorf("trace record %v: %w", queue.Index(at), d.Err)
	}
	if len(x.events) == 0 { // a commit or an opening may name any record
		x.add(trace.Event{Kind: trace.Note})
	}
	for i := range x.events[:len(x.events)-1] {
		x.events[i].More = true
	}
	t.Record(x.events...)
	return nil
}

func (x *traced) add(e trace.Event) {
	e.At, e.Replayed = uint64(x.at), x.maker.Replayed
	if e.Session == 0 {
		e.Session = x.maker.Session
	}
	x.events = append(x.events, e)
}

func (x *traced) op(op protowire.Number, b []byte) error {
	switch op {
	case record.OpRequest:
		var r record.RequestOp
		if err := r.Decode(b, &x.f.Names); err != nil {
			return err
		}
		if !r.Caller.IsZero() {
			r.Request.Caller = &engine.Frame{ID: r.Caller}
		}
		x.add(engine.TraceSend(r.Request, x.maker.By, r.Scheduled))
		return nil
	case record.OpOutcome, record.OpEnding:
		return x.outcome(op, b)
	case record.OpWrites:
		return x.writes(b)
	case record.OpLost:
		return x.lost(b)
	case record.OpOpened:
		var o record.OpenedOp
		if err := o.Decode(b); err != nil {
			return err
		}
		x.add(trace.Event{Kind: trace.Epoch, Epoch: o.Epoch, Name: trace.Text(o.App), Kept: o.Continues != 0})
		return nil
	case record.OpJoined:
		var j record.JoinedOp
		if err := j.Decode(b); err != nil {
			return err
		}
		e := trace.Event{Kind: trace.Join, Session: j.Number, Name: trace.Text(j.Name)}
		for _, t := range j.Types {
			e.Types = append(e.Types, trace.Text(t))
		}
		x.add(e)
		return nil
	case record.OpIndexed, record.OpStored, record.OpPaged, record.OpFormat, record.OpOffer, record.OpBooked,
		record.OpParcel, record.OpShard:
		return nil
	case record.OpSession:
		var s record.SessionOp
		if err := s.Decode(b); err != nil || s.Call != 0 || s.Session == 0 {
			return err
		}
		x.add(trace.Event{Kind: trace.Continue, Session: s.Session})
		return nil
	case record.OpOverride: // the trace has no permits
		return nil
	case record.OpReminder:
		c, err := record.DecodeReminder(b)
		if err == nil {
			x.add(trace.Event{Kind: trace.Remind, Actor: c.Actor.Traced(), Name: trace.Text(c.Name), Removed: c.Remove, By: x.maker.By.Traced()})
		}
		return err
	case record.OpAdvanced, record.OpPaused, record.OpPurged:
		a, err := record.DecodeActorOp(b)
		if err == nil {
			x.add(actorEvent(op, &a))
		}
		return err
	case record.OpBegin, record.OpParked, record.OpResumed, record.OpSettled, record.OpDue, record.OpPostponed, record.OpRetry:
		i, err := record.DecodeIDOp(b)
		if err == nil {
			x.idOp(op, &i)
		}
		return err
	}
	if record.IsProgress(op) {
		return x.progress(op, b)
	}
	if op == record.OpImported {
		return errors.New("the data was restored from a backup, so the trace does not cover its beginning")
	}
	return flow.UnknownOp(op)
}

func actorEvent(op protowire.Number, x *record.SmallOp) trace.Event {
	e := trace.Event{Actor: x.Actor.Traced()}
	switch op {
	case record.OpAdvanced:
		e.Kind, e.Name = trace.Fire, trace.Text(x.Name)
	case record.OpPurged:
		e.Kind = trace.Purge
	case record.OpPaused:
		e.Kind = trace.Unpause
		if x.Nums[3] != 0 {
			e.Kind = trace.Pause
		}
	}
	return e
}

// about gives an event about an invocation, at its present step.
func (x *traced) about(kind trace.Kind, id engine.ID) trace.Event {
	e := trace.Event{Kind: kind, Attempt: trace.Attempt{ID: id.String()}}
	if p := x.f.Requests[id]; p != nil {
		e.Step, e.Actor, e.Method = p.Request.Step, p.Request.Actor.Traced(), trace.Text(p.Request.Method)
	}
	if x.maker.By.ID == id {
		e.N = x.maker.By.N
	}
	return e
}

func (x *traced) idOp(op protowire.Number, i *record.SmallOp) {
	e := x.about("", i.ID)
	switch op {
	case record.OpBegin:
		e.Kind, e.Step, e.N = trace.Begun, uint32(i.Nums[3]), uint32(i.Nums[4])
	case record.OpParked:
		if e.Kind = trace.Park; i.Fail.Holds() {
			e.Op = trace.OpHeld
		}
		if p := x.f.Requests[i.ID]; p != nil {
			(&engine.Outcome{Failure: engine.Parked(p.Request, i.Fail)}).Trace(&e)
			e.End = ""
		}
	case record.OpResumed:
		if e.Kind = trace.Resume; !i.Caller.IsZero() {
			e.Caller = i.Caller.String()
		}
	case record.OpSettled:
		e.Kind = trace.Drop
	case record.OpDue:
		e.Kind = trace.Due
	case record.OpPostponed:
		e.Kind, e.N = trace.Postpone, uint32(i.Nums[4])
	case record.OpRetry:
		e.Kind, e.N = trace.Again, uint32(i.Nums[5])
	}
	x.add(e)
}

func (x *traced) outcome(op protowire.Number, b []byte) error {
	var o record.OutcomeOp
	if err := o.Peek(b); err != nil {
		return err
	}
	if o.Tail != nil {
		var t record.RequestOp
		if err := t.Decode(o.Tail, &x.f.Names); err != nil {
			return err
		}
		o.Out.Tail = t.Request
		if after := t.Request.After; after != nil && after.Join != nil { // to the rules, a join is one question
			ask := x.about(trace.Ask, o.ID)
			ask.Callee = after.Question.String()
			x.add(ask)
		}
	}
	e := x.about(trace.Outcome, o.ID)
	if op == record.OpEnding {
		e.Kind = trace.Overrule
	}
	e.Step = o.Step
	o.Out.Trace(&e)
	if o.Flags&record.FlagStopped != 0 {
		e.Op = trace.OpStopped
	}
	if f := o.Out.Failure; f != nil && f.Flags&engine.FlagWritesKept != 0 {
		e.Op = trace.OpAccepted
	}
	e.Forced, e.Operator, e.Kept = o.Flags&record.FlagForced != 0, o.Flags&record.FlagOperator != 0, o.Flags&record.FlagKept != 0
	x.add(e)
	return nil
}

func (x *traced) writes(b []byte) error {
	var w record.WritesOp
	if err := w.Decode(b, &x.f.Names); err != nil {
		return err
	}
	e := trace.Event{Kind: trace.Write, Actor: w.Actor.Traced(), Fields: engine.TraceWrites(w.Writes)}
	if !w.By.IsZero() {
		by := x.about("", w.By)
		e.Actor, e.By = by.Actor, by.Attempt
		if x.maker.Under.ID == w.By {
			e.By = x.maker.Under.Traced()
		}
	}
	x.add(e)
	return nil
}

func (x *traced) lost(b []byte) error {
	var l record.Losses
	if err := l.Decode(b); err != nil {
		return err
	}
	kind := trace.Fail
	if l.Left {
		kind = trace.Leave
	}
	for _, s := range slices.Concat(l.Failing, l.Sessions) {
		if !x.f.Sessions[s].Failing { // else it is traced
			x.add(trace.Event{Kind: kind, Session: s})
		}
	}
	for _, c := range l.Counted {
		e := x.about(trace.Counted, c.ID)
		e.N, e.Lost = c.Attempts, c.Lost
		x.add(e)
	}
	for _, id := range l.Orphans {
		e := x.about(trace.Cancel, id)
		if p := x.f.Requests[id]; p != nil {
			flow.CanceledEnding(p, "its caller has failed", l.When).Outcome.Trace(&e)
			e.End = ""
		}
		x.add(e)
	}
	return nil
}

// progress traces an op.
func (x *traced) progress(op protowire.Number, b []byte) error {
	p, err := record.DecodeProgress(b)
	kind := map[protowire.Number]trace.Kind{record.OpResult: trace.Result, record.OpUndo: trace.Undo, record.OpAsk: trace.Ask, record.OpReply: trace.Reply}[op]
	if err != nil {
		return err
	}
	if p.Workflow == record.OpensAll || p.Workflow == record.OpensAny { // to the rules, a join is one question
		kind = trace.Ask
	}
	if p.Workflow == record.AdoptsUndo {
		kind = trace.Undo
	}
	if kind == "" || op == record.OpResult && p.Kind != record.Answered {
		kind = trace.Note
	}
	if by := x.f.Requests[p.Invocation]; op == record.OpReply && by != nil && by.Join() != nil && by.Request.After.Question != p.ID {
		kind = trace.Note // it answers only one question of the join
	}
	e := x.about(kind, p.Invocation)
	e.Callee, e.Name = p.ID.String(), trace.Text(p.Name)
	if op == record.OpResult || op == record.OpReply {
		p.Out.Trace(&e)
	}
	if run := x.f.Requests[p.Invocation]; p.Workflow == record.AdoptsUndo && run != nil {
		if e.Name = trace.AdoptedLast; run.PlaceOfUndo(p.ID) < len(run.Undos()) {
			e.Name = run.Undos()[run.PlaceOfUndo(p.ID)].Undo.Of.String()
		}
	}
	if kind == trace.Undo {
		u, err := p.Undo(&x.f.Names)
		if err != nil {
			return err
		}
		e.To, e.ToMethod = u.Actor.Traced(), trace.Text(u.Method)
		e.Op = map[engine.UndoWhen]string{engine.UndoAlways: trace.OpAlways, engine.UndoDeferred: trace.OpDeferred, engine.UndoUnused: trace.OpUnused}[u.Undo.When]
		if u.Undo.Finally && e.Op != trace.OpUnused {
			e.Op = trace.OpFinally
		}
	}
	x.add(e)
	x.notesOfRun(op, p)
	return nil
}

// notesOfRun adds the notes for an op of progress that suspends, wakes or reopens a run, or drops its undos.
func (x *traced) notesOfRun(op protowire.Number, p *record.ProgressOp) {
	note := func(what string) {
		e := x.about(trace.Note, p.Invocation)
		e.Op = what
		x.add(e)
	}
	switch run := x.f.Requests[p.Invocation]; {
	case p.Workflow == record.Redoes:
		note(trace.OpRedoes)
	case p.Workflow == record.OutlastsCancel:
		note(trace.OpOutlasts)
	case p.Workflow == record.Reopens:
		note(trace.OpReopens)
	case p.Workflow == record.DropsUndos:
		for _, of := range record.UnpackIDs(p.Body) {
			e := x.about(trace.Note, p.Invocation)
			e.Op, e.Callee = trace.OpFinal, of.String()
			x.add(e)
		}
	case run == nil:
	case p.Workflow == record.SetsTicket:
		if t, _ := ledger.DecodeTicket(p.Body, nil); t.State == ledger.TicketWaits { // the flow reports an error
			note(trace.OpSuspends)
		} else if run.Suspended() && !p.Shielded {
			note(trace.OpWakes)
		}
	case run.Suspended():
		if op == record.OpReply || p.Workflow == record.Wakes || op == record.OpResult && p.Kind == record.TriesNow {
			note(trace.OpWakes)
		}
	case p.Workflow == record.Suspends, p.Workflow == record.PutsBack:
		note(trace.OpSuspends)
	case p.Workflow == record.RunsAgain:
		note(trace.OpSuspends)
		note(trace.OpWakes)
	}
}
