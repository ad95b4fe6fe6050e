package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/engine/times"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// session is the membership of a worker in this process.
type session struct {
	e    *Engine
	m    *flow.Member
	ids  *engine.Series
	call *record.SessionOp // see Numbered; nil for none

	arrival *record.ShardOp // is set if the session stands for another shard, and records one of its parcels
	// acceptsLostChunks is true for a parcel whose sender has lost a part of a large value.
	acceptsLostChunks bool
}

func (s *session) Number() uint64 { return s.m.Number }

func (s *session) NewID() engine.ID { return s.ids.Next() }

func (s *session) Origin() engine.Origin { return s.e.origin }

func (s *session) Committed(p engine.Position) bool { return s.e.committed(p) && s.e.border.shows(p) }

func (s *session) Wait(ctx context.Context, p engine.Position) error {
	if err := s.e.awaitVisible(ctx, p); err != nil {
		return err
	}
	return s.e.wait(ctx, p)
}

func (s *session) Last() engine.Position { return engine.Position(s.e.last.Load()) }

func (s *session) Fenced() <-chan struct{} { return s.m.Fenced }

func (s *session) Operator() engine.Operator { return contained{operator{s.e, s.call}} }

func (s *session) Leave(ctx context.Context) error { return s.e.end(ctx, s.m, true) }

// alive says why the session records nothing any more. mu is held.
func (s *session) alive() error {
	if err := s.e.usable(); err != nil {
		return err
	}
	if s.m.Gone && !mutant.Is(mutant.FencedWriteAccepted) {
		return &engine.Error{Code: engine.ErrFenced, Err: fmt.Errorf("session %d of process %q has ended", s.m.Number, s.m.Name)}
	}
	return nil
}

// current finds the request of which by is the present attempt. mu is held.
// The contract's fencing: the actor is placed here, the step is the present
// one, and no later attempt was recorded.
func (s *session) current(by engine.Attempt) (*flow.Pending, error) {
	p := s.e.mu.flow.Requests[by.ID]
	if p == nil || p.Status != flow.InFlow {
		return nil, late(engine.ErrEnded, by)
	}
	if (p.Worker != s.m || p.Request.Step != by.Step || by.N < p.Attempts) && !mutant.Is(mutant.FencedWriteAccepted) {
		return nil, late(engine.ErrFenced, by)
	}
	return p, nil
}

func late(code engine.Code, by engine.Attempt) error {
	return &engine.Error{Code: code, Invocation: by.ID.String(), Err: fmt.Errorf("attempt %d of step %d does not count any more", by.N, by.Step)}
}

// Send implements engine.Session.
func (s *session) Send(by engine.Attempt, sent *engine.Effects) (_ engine.Position, err error) {
	defer s.endOnPanic(by, sent, &err)
	times.Bound(sent, s.e.again)
	uses, err := s.e.pinChunksOf(sent, nil)
	if err != nil && !s.acceptsLostChunks {
		return 0, err
	}
	defer s.e.unpin(uses)
	at, err := s.sendPinned(by, sent)
	if uses != nil && errors.Is(err, engine.ErrKeyReused) {
		if whole := s.e.withWholeInputs(sent); whole != nil {
			return s.sendPinned(by, whole)
		}
	}
	return at, err
}

// sendPinned is the rest of Send.
func (s *session) sendPinned(by engine.Attempt, sent *engine.Effects) (_ engine.Position, err error) {
	e := s.e
	if err := e.raiseFormat(); err != nil {
		return 0, err
	}
	if err := s.recordActivated(sent.Activated); err != nil {
		return 0, err
	}
	e.fireBefore(sent.Requests, nil, e.noteArrivals(sent.Requests, nil))
	if len(sent.Stops) > 0 {
		return s.recordCancels(by, sent, nil)
	}
	if g := sent.Progress; g != nil && g.Join != nil {
		if err := e.placeDelegates(by, sent); err != nil {
			return 0, err
		}
		if g.Join.Renews != nil {
			return s.renew(by, sent)
		}
	}
	if err := e.refuseLateOffers(sent.Offers); err != nil {
		return 0, err
	}
	if repeats, err := s.rejoinRequest(sent); repeats || err != nil {
		return s.Last(), err
	}
	sent, err = e.addressReply(by, sent)
	if err != nil {
		return 0, err
	}
	if e.border != nil {
		return s.recordInShard(by, sent, nil)
	}
	return s.sendHere(by, sent)
}

// sendHere is the rest of Send for effects without cancels that stay in this log.
func (s *session) sendHere(by engine.Attempt, sent *engine.Effects) (engine.Position, error) {
	e := s.e
	ef := new(e.effectsOf(by, sent))
	if flow.DependsOnFlow(sent) || sent.Progress != nil {
		return s.record(by, ef, nil)
	}
	w := s.encoder(by)
	defer w.Free()
	flow.WriteEffects(w, by.ID, ef)
	e.awaitRoom(w.Size())
	e.mu.lockFor(ef, nil)
	defer e.mu.Unlock()
	p, err := s.sender(by, sent)
	if err != nil {
		return 0, s.refused("send", by, err)
	}
	if w.Empty() {
		return s.Last(), nil
	}
	at, err := s.send(p, by, ef, w, e.matchOffer(ef.Effects))
	if err == nil {
		s.follow(ef, p.WritesTo(), ef.Calls(), nil)
	}
	return at, err
}

// send records and applies effects without an outcome, and a match unless that is nil. mu is held.
func (s *session) send(p *flow.Pending, by engine.Attempt, ef *flow.Effects, w *record.Encoder, m *match) (engine.Position, error) {
	if m != nil {
		s.e.writeMatch(w, m)
	}
	at, err := s.e.append(w)
	if err != nil {
		return 0, err
	}
	s.e.mu.flow.ApplyProgress(w, at)
	if f := s.e.mu.flow; m == nil {
		f.ApplyEffects(s.m, p, by, ef, at)
	} else {
		f.Sweeping = true // the chore of a new offer is done already, and must not wake the clock
		f.ApplyEffects(s.m, p, by, ef, at)
		f.Sweeping = false
		s.e.applyMatch(m)
	}
	if p != nil && ef.Progress != nil {
		s.e.mu.flow.Interrupt(p) // an action that is announced now must see a cancel that the sweep has not brought yet
	}
	s.e.applied(at)
	return at, nil
}

// follow does the long work once a record is applied and delivered, and shares the mutex meanwhile:
// the late work and the late writes, and the search for deadlocks through the new calls,
// and through an invocation that has gone to another actor. mu is held.
func (s *session) follow(ef *flow.Effects, written *flow.ActorEntry, calls []*engine.Request, moved *flow.Pending) {
	s.e.mu.finishOwn()
	s.e.catchUp(written)
	for _, r := range calls {
		if r.Caller == nil && r.Waiter.IsZero() {
			continue
		}
		if p := s.e.mu.flow.Requests[r.ID]; p != nil {
			s.e.searchDeadlock(p)
		}
	}
	if moved != nil {
		s.e.searchDeadlock(moved)
	}
	if ef.MayGrowBacklog() {
		_, _ = s.e.putBackSurplus(time.Time{}) // the clock would fall behind many senders. After an error it tries again
		s.e.keepPace(written == nil)
	}
}

// encoder gives an encoder for a record that an attempt has made.
func (s *session) encoder(by engine.Attempt) *record.Encoder {
	w := record.NewEncoder()
	w.Maker.Session, w.Maker.By, w.Call = s.m.Number, by, s.call
	return w
}

// sender checks the sender: an attempt that counts, or a client outside, whose requests are
// refused when too many wait. mu is held.
func (s *session) sender(by engine.Attempt, ef *engine.Effects) (*flow.Pending, error) {
	if err := s.alive(); err != nil {
		return nil, err
	}
	if !by.ID.IsZero() {
		p, err := s.current(by)
		if err == nil && p.Ending != nil && slices.ContainsFunc(ef.Requests, func(r *engine.Request) bool { return r.Lasts }) { // its effect would outlast the writes
			return nil, &engine.Error{Code: engine.ErrCanceled, Invocation: by.ID.String(), Err: errors.New("an operator has ended the invocation")}
		}
		return p, err
	}
	if s.arrival != nil { // its sender can no longer fail
		return nil, nil
	}
	if len(ef.Writes) > 0 || ef.Progress != nil || ef.Announces {
		return nil, fmt.Errorf("send: writes without an attempt")
	}
	if l := &s.e.lease; !l.valid() {
		if err := l.LeaseError(); err != nil {
			return nil, unavailable(err)
		}
	}
	if limit := s.e.set.unsavedBytes; limit > 0 && s.e.saver.bytes > limit {
		return nil, unavailable(errUnsaved)
	}
	f := s.e.mu.flow
	for _, r := range ef.Requests {
		if !r.Keyed { // a keyed one may be known already, see classify
			if err := f.Placement.Unheard(r); err != nil {
				return nil, err
			}
		}
		all := f.Count[flow.InFlow] - f.Woken.Len() + f.Ledger.Backlog.Queued.Count + f.StoredRuns.AllHeld() + f.Limits.OpenRuns.AllWaiting()
		if all >= s.e.set.Pending {
			return nil, overloaded(r, all, s.e.set.Pending, "in the application")
		}
		if all < s.e.set.Mailbox {
			continue // no line is that long
		}
		n := f.Ledger.Backlog.AtLeast(r.Actor)
		if a := f.Actors.Get(r.Actor); a != nil {
			n += a.Line.Len()
		}
		if n >= s.e.set.Mailbox {
			return nil, overloaded(r, n, s.e.set.Mailbox, "for the actor")
		}
	}
	return nil, cmp.Or(s.e.roomFor(ef.Requests), s.e.roomForOffers(ef.Offers))
}

func overloaded(r *engine.Request, n, limit int, where string) error {
	return &engine.Error{
		Code: engine.ErrOverloaded, Actor: r.Actor.String(), Method: r.Method,
		Err: fmt.Errorf("%d requests wait %s, the limit is %d", n, where, limit),
	}
}

// endingOf is the outcome of an attempt as it is recorded.
func endingOf(by engine.Attempt, ef *engine.Effects, o *engine.Outcome, now time.Time) record.Ending {
	x := record.Ending{ID: by.ID, Step: by.Step, Outcome: o, Ended: now, Flags: record.Unbegun(by.N), Earlier: max(by.N, 1) - 1}
	if !ef.Began.IsZero() {
		x.Ran = max(1, now.Sub(ef.Began)) // 0 means unknown
	}
	return x
}

// Begin implements engine.Session.
func (s *session) Begin(by, under engine.Attempt, writes []engine.Write) (_ engine.Position, err error) {
	defer s.endOnPanic(by, nil, &err)
	e := s.e
	uses, err := e.pinChunksOf(&engine.Effects{Writes: writes}, nil)
	if err != nil {
		return 0, err
	}
	defer e.unpin(uses)
	w := s.encoder(by)
	defer w.Free()
	w.Maker.Under = under
	w.Writes(under.ID, engine.Actor{}, writes)
	w.Begin(by)
	e.awaitRoom(w.Size())
	e.mu.Lock()
	defer e.mu.Unlock()
	p, err := s.beginner(by, under, len(writes) > 0)
	if err != nil {
		return 0, s.refused("begin", by, err)
	}
	at, err := e.append(w)
	if err != nil {
		return 0, err
	}
	written := p.Actor
	e.mu.flow.Write(written, writes)
	if p.Request.ID == by.ID {
		e.mu.flow.Interrupt(p) // as in send
	}
	e.mu.flow.Begin(by.ID, by.N)
	e.applied(at)
	e.catchUp(written)
	return at, nil
}

// beginner checks the attempt that begins, and the one whose writes are recorded with that:
// it returns the request whose actor is written to. mu is held.
func (s *session) beginner(by, under engine.Attempt, writes bool) (*flow.Pending, error) {
	if err := s.alive(); err != nil {
		return nil, err
	}
	p, err := s.current(by)
	if err != nil {
		s.returned(by)
		return nil, err
	}
	if writes {
		return s.current(under)
	}
	return p, nil
}

// returned notes that no code runs any more of an invocation that an operator has ended by
// force: its worker begins another attempt of it, or ends it. mu is held.
func (s *session) returned(by engine.Attempt) {
	s.e.mu.awaitLate() // the end of a root changes the order of its line
	if t := s.e.mu.flow.Tombs[by.ID]; t != nil && t.Worker == s.m {
		s.e.mu.flow.Bury(t)
	}
}

// Finish implements engine.Session. One record has the outcome and all effects of the step:
// the guarantee AllOrNone.
func (s *session) Finish(by engine.Attempt, made *engine.Effects, o *engine.Outcome) (_ engine.Position, err error) {
	defer s.endOnPanic(by, made, &err)
	times.Bound(made, s.e.again)
	e := s.e
	uses, err := e.pinChunksOf(made, o)
	if err != nil {
		return 0, err
	}
	defer e.unpin(uses)
	if err := s.recordActivated(made.Activated); err != nil {
		return 0, err
	}
	if made.Progress != nil {
		return s.finishWithResults(by, *made, o)
	}
	e.fireBefore(made.Requests, o.Tail, e.noteArrivals(made.Requests, o.Tail))
	if len(made.Stops) > 0 {
		return s.recordCancels(by, made, o)
	}
	if e.border != nil {
		return s.recordInShard(by, made, o)
	}
	return s.finishHere(by, made, o)
}

// finishHere is the rest of Finish for effects without cancels that stay in this log.
func (s *session) finishHere(by engine.Attempt, made *engine.Effects, o *engine.Outcome) (engine.Position, error) {
	e := s.e
	ef := new(e.effectsOf(by, made))
	if flow.DependsOnFlow(made) {
		return s.record(by, ef, o)
	}
	x := new(endingOf(by, made, o, e.set.Now()))
	w := s.encoder(by)
	defer w.Free()
	flow.WriteEffects(w, by.ID, ef)
	w.Outcome(record.OpOutcome, x)
	e.awaitRoom(w.Size())
	e.mu.lockFor(ef, o)
	defer e.mu.Unlock()
	p, err := s.finisher(by, o)
	if err != nil {
		return 0, s.refused("finish", by, err)
	}
	if p.Ending != nil {
		return s.overruled(p, x, w)
	}
	written := p.Actor
	at, err := s.finish(p, by, ef, x, w)
	if err == nil {
		s.follow(ef, written, ef.Calls(), p)
	}
	return at, err
}

// finisher checks the attempt that finishes. mu is held.
func (s *session) finisher(by engine.Attempt, o *engine.Outcome) (*flow.Pending, error) {
	if err := s.alive(); err != nil {
		return nil, err
	}
	p, err := s.current(by)
	if err != nil {
		s.returned(by)
		return nil, late(engine.ErrFenced, by)
	}
	if t := o.Tail; t != nil && (t.ID != by.ID || t.Step != by.Step+1 || t.InPlace && (t.Actor != p.Request.Actor || t.After != nil)) {
		return nil, fmt.Errorf("finish %s: the tail call is not one of step %d", by.ID, by.Step)
	}
	return p, nil
}

// finish records and applies effects and outcome. The tells enter the flow before the answer
// or the next step: the guarantee TellsFirst. mu is held.
func (s *session) finish(p *flow.Pending, by engine.Attempt, ef *flow.Effects, x *record.Ending, w *record.Encoder) (engine.Position, error) {
	e := s.e
	undone := x.Outcome.Failure != nil && slices.ContainsFunc(p.Undos(), func(u *engine.Request) bool { return u.Undo.When != engine.UndoDeferred })
	e.writeEnding(w, p, x, flow.Ender{Near: true, Attempt: ef.Effects})
	withdrawn := e.mu.flow.WithdrawPartlyDone(w, p, ef.Effects, x.Outcome)
	at, err := e.append(w)
	if err != nil {
		return 0, err
	}
	for _, report := range withdrawn {
		e.mu.flow.Discard(report)
	}
	e.mu.flow.ApplyProgress(w, at)
	s.e.mu.flow.ApplyEffects(s.m, p, by, ef, at)
	if p.Unheard(x) {
		e.logFailed(p, x, undone)
	}
	e.mu.flow.ApplyOutcome(p, x, at)
	e.lookForFit(p)
	e.applied(at)
	return at, nil
}

// overruled finishes a request that an operator has ended meanwhile: the effects of its
// code are discarded, which the error says. mu is held.
func (s *session) overruled(p *flow.Pending, x *record.Ending, w *record.Encoder) (engine.Position, error) {
	x.Outcome, x.Flags = p.Ending, x.Flags|record.FlagOperator
	if !mutant.Is(mutant.LookTrusted) {
		w.Call = nil // the call has failed, and fails again if it is sent again
	}
	w.Reset()
	s.e.writeEnding(w, p, x, flow.Ender{Near: true})
	at, err := s.e.append(w)
	if err != nil {
		return 0, err
	}
	s.e.mu.flow.ApplyOutcome(p, x, at)
	s.e.applied(at)
	return at, &engine.Error{Code: engine.ErrCanceled, Invocation: x.ID.String(), Err: fmt.Errorf("an operator has given it another outcome, which is recorded")}
}

func (e *Engine) logFailed(p *flow.Pending, x *record.Ending, undone bool) {
	subject := "a tell"
	switch p.Request.Method {
	case engine.WorkflowMethod:
		subject = "a run"
	case engine.UndoMethod:
		subject = "an undo"
	}
	level, text := slog.LevelWarn, subject+" ended with an error"
	switch {
	case x.Flags&record.FlagKept != 0:
		text += " and is parked"
	case undone:
		level, text = slog.LevelInfo, text+" and is undone"
	}
	e.set.Logger.Log(context.Background(), level, text,
		"invocation", p.Request.ID.String(), "actor", p.Request.Actor.String(), "method", p.Request.Method, "error", x.Outcome.Failure.Message)
}

// Park implements engine.Session.
func (s *session) Park(by engine.Attempt, fail *engine.Failure) (engine.Position, error) {
	when := s.e.set.Now()
	var x *record.Ending // an operator was first, or a cancel has woken the run
	var written *record.Encoder
	var reports []*engine.Request
	runsAgain, beforeCancel := false, fail != nil && engine.FlagBeforeCancel.IsOn(fail)
	if beforeCancel {
		fail = engine.FlagBeforeCancel.Strip(fail)
	}
	return s.change("park", by, func(w *record.Encoder, p *flow.Pending) error {
		written = w
		f := s.e.mu.flow
		m := f.CancelOf(p)
		cleansUp := m != nil && p.WakesForCancel()
		switch {
		case (p.Ending == nil || cleansUp) && f.WriteHandOver(w, p, by, fail):
			runsAgain = true
			return nil
		case cleansUp && beforeCancel: // the cancel has overtaken the park, and would have woken the parked run
			f.WriteRunsAgain(w, p, by, fail)
			runsAgain = true
			return nil
		case p.Ending == nil && !cleansUp, cleansUp && f.NeedsCleanUp(p):
			if cleansUp {
				fail = beforeCleanUp(fail)
			}
			if p.InDoubt(parkedAfter(fail)) {
				fail = fail.Doubted()
			}
			if cleansUp && p.Nested() && p.CancelMark == nil { // a parked call inherits nothing, and would continue as if it were not canceled
				w.Progress(record.OpStop, flow.CancelOp(engine.Stop{ID: by.ID, Reason: m.Reason}, when))
			}
			fail = p.Facts().Advise(f.NamingFit(p, fail))
			f.WriteDiffers(w, p, fail)
			if !fail.Holds() {
				reports = s.e.sendable(p.LeftAtPark(fail), when)
			}
			for _, report := range reports {
				w.Request(report, engine.ID{}, false)
			}
			w.Parked(by.ID, by.N, fail, when)
			return nil
		case p.Ending != nil:
			x = new(endingOf(by, &engine.Effects{}, p.Ending, when))
			x.Flags |= record.FlagOperator
		default:
			x = new(endingOf(by, &engine.Effects{}, &engine.Outcome{Failure: flow.FailureOf(p, engine.ErrCanceled, m.Reason)}, when))
			x.Flags |= record.FlagStopped
		}
		s.e.writeEnding(w, p, x, flow.Ender{Near: true, Obstacle: fail})
		return nil
	}, func(p *flow.Pending, at engine.Position) {
		if x != nil {
			s.e.mu.flow.ApplyOutcome(p, x, at)
			return
		}
		if s.e.mu.flow.ApplyProgress(written, at); !runsAgain {
			s.e.mu.flow.SendUndos(&record.Ending{Undos: reports}, at)
			s.e.mu.flow.Park(p, by.N, fail, when, at)
			s.e.lookForFit(p)
		}
	})
}

// beforeCleanUp explains why a canceled run is parked.
func beforeCleanUp(fail *engine.Failure) *engine.Failure {
	explained := *fail
	const redo = ", or redo the run from this action" // the SDK for Java advises that, but a canceled run cannot be redone
	explained.Message = strings.ReplaceAll(fail.Message, redo, "") +
		". The run is canceled, but stays parked, because this error keeps it from reaching its cleanup code. Deploy a fix. " +
		"Or end the run with `pawl runs skip WORKFLOW/ID`, which runs its undos but not its cleanup code"
	return &explained
}

// parkedAfter returns as much of an ending as InDoubt needs, for a request that is parked with a failure. Its
// code has just run, unless its attempts have died too often.
func parkedAfter(fail *engine.Failure) *record.Ending {
	if fail.Is(engine.ErrParked) {
		return &record.Ending{}
	}
	return &record.Ending{Ran: 1}
}

// Retry implements engine.Session.
func (s *session) Retry(by engine.Attempt, x engine.Setback) {
	x.Cause = flow.CauseOf(x.Cause)
	_, _ = s.change("retry", by, func(w *record.Encoder, p *flow.Pending) error { // the record is informational and may be lost
		w.Retry(by, x, p.Brief(s.e.set.Now()).Ran)
		return nil
	}, func(p *flow.Pending, _ engine.Position) { s.e.mu.flow.Retry(p, by.N, x) })
}

// Postpone implements engine.Session.
func (s *session) Postpone(by engine.Attempt) (engine.Position, error) {
	return s.change("postpone", by, func(w *record.Encoder, p *flow.Pending) error {
		if p.Request.InPlace {
			return fmt.Errorf("postpone %s: step %d was entered in place and keeps its actor", by.ID, by.Step)
		}
		w.Postponed(by)
		return nil
	}, func(p *flow.Pending, at engine.Position) { s.e.mu.flow.Postpone(p, by.N, at) })
}

// change records and applies one op, which name names, on the request of an
// attempt.
func (s *session) change(name string, by engine.Attempt, encode func(*record.Encoder, *flow.Pending) error, apply func(*flow.Pending, engine.Position)) (_ engine.Position, err error) {
	defer s.endOnPanic(by, nil, &err)
	w := s.encoder(by)
	defer w.Free()
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	if err := s.alive(); err != nil {
		return 0, s.refused(name, by, err)
	}
	p, err := s.current(by)
	if err != nil {
		s.returned(by)
		return 0, s.refused(name, by, late(engine.ErrFenced, by))
	}
	if err := encode(w, p); err != nil {
		return 0, err
	}
	at, err := s.e.append(w)
	if err != nil {
		return 0, err
	}
	apply(p, at)
	s.e.applied(at)
	return at, nil
}

// Release implements engine.Session. It is ignored while requests are there, and from a
// worker that has failed: until that is committed its actors stay where they are.
func (s *session) Release(ids ...engine.Actor) {
	defer s.e.endOnPanic("the release of idle actors", nil)
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	if s.m.Gone {
		return
	}
	f := s.e.mu.flow
	for _, id := range ids {
		if a := f.Actors.Get(id); a != nil && a.Worker == s.m && a.Line.Len() == 0 {
			f.Unplace(a)
			f.Tidy(a)
		}
	}
}

// GiveBack implements engine.Session.
func (s *session) GiveBack(id engine.Actor, token uint64) {
	defer s.e.endOnPanic("the return of "+id.String(), nil)
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	f := s.e.mu.flow
	a := f.Actors.Get(id)
	if s.m.Gone || a == nil || a.Worker != s.m || a.Token != token {
		return
	}
	for p := range s.e.placeAnew(a).All { // a refusal may have been on its way here
		s.e.searchDeadlock(*p)
		s.e.shareMutex()
	}
}

// Drain implements engine.Session.
func (s *session) Drain() {
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	f := s.e.mu.flow
	s.m.Draining, f.Placement.MovesDue = true, true
	f.Alarm()
}

// Members implements engine.Session.
func (s *session) Members() *engine.Members { return s.e.roster.Members() }

// effectsOf prepares the effects of an attempt for their record.
func (e *Engine) effectsOf(by engine.Attempt, ef *engine.Effects) flow.Effects {
	if len(ef.Offers) > 0 {
		ef = e.stampOffers(ef)
	}
	return flow.NewEffects(by, ef, e.set.Now)
}

// noteArrivals sets engine.Request.Arrival of some requests, and of a tail call unless that is nil. A difference below a millisecond is not worth its bytes.
// It returns the time if it has read the clock.
func (e *Engine) noteArrivals(requests []*engine.Request, tail *engine.Request) (now time.Time) {
	note := func(r *engine.Request) {
		if r.IsRun() || r.Created.IsZero() {
			return
		}
		if now.IsZero() {
			now = e.set.Now()
		}
		if d := now.Sub(r.Created); d.Abs() >= time.Millisecond {
			r.Arrival = d
		}
	}
	for _, r := range requests {
		if !r.Nested() {
			note(r)
		}
	}
	if tail != nil {
		note(tail)
	}
	return now
}

// Acquire implements engine.Session.
func (s *session) Acquire(p *engine.Permit, granted func(engine.Grant)) engine.Grant {
	return s.e.limiter.Acquire(&s.m.Permits, p, granted)
}

// Free implements engine.Session.
func (s *session) Free(p *engine.Permit) { s.e.limiter.Free(&s.m.Permits, p) }
