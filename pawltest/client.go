package pawltest

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
)

// client makes the scenario's calls, as a client outside the process. It outlives
// the process: when that has started again, the client attaches to its pending
// calls by their ids, like a client that reconnects. It implements the engine of
// its own app, and its session.
type client struct {
	w      *World
	app    *pawl.App
	ctx    context.Context
	cancel context.CancelFunc

	handler engine.Handler
	first   engine.Session // of the first life: provides the client's number and ids
	fenced  chan struct{}
	fences  sync.Once

	mu struct {
		sync.Mutex
		inner    engine.Session                // of the current life
		calls    map[engine.ID]*engine.Request // calls without an answer, by id
		requests map[engine.ID]engine.Effects  // offers without their reply, by the id of that reply
	}
}

// open opens the client's app.
func (c *client) open() (err error) {
	c.fenced = make(chan struct{})
	c.mu.calls = map[engine.ID]*engine.Request{}
	c.mu.requests = map[engine.ID]engine.Effects{}
	cfg := c.w.cfg.app
	cfg.Component = "client"
	if c.app, err = pawl.Open(background, "pawltest:"+c.w.id+"/client", cfg); err != nil {
		return err
	}
	c.ctx, c.cancel = context.WithCancel(background)
	c.ctx = c.app.Context(c.ctx)
	return c.app.Start(background)
}

func (c *client) context() context.Context { return c.ctx }

// close closes the client's app at the end of the world.
func (c *client) close() {
	c.cancel()
	_ = c.app.Close()
}

// Join implements engine.Engine. It is called once, by the app.
func (c *client) Join(_ context.Context, _ engine.Worker, h engine.Handler) (engine.Session, error) {
	c.handler = h
	s, err := c.enter()
	if err != nil {
		return nil, err
	}
	c.mu.inner, c.first = s, s
	return c, nil
}

// enter joins the engine of the current life.
func (c *client) enter() (engine.Session, error) {
	return c.w.eng.Join(background, engine.Worker{Name: "client"}, clientHearer{c.handler, c.w})
}

// join joins the engine of the next life, while nothing runs, and attaches to all
// calls without an answer.
func (c *client) join() {
	s, err := c.enter()
	if err != nil {
		c.w.giveUp("the client cannot join again: %v", err)
		return
	}
	c.mu.Lock()
	c.mu.inner = s
	calls, requests := maps.Clone(c.mu.calls), maps.Clone(c.mu.requests)
	c.mu.Unlock()
	for _, id := range slices.SortedFunc(maps.Keys(requests), engine.ID.Compare) {
		if _, err := s.Send(engine.Attempt{}, new(requests[id])); err != nil {
			c.w.giveUp("the client cannot repeat its request to %v: %v", requests[id].Offers[0].Actor, err)
		}
	}
	for _, id := range slices.SortedFunc(maps.Keys(calls), engine.ID.Compare) {
		err := s.Attach(id)
		if errors.Is(err, engine.ErrNotFound) {
			_, err = s.Send(engine.Attempt{}, &engine.Effects{Requests: []*engine.Request{calls[id]}})
		}
		if err != nil {
			c.w.giveUp("the client cannot attach to its call to %v again: %v", calls[id].Actor, err)
		}
	}
}

// now returns the session of the current life.
func (c *client) now() engine.Session {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.mu.inner
}

// waits reports whether the client waits for an answer.
func (c *client) waits() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.mu.calls) > 0
}

func (c *client) operator() engine.Operator { return c.now().Operator() }

// respond delivers an answer to the client's app.
func (c *client) respond(r engine.Response) {
	c.mu.Lock()
	req := c.mu.calls[r.ID]
	delete(c.mu.calls, r.ID)
	delete(c.mu.requests, r.ID)
	c.mu.Unlock()
	if req != nil {
		c.w.note(event{kind: answered, by: &attempt{Request: req}, outcome: r.Outcome})
	}
	c.handler.Respond(r)
}

// clientHearer is the client's engine.Handler. The client hosts no actors.
type clientHearer struct {
	engine.Handler
	w *World
}

// Respond implements engine.Handler.
func (h clientHearer) Respond(r engine.Response) { h.w.post(&answer{resp: r}) }

// Send implements engine.Session.
func (c *client) Send(by engine.Attempt, e *engine.Effects) (engine.Position, error) {
	c.mu.Lock()
	for _, r := range e.Requests {
		if r.Kind == engine.KindCall {
			c.mu.calls[r.ID] = r
		}
	}
	if id, ok := c.replyTo(e); ok {
		c.mu.requests[id] = *e
	}
	s := c.mu.inner
	c.mu.Unlock()
	c.w.noteEffects(nil, e)
	c.w.noteFutures(e)
	at, err := s.Send(by, e)
	if err != nil {
		c.forget(e)
	}
	return at, err
}

// replyTo returns the id of the reply for which the sender of some effects waits, if it does.
func (c *client) replyTo(e *engine.Effects) (engine.ID, bool) {
	if len(e.Offers) == 0 || !e.Offers[0].Kind.AwaitsReply() {
		return engine.ID{}, false
	}
	return c.Origin().ReplyID(&e.Offers[0]), true
}

func (c *client) forget(e *engine.Effects) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if id, ok := c.replyTo(e); ok {
		delete(c.mu.requests, id)
	}
	for _, r := range e.Requests {
		delete(c.mu.calls, r.ID)
	}
}

// Attach implements engine.Session.
func (c *client) Attach(id engine.ID) error {
	s := c.now()
	info, err := s.Operator().Invocation(c.ctx, id)
	if err != nil {
		return err
	}
	c.mu.Lock()
	c.mu.calls[id] = info.Request
	c.mu.Unlock()
	return s.Attach(id)
}

// Detach implements engine.Session.
func (c *client) Detach(id engine.ID) {
	c.mu.Lock()
	delete(c.mu.calls, id)
	s := c.mu.inner
	c.mu.Unlock()
	s.Detach(id)
}

// Read implements engine.Session. It repeats a read-only call whose process dies.
func (c *client) Read(ctx context.Context, r *engine.Request) (*engine.Outcome, engine.Position, error) {
	for {
		up := c.w.up
		o, at, err := c.now().Read(ctx, r)
		again := errors.Is(err, engine.ErrUnavailable) || errors.Is(err, engine.ErrFenced) || errors.Is(err, engine.ErrNoHost) && up != c.w.up
		if !again {
			return o, at, err
		}
		select {
		case <-c.w.up:
		case <-ctx.Done():
			return nil, 0, context.Cause(ctx)
		}
	}
}

// Number implements engine.Session.
func (c *client) Number() uint64 { return c.first.Number() }

// NewID implements engine.Session.
func (c *client) NewID() engine.ID { return c.first.NewID() }

// Origin implements engine.Session.
func (c *client) Origin() engine.Origin { return c.first.Origin() }

// Begin implements engine.Session: a client runs no methods.
func (c *client) Begin(engine.Attempt, engine.Attempt, []engine.Write) (engine.Position, error) {
	return 0, engine.ErrFenced
}

// Finish implements engine.Session.
func (c *client) Finish(engine.Attempt, *engine.Effects, *engine.Outcome) (engine.Position, error) {
	return 0, engine.ErrFenced
}

// Park implements engine.Session.
func (c *client) Park(engine.Attempt, *engine.Failure) (engine.Position, error) {
	return 0, engine.ErrFenced
}

// Retry implements engine.Session.
func (c *client) Retry(engine.Attempt, engine.Setback) {}

// Postpone implements engine.Session.
func (c *client) Postpone(engine.Attempt) (engine.Position, error) { return 0, engine.ErrFenced }

// Committed implements engine.Session.
func (c *client) Committed(p engine.Position) bool { return c.now().Committed(p) }

// Wait implements engine.Session.
func (c *client) Wait(ctx context.Context, p engine.Position) error { return c.now().Wait(ctx, p) }

// Last implements engine.Session.
func (c *client) Last() engine.Position { return c.now().Last() }

// Load implements engine.Session.
func (c *client) Load(ctx context.Context, a engine.Actor) ([]engine.Field, error) {
	return c.now().Load(ctx, a)
}

// Lookup implements engine.Session.
func (c *client) Lookup(ctx context.Context, a engine.Actor, k engine.Key) ([]byte, bool, error) {
	return c.now().Lookup(ctx, a, k)
}

// Scan implements engine.Session.
func (c *client) Scan(ctx context.Context, a engine.Actor, field, from string, limit int) ([]engine.Field, error) {
	return c.now().Scan(ctx, a, field, from, limit)
}

// Reminders implements engine.Session.
func (c *client) Reminders(ctx context.Context, a engine.Actor) ([]engine.Reminder, error) {
	return c.now().Reminders(ctx, a)
}

// Release implements engine.Session.
func (c *client) Release(...engine.Actor) {}

// Drain implements engine.Session.
func (c *client) Drain() {}

// GiveBack implements engine.Session.
func (c *client) GiveBack(engine.Actor, uint64) {}

// Acquire implements engine.Session. The client runs no methods.
func (c *client) Acquire(*engine.Permit, func(engine.Grant)) engine.Grant { return engine.GrantLater }

// Free implements engine.Session.
func (c *client) Free(*engine.Permit) {}

// Preview implements engine.Session. The client runs no actions.
func (c *client) Preview(*engine.Preview) {}

// Changes implements engine.Session. After a crash its reader asks again.
func (c *client) Changes(ctx context.Context, seen *engine.Seen) (*engine.Present, error) {
	return c.now().Changes(ctx, seen)
}

// Ask implements engine.Session.
func (c *client) Ask(ctx context.Context, q *engine.Question) ([]byte, error) {
	return c.now().Ask(ctx, q)
}

// Members implements engine.Session.
func (c *client) Members() *engine.Members { return c.now().Members() }

// Operator implements engine.Session.
func (c *client) Operator() engine.Operator { return c.operator() }

// Fenced implements engine.Session.
func (c *client) Fenced() <-chan struct{} { return c.fenced }

// Leave implements engine.Session.
func (c *client) Leave(ctx context.Context) error {
	c.fences.Do(func() { close(c.fenced) })
	return c.now().Leave(ctx)
}

// Close implements engine.Engine.
func (c *client) Close() error { return nil }

// PutChunk implements large.Place.
func (c *client) PutChunk(ctx context.Context, id large.ID, frame []byte) error {
	return c.now().PutChunk(ctx, id, frame)
}

// Chunk implements large.Place.
func (c *client) Chunk(ctx context.Context, id large.ID) ([]byte, error) {
	return c.now().Chunk(ctx, id)
}

// KeepChunks implements large.Place.
func (c *client) KeepChunks(ctx context.Context, ids []large.ID) error {
	return c.now().KeepChunks(ctx, ids)
}
