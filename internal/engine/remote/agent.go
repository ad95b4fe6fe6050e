package remote

import (
	"bufio"
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// agent stands in the server for a worker elsewhere: the engine's handler,
// and the caller of its session. The engine calls it with its locks held, so
// the agent's lock is never held while the engine is called.
type agent struct {
	s       *Server
	name    string
	secret  []byte
	stream  stream
	session engine.Lasting // set when joined is closed
	joined  chan struct{}
	told    chan struct{}   // closed when the worker was told that its session has ended
	ctx     context.Context // ends with the session
	cancel  context.CancelFunc
	answers waits[*wire.Call]

	lists     openLists
	suspects  suspects
	preloads  preloads
	delivered atomic.Pointer[engine.Request]  // the newest delivery
	responded atomic.Pointer[engine.Response] // the newest response

	lasting  bool            // the session may continue at the next server
	early    map[string]bool // the types whose requests are delivered before their commit
	admitted atomic.Bool     // the engine has made it a member

	// serving has one slot, for the connection that is served. That one owns the fields below.
	serving chan struct{}
	listing bool                      // the listing is not complete yet
	listed  [][]engine.ListedActor    // its parts so far
	frames  uint64                    // the number of the newest frame
	again   []uint64                  // the numbers of the next frames, which an earlier server may have taken
	permits map[uint64]*engine.Permit // by their numbers
	awaited []engine.ListedWait       // for continueWaits
	taken   received

	mu    sync.Mutex
	begun map[engine.ID]beginning // of those of which code runs there
	conn  net.Conn                // served, or about to be
	turn  uint64                  // counts the connections
	left  bool
	syncs waits[struct{}]
}

var _ interface {
	engine.Handler
	engine.Distant
} = (*agent)(nil)

func newAgent(s *Server, h *wire.Hello, secret []byte) *agent {
	a := &agent{s: s, name: h.Member.Name, secret: secret, serving: make(chan struct{}, 1), joined: make(chan struct{}), told: make(chan struct{}), begun: map[engine.ID]beginning{}}
	if s.shard.Count < 2 { // else a record may be committed, and not visible
		a.early = s.earlyTypes(h)
	}
	a.preloads.waiting = make(chan preload, mostPreloads)
	a.permits = map[uint64]*engine.Permit{}
	a.ctx, a.cancel = context.WithCancel(s.ctx)
	a.stream = stream{silence: s.cfg.Heartbeat, wake: make(chan struct{}, 1), writing: make(chan struct{}, 1), take: a.take, splits: true, replace: a.replace}
	a.stream.ahead.eng, _ = s.eng.(aheadReader)
	a.stream.ready = a.awaitCommit
	a.stream.committed = func(p engine.Position) bool { return a.session.Committed(p) }
	return a
}

// attach serves the worker over c until c ends, in the place of the
// connection before. When c was its last, and none comes within the grace, the
// worker has failed; when c was silent, it has failed at once.
func (a *agent) attach(c net.Conn, r *bufio.Reader, w wire.Welcome, peer uint64) {
	a.mu.Lock()
	if a.conn != nil {
		_ = a.conn.Close()
	}
	a.turn++
	a.conn = c
	turn := a.turn
	a.mu.Unlock()
	a.serving <- struct{}{}
	defer func() { <-a.serving }()
	w.Received, w.Opening = a.stream.received(), a.session.Epoch()
	err := a.s.welcome(c, w)
	if err == nil {
		err = c.SetDeadline(time.Time{})
	}
	if err == nil && a.ctx.Err() == nil {
		err = a.stream.serve(c, r, peer)
	}
	a.mu.Lock()
	last, left := a.turn == turn, a.left
	a.mu.Unlock()
	switch {
	case left || a.ctx.Err() != nil:
	case errors.Is(err, wire.ErrMalformed), last && isTimeout(err): // a worker may be back before its malformed frame counts
		a.fail(err)
	case last:
		a.s.owned.Go(func() { a.await(turn, err) })
	}
}

// await gives the worker the grace to come back.
func (a *agent) await(turn uint64, cause error) {
	grace := time.NewTimer(a.s.cfg.Grace)
	defer grace.Stop()
	select {
	case <-grace.C:
	case <-a.ctx.Done():
		return
	}
	a.mu.Lock()
	back := a.turn != turn
	a.mu.Unlock()
	if !back {
		a.fail(cause)
	}
}

// fail declares the worker failed.
func (a *agent) fail(cause error) {
	a.s.cfg.Logger.Warn("engine server: a worker failed", "component", a.name, "session", a.session.Number(), "cause", cause)
	if err := a.s.eng.FailWithin(a.s.ctx, a.session); err == nil {
		a.s.cfg.Logger.Info("engine server: the failure of a worker is recorded", "component", a.name)
	} else if a.s.ctx.Err() == nil {
		a.s.cfg.Logger.Error("engine server: cannot record a failure", "component", a.name, "error", err)
	}
}

// watch stops the agent when the worker's session has ended.
func (a *agent) watch() {
	defer close(a.told)
	var why wire.Fenced
	select {
	case <-a.session.Fenced():
		// A failure counts once it is committed: the next server may still accept the session.
		why.Away = !a.admitted.Load() || a.session.Interrupted() || a.session.Wait(a.s.ctx, a.session.Last()) != nil
	case <-a.s.ctx.Done():
		why.Away = true
		if a.lasting {
			a.session.Suspend(a.s.cfg.Gather)
		} else if err := a.s.eng.FailWithin(a.s.ctx, a.session); err != nil && !errors.Is(err, engine.ErrUnavailable) && !errors.Is(err, context.Canceled) {
			a.s.cfg.Logger.Error("engine server: cannot record a failure", "component", a.name, "error", err)
		}
	}
	if f := a.s.fatal(); f != nil && f.Session == a.session.Number() {
		why = wire.Fenced{Call: f.Call, Bug: f.Error()}
	}
	a.s.mu.Lock()
	delete(a.s.mu.agents, a.session.Number())
	a.s.mu.Unlock()
	a.end()
	a.mu.Lock()
	c, left := a.conn, a.left
	a.mu.Unlock()
	if c == nil || left { // the answer to Leave is on its way: the worker ends the connection
		return
	}
	if a.stream.farewell(c, why) && why.Call != 0 {
		a.awaitHangUp()
	}
	_ = c.Close()
}

// end stops the agent, and ends all waits for its worker. The engine may begin such a wait during a join that then fails.
func (a *agent) end() {
	a.cancel()
	a.answers.end()
	a.syncs.end()
}

// introduce tells the worker of members that come and go, which knows those of
// before, until its session ends.
func (a *agent) introduce(known *engine.Members) {
	for {
		select {
		case <-known.Changed():
			members := a.session.Members()
			if a.interrupted() { // then all have ended here, but not on record
				return
			}
			joined, ended := members.Since(known)
			a.event(wire.Event{Op: wire.EventMembers, Joined: joined, Ended: ended}, a.last())
			known = members
		case <-a.ctx.Done():
			return
		}
	}
}

// event queues an event for the worker. It is sent when the record at p is committed.
func (a *agent) event(e wire.Event, p engine.Position) {
	if (mutant.Is(mutant.AnswersFirst) && e.Op == wire.EventDeliver || mutant.Is(mutant.ForgetLast) && e.Op == wire.EventForget) && !a.admitted.Load() {
		time.AfterFunc(linger, func() { a.event(e, p) })
		return
	}
	a.stream.post(wire.KindEvent, &e, nil, p)
}

// last returns the position of the newest record, on which events without a record of their
// own depend.
func (a *agent) last() engine.Position {
	select {
	case <-a.joined:
		return a.session.Last()
	default:
		return 0
	}
}

// Deliver implements engine.Handler.
func (a *agent) Deliver(d engine.Delivery) {
	a.delivered.Store(d.Request)
	m, after := &wire.Delivered{Delivery: d, Early: d.Attempts == 0 && a.beginsEarly(d.Request)}, max(d.At, a.last())
	if m.Early {
		after = 0
	} else if wantsState(&d) {
		a.preloads.add(m, after)
	}
	if mutant.Is(mutant.AnswersFirst) {
		a.event(wire.Event{Op: wire.EventDeliver, Delivery: &m.Delivery, On: m.Early}, after)
		return
	}
	a.stream.post(wire.KindEvent, m, nil, after)
}

// Respond implements engine.Handler.
func (a *agent) Respond(r engine.Response) {
	m := &wire.Responded{Response: r}
	a.responded.Store(&m.Response)
	a.stream.post(wire.KindEvent, m, nil, max(r.At, a.last()))
}

// Cancel implements engine.Handler.
func (a *agent) Cancel(r *engine.Request, o *engine.Outcome, begun bool) {
	a.event(wire.Event{Op: wire.EventCancel, Request: r, Outcome: o, On: begun}, a.last())
}

// Interrupt implements engine.Handler.
func (a *agent) Interrupt(r *engine.Request, m engine.Mark) {
	a.event(wire.Event{Op: wire.EventInterrupt, Request: r, What: m.Reason, On: m.Early}, a.last())
}

// Revoke implements engine.Handler.
func (a *agent) Revoke(r *engine.Request) {
	a.event(wire.Event{Op: wire.EventRevoke, Request: r}, a.last())
}

// Missing implements engine.Distant.
func (a *agent) Missing(r *engine.Request, what string) {
	a.event(wire.Event{Op: wire.EventMissing, Request: r, What: what}, a.last())
}

// CallerGone implements engine.Handler.
func (a *agent) CallerGone(r *engine.Request) {
	a.event(wire.Event{Op: wire.EventCallerGone, Request: r}, a.last())
}

// TryNow implements engine.Handler.
func (a *agent) TryNow(r *engine.Request, waits []engine.ID) {
	a.event(wire.Event{Op: wire.EventTryNow, Request: r, Waits: waits}, a.last())
}

// Pause implements engine.Handler.
func (a *agent) Pause(id engine.Actor, on bool) {
	a.event(wire.Event{Op: wire.EventPause, Actor: id, On: on}, a.last())
}

// Move implements engine.Handler.
func (a *agent) Move(id engine.Actor) {
	a.event(wire.Event{Op: wire.EventMove, Actor: id}, a.last())
}

// Forget implements engine.Handler.
func (a *agent) Forget(id engine.Actor) {
	a.preloads.changes.Add(1)
	a.suspects.add(id, false)
	a.event(wire.Event{Op: wire.EventForget, Actor: id}, a.last())
}

// Begun implements engine.Handler from the worker's reports. It may miss an attempt that
// begins at this moment; the dispatcher allows for that.
func (a *agent) Begun(r *engine.Request) (since time.Time, ok bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	b := a.begun[r.ID]
	if b.step != r.Step {
		return since, false
	}
	return b.at, true
}

// Read implements engine.Handler.
func (a *agent) Read(ctx context.Context, r *engine.Request) (*engine.Outcome, error) {
	return a.ask(ctx, wire.Event{Op: wire.EventRead, Request: r})
}

// Ask implements engine.Handler.
func (a *agent) Ask(ctx context.Context, q *engine.Question) ([]byte, error) {
	o, err := a.ask(ctx, wire.Event{Op: wire.EventAsk, Question: q})
	if err != nil || o == nil {
		return nil, err
	}
	return o.Value, nil
}

// ask sends an event and waits for its answer.
func (a *agent) ask(ctx context.Context, e wire.Event) (*engine.Outcome, error) {
	n, ch := a.answers.add()
	e.N = n
	a.event(e, a.last())
	select {
	case c, ok := <-ch:
		if !ok {
			return nil, unavailable("the worker that was to answer stopped")
		}
		return c.Outcome, c.Error.Err()
	case <-ctx.Done():
		a.answers.drop(n)
		return nil, context.Cause(ctx)
	}
}

// Sync implements engine.Distant: the worker has then taken and answered all that was
// queued before.
func (a *agent) Sync() <-chan struct{} {
	n, done := a.syncs.add()
	a.event(wire.Event{Op: wire.EventSync, N: n}, 0)
	return done
}

// beginning is when the last attempt of a step has begun, as the server has heard of it.
type beginning struct {
	step uint32
	at   time.Time
}

// starts notes that code of an attempt runs, ends that it does not any more.
func (a *agent) starts(by engine.Attempt) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.begun[by.ID] = beginning{by.Step, time.Now()}
}

func (a *agent) ends(by engine.Attempt) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.begun[by.ID].step == by.Step {
		delete(a.begun, by.ID)
	}
}
