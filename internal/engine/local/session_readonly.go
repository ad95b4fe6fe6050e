package local

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/views"
)

// Read implements engine.Session. A read-only method may run any number of times: if its
// worker ends meanwhile, another one runs it.
func (s *session) Read(ctx context.Context, r *engine.Request) (*engine.Outcome, engine.Position, error) {
	for {
		m, err := s.awaitReader(ctx, r)
		if err != nil {
			return nil, 0, err
		}
		o, err := m.Handler.Read(ctx, r)
		if err == nil && o.Failure.IsFor(engine.ReasonUnreadable) {
			o = s.readElsewhere(ctx, r, m, o.Failure)
		}
		if err == nil {
			return o, s.Last(), nil
		}
		select {
		case <-m.Fenced:
		default:
			return nil, 0, err
		}
	}
}

// readElsewhere gives a read that one worker has refused to each other release. If none can read the values, the outcome is that refusal,
// without the reason that would hold a calling method.
func (s *session) readElsewhere(ctx context.Context, r *engine.Request, refuser *flow.Member, refusal *engine.Failure) *engine.Outcome {
	var others []*flow.Member
	s.e.mu.hold(func() { others = s.e.mu.flow.OtherReaders(r, refuser) })
	for _, m := range others {
		if o, err := m.Handler.Read(ctx, r); err == nil && !o.Failure.IsFor(engine.ReasonUnreadable) {
			return o
		}
	}
	return &engine.Outcome{Failure: refusal.For(0)}
}

// Ask implements engine.Session.
func (s *session) Ask(ctx context.Context, q *engine.Question) ([]byte, error) {
	m, err := s.named(q.Worker)
	if err != nil {
		return nil, err
	}
	return query(s.e, "Ask", func() ([]byte, error) { return m.Handler.Ask(ctx, q) })
}

// named finds a living worker.
func (s *session) named(worker string) (*flow.Member, error) {
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	if err := s.alive(); err != nil {
		return nil, err
	}
	for _, m := range s.e.mu.members {
		if m.Name == worker {
			return m, nil
		}
	}
	return nil, &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf("there is no worker %s", worker)}
}

// awaitReader is like reader, but waits while no worker hosts the type.
func (s *session) awaitReader(ctx context.Context, r *engine.Request) (*flow.Member, error) {
	m, joined, err := s.reader(r)
	if m != nil || err != nil {
		return m, err
	}
	late := time.NewTimer(s.e.set.MissingTimeout)
	defer late.Stop()
	for m == nil && err == nil {
		select {
		case <-joined:
		case <-s.m.Fenced:
		case <-s.e.quit:
			return nil, unavailable(errClosed)
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-late.C:
			return nil, &engine.Error{
				Code: engine.ErrNoHost, Actor: r.Actor.String(), Method: r.Method,
				Err: fmt.Errorf("no worker has hosted %q for %v%s", r.Actor.Type, s.e.set.MissingTimeout, s.e.set.inDirectory()+adviceOnHost),
			}
		}
		m, joined, err = s.reader(r)
	}
	return m, err
}

// reader finds a worker that has r's method as a read-only one: that of the actor,
// if it has. If nobody hosts the type it gives a channel that is closed when another
// worker has joined.
func (s *session) reader(r *engine.Request) (best *flow.Member, joined <-chan struct{}, err error) {
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	if err := s.alive(); err != nil {
		return nil, nil, err
	}
	f := s.e.mu.flow
	a, hosts := f.Actors.Get(r.Actor), f.Releases.Unbarred(f.Placement.Hosts[r.Actor.Type])
	hosts = f.Releases.Preferred(hosts, r.Method, flow.Hosting.MayRead)
	oldest := flow.OldestFor(r.Actor, hosts, r.Method, flow.Hosting.MayRead)
	for _, o := range hosts {
		if o.MayRead(r.Method) && (!o.Member.Build.Before(oldest) || a != nil && a.Worker == o.Member) && (best == nil || a != nil && a.Worker == o.Member) {
			best = o.Member
		}
	}
	switch {
	case best != nil:
		return best, nil, nil
	case len(hosts) > 0:
		return nil, nil, &engine.Error{Code: engine.ErrNoMethod, Actor: r.Actor.String(), Method: r.Method, Err: errors.New("no worker has such a read-only method")}
	}
	if s.e.mu.joined == nil {
		s.e.mu.joined = make(chan struct{})
	}
	return nil, s.e.mu.joined, nil
}

// Load implements engine.Session.
func (s *session) Load(_ context.Context, a engine.Actor) ([]engine.Field, error) {
	fields, err := query(s.e, "Load", func() ([]engine.Field, error) { return s.e.load(a) })
	if err != nil {
		return nil, err
	}
	return s.withForeign(a, fields), nil
}

// Lookup implements engine.Session.
func (s *session) Lookup(_ context.Context, a engine.Actor, k engine.Key) (value []byte, exists bool, err error) {
	value, err = query(s.e, "Lookup", func() (value []byte, err error) {
		value, exists, err = s.e.lookup(a, k)
		return value, err
	})
	return value, exists, err
}

// Scan implements engine.Session.
func (s *session) Scan(_ context.Context, a engine.Actor, field, from string, limit int) ([]engine.Field, error) {
	return query(s.e, "Scan", func() ([]engine.Field, error) { return s.e.scan(a, field, from, limit) })
}

// Reminders implements engine.Session.
func (s *session) Reminders(_ context.Context, a engine.Actor) ([]engine.Reminder, error) {
	return query(s.e, "Reminders", func() ([]engine.Reminder, error) { return s.reminders(a) })
}

func (s *session) reminders(a engine.Actor) ([]engine.Reminder, error) {
	paged := s.e.pager.pin(a, 1)
	defer s.e.pager.pin(a, -1)
	var stored []engine.Reminder // are read first, since they may be loaded meanwhile
	if paged {
		for it, err := range s.e.storedReminders(a) {
			if err != nil {
				return nil, err
			}
			stored = append(stored, it.Reminder.Reminder)
		}
	}
	list := append(s.e.remindersOf(a), stored...)
	slices.SortStableFunc(list, func(x, y engine.Reminder) int { return cmp.Compare(x.Name, y.Name) })
	return slices.CompactFunc(list, func(x, y engine.Reminder) bool { return x.Name == y.Name }), nil
}

func (e *Engine) remindersOf(a engine.Actor) []engine.Reminder {
	e.mu.Lock()
	defer e.mu.endRead()
	list := []engine.Reminder{}
	for _, r := range e.mu.flow.Reminders.ByActor[a] {
		list = append(list, r.Reminder)
		e.shareMutex()
	}
	return list
}

// Preview implements engine.Session.
func (s *session) Preview(p *engine.Preview) { s.e.board.Show(s.m.Fenced, p) }

// Changes implements engine.Session.
func (s *session) Changes(ctx context.Context, seen *engine.Seen) (*engine.Present, error) {
	return query(s.e, "Changes", func() (*engine.Present, error) {
		c, err := s.e.board.Wait(ctx, s.m.Fenced, seen)
		if err == nil && seen.Log == engine.RunLog && c.Writes != seen.Writes {
			c.Run, err = s.e.runState(seen.Actor)
		}
		return c, err
	})
}

// Attach implements engine.Session.
func (s *session) Attach(id engine.ID) error {
	_, err := query(s.e, "Attach", func() (any, error) { return nil, s.attach(id) })
	return err
}

func (s *session) attach(id engine.ID) error {
	if done, err := s.attachPending(id); done || err != nil {
		return err
	}
	l, err := s.e.outcomeOf(id)
	if err != nil {
		return err
	}
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	if l == nil || l.At == 0 {
		return views.NotFound(id)
	}
	s.m.Respond(engine.Response{ID: id, Outcome: l.Outcome, At: l.At, StartToken: l.StartToken, Residue: l.Residue(), When: l.Ended})
	return nil
}

// attachPending attaches to an invocation that is in the flow.
func (s *session) attachPending(id engine.ID) (done bool, err error) {
	s.e.mu.Lock()
	defer s.e.mu.endRead()
	if err := s.alive(); err != nil {
		return false, err
	}
	p, err := s.e.find(id)
	defer s.e.mu.breakOnPanic()
	switch {
	case p == nil:
		return false, err
	case p.Status == flow.Parked && !p.HoldsActor():
		parked := &engine.Outcome{Failure: engine.Parked(p.Request, p.End.Outcome.Failure)}
		s.m.Respond(engine.Response{ID: id, Outcome: parked, At: p.At, StartToken: p.Request.StartToken})
	case p.Status == flow.Failed:
		s.m.Respond(engine.Response{ID: id, Outcome: p.End.Outcome, At: s.e.mu.flow.RecordOf(p), StartToken: p.Request.StartToken})
	default:
		s.e.mu.flow.Watch(p, s.m)
	}
	return true, nil
}

// Detach implements engine.Session. That an invocation waits for one that is not nested in
// it ends only where that invocation runs: others have but watched.
func (s *session) Detach(id engine.ID) {
	defer s.e.endOnPanic("the end of a wait", nil)
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	p := s.e.mu.flow.Requests[id]
	if p == nil || s.m.Gone {
		s.e.mu.flow.Unwatch(id, s.m)
		if !s.m.Gone {
			delete(s.e.mu.flow.Awaited, id)
		}
		return
	}
	p.Unwait(s.m)
	if by := p.Parent; by != nil && !p.Nested() && by.Worker == s.m {
		p.Disown()
	}
}
