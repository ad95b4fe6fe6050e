package leader

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"net"
	"slices"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/engine/shards"
)

// Shards is this process's part in an application with several logs. It implements engine.Engine.
type Shards struct {
	*siblings
	clients []*remote.Client // for the sessions with each shard
}

// siblings are the engines of one process, one for each shard.
type siblings struct {
	opened  []chan struct{} // each is closed when its engine is set
	process *process
	stop    context.CancelCauseFunc // ends the openings
	opening sync.WaitGroup

	mu      sync.Mutex
	places  []place
	changed chan struct{} // closed and replaced when a place changes
}

// engine returns that of a shard, or nil while the shard is not open.
func (s *siblings) engine(shard int) *Engine { return s.place(shard).engine }

func (s *siblings) place(shard int) place {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.places[shard]
}

// await returns the engine of a shard once that is open.
func (s *siblings) await(ctx context.Context, shard int) (*Engine, error) {
	select {
	case <-s.opened[shard]:
		return s.engine(shard), nil
	case <-ctx.Done():
		return nil, errors.Join(context.Cause(ctx), s.place(shard).problem)
	}
}

// away reports whether this process knows no working leader of a shard, while it knows one of another shard. Without any, the
// process itself may be cut off.
func (s *siblings) away(shard int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.places[shard]
	return (p.problem != nil || p.engine != nil && !p.works()) && slices.ContainsFunc(s.places, place.works)
}

// Join implements engine.Engine.
func (s *Shards) Join(ctx context.Context, c engine.Worker, h engine.Handler) (engine.Session, error) {
	s.process.noteJoin(c)
	logs := make([]shards.Log, len(s.clients))
	for i, client := range s.clients {
		logs[i] = client
	}
	return shards.Join(ctx, logs, s.away, c, h)
}

// shardDialer is the remote.Dialer of a shard that may not be open yet.
type shardDialer struct {
	*siblings
	shard int
}

func (d shardDialer) String() string { return fmt.Sprint("shard ", d.shard) }

func (d shardDialer) Dial(ctx context.Context) (net.Conn, string, error) {
	p := d.place(d.shard)
	if p.engine == nil {
		return nil, "", fmt.Errorf("this process has not opened the shard: %w", p.problem)
	}
	return p.engine.Dial(ctx)
}

func (d shardDialer) Server() *remote.Server {
	if e := d.place(d.shard).engine; e != nil {
		return e.Server()
	}
	return nil
}

// Close implements engine.Engine.
func (s *Shards) Close() error {
	s.stop(nil)
	s.opening.Wait()
	for _, client := range s.clients {
		_ = client.Close() // it cannot fail
	}
	errs := make([]error, len(s.opened))
	s.eachOpen(func(shard int, e *Engine) { errs[shard] = e.Close() })
	s.process.close()
	return errors.Join(errs...)
}

// eachOpen calls do for all open shards at the same time, so that none waits for a shard that is away.
func (s *siblings) eachOpen(do func(shard int, e *Engine)) {
	var all sync.WaitGroup
	for shard := range s.opened {
		if e := s.engine(shard); e != nil {
			all.Go(func() { do(shard, e) })
		}
	}
	all.Wait()
}

// Leaders implements engine.Kept.
func (s *Shards) Leaders(ctx context.Context) []engine.Leader {
	lists := make([][]engine.Leader, len(s.opened))
	s.eachOpen(func(shard int, e *Engine) { lists[shard] = e.Leaders(ctx) })
	return slices.Concat(lists...)
}

// Keeps reports whether this process is the leader of a shard.
func (s *Shards) Keeps(shard int) bool {
	e := s.engine(shard)
	if e == nil {
		return false
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.kept != nil
}

// Import implements engine.Archive. The copy is of one log, or of a number of shards that divides this one.
func (s *Shards) Import(ctx context.Context, records iter.Seq2[[]byte, error]) (err error) {
	parts := make([]engine.Archive, len(s.opened))
	for i := range parts {
		if parts[i], err = s.await(ctx, i); err != nil {
			return fmt.Errorf("import: shard %d: %w", i, err)
		}
	}
	return local.Divide(ctx, records, parts)
}
