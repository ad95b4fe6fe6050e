package keeper

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/internal/shards"
	"github.com/pawl-go/pawl/engine/local"
)

// Shards is this process's part in an application with several logs. It implements engine.Engine.
type Shards struct{ *siblings }

// siblings are the engines of one process, one for each shard.
type siblings struct {
	engines []*Engine
	opened  []chan struct{} // each is closed when its engine is set
	balance balance
}

// Locator returns the arguments of Open for the shard o.Shard.
type Locator func(ctx context.Context, o engine.Options) (System, Config, error)

// OpenShards is Open for two or more shards. It opens shard 0 first, since the others get their origin from there.
func OpenShards(ctx context.Context, count int, o engine.Options, locate Locator) (*Shards, error) {
	s := &Shards{&siblings{engines: make([]*Engine, count), opened: make([]chan struct{}, count)}}
	for i := range s.opened {
		s.opened[i] = make(chan struct{})
	}
	o = filled(o)
	o.Shard = engine.Shard{Count: count}
	if err := s.open(ctx, o, locate); err != nil {
		return nil, err
	}
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var opening sync.WaitGroup
	errs := make([]error, count)
	for i := 1; i < count; i++ {
		o := o
		o.Shard.Index, o.Shard.Origin = i, s.engines[0].Shard().Origin
		opening.Go(func() {
			if err := s.open(ctx, o, locate); err != nil && !errors.Is(context.Cause(ctx), errOtherShard) {
				errs[i] = err
				fail(errOtherShard)
			}
		})
	}
	if opening.Wait(); errors.Join(errs...) != nil {
		return nil, errors.Join(append(errs, s.Close())...)
	}
	return s, nil
}

var errOtherShard = errors.New("another shard cannot be opened")

func (s *siblings) open(ctx context.Context, o engine.Options, locate Locator) error {
	shard := o.Shard.Index
	o.Logger = o.Logger.With("shard", shard)
	sys, cfg, err := locate(ctx, o)
	if cfg.siblings = s; err == nil {
		s.engines[shard], err = Open(ctx, sys, cfg, o)
	}
	if err != nil {
		return fmt.Errorf("shard %d: %w", shard, err)
	}
	close(s.opened[shard])
	return nil
}

// Join implements engine.Engine.
func (s *Shards) Join(ctx context.Context, c engine.Component, h engine.Handler) (engine.Session, error) {
	engines := make([]engine.Engine, len(s.engines))
	for i, e := range s.engines {
		engines[i] = e
	}
	return shards.Join(ctx, engines, c, h)
}

// Close implements engine.Engine.
func (s *Shards) Close() error {
	var closing sync.WaitGroup
	errs := make([]error, len(s.engines))
	for i, e := range s.engines {
		if e != nil {
			closing.Go(func() { errs[i] = e.Close() })
		}
	}
	closing.Wait()
	return errors.Join(errs...)
}

// Keepers implements engine.Kept.
func (s *Shards) Keepers(ctx context.Context) (all []engine.Keeper) {
	for _, e := range s.engines {
		all = append(all, e.Keepers(ctx)...)
	}
	return all
}

// Keeps reports whether this process is the keeper of a shard.
func (s *Shards) Keeps(shard int) bool {
	e := s.engines[shard]
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.kept != nil
}

// Import implements engine.Archive. The copy is of one log, or of a number of shards that divides this one.
func (s *Shards) Import(ctx context.Context, records iter.Seq2[[]byte, error]) error {
	parts := make([]engine.Archive, len(s.engines))
	for i, e := range s.engines {
		parts[i] = e
	}
	return local.Divide(ctx, records, parts)
}
