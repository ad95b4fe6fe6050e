package local

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// Read implements engine.Session. A read-only method may run any number of times: if its
// component ends meanwhile, another one runs it.
func (s *session) Read(ctx context.Context, r *engine.Request) (*engine.Outcome, engine.Position, error) {
	for {
		m, err := s.awaitReader(ctx, r)
		if err != nil {
			return nil, 0, err
		}
		o, err := m.handler.Read(ctx, r)
		if err == nil {
			return o, s.Last(), nil
		}
		select {
		case <-m.fenced:
		default:
			return nil, 0, err
		}
	}
}

// Ask implements engine.Session.
func (s *session) Ask(ctx context.Context, q *engine.Question) ([]byte, error) {
	m, err := s.named(q.Component)
	if err != nil {
		return nil, err
	}
	return m.handler.Ask(ctx, q)
}

// named finds a living component.
func (s *session) named(component string) (*member, error) {
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	if err := s.alive(); err != nil {
		return nil, err
	}
	for _, m := range s.e.mu.members {
		if m.Name == component {
			return m, nil
		}
	}
	return nil, &engine.Error{Code: engine.ErrNotFound, Err: fmt.Errorf("there is no component %s", component)}
}

// awaitReader is like reader, but waits while no component hosts the type.
func (s *session) awaitReader(ctx context.Context, r *engine.Request) (*member, error) {
	m, joined, err := s.reader(r)
	if m != nil || err != nil {
		return m, err
	}
	late := time.NewTimer(s.e.set.MissingTimeout)
	defer late.Stop()
	for m == nil && err == nil {
		select {
		case <-joined:
		case <-s.m.fenced:
		case <-s.e.quit:
			return nil, unavailable(errClosed)
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-late.C:
			return nil, &engine.Error{
				Code: engine.ErrNoHost, Actor: r.Actor.String(), Method: r.Method,
				Err: fmt.Errorf("no component has hosted %q for %v", r.Actor.Type, s.e.set.MissingTimeout),
			}
		}
		m, joined, err = s.reader(r)
	}
	return m, err
}

// reader finds a component that has r's method as a read-only one: that of the actor,
// if it has. If nobody hosts the type it gives a channel that is closed when another
// component has joined.
func (s *session) reader(r *engine.Request) (best *member, joined <-chan struct{}, err error) {
	s.e.mu.Lock()
	defer s.e.mu.Unlock()
	if err := s.alive(); err != nil {
		return nil, nil, err
	}
	f := s.e.mu.f
	a, hosts := f.actors.Get(r.Actor), f.placement.hosts[r.Actor.Type]
	oldest := oldestFor(r.Actor, hosts, r.Method, hosting.reads)
	for _, o := range hosts {
		if o.reads(r.Method) && (!o.m.build.before(oldest) || a != nil && a.component == o.m) && (best == nil || a != nil && a.component == o.m) {
			best = o.m
		}
	}
	switch {
	case best != nil:
		return best, nil, nil
	case len(hosts) > 0:
		return nil, nil, &engine.Error{Code: engine.ErrNoMethod, Actor: r.Actor.String(), Method: r.Method, Err: errors.New("no component has such a read-only method")}
	}
	if s.e.mu.joined == nil {
		s.e.mu.joined = make(chan struct{})
	}
	return nil, s.e.mu.joined, nil
}
