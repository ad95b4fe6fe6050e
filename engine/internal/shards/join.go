package shards

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// link is the session with one shard, as package remote makes it.
type link interface {
	engine.Session
	engine.Poster
	Starting(by engine.Attempt, r *engine.Request) error
	SendWithin(ctx context.Context, e *engine.Effects) (engine.Position, error)
	AttachWithin(ctx context.Context, id engine.ID) error
	Rejoin() time.Duration
	Die(ctx context.Context) error
}

// Join makes a component a member of each shard. The engines are clients of package remote, in the order of the shards.
func Join(ctx context.Context, engines []engine.Engine, c engine.Component, h engine.Handler) (engine.Session, error) {
	s := &session{links: make([]link, len(engines)), all: make([]engine.Session, len(engines)), fenced: make(chan struct{})}
	join := func(shard int) error {
		joined, err := engines[shard].Join(ctx, c, handlerOf(h, shard, len(engines)))
		if err != nil {
			return fmt.Errorf("shard %d: %w", shard, err)
		}
		s.all[shard], s.links[shard] = joined, joined.(link)
		return nil
	}
	err := join(0) // first, so that all shards see two releases join in the same order
	if err == nil {
		err = errors.Join(each(len(engines)-1, func(i int) error { return join(i + 1) })...)
	}
	if err != nil { // nothing has begun
		return nil, errors.Join(err, s.leaveAll(ctx))
	}
	s.operator = newOperator(s.all)
	for _, l := range s.links {
		go func() {
			<-l.Fenced()
			s.end(l)
		}()
	}
	return s, nil
}

// each calls do for the numbers below n, all at once, and returns the errors.
func each(n int, do func(int) error) []error {
	errs := make([]error, n)
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { errs[i] = do(i) })
	}
	all.Wait()
	return errs
}

// end ends all sessions, since the first one has ended. While the component leaves, each session ends by itself.
func (s *session) end(first link) {
	s.ending.Do(func() {
		s.first = first
		if !s.leaving.Load() {
			_ = s.Die(context.Background()) // it cannot fail
		}
		close(s.fenced)
	})
}

// Fenced implements engine.Session.
func (s *session) Fenced() <-chan struct{} { return s.fenced }

// Rejoin implements dispatch.Rejoiner.
func (s *session) Rejoin() time.Duration {
	select {
	case <-s.fenced:
		return s.first.Rejoin()
	default:
		return 0
	}
}

// Die implements dispatch.Mortal.
func (s *session) Die(ctx context.Context) error {
	return errors.Join(each(len(s.links), func(i int) error { return s.links[i].Die(ctx) })...)
}

// Leave implements engine.Session.
func (s *session) Leave(ctx context.Context) error {
	s.leaving.Store(true)
	return s.leaveAll(ctx)
}

func (s *session) leaveAll(ctx context.Context) error {
	return errors.Join(each(len(s.links), func(i int) error {
		if s.links[i] == nil {
			return nil
		}
		return s.links[i].Leave(ctx)
	})...)
}

// lister is a handler that can list the actors of one shard.
type lister interface {
	engine.Handler
	ListShard(here func(engine.Actor) bool, take func([]engine.ListedActor, []engine.ListedWait))
}

// handler is the handler of a component for one shard, whose next keeper needs only the actors of that shard.
type handler struct {
	lister
	shard, count int
}

func handlerOf(h engine.Handler, shard, count int) engine.Handler {
	if l, ok := h.(lister); ok {
		return handler{l, shard, count}
	}
	return struct{ engine.Handler }{h} // its sessions end with their keepers
}

// List implements engine.Lister.
func (h handler) List(take func([]engine.ListedActor, []engine.ListedWait)) {
	h.ListShard(func(a engine.Actor) bool { return a.Shard(h.count) == h.shard }, take)
}
