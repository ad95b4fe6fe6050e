package leader

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// A process opens all shards at the same time, and at first creates nothing. It creates shard 0 only if no shard has data, and another
// shard only if no open shard has met it. So a wrong URL cannot put an empty shard in the place of a real one.
//
// The process continues without a shard that exists and is away, and opens that shard when it comes back.

const (
	// openPatience is the time after which a shard that has not answered counts as away.
	openPatience = 5 * time.Second
	// misplacedPause is the time between two looks at a place with wrong data, once the process runs.
	misplacedPause = 5 * time.Second
)

// place is the state of one shard in this process. The zero value is that of a shard whose first opening continues.
type place struct {
	engine  *Engine
	problem error // why there is no engine
	finding finding
}

// finding says what a problem means.
type finding int

const (
	unreached finding = iota + 1 // the servers or the leader do not answer
	empty                        // the place has no data, and may be that of a new shard
	wrong                        // an operator has to act
)

func (p place) works() bool { return p.engine != nil && p.engine.scout.leaderWorks.Load() }

// Locator returns the arguments of Open for the shard o.Shard. It does not wait for servers that are away. With o.Shard.Exists it
// creates nothing, and may return local.ErrNoShard.
type Locator func(ctx context.Context, o engine.Options) (System, Config, error)

// OpenShards is Open for two or more shards. It returns when each shard is open, or is away and known to an open shard.
func OpenShards(ctx context.Context, count int, o engine.Options, locate Locator) (*Shards, error) {
	s := &Shards{siblings: &siblings{process: new(process), places: make([]place, count), changed: make(chan struct{})}}
	for range count {
		s.opened = append(s.opened, make(chan struct{}))
	}
	var life context.Context
	life, s.stop = context.WithCancelCause(context.WithoutCancel(ctx))
	o = filled(o)
	of := func(shard int) engine.Options {
		o := o
		o.Shard, o.Logger = engine.Shard{Index: shard, Count: count, Origin: s.origin()}, o.Logger.With("shard", shard)
		return o
	}
	for shard := range count {
		s.opening.Go(func() { s.open(life, of(shard), locate) })
	}
	var err error
	if !s.until(ctx, func() (over bool) { over, err = s.verdict(&o); return over }) {
		s.stop(context.Cause(ctx))
		s.opening.Wait()
		err = s.problems(context.Cause(ctx))
	}
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	for shard := range count {
		s.clients = append(s.clients, remote.ConnectLater(shardDialer{s.siblings, shard}, of(shard), s.away))
	}
	return s, nil
}

// until waits until done, which is called with mu held, reports true. It reports false if ctx ends first.
func (s *siblings) until(ctx context.Context, done func() bool) bool {
	for {
		s.mu.Lock()
		over, changed := done(), s.changed
		s.mu.Unlock()
		if over {
			return true
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}

// verdict reports whether OpenShards has its result. Only a guest gives up on a shard that is silent, since that shard may be slow. mu is held.
func (s *siblings) verdict(o *engine.Options) (over bool, err error) {
	over = true
	for shard, p := range s.places {
		switch {
		case p.finding == wrong:
			return true, fmt.Errorf("shard %d: %w", shard, p.problem)
		case p.engine != nil, p.finding == unreached && s.exists(shard):
		case p.finding == unreached && err == nil && (o.Guest || !errors.Is(p.problem, errSilentShard)):
			over, err = false, fmt.Errorf("shard %d: %w", shard, p.problem)
		default:
			over = false
		}
	}
	if (o.NoWait || o.Guest) && err != nil && !slices.Contains(s.places, place{}) {
		return true, err
	}
	return over, nil
}

// problems returns the error of an opening that has not ended in time.
func (s *siblings) problems(cause error) error {
	for _, telling := range []finding{wrong, unreached} { // an empty place only waits for these
		for shard := range s.opened {
			if p := s.place(shard); p.finding == telling && errors.Is(p.problem, cause) {
				return fmt.Errorf("shard %d: %w", shard, p.problem)
			} else if p.finding == telling {
				return fmt.Errorf("shard %d: %w: %w", shard, cause, p.problem)
			}
		}
	}
	return cause
}

// exists reports whether an open shard shows that another shard has had data. mu is held.
func (s *siblings) exists(shard int) bool {
	return slices.ContainsFunc(s.places, func(p place) bool { return p.engine != nil && (shard == 0 || p.engine.Shard().IDs[shard] != 0) })
}

// mayCreate reports whether an empty place is that of a new shard. mu is held.
func (s *siblings) mayCreate(shard int) bool {
	if shard > 0 {
		return s.places[0].engine != nil && !s.exists(shard)
	}
	return !slices.ContainsFunc(s.places, func(p place) bool { return p.finding != empty })
}

// origin returns that of the open shards, or zero.
func (s *siblings) origin() (origin engine.Origin) {
	for shard := range s.opened {
		if e := s.engine(shard); e != nil {
			return e.Shard().Origin
		}
	}
	return origin
}

// open tries to open a shard, until that has succeeded or ctx ends.
func (s *siblings) open(ctx context.Context, o engine.Options, locate Locator) {
	shard, logged := o.Shard.Index, ""
	for create := false; ; {
		var existed bool
		s.until(ctx, func() bool { existed = s.exists(shard); return true })
		o.Shard.Exists, o.Shard.Origin = existed || !create, s.origin()
		err := s.tryOpen(ctx, o, locate)
		kind, wait := unreached, time.Duration(100+o.Random()%400)*time.Millisecond
		switch {
		case err == nil:
			return
		case errors.Is(err, local.ErrNoShard) && !existed:
			s.note(shard, empty, err)
			if !s.until(ctx, func() bool { create = s.mayCreate(shard); return create || s.exists(shard) }) {
				return
			}
			continue
		case errors.Is(err, local.ErrNoShard):
			kind, wait, err = wrong, misplacedPause, fmt.Errorf("%s: %w", placeAdvice(shard, "the other shards know this shard, and its location has no data"), err)
		case ctx.Err() == nil && !isAway(err) && !errors.Is(err, engine.ErrUnavailable):
			kind, wait = wrong, misplacedPause
		}
		if p := s.place(shard); ctx.Err() != nil && (p.finding == wrong || isAway(p.problem)) {
			return // the problem before says more than the end of ctx
		}
		if s.note(shard, kind, err); backoff.Sleep(ctx, wait) != nil {
			return
		}
		if err.Error() != logged {
			logged = err.Error()
			o.Logger.Warn("this process cannot open a shard, and tries again", "error", err)
		}
	}
}

var errSilentShard = fmt.Errorf("its servers or its leader have not answered for %v", openPatience)

func (s *siblings) tryOpen(ctx context.Context, o engine.Options, locate Locator) error {
	shard := o.Shard.Index
	silent := time.AfterFunc(openPatience, func() {
		s.update(func() {
			if p := &s.places[shard]; p.engine == nil && p.finding != unreached && p.finding != wrong {
				p.finding, p.problem = unreached, errSilentShard
			}
		})
	})
	defer silent.Stop()
	sys, cfg, err := locate(ctx, o)
	if err != nil {
		return err
	}
	cfg.siblings, cfg.process = s, s.process
	e, err := Open(ctx, sys, cfg, o)
	if err != nil {
		return err
	}
	if o.Shard.Exists {
		err = e.checkShelf(ctx)
	}
	if err == nil {
		s.update(func() {
			if err = s.fits(e.Shard()); err == nil {
				s.places[shard] = place{engine: e}
				close(s.opened[shard])
			}
		})
	}
	if err != nil {
		return errors.Join(err, e.Close())
	}
	return nil
}

func (s *siblings) note(shard int, f finding, problem error) {
	s.update(func() { s.places[shard] = place{problem: problem, finding: f} })
}

// update calls change with mu held, and wakes the goroutines that wait for a change.
func (s *siblings) update(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
	close(s.changed)
	s.changed = make(chan struct{})
}
