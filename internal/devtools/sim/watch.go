package sim

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
)

// Watch wraps an engine so that at is called before and after every step that
// can fail, in the goroutine concerned, with no lock held: it may block. When it
// returns an error the worker is dead from there on: the step returns the
// error (a step after which it was returned has been done), and every later one
// of the session returns ErrFenced. The engine does not know of it: declare it
// failed with [Fail], when the failure is to be noticed.
//
// A worker learns that it was fenced when at has returned for a point of kind Fenced;
// until then it continues as a zombie. The trace omits later actions of a worker that is
// dead or knows of its fencing: it ends all at once.
func Watch(inner engine.Engine, at func(Point) error) engine.Engine {
	return &watched{Engine: inner, at: at, trace: trace.Of(inner)}
}

type watched struct {
	engine.Engine
	at     func(Point) error
	trace  trace.Recorder // nil: off
	silent sync.Map       // numbers of the sessions of which nothing is traced any more
}

// Join implements engine.Engine.
func (w *watched) Join(ctx context.Context, c engine.Worker, h engine.Handler) (engine.Session, error) {
	s := &Session{w: w, worker: c.Name, died: make(chan struct{}), fenced: make(chan struct{})}
	s.mu.requests = map[engine.ID]*engine.Request{}
	inner, err := w.Engine.Join(ctx, c, &handler{Handler: h, s: s})
	if err != nil {
		return nil, err
	}
	s.Session = inner
	go s.follow()
	return s, nil
}

// Fail declares the worker of a session failed.
func (w *watched) Fail(s engine.Session) error {
	if own, ok := s.(*Session); ok && own.w == w {
		return own.Fail()
	}
	return Fail(w.Engine, s)
}

// Trace implements trace.Source.
func (w *watched) Trace() trace.Recorder {
	if w.trace == nil {
		return nil
	}
	return survivors{w.trace, w}
}

// survivors records the events of the dispatchers that have not ended.
type survivors struct {
	trace.Recorder
	w *watched
}

func (s survivors) Record(events ...trace.Event) {
	for i := range events {
		if _, silent := s.w.silent.Load(events[i].Session); silent && !events[i].Kind.Record() {
			return
		}
	}
	s.Recorder.Record(events...)
}

// Session is the session of a watched worker.
type Session struct {
	engine.Session
	w      *watched
	worker string
	dead   atomic.Bool
	died   chan struct{} // closed when dead is set
	fenced chan struct{}

	mu struct {
		sync.Mutex
		requests map[engine.ID]*engine.Request // delivered here, their present step
	}
}

// Kill lets the worker die: from now on nothing that it does counts, and the engine does not
// reach it.
func (s *Session) Kill() {
	if !s.dead.Swap(true) {
		s.w.silent.Store(s.Number(), true)
		close(s.died)
	}
}

// Fail declares the worker failed; see [Fail].
func (s *Session) Fail() error { return Fail(s.w.Engine, s.Session) }

// Request returns the request of an attempt that runs here, or nil.
func (s *Session) Request(by engine.Attempt) *engine.Request {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r := s.mu.requests[by.ID]; r != nil && r.Step == by.Step {
		return r
	}
	return nil
}

// follow tells the worker that it was fenced. It ends with the session.
func (s *Session) follow() {
	select {
	case <-s.Session.Fenced():
	case <-s.died:
	}
	_ = s.w.at(s.point(Fenced)) // dead or not, it is told
	s.w.silent.Store(s.Number(), true)
	close(s.fenced)
}

// Fenced implements engine.Session.
func (s *Session) Fenced() <-chan struct{} { return s.fenced }

func (s *Session) point(k Kind) Point {
	return Point{Kind: k, Worker: s.worker, Session: s.Number()}
}

// by is a point of an attempt.
func (s *Session) by(k Kind, by engine.Attempt) Point {
	p := s.point(k)
	p.Attempt = by
	if r := s.Request(by); r != nil {
		p.Actor, p.Method = r.Actor, r.Method
	}
	return p
}

// alive returns an error if the worker is dead, for the goroutine that would continue.
func (s *Session) alive() error {
	if !s.dead.Load() {
		return nil
	}
	_ = s.w.at(s.point(Gone))
	return s.refusal()
}

func (s *Session) refusal() error {
	return &engine.Error{Code: engine.ErrFenced, Err: fmt.Errorf("worker %q is dead", s.worker)}
}

// pass is at a point: on an error the worker is dead.
func (s *Session) pass(p Point) error {
	if err := s.alive(); err != nil {
		return err
	}
	err := s.w.at(p)
	if err != nil {
		s.Kill()
		return err
	}
	return s.alive() // it may have died meanwhile
}

// step does one step between its two points.
func (s *Session) step(p Point, do func() (engine.Position, error)) (engine.Position, error) {
	if err := s.pass(p); err != nil {
		return 0, err
	}
	at, err := do()
	p.After, p.At = true, at
	if died := s.pass(p); died != nil {
		return 0, died
	}
	return at, err
}

// Starting implements dispatch.Gate.
func (s *Session) Starting(by engine.Attempt, r *engine.Request) error {
	p := s.by(Start, by)
	p.Actor, p.Method, p.Request = r.Actor, r.Method, r
	return s.pass(p)
}

// Send implements engine.Session.
func (s *Session) Send(by engine.Attempt, e *engine.Effects) (engine.Position, error) {
	p := s.by(Send, by)
	if len(e.Requests) > 0 {
		p.Request = e.Requests[0]
		if by.ID.IsZero() {
			p.Actor, p.Method = p.Request.Actor, p.Request.Method
		}
	}
	return s.step(p, func() (engine.Position, error) { return s.Session.Send(by, e) })
}

// Begin implements engine.Session.
func (s *Session) Begin(by, under engine.Attempt, writes []engine.Write) (engine.Position, error) {
	return s.step(s.by(Begin, by), func() (engine.Position, error) { return s.Session.Begin(by, under, writes) })
}

// Finish implements engine.Session.
func (s *Session) Finish(by engine.Attempt, e *engine.Effects, o *engine.Outcome) (engine.Position, error) {
	p := s.by(Finish, by)
	p.Outcome = o
	if len(e.Requests) > 0 {
		p.Request = e.Requests[0]
	}
	return s.step(p, func() (engine.Position, error) {
		r := s.Request(by)
		at, err := s.Session.Finish(by, e, o)
		s.forget(r, err)
		return at, err
	})
}

// Park implements engine.Session.
func (s *Session) Park(by engine.Attempt, f *engine.Failure) (engine.Position, error) {
	return s.step(s.by(Park, by), func() (engine.Position, error) {
		r := s.Request(by)
		at, err := s.Session.Park(by, f)
		s.forget(r, err)
		return at, err
	})
}

// Postpone implements engine.Session.
func (s *Session) Postpone(by engine.Attempt) (engine.Position, error) {
	return s.step(s.by(Postpone, by), func() (engine.Position, error) { return s.Session.Postpone(by) })
}

// forget forgets the request, which may be nil, of a step that has ended, unless the worker tries its record again, as on a full disk.
// The next run with that id may have been delivered meanwhile.
func (s *Session) forget(r *engine.Request, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r != nil && s.mu.requests[r.ID] == r && engine.CodeOf(err) != engine.ErrUnavailable {
		delete(s.mu.requests, r.ID)
	}
}

// Committed implements engine.Session. It always returns false, since a background flush
// may commit a record at any moment. The caller then calls Wait, which is a deterministic
// point.
func (s *Session) Committed(engine.Position) bool { return false }

// Wait implements engine.Session.
func (s *Session) Wait(ctx context.Context, at engine.Position) error {
	p := s.point(Commit)
	p.At = at
	p.whose(ctx)
	_, err := s.step(p, func() (engine.Position, error) { return at, s.Session.Wait(ctx, at) })
	return err
}

// Attach implements engine.Session.
func (s *Session) Attach(id engine.ID) error {
	if err := s.alive(); err != nil {
		return err
	}
	return s.Session.Attach(id)
}

// Read implements engine.Session.
func (s *Session) Read(ctx context.Context, r *engine.Request) (*engine.Outcome, engine.Position, error) {
	if err := s.alive(); err != nil {
		return nil, 0, err
	}
	return s.Session.Read(ctx, r)
}

// Load implements engine.Session.
func (s *Session) Load(ctx context.Context, a engine.Actor) ([]engine.Field, error) {
	if err := s.alive(); err != nil {
		return nil, err
	}
	return s.Session.Load(ctx, a)
}

// Lookup implements engine.Session.
func (s *Session) Lookup(ctx context.Context, a engine.Actor, k engine.Key) ([]byte, bool, error) {
	if err := s.alive(); err != nil {
		return nil, false, err
	}
	return s.Session.Lookup(ctx, a, k)
}

// Scan implements engine.Session.
func (s *Session) Scan(ctx context.Context, a engine.Actor, field, from string, limit int) ([]engine.Field, error) {
	if err := s.alive(); err != nil {
		return nil, err
	}
	return s.Session.Scan(ctx, a, field, from, limit)
}

// Reminders implements engine.Session.
func (s *Session) Reminders(ctx context.Context, a engine.Actor) ([]engine.Reminder, error) {
	if err := s.alive(); err != nil {
		return nil, err
	}
	return s.Session.Reminders(ctx, a)
}

// Leave implements engine.Session. One that is dead does not leave: it is
// declared failed.
func (s *Session) Leave(ctx context.Context) error {
	if s.dead.Load() {
		return s.refusal()
	}
	return s.Session.Leave(ctx)
}

// GiveBack implements engine.Session. A dead worker gives nothing back, since the engine lacks its last records.
func (s *Session) GiveBack(a engine.Actor, token uint64) {
	if !s.dead.Load() {
		s.Session.GiveBack(a, token)
	}
}

// Retry implements engine.Session. The engine must not hear of a dead worker's retry, since it lacks the records before it.
func (s *Session) Retry(by engine.Attempt, setback engine.Setback) {
	if !s.dead.Load() {
		s.Session.Retry(by, setback)
	}
}
