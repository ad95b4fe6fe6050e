package shards

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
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

// Log is one shard, as a client of package remote offers it.
type Log interface {
	// JoinLater returns a session whose calls wait until it has joined, and a channel that gets the result of the join.
	JoinLater(engine.Worker, engine.Handler) (engine.Session, <-chan error)
}

// Join makes a worker a member of each shard. Away reports whether a shard has no working leader while another shard has one. Join
// does not wait for such a shard, which the worker joins when it is back.
func Join(ctx context.Context, logs []Log, away func(shard int) bool, c engine.Worker, h engine.Handler) (engine.Session, error) {
	n := len(logs)
	s := &session{links: make([]link, n), all: make([]engine.Session, n), outages: outages{away, n}, fenced: make(chan struct{})}
	results := make(chan joinResult, n)
	j := &joining{session: s, results: results, waits: map[int]bool{}}
	begin := func(shard int) {
		l, joined := logs[shard].JoinLater(c, handlerOf(h, shard, n))
		s.all[shard], s.links[shard], j.waits[shard] = l, l.(link), true
		go func() { results <- joinResult{shard, <-joined} }()
	}
	begin(0) // first, so that all shards see two releases join in the same order
	err := j.await(ctx, 0)
	if err == nil {
		for shard := 1; shard < n; shard++ {
			begin(shard)
		}
		err = j.await(ctx, n-1)
	}
	if err != nil { // nothing has begun
		return nil, errors.Join(err, s.leaveAll(ctx))
	}
	for j.waits[s.lead] {
		s.lead++
	}
	s.operator = operator{sessions: s.all, lead: s.lead, outages: s.outages}
	for _, l := range s.links {
		go func() {
			<-l.Fenced()
			s.end(l)
		}()
	}
	return s, nil
}

// joining is the state of Join.
type joining struct {
	*session
	results <-chan joinResult
	waits   map[int]bool // the shards whose joins continue
}

type joinResult struct {
	shard int
	err   error
}

// await returns when the joins have ended, but for those that an outage explains. Once the last shard has begun, at least one has to end.
func (j *joining) await(ctx context.Context, newest int) error {
	tick := time.NewTicker(awayEvery)
	defer tick.Stop()
	for began := time.Now(); ; {
		over := newest == 0 || len(j.waits) < len(j.links)
		for shard := range j.waits {
			over = over && j.explain(shard, began)
		}
		if over {
			return nil
		}
		select {
		case r := <-j.results:
			if delete(j.waits, r.shard); r.err != nil {
				return fmt.Errorf("shard %d: %w", r.shard, r.err)
			}
		case <-tick.C:
		case <-ctx.Done():
			return j.giveUp(ctx)
		}
	}
}

// giveUp ends the joins that continue, and returns why they have waited.
func (j *joining) giveUp(ctx context.Context) error {
	for shard := range j.waits {
		_ = j.links[shard].Die(ctx) // it cannot fail
	}
	errs := make([]error, len(j.links))
	for range j.waits {
		if r := <-j.results; r.err != nil {
			errs[r.shard] = fmt.Errorf("shard %d: %w", r.shard, r.err)
		}
	}
	return &engine.Error{Code: engine.ErrUnavailable, Err: errors.Join(append(errs, context.Cause(ctx))...)}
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

// end ends all sessions, since the first one has ended. While the worker leaves, each session ends by itself.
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

// handler is the handler of a worker for one shard, whose next leader needs only the actors of that shard.
type handler struct {
	lister
	shard, count int
}

func handlerOf(h engine.Handler, shard, count int) engine.Handler {
	if l, ok := h.(lister); ok {
		return handler{l, shard, count}
	}
	return struct{ engine.Handler }{h} // its sessions end with their leaders
}

// List implements engine.Lister.
func (h handler) List(take func([]engine.ListedActor, []engine.ListedWait)) {
	h.ListShard(func(a engine.Actor) bool { return a.Shard(h.count) == h.shard }, take)
}
