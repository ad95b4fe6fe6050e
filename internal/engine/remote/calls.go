package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// take handles a frame of the worker. When the session has ended, or the server ends,
// nothing is taken any more.
func (a *agent) take(f wire.Frame) error {
	select {
	case <-a.ctx.Done():
		return nil
	default:
	}
	if a.listing {
		return a.takeListing(f)
	}
	again := len(a.again) > 0
	n, recorded := a.number()
	defer a.continueWaits()
	switch f.Kind {
	case wire.KindTrace:
		var t wire.Trace
		if err := wire.Decode(f.Body, &t); err != nil {
			return err
		}
		a.trace(t.Events)
		return nil
	case wire.KindCall, wire.KindPost, wire.KindPostUpon:
		c, err := a.taken.decode(f.Body)
		if c == nil {
			return err
		}
		if c.Op != wire.OpAnswered && c.Op != wire.OpSynced {
			c.N = n
		}
		if err != nil {
			return a.refuseUnreadable(f.Kind, c, err)
		}
		if err := takeFrames(c); err != nil {
			return err
		}
		if again {
			stale(c)
		}
		if recorded && (!mutant.Is(mutant.SyncAgain) || c.Op != wire.OpSend || len(c.Effects.Requests) > 0) {
			a.confirm(f.Kind, c)
			return nil
		}
		if f.Kind != wire.KindCall {
			return a.posted(c, f.Kind == wire.KindPostUpon)
		}
		return a.call(c)
	}
	return wire.ErrMalformed
}

// trace records the events of the worker's dispatcher at the server's position. It drops
// those that depend on a rejected outcome.
func (a *agent) trace(events []trace.Event) {
	if a.s.trace == nil {
		return
	}
	for _, e := range events {
		if !a.suspects.suspicious(e.Actor) {
			e.Elsewhere = e.Kind == trace.Begin
			a.s.trace.Record(e)
		}
	}
}

// received is the memory into which an agent decodes calls.
type received struct {
	call    wire.Call
	effects engine.Effects
}

// decode returns a call. A frequent call, which the agent performs at once, is valid until the next decode. With
// wire.ErrUnreadable it returns the other fields of the call.
func (in *received) decode(body []byte) (*wire.Call, error) {
	*in = received{call: wire.Call{Effects: &in.effects}}
	c := &in.call
	if err := wire.Decode(body, c); errors.Is(err, wire.ErrUnreadable) {
		return c, err
	} else if err != nil {
		return nil, err
	}
	if c.Op != wire.OpSend && c.Op != wire.OpNote && c.Op != wire.OpFinish && c.Op != wire.OpStarting && c.Op != wire.OpAttach {
		c = new(*c)
		c.Effects = new(in.effects)
	}
	if c.Ran > 0 {
		c.Effects.Began = time.Now().Add(-time.Duration(c.Ran))
	}
	if p := c.Effects.Progress; p != nil && p.Undo != nil && p.Undo.Undo == nil {
		return nil, wire.ErrMalformed
	}
	for _, r := range c.Effects.Requests {
		if r == nil || r.Delegation != nil && r.Delegation.Undo != nil && r.Delegation.Undo.Undo == nil {
			return nil, wire.ErrMalformed
		}
	}
	return c, nil
}

// call answers a call. Calls that cannot block are answered in order.
func (a *agent) call(c *wire.Call) error {
	switch c.Op {
	case wire.OpSend:
		a.send(c)
		return nil
	case wire.OpStarting:
		a.starts(c.By)
		return nil
	case wire.OpRetry:
		if c.Failure == nil {
			return wire.ErrMalformed
		}
		a.sessionOf(c).Retry(c.By, engine.Setback{
			Cause: c.Failure, Next: time.Now().Add(time.Duration(c.Wait)),
			Unseen: c.Unseen, KeepsRefusals: c.KeepsRefusals, NamedWait: c.NamedWait, CleansUp: c.CleansUp,
		})
		a.ends(c.By)
		return nil
	case wire.OpNote:
		if eng, ok := a.s.eng.(lingering); ok { // the attempt's next record mostly follows at once
			eng.LingerBriefly()
		}
		_, _ = a.sessionOf(c).Send(c.By, c.Effects) // the next call that depends on it repeats it
		return nil
	case wire.OpAnswered:
		a.answers.answer(c.N, c)
		return nil
	case wire.OpSynced:
		a.syncs.answer(c.N, struct{}{})
		return nil
	case wire.OpDetach:
		a.session.Detach(c.ID)
		return nil
	case wire.OpRelease:
		a.session.Release(c.Actors...)
		return nil
	case wire.OpDrain:
		a.session.Drain()
		return nil
	case wire.OpAcquire:
		return a.acquire(c.Token, c.Permit)
	case wire.OpFree:
		a.session.Free(a.permits[c.Token])
		delete(a.permits, c.Token)
		return nil
	case wire.OpPreview, wire.OpChanges:
		return a.live(c)
	case wire.OpRecalled:
		a.suspects.remove(c.Actor)
		return nil
	case wire.OpRead:
		if c.Request == nil {
			return wire.ErrMalformed
		}
		a.beside(c, func() { a.read(c) })
		return nil
	case wire.OpAsk:
		if c.Question == nil {
			return wire.ErrMalformed
		}
		a.s.owned.Go(func() {
			b, err := a.session.Ask(a.ctx, c.Question)
			a.reply(c, &wire.Reply{Value: b}, err)
		})
		return nil
	case wire.OpLoad, wire.OpLookup, wire.OpScan: // the state may be in another system, which may be away
		a.s.owned.Go(func() {
			r := &wire.Reply{}
			a.reply(c, r, a.act(c, r))
		})
		return nil
	case wire.OpPutChunk, wire.OpChunk, wire.OpKeepChunks:
		return a.serveChunks(c)
	case wire.OpInvocations:
		a.list(c)
		return nil
	case wire.OpEndList:
		a.lists.end(c.Token)
		return nil
	case wire.OpLeave:
		a.s.owned.Go(func() { a.leave(c) })
		return nil
	}
	if c.Op.OfOperator() {
		a.beside(c, func() { a.operate(c) })
		return nil
	}
	r := &wire.Reply{}
	a.reply(c, r, a.act(c, r))
	return nil
}

// send performs a call of OpSend, and answers it.
func (a *agent) send(c *wire.Call) {
	if impliesStart(c) {
		if _, isKnown := a.Begun(&engine.Request{Frame: engine.Frame{ID: c.By.ID}, Step: c.By.Step}); !isKnown {
			a.starts(c.By)
		}
	}
	a.s.awaitOutcome(c.Effects)
	at, err := a.sessionOf(c).Send(c.By, c.Effects)
	if g := c.Effects.Progress; g != nil && (g.Idle == engine.Rests || g.Idle == engine.Suspends) {
		a.ends(c.By)
	}
	if err != nil || at == 0 {
		a.reply(c, &wire.Reply{}, err)
		return
	}
	recorded := &wire.Recorded{N: c.N, At: at, Started: c.Effects.Started, FoundToken: c.Effects.FoundToken}
	a.stream.add(message{kind: wire.KindReply, value: recorded, after: a.session.Last(), lazy: a.outcomeFollows(c)})
}

// reply queues the answer to c. It leaves when all that it may tell of counts.
func (a *agent) reply(c *wire.Call, r *wire.Reply, err error) {
	if err != nil && a.interrupted() {
		return // the worker asks the next server
	}
	if r.At == 0 && c.Op != wire.OpTail {
		r.At = a.session.Last()
	}
	r.N, r.Error = c.N, wire.ErrorOf(err)
	a.stream.add(message{kind: wire.KindReply, value: r, after: a.session.Last(), lazy: err == nil && a.outcomeFollows(c)})
}

// outcomeFollows reports whether c's sender waits for an outcome that is still to come. That of a derived id may be
// known already, and is then sent before the reply. A request that was delivered to the sender's own worker may
// run on the sender's goroutine, which needs the reply first, unless it begins early.
func (a *agent) outcomeFollows(c *wire.Call) bool {
	if c.Op != wire.OpSend || !c.Effects.Awaited || len(c.Effects.Requests) != 1 {
		return false
	}
	id, own := c.Effects.Requests[0].ID, a.delivered.Load()
	return !id.Derived() && (own == nil || own.ID != id) || own == c.Effects.Requests[0] && a.beginsEarly(own)
}

// act performs the calls that the engine answers without blocking.
func (a *agent) act(c *wire.Call, r *wire.Reply) (err error) {
	s := a.sessionOf(c)
	switch c.Op {
	case wire.OpCommit: // as any reply, its reply waits for the commit
	case wire.OpBegin:
		r.At, err = s.Begin(c.By, c.Under, c.Writes)
	case wire.OpFinish:
		if c.Outcome == nil {
			return wire.ErrMalformed
		}
		r.At, err = s.Finish(c.By, c.Effects, c.Outcome)
		a.ends(c.By)
	case wire.OpPark:
		r.At, err = s.Park(c.By, c.Failure)
		a.ends(c.By)
	case wire.OpPostpone:
		a.ends(c.By)
		r.At, err = s.Postpone(c.By)
	case wire.OpAttach:
		err = s.Attach(c.ID)
	case wire.OpLoad:
		r.Fields, err = s.Load(a.ctx, c.Actor)
	case wire.OpLookup:
		r.Value, r.OK, err = s.Lookup(a.ctx, c.Actor, c.Key)
	case wire.OpScan:
		r.Fields, err = s.Scan(a.ctx, c.Actor, c.Key.Field, c.From, c.Limit)
	case wire.OpReminders:
		r.Reminders, err = s.Reminders(a.ctx, c.Actor)
	case wire.OpGiveBack:
		s.GiveBack(c.Actor, c.Token)
	default:
		err = wire.ErrMalformed
	}
	return err
}

func (a *agent) read(c *wire.Call) {
	r := &wire.Reply{}
	var err error
	r.Outcome, r.At, err = a.session.Read(a.ctx, c.Request)
	a.reply(c, r, err)
}

func (a *agent) leave(c *wire.Call) {
	a.mu.Lock()
	a.left = true
	a.mu.Unlock()
	err := a.session.Leave(a.s.ctx)
	a.reply(c, &wire.Reply{}, err)
}

// operate does an operator's act.
func (a *agent) operate(c *wire.Call) {
	r := &wire.Reply{}
	o, ctx := a.sessionOf(c).Operator(), engine.WithCondition(engine.WithPerson(a.ctx, c.Person), c.Condition)
	if c.Clears != nil {
		ctx = engine.WithClearProgress(ctx, c.Clears)
	}
	var err error
	switch c.Op {
	case wire.OpInvocation:
		var info engine.Info
		if info, err = o.Invocation(ctx, c.ID); err == nil {
			r.Infos = []engine.Info{info}
		}
	case wire.OpCancel:
		err = o.Cancel(ctx, c.ID, string(c.Reason), c.Force)
	case wire.OpAnswer:
		err = o.Answer(ctx, c.ID, c.Outcome)
	case wire.OpHolders:
		r.IDs, err = o.Holders(ctx, c.Actor)
	case wire.OpQuestions:
		var next string
		r.Asks, next, err = o.Questions(ctx, *cmp.Or(c.Asks, &engine.AskQuery{}))
		r.Value = []byte(next)
	case wire.OpReply:
		err = o.Reply(ctx, c.ID, cmp.Or(c.Outcome, &engine.Outcome{}).Value)
	case wire.OpResume:
		err = o.ResumeAccepting(ctx, c.ID, engine.Acceptance(c.Name))
	case wire.OpPlanRedo, wire.OpRedo:
		r.Value, err = serveRedo(ctx, o, c)
	case wire.OpSettle:
		err = o.Settle(ctx, c.ID, engine.Settlement{Step: c.From, Seen: c.Name, Outcome: c.Outcome, More: c.More, StaysParked: c.On})
	case wire.OpTryNow:
		err = o.TryNow(ctx, c.ID)
	case wire.OpSkip:
		err = o.Skip(ctx, c.ID)
	case wire.OpPause:
		err = o.Pause(ctx, c.Actor)
	case wire.OpUnpause:
		err = o.Unpause(ctx, c.Actor)
	case wire.OpSetLimit:
		err = o.SetLimit(ctx, c.Name, c.Override)
	case wire.OpUseRelease:
		err = o.UseRelease(ctx, c.Name)
	case wire.OpBar:
		err = o.Bar(ctx, c.Name, c.On)
	case wire.OpPauseReminder:
		err = o.PauseReminder(ctx, c.Actor, c.Name, c.On)
	case wire.OpPurge:
		err = o.Purge(ctx, c.Actor)
	case wire.OpWrite:
		err = o.Write(ctx, c.Actor, c.Writes)
	case wire.OpActors:
		r.Actors, err = o.Actors(ctx, c.Actor.Type, c.From, c.Limit)
	case wire.OpFind:
		r.Hits = &engine.Hits{}
		*r.Hits, err = o.Find(ctx, *cmp.Or(c.Search, &engine.Search{}))
	case wire.OpMaps:
		r.Maps, err = o.Maps(ctx, c.Actor)
	case wire.OpTypes:
		r.Types, err = o.Types(ctx)
	case wire.OpReport:
		if err = wire.ErrMalformed; c.Inquiry != nil {
			r.Value, err = serveReport(ctx, o, c.Inquiry)
		}
	case wire.OpReady:
		err = o.Ready(ctx)
	case wire.OpStats:
		var st engine.Stats
		st, err = o.Stats(ctx)
		st.Relayed, r.Stats = a.s.relayed(), &st
	case wire.OpTail:
		err = a.tail(c, r)
	default:
		err = wire.ErrMalformed
	}
	a.reply(c, r, err)
}

// serveReport bounds the size of a report, since the other messages of the session wait while it is sent. The limits of a run bound a saved run.
func serveReport(ctx context.Context, o engine.Operator, q *engine.Inquiry) ([]byte, error) {
	b, err := o.Report(ctx, *q)
	if len(b) > wire.BodyLimit && q.Subject != engine.SubjectSaved {
		return nil, &engine.Error{Code: engine.ErrTooLarge, Err: fmt.Errorf(
			"the report %s has %d bytes, and the limit is %d: ask with a filter or a lower limit", q.Subject, len(b), wire.BodyLimit)}
	}
	return b, err
}

// tail reads the next part of a tail. If there is none, it waits as long as the worker
// has asked.
func (a *agent) tail(c *wire.Call, r *wire.Reply) error {
	var f engine.EventFilter
	if c.Events != nil {
		f = *c.Events
	}
	t, err := a.session.Operator().Tail(a.ctx, c.At, f)
	if err != nil {
		return err
	}
	defer t.Close()
	ctx, cancel := context.WithTimeout(a.ctx, time.Duration(c.Wait))
	defer cancel()
	r.Events, err = t.Next(ctx)
	if errors.Is(err, io.EOF) || a.ctx.Err() == nil && errors.Is(err, context.DeadlineExceeded) {
		err = nil // At says how far it is
	}
	r.At = t.At()
	return err
}
