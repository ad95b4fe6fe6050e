package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
	"github.com/pawl-go/pawl/internal/rules/repair"
)

// operator gives the abilities of an operator. Its methods wait for commits without the
// engine's lock.
type operator struct {
	e    *Engine
	call *record.SessionOp // numbers the last record of the act; see session.Numbered
}

var _ engine.Operator = operator{}

// act runs f under the lock, and waits until the record at the position that
// it returns counts; 0 for none.
func (o operator) act(ctx context.Context, f func(*flow.Flow) (engine.Position, error)) error {
	if err := o.e.raiseFormat(); err != nil {
		return err
	}
	at, err := o.locked(f)
	if err != nil || at == 0 {
		return err
	}
	return o.acted(ctx, at)
}

// acted returns when the record at p, on which an act rests, counts.
func (o operator) acted(ctx context.Context, p engine.Position) error {
	o.e.acts.Add(1)
	if err := o.e.wait(ctx, p); err != nil {
		return err
	}
	if o.e.trace != nil {
		o.e.trace.Record(trace.Event{Kind: trace.Release, Op: "operator", At: uint64(p)})
	}
	return nil
}

func (o operator) locked(f func(*flow.Flow) (engine.Position, error)) (engine.Position, error) {
	o.e.acting.Step() // else Go would interrupt a series of acts, mostly with the mutex held
	o.e.mu.Lock()
	defer o.e.mu.Unlock()
	o.e.mu.giveWay()
	if err := o.e.usable(); err != nil {
		return 0, err
	}
	return f(o.e.mu.flow)
}

// looked is locked for a function that changes nothing.
func (o operator) looked(f func(*flow.Flow) error) error {
	o.e.acting.Step()
	o.e.mu.Lock()
	defer o.e.mu.endRead()
	o.e.mu.giveWay()
	if err := o.e.usable(); err != nil {
		return err
	}
	return f(o.e.mu.flow)
}

// Cancel implements engine.Operator.
func (o operator) Cancel(ctx context.Context, id engine.ID, reason string, force bool) error {
	if reason == "" {
		reason = "canceled by an operator"
	}
	return o.end(ctx, id, func(p *flow.Pending) *engine.Outcome {
		return &engine.Outcome{Failure: flow.FailureOf(p, engine.ErrCanceled, reason)}
	}, force)
}

// Answer implements engine.Operator.
func (o operator) Answer(ctx context.Context, id engine.ID, out *engine.Outcome) error {
	if out == nil || out.Tail != nil {
		return fmt.Errorf("answer %s: the outcome must be a value or a failure", id)
	}
	out, err := out.Apart(ctx, o.e)
	if err != nil {
		return err
	}
	return o.end(ctx, id, func(*flow.Pending) *engine.Outcome { return out }, false)
}

// end ends an invocation with an outcome: at once if no code of it runs or rests, or it
// is forced, else when its code has returned.
func (o operator) end(ctx context.Context, id engine.ID, outcome func(*flow.Pending) *engine.Outcome, force bool) error {
	o.e.hearAll(ctx)
	var gone chan struct{}
	err := o.act(ctx, func(f *flow.Flow) (at engine.Position, err error) {
		p, err := o.e.findFor(ctx, id)
		if p != nil && !force && isCancel(outcome(p)) && p.IsHeldByEffect() {
			return 0, &engine.Error{Code: engine.ErrBadMethod, Invocation: id.String(), Err: flow.ErrHeld}
		}
		if p != nil && f.Requests[id] == p && p.Ending == nil && !force && !p.IsPastReturn() {
			o.e.cancelCallees(p)
			p, err = o.e.find(id)
		}
		if p != nil && err == nil {
			p, err = o.e.takeIn(p)
		}
		if p == nil || err != nil {
			return 0, cmp.Or(err, views.NotFound(id))
		}
		at, gone, err = o.e.endByOperator(o.as(ctx).call, p, outcome(p), force)
		return at, err
	})
	if err != nil || gone == nil {
		return err
	}
	select {
	case <-gone:
		return o.acted(ctx, engine.Position(o.e.last.Load()))
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-o.e.quit:
		return unavailable(errClosed)
	}
}

// endByOperator records the end of p, or that it is to end. It returns a
// channel if p has not begun and ends at once, by its handler. mu is held.
func (e *Engine) endByOperator(call *record.SessionOp, p *flow.Pending, out *engine.Outcome, force bool) (at engine.Position, gone chan struct{}, err error) {
	if f := out.Failure; isCancel(out) && !force {
		if p.Ending == nil && !p.WaitsForOperator() && p.IsPastReturn() { // only its code can keep the books right
			at, err = e.recordProgress(record.OpStop, flow.CancelOp(engine.Stop{ID: p.Request.ID, Reason: flow.CauseOf(f).Message}, e.set.Now()))
			e.spreadOrLeave(p.Request.ID)
			return at, nil, err
		}
		if p.Status == flow.Parked && p.WakesForCancel() { // its code must not get any further before it sees the cancel
			if _, err := e.recordProgress(record.OpStop, flow.CancelOp(engine.Stop{ID: p.Request.ID, Reason: flow.CauseOf(f).Message}, e.set.Now())); err != nil {
				return 0, nil, err
			}
		}
		if err := e.wakeForCancel(p); err != nil { // a run sees the cancel, like a method that rests
			return 0, nil, err
		}
		if p.Status == flow.InFlow && p.Request.IsRun() && p.Worker == nil { // also if it has woken without room
			e.mu.flow.DeliverLine(p.Actor)
		}
	}
	if p.Status != flow.InFlow {
		joins := p.OpenJoins()
		at, err = e.concludeFor(call, p, out, record.FlagOperator)
		for i := 0; i < len(joins) && err == nil; i++ {
			_ = e.interruptDelegates(joins[i]) // after an error the sweep reaches them
		}
		return at, nil, err
	}
	if p.Ending != nil { // the first decision stands
		if out.Failure == nil || out.Failure.Code != string(engine.ErrCanceled) {
			return 0, nil, decided(p)
		}
		out = p.Ending
		if !force {
			return engine.Position(e.last.Load()), p.Gone, nil
		}
	}
	if force {
		at, err = e.endByForce(call, p, out)
		return at, nil, err
	}
	req, hosted := p.Request, p.Hosted()
	cancels := isCancel(out)
	moves := cancels && !hosted && p.Worker != nil && p.WakesForCancel() // its worker has ended, and the next one runs its clean-up
	if !hosted && !moves && p.Child == nil {
		at, err = e.concludeFor(call, p, out, record.FlagOperator)
		return at, nil, err
	}
	runs := moves || hosted && (p.Runs() || cancels && (p.Rests() || p.WakesForCancel())) // a method that rests runs again, and sees the cancel
	w := record.NewEncoder()
	defer w.Free()
	w.Call = call
	if cancels && (runs || p.Child != nil) {
		w.Progress(record.OpStop, flow.CancelOp(engine.Stop{ID: req.ID, Reason: flow.CauseOf(out.Failure).Message}, e.set.Now()))
	}
	w.Outcome(record.OpEnding, &record.Ending{ID: req.ID, Step: req.Step, Outcome: out, Ended: e.set.Now(), Flags: record.FlagOperator})
	if at, err = e.append(w); err != nil {
		return 0, nil, err
	}
	e.mu.flow.ApplyProgress(w, at)
	e.mu.flow.Overrule(p, out)
	e.applied(at)
	if runs {
		e.mu.flow.Interrupt(p) // first, since the worker ends a resting attempt without a cancel at once
	}
	if hosted {
		p.Worker.Handler.Cancel(req, out, true)
	}
	if runs || p.Child != nil {
		e.spreadOrLeave(req.ID)
		return at, nil, nil // when its code and its callees have ended
	}
	if p.Gone == nil {
		p.Gone = make(chan struct{})
	}
	return at, p.Gone, nil
}

func isCancel(o *engine.Outcome) bool { return o.Failure != nil && o.Failure.Is(engine.ErrCanceled) }

// endByForce records the end of p now, and before it the end of all that is nested in it,
// innermost first: none of their code counts from here on, so that nothing has to wait for
// it, and code that waits inside them continues to its own end. Where code runs, or is about
// to, a tomb keeps the actor until that has returned. mu is held.
func (e *Engine) endByForce(call *record.SessionOp, p *flow.Pending, out *engine.Outcome) (at engine.Position, err error) {
	for c := p.Callee(); c != nil; c = p.Callee() { // p may make others meanwhile
		end := c.Ending
		if end == nil {
			end = &engine.Outcome{Failure: flow.FailureOf(c, engine.ErrCanceled, "its caller was ended by an operator, by force")}
		}
		if err := e.outliveCaller(c); err != nil {
			return at, err
		}
		if at, err = e.endByForce(nil, c, end); err != nil {
			return at, err
		}
		e.shareMutex()
	}
	if p.Status != flow.InFlow && p.Status != flow.Asleep && !p.HoldsActor() { // it had its outcome, and waited for these
		return at, nil
	}
	p = e.mu.flow.Requests[p.Request.ID]
	if p == nil {
		return at, errWentOn
	}
	on, req := p.Worker, p.Request
	if !p.Hosted() {
		return e.concludeFor(call, p, out, record.FlagOperator)
	}
	if at, err = e.concludeFor(call, p, out, record.FlagOperator|record.FlagForced); err == nil {
		on.Handler.Cancel(req, out, true)
		on.Handler.Revoke(req)
	}
	return at, err
}

// errWentOn is the error for an invocation that was stored while its callees were ended.
var errWentOn = errors.New("the invocation started to wait for an event during the cancellation: cancel it again")

// decided is the error of an answer for an invocation that has an operator's outcome
// already.
func decided(p *flow.Pending) error {
	return &engine.Error{
		Code: engine.ErrNotFound, Invocation: p.Request.ID.String(),
		Err: errors.New("it cannot be answered again: an operator already gave it an outcome, which is recorded when its code returns"),
	}
}

// cancelCallees cancels the descendants of p that have never begun, and shares the mutex meanwhile.
// mu is held.
func (e *Engine) cancelCallees(p *flow.Pending) {
	for c := range e.awaited(p) {
		if !c.InheritsCancel() {
			continue
		}
		if c.HasBegun() || c.Request.Step > 1 {
			if !c.IsPastReturn() {
				e.cancelCallees(c)
			}
			continue
		}
		e.refuse(c, flow.FailureOf(c, engine.ErrCanceled, "its caller was ended by an operator"), record.FlagStopped)
	}
}

// Resume implements engine.Operator.
func (o operator) Resume(ctx context.Context, id engine.ID) error {
	return o.ResumeAccepting(ctx, id, "")
}

// ResumeAccepting implements engine.Operator.
func (o operator) ResumeAccepting(ctx context.Context, id engine.ID, a engine.Acceptance) error {
	if err := a.Check(); err != nil {
		return err
	}
	if a != "" {
		o.e.awaitVerdict(ctx, id)
	}
	var decoded *repair.Record
	if o.e.mu.read(func() { decoded = o.e.mu.flow.FactsOfLongRun(id) }); decoded != nil {
		decoded.Decode()
	}
	return o.act(ctx, func(f *flow.Flow) (engine.Position, error) {
		p, err := o.e.fetchWithCallers(id)
		if byRelease := o.e.mu.resumed.take(id, o.e.set.Now()); byRelease && p == nil && err == nil {
			return engine.Position(o.e.last.Load()), nil
		}
		if err = cmp.Or(err, o.e.meets(ctx, p)); p == nil || err != nil {
			return 0, cmp.Or[error](err, &engine.Error{Code: engine.ErrNotFound, Invocation: id.String(), Err: errors.New(
				"only parked or failed work can be resumed. To list such work, run `pawl problems`")})
		}
		if p.Repeated() && len(p.Undos()) > 0 {
			return 0, flow.ErrRepeated
		} else if p.Repeated() {
			return o.e.concludeFor(o.as(ctx).call, p, &engine.Outcome{Failure: flow.FailureOf(p, engine.ErrCanceled, "its caller has made the call again")}, record.FlagOperator)
		}
		if p.Request.IsReport() && p.Request.Undo.When == engine.UndoNone {
			return 0, &engine.Error{Code: engine.ErrBadMethod, Invocation: id.String(), Err: errors.New(
				"this entry of `pawl problems` has nothing to resume, because it only reports an event, or an effect that has no undo. " +
					"Handle the event or the effect by hand, and then dismiss this entry with `pawl invocations skip ID`")}
		}
		w := record.NewEncoder()
		defer w.Free()
		w.Call = o.as(ctx).call
		if _, err := flow.WriteClearProgress(w, p, engine.ClearProgressOf(ctx)); err != nil {
			return 0, err
		}
		plan, err := f.WriteResume(w, p, a, decoded)
		if err != nil {
			return 0, err
		}
		return o.e.resumeWithCalls(w, p, plan.Record, plan.Stay)
	})
}

// recordResume records the ops in w, and a resume of p that renews all its failed entries but those in stay. mu is held.
func (e *Engine) recordResume(w *record.Encoder, p *flow.Pending, stay []engine.ID) (engine.Position, error) {
	w.Resumed(p.Request.ID, stay)
	return e.recordOp(w, func(at engine.Position) {
		p.Timing = flow.Timing{Entered: record.Nanos(e.set.Now())}
		e.mu.flow.ApplyProgress(w, at)
		e.mu.flow.Resume(p, stay, at)
	})
}

// fetchWithCallers is fetchParked, and also loads the failed tells and suspended runs that may repeat a parked call. mu is held.
func (e *Engine) fetchWithCallers(id engine.ID) (*flow.Pending, error) {
	if p := e.mu.flow.Requests[id]; p != nil {
		for _, caller := range p.FormerCallers() {
			if _, err := e.fetch(caller, engine.ID{}); err != nil {
				return nil, err
			}
		}
	}
	return e.fetchParked(id)
}

// Skip implements engine.Operator.
func (o operator) Skip(ctx context.Context, id engine.ID) error {
	return o.act(ctx, func(*flow.Flow) (engine.Position, error) {
		p, err := o.e.fetchParked(id)
		if withRun := o.e.mu.skipped.take(id, o.e.set.Now()); withRun && p == nil && err == nil {
			return engine.Position(o.e.last.Load()), nil
		}
		if err = cmp.Or(err, o.e.meets(ctx, p)); p == nil || err != nil {
			return 0, cmp.Or[error](err, &engine.Error{Code: engine.ErrNotFound, Invocation: id.String(), Err: fmt.Errorf("only parked work can be skipped, and nothing parked has this id: " +
				"`pawl invocations show` gives its status, and `pawl invocations cancel` stops open work")})
		}
		return o.e.concludeFor(o.as(ctx).call, p, &engine.Outcome{Failure: flow.FailureOf(p, engine.ErrCanceled, "skipped by an operator").For(engine.ReasonSkipped)}, record.FlagOperator)
	})
}

// Pause implements engine.Operator.
func (o operator) Pause(ctx context.Context, a engine.Actor) error { return o.pause(ctx, a, true) }

// Unpause implements engine.Operator.
func (o operator) Unpause(ctx context.Context, a engine.Actor) error { return o.pause(ctx, a, false) }

func (o operator) pause(ctx context.Context, a engine.Actor, on bool) error {
	return o.act(ctx, func(f *flow.Flow) (engine.Position, error) { return o.recordPause(ctx, f, a, on) })
}

func (o operator) recordPause(ctx context.Context, f *flow.Flow, a engine.Actor, on bool) (engine.Position, error) {
	w := record.NewEncoder()
	defer w.Free()
	w.Call = o.as(ctx).call
	w.Paused(a, on)
	return o.e.recordOp(w, func(engine.Position) { f.Pause(a, on) })
}

// Write implements engine.Operator.
func (o operator) Write(ctx context.Context, id engine.Actor, writes []engine.Write) error {
	if len(writes) == 0 { // no record: the instance goes
		o.e.mu.Lock()
		defer o.e.mu.Unlock()
		if a := o.e.mu.flow.Actors.Get(id); a != nil {
			a.Forget()
		}
		return o.e.usable()
	}
	writes, err := engine.WritesApart(ctx, o.e, writes)
	if err != nil {
		return err
	}
	w := record.NewEncoder()
	defer w.Free()
	w.Call = o.as(ctx).call
	w.Writes(engine.ID{}, id, writes)
	o.e.awaitRoom(w.Size())
	return o.act(ctx, func(f *flow.Flow) (engine.Position, error) {
		at, err := o.e.recordOp(w, func(at engine.Position) {
			a := f.Entry(id)
			f.Edits.Add(id, at)
			f.Write(a, writes)
			a.Forget()
		})
		o.e.settled(id)
		return at, err
	})
}

// Stats implements engine.Operator.
func (o operator) Stats(context.Context) (engine.Stats, error) {
	e := o.e
	var bytes, records int64
	for _, c := range e.log.Cycles() {
		bytes, records = bytes+c.Bytes, records+int64(c.Entries)
	}
	paused, found := e.pausedActors(), e.findings()
	e.mu.Lock()
	defer e.mu.endRead()
	f := e.mu.flow
	s := engine.Stats{
		InFlow: f.Count[flow.InFlow] + f.Ledger.Backlog.Queued.Count, Scheduled: f.Count[flow.Scheduled] + f.Ledger.Backlog.Delayed.Count,
		Parked:    f.Count[flow.Parked] + f.Count[flow.Failed] + f.Ledger.Failed.Len(),
		Reminders: len(f.Due.Items) - f.Count[flow.Scheduled] + f.Ledger.Backlog.Reminders,
		Paused:    paused, Questions: f.Ledger.Questions.Named(),
		Last: engine.Position(e.last.Load()), Committed: e.commitIndex(),
		Epoch: f.Epoch, JournalBytes: bytes, Records: records, Durability: e.set.durabilityName(),
		Live: map[uint64]int{}, Findings: found, Encrypted: e.set.isEncrypted,
	}
	for _, m := range e.mu.members {
		s.Live[m.Number] = m.Live
	}
	return s, nil
}

// pausedActors lists the actors that an operator has paused.
func (e *Engine) pausedActors() []engine.Actor {
	list := slices.Concat(e.collectPaused()...)
	slices.SortFunc(list, flow.CompareActors)
	return list
}

func (e *Engine) collectPaused() (list flow.Batches[engine.Actor]) {
	e.mu.Lock()
	defer e.mu.endRead()
	for a := range e.mu.flow.Paused {
		list.Add(a)
		e.shareMutex()
	}
	return list
}

// commitIndex is the newest record that counts.
func (e *Engine) commitIndex() engine.Position {
	last := e.last.Load()
	if d := uint64(e.log.Durable()); !e.processOnly() {
		return engine.Position(min(d, last))
	}
	return engine.Position(last)
}

// hearAll returns when it is known here which attempts have begun at workers in other
// processes, or ctx has ended.
func (e *Engine) hearAll(ctx context.Context) {
	var heard []<-chan struct{}
	e.mu.hold(func() {
		for _, m := range e.mu.members {
			if h, ok := m.Handler.(engine.Distant); ok {
				heard = append(heard, h.Sync())
			}
		}
	})
	for _, c := range heard {
		select {
		case <-c:
		case <-ctx.Done():
			return
		}
	}
}

// TryNow implements engine.Operator.
func (o operator) TryNow(ctx context.Context, id engine.ID) error {
	o.e.hearAll(ctx)
	return o.act(ctx, func(f *flow.Flow) (engine.Position, error) {
		p, err := o.e.findFor(ctx, id)
		if p == nil || (p.Status != flow.InFlow || p.Setback == nil) && p.GoesOnAt(o.e.set.Now()).IsZero() {
			return 0, cmp.Or[error](err, &engine.Error{Code: engine.ErrNotFound, Invocation: id.String(), Err: errors.New("only work that is retrying or sleeping can be continued early, and no such work has this id: " +
				"`pawl invocations show` gives its status")})
		}
		if p, err = o.e.takeIn(p); err != nil {
			return 0, err
		}
		w := record.NewEncoder()
		defer w.Free()
		w.Call = o.as(ctx).call
		cleared, err := flow.WriteClearProgress(w, p, engine.ClearProgressOf(ctx))
		if err = cmp.Or(err, o.e.usable()); err != nil {
			return 0, err
		}
		return o.e.recordTryNow(w, p, cleared)
	})
}

// recordTryNow records the ops in w, and makes the next attempts of p due. Its worker gets the further ids. mu is held.
func (e *Engine) recordTryNow(w *record.Encoder, p *flow.Pending, further []engine.ID) (engine.Position, error) {
	now := e.set.Now()
	waits := p.WaitsToEnd(now)
	w.Progress(record.OpResult, &record.ProgressOp{Invocation: p.Request.ID, When: now, Due: now, Kind: record.TriesNow})
	at, err := e.recordOp(w, func(at engine.Position) { e.mu.flow.ApplyProgress(w, at) })
	if err == nil && p.Hosted() {
		p.Worker.Handler.TryNow(p.Request, append(waits, further...))
	}
	return at, err
}

// as returns the operator that records its acts with the name in ctx.
func (o operator) as(ctx context.Context) operator {
	if name := engine.PersonOf(ctx); name != "" {
		var x record.SessionOp
		if o.call != nil {
			x = *o.call
		}
		x.Person, o.call = name, &x
	}
	return o
}
