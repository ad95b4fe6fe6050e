package remote

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// session is a worker's membership. It outlives connections and servers (reconnect.go).
type session struct {
	previews previews
	isAtHome atomic.Bool // see noteHome

	c       *Client
	handler engine.Handler
	lister  engine.Lister // the handler; nil: the session ends with its server
	number  atomic.Uint64 // 0 until it has joined
	member  engine.Member
	secret  []byte
	lost    atomic.Bool // it ended since the server went away
	drains  atomic.Bool // see sayDrain
	link    atomic.Pointer[link]
	out     outbox
	permits permits
	starts  starts
	notes   notes
	pacer   pacer
	chunks  *semaphore.Weighted // see chunkWindow
	replies sync.Pool           // of the channels that have brought their reply
	groups  bool                // see engine.Grouped
	traced  atomic.Uint64       // the number of the newest event of the trace
	lists   atomic.Uint64       // the number of the newest list
	ids     *engine.Series
	roster  engine.Roster
	origin  engine.Origin
	newest  atomic.Uint64   // committed record heard of
	ahead   atomic.Uint64   // record of the newest early delivery
	fenced  chan struct{}   // closed when it has ended
	over    chan struct{}   // closed when run has returned
	ctx     context.Context // ends with it
	once    sync.Once
	cancel  context.CancelFunc

	// These belong to the goroutine of run, which also calls the handler.
	server, epoch uint64 // of the last server
	admitted      bool   // that server has made it a member
	refusing      bool   // the handler is being told that a posted outcome is not recorded
	incoming      incoming
	fatalAttempt  *wire.Call // nil unless a call of an attempt has ended the last server: see fatal.go
}

var _ interface {
	engine.Session
	engine.Poster
} = (*session)(nil)

func newSession(c *Client, m engine.Worker, h engine.Handler, lister engine.Lister, w *wire.Welcome) *session {
	s := &session{
		c: c, handler: h, lister: lister, member: engine.Member{Worker: m},
		admitted: true, chunks: semaphore.NewWeighted(chunkWindow),
		permits: newPermits(), ids: engine.NewSeries(c.random), origin: w.Origin,
		fenced: make(chan struct{}), over: make(chan struct{}),
	}
	s.groups = max(w.Shards, c.shard.Count) > 0
	s.ctx, s.cancel = context.WithCancel(context.Background())
	s.out.stream, s.out.aside = s.newStream(w), map[uint64]kept{}
	s.pacer.out, s.pacer.lanes = &s.out, map[laneKey]*lane{}
	s.admit(w)
	s.setLink(true)
	return s
}

// admit takes the parts of a welcome that only a server can tell.
func (s *session) admit(w *wire.Welcome) {
	s.secret, s.server, s.epoch = w.Secret, w.Server, w.Opening
	s.out.stream.silence = time.Duration(w.Heartbeat)
	s.roster.Change(w.Members)
	if i := slices.IndexFunc(w.Members, func(m engine.Member) bool { return m.Session == w.Session }); i >= 0 {
		s.member.Joined = w.Members[i].Joined
	}
	s.number.Store(w.Session)
}

// end ends the session here: nothing it does counts any more.
func (s *session) end() {
	s.once.Do(func() {
		s.out.close() // before anyone hears of the end: the connection may outlive it by a little
		s.cancel()
		s.c.mu.Lock()
		delete(s.c.sessions, s)
		s.c.mu.Unlock()
		close(s.fenced)
		s.out.end()
	})
}

// take handles a frame of the server.
func (s *session) take(f wire.Frame) error {
	if s.fatalAttempt != nil {
		return s.awaitPause(f)
	}
	switch f.Kind {
	case wire.KindReply:
		r := &s.incoming.reply
		*r = wire.Reply{}
		if err := wire.Decode(f.Body, r); errors.Is(err, wire.ErrUnreadable) {
			*r = unreadableReply(r, err)
		} else if err != nil {
			return err
		}
		s.heard(r.At)
		call := s.out.settle(r.N)
		if call.isPaced {
			s.pacer.answered(r.N)
		}
		if call.reply != nil {
			call.reply <- *r
		}
		return nil
	case wire.KindEvent:
		e, err := s.incoming.decode(f.Body)
		if errors.Is(err, wire.ErrUnreadable) && e.Op == wire.EventDeliver && e.Delivery.Request != nil {
			go parkUndelivered(s, new(*e.Delivery), err) // ends with the session
			return nil
		}
		if err != nil {
			return err
		}
		return s.event(e)
	case wire.KindAnswers:
		return s.answers(f.Body)
	}
	return wire.ErrMalformed
}

// incoming is the memory into which a session decodes its replies and events.
type incoming struct {
	reply    wire.Reply
	event    wire.Event
	delivery engine.Delivery
	response engine.Response
}

// decode returns an event. A delivery or a response is valid until the next call.
func (in *incoming) decode(body []byte) (*wire.Event, error) {
	in.delivery, in.response = engine.Delivery{}, engine.Response{}
	in.event = wire.Event{Delivery: &in.delivery, Response: &in.response}
	e := &in.event
	if err := wire.Decode(body, e); err != nil || e.Op == wire.EventDeliver || e.Op == wire.EventRespond {
		return e, err
	}
	return new(*e), nil
}

// event passes an event of the engine to the dispatcher.
func (s *session) event(e *wire.Event) error {
	switch {
	case e.Op == wire.EventDeliver && e.Delivery != nil && e.Delivery.Request != nil:
		if e.On {
			raise(&s.ahead, e.Delivery.At)
		} else {
			s.heard(e.Delivery.At)
		}
		s.handler.Deliver(*e.Delivery)
	case e.Op == wire.EventRespond && e.Response != nil && e.Response.Outcome != nil:
		s.heard(e.Response.At)
		s.handler.Respond(*e.Response)
	case e.Op == wire.EventCancel && e.Request != nil && e.Outcome != nil:
		s.handler.Cancel(e.Request, e.Outcome, e.On)
	case e.Op == wire.EventInterrupt && e.Request != nil:
		s.handler.Interrupt(e.Request, engine.Mark{Reason: e.What, Early: e.On})
	case e.Op == wire.EventRevoke && e.Request != nil:
		s.handler.Revoke(e.Request)
	case e.Op == wire.EventCallerGone && e.Request != nil:
		s.handler.CallerGone(e.Request)
	case e.Op == wire.EventMissing && e.Request != nil:
		s.c.log.Warn("a call waits: no worker has "+e.What,
			"actor", e.Request.Actor.String(), "method", e.Request.Method, "invocation", e.Request.ID.String())
	case e.Op == wire.EventGrant:
		s.granted(e.N, e.Grant)
	case e.Op == wire.EventPause:
		s.handler.Pause(e.Actor, e.On)
	case e.Op == wire.EventMove:
		s.handler.Move(e.Actor)
	case e.Op == wire.EventForget:
		s.handler.Forget(e.Actor)
	case e.Op == wire.EventRead && e.Request != nil:
		s.answer(e.N, func() (*engine.Outcome, error) { return s.handler.Read(s.ctx, e.Request) })
	case e.Op == wire.EventAsk && e.Question != nil:
		s.answer(e.N, func() (*engine.Outcome, error) {
			b, err := s.handler.Ask(s.ctx, e.Question)
			return &engine.Outcome{Value: b}, err
		})
	case e.Op == wire.EventMembers && e.On:
		_, all := new(engine.Members).Since(s.roster.Members())
		s.roster.Change(e.Joined, all...)
		s.admitted = true
	case e.Op == wire.EventMembers:
		s.roster.Change(e.Joined, e.Ended...)
	case e.Op == wire.EventTryNow && e.Request != nil:
		s.handler.TryNow(e.Request, e.Waits)
	case e.Op == wire.EventSync:
		s.post(&wire.Call{N: e.N, Op: wire.OpSynced})
	default:
		return fmt.Errorf("%w: event %d", wire.ErrMalformed, e.Op)
	}
	return nil
}

func (s *session) heard(p engine.Position) { raise(&s.newest, p) }

// record sends a call that appends a record, and returns its position.
func (s *session) record(c *wire.Call) (engine.Position, error) {
	r, err := s.ask(context.Background(), c)
	if err != nil {
		return 0, err
	}
	return r.At, nil
}

func (s *session) Number() uint64 { return s.number.Load() }

func (s *session) NewID() engine.ID { return s.ids.Next() }

func (s *session) Origin() engine.Origin { return s.origin }

// Send implements engine.Session.
func (s *session) Send(by engine.Attempt, e *engine.Effects) (engine.Position, error) {
	switch g := e.Progress; {
	case by.ID.IsZero() && e.AsksStartAnswer():
		return s.SendWithin(context.Background(), e)
	case g == nil || !g.Lazy:
		return s.record(&wire.Call{Op: wire.OpSend, By: by, Effects: e})
	case len(g.Results) > 0:
		s.holdNote(by, e)
	default:
		s.post(&wire.Call{Op: wire.OpNote, By: by, Effects: e})
	}
	return 0, nil
}

// Begin implements engine.Session.
func (s *session) Begin(by, under engine.Attempt, writes []engine.Write) (engine.Position, error) {
	return s.record(&wire.Call{Op: wire.OpBegin, By: by, Under: under, Writes: writes})
}

// Finish implements engine.Session.
func (s *session) Finish(by engine.Attempt, e *engine.Effects, o *engine.Outcome) (engine.Position, error) {
	c := finishing(by, e, o)
	return s.record(&c)
}

func finishing(by engine.Attempt, e *engine.Effects, o *engine.Outcome) wire.Call {
	c := wire.Call{Op: wire.OpFinish, By: by, Effects: e, Outcome: o}
	if !e.Began.IsZero() {
		c.Ran = max(1, int64(time.Since(e.Began))) // the server has another clock; 0 would mean that no code has run
	}
	return c
}

// Park implements engine.Session.
func (s *session) Park(by engine.Attempt, f *engine.Failure) (engine.Position, error) {
	return s.record(&wire.Call{Op: wire.OpPark, By: by, Failure: f})
}

// Retry implements engine.Session.
func (s *session) Retry(by engine.Attempt, x engine.Setback) {
	s.post(&wire.Call{
		Op: wire.OpRetry, By: by, Failure: x.Cause, Wait: int64(time.Until(x.Next)),
		Unseen: x.Unseen, KeepsRefusals: x.KeepsRefusals, NamedWait: x.NamedWait, CleansUp: x.CleansUp,
	})
}

// Postpone implements engine.Session.
func (s *session) Postpone(by engine.Attempt) (engine.Position, error) {
	return s.record(&wire.Call{Op: wire.OpPostpone, By: by})
}

// Attach implements engine.Session.
func (s *session) Attach(id engine.ID) error {
	_, err := s.ask(context.Background(), &wire.Call{Op: wire.OpAttach, ID: id})
	return err
}

// Detach implements engine.Session.
func (s *session) Detach(id engine.ID) { s.post(&wire.Call{Op: wire.OpDetach, ID: id}) }

// Read implements engine.Session.
func (s *session) Read(ctx context.Context, r *engine.Request) (*engine.Outcome, engine.Position, error) {
	x, err := s.ask(ctx, &wire.Call{Op: wire.OpRead, Request: r})
	if err != nil {
		return nil, 0, err
	}
	return x.Outcome, x.At, nil
}

// Load implements engine.Session.
func (s *session) Load(ctx context.Context, a engine.Actor) ([]engine.Field, error) {
	r, err := s.ask(ctx, &wire.Call{Op: wire.OpLoad, Actor: a})
	if err != nil {
		return nil, err
	}
	return r.Fields, nil
}

// Lookup implements engine.Session.
func (s *session) Lookup(ctx context.Context, a engine.Actor, k engine.Key) ([]byte, bool, error) {
	r, err := s.ask(ctx, &wire.Call{Op: wire.OpLookup, Actor: a, Key: k})
	if err != nil {
		return nil, false, err
	}
	return r.Value, r.OK, nil
}

// Scan implements engine.Session.
func (s *session) Scan(ctx context.Context, a engine.Actor, field, from string, limit int) ([]engine.Field, error) {
	r, err := s.ask(ctx, &wire.Call{Op: wire.OpScan, Actor: a, Key: engine.Key{Field: field}, From: from, Limit: limit})
	if err != nil {
		return nil, err
	}
	return r.Fields, nil
}

// Reminders implements engine.Session.
func (s *session) Reminders(ctx context.Context, a engine.Actor) ([]engine.Reminder, error) {
	r, err := s.ask(ctx, &wire.Call{Op: wire.OpReminders, Actor: a})
	if err != nil {
		return nil, err
	}
	return r.Reminders, nil
}

// Release implements engine.Session.
func (s *session) Release(as ...engine.Actor) {
	if len(as) > 0 {
		s.post(&wire.Call{Op: wire.OpRelease, Actors: as})
	}
}

// GiveBack implements engine.Session. When it returns, all deliveries of before have
// come.
func (s *session) GiveBack(a engine.Actor, token uint64) {
	_, _ = s.ask(context.Background(), &wire.Call{Op: wire.OpGiveBack, Actor: a, Token: token}) // fails with the session only
}

// Drain implements engine.Session.
func (s *session) Drain() {
	s.drains.Store(true)
	s.sayDrain()
}

// sayDrain tells the present server of a drain. Only its memory has that fact.
func (s *session) sayDrain() {
	if s.drains.Load() && s.Number() != 0 {
		s.queue(&wire.Call{Op: wire.OpDrain})
	}
}

// Members implements engine.Session.
func (s *session) Members() *engine.Members { return s.roster.Members() }

// Ask implements engine.Session.
func (s *session) Ask(ctx context.Context, q *engine.Question) ([]byte, error) {
	r, err := s.ask(ctx, &wire.Call{Op: wire.OpAsk, Question: q})
	if err != nil {
		return nil, err
	}
	return r.Value, nil
}

// Operator implements engine.Session.
func (s *session) Operator() engine.Operator { return operator{s} }

// Fenced implements engine.Session.
func (s *session) Fenced() <-chan struct{} { return s.fenced }
