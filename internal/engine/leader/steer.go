package leader

import (
	"cmp"
	"context"
	"net"
	"time"

	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/leader/internal/duty"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

const (
	planEvery   = 50 * time.Millisecond
	redialEvery = 250 * time.Millisecond
	lookWait    = 5 * time.Second // bounds a look at the shelf
)

// link is a subscription to the bulletins of one process. scout.mu guards it.
type link struct {
	stop   context.CancelFunc
	failed bool      // since the last bulletin
	read   time.Time // when that process said that it reads the log; zero: it does not
}

// steer makes plans and carries them out, until the process closes.
func (s *scout) steer() {
	defer s.owned.Wait()
	tick := time.NewTicker(planEvery)
	defer tick.Stop()
	for {
		s.act()
		select {
		case <-tick.C:
		case <-s.wake:
		case <-s.e.life.Done():
			return
		}
	}
}

func (s *scout) act() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.notePulse()
	last := s.plan
	if s.plan = s.duty.Plan(time.Now(), s.linkState()); s.plan.Read != last.Read || s.plan.Turn != last.Turn {
		s.announce()
	}
	if !s.plan.Read && s.dismiss != nil {
		s.dismiss()
	}
	if !s.plan.Read && s.newest.Tenure != 0 {
		s.e.reportStart(nil)
	}
	if s.plan.Look && !s.looks {
		s.looks = true
		s.owned.Go(s.look)
	}
	if s.kept != nil {
		s.subscribeTo(nil)
	} else {
		s.e.ways.tend(s.leader, s.heirs, s.owned.Go)
		s.subscribeTo(append([]home{s.leader, s.shelved}, s.heirs[:s.plan.Ask]...))
	}
}

// linkState sums the links up. mu is held.
func (s *scout) linkState() duty.Links {
	token := cmp.Or(s.leader.Token, s.shelved.Token)
	state := duty.Links{Heirs: len(s.heirs), Broken: token == "" || s.links[token] != nil && s.links[token].failed}
	for _, h := range s.heirs {
		switch l := s.links[h.Token]; {
		case l == nil:
		case l.failed:
			state.Failed++
		case time.Since(l.read) < 3*bulletinEvery && h.Token != token:
			state.Reader = true
		}
	}
	return state
}

// subscribeTo opens the links to some processes, and closes all others. mu is held.
func (s *scout) subscribeTo(homes []home) {
	wanted := map[string]bool{}
	for _, h := range homes {
		if wanted[h.Token] = true; h.isCompatible() && s.links[h.Token] == nil {
			ctx, stop := context.WithCancel(s.e.life)
			l := &link{stop: stop}
			s.links[h.Token] = l
			s.owned.Go(func() { s.listen(ctx, h, l) })
		}
	}
	for token, l := range s.links {
		if !wanted[token] {
			l.stop()
			delete(s.links, token)
		}
	}
}

// listen gets the bulletins of the process at h, over one connection after another, until ctx ends.
func (s *scout) listen(ctx context.Context, h home, l *link) {
	// The door of a dead process refuses at once, and the search for the next leader does not wait for the relay.
	fail := func() { s.update(func() { l.failed = true }) }
	dial := func(ctx context.Context) (net.Conn, error) { return s.e.ways.dial(ctx, h, true, fail) }
	for again := true; again; again = backoff.Sleep(ctx, redialEvery) == nil {
		// The worker reports a leader that it cannot reach.
		_ = subscribe(ctx, dial, h.Token, func() application { return s.apply(h) }, func(b bulletin) {
			s.update(func() {
				if l.failed, l.read = false, (time.Time{}); b.Reads {
					l.read = time.Now()
				}
				s.hear(b)
			})
		})
		fail()
	}
}

// apply returns the application of this process to the process at h.
func (s *scout) apply(h home) (a application) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.since = cmp.Or(s.since, time.Now().UnixNano()+int64(s.e.opts.Random()%1e6)) // a coarse clock makes no ties
	a.Relayed, a.Departs = s.e.isDistant(), s.e.cfg.process.departs()
	switch a.Since, a.Shards, a.Idle = s.since, s.e.cfg.process.load(), s.e.cfg.process.isIdle(); {
	case s.e.opts.Guest:
		a.Fitness = duty.Guest
	case s.e.cfg.Role == No || h.Format > local.Format:
		a.Fitness = duty.Unable
	case s.door == nil:
		a.Fitness = duty.PortTaken
	case s.e.cfg.Role == Prefer:
		a.Fitness, a.Door = duty.Preferred, s.door
	default:
		a.Fitness, a.Door = duty.Able, s.door
	}
	return a
}

// look reads the leader's home from the shelf.
func (s *scout) look() {
	began := time.Now()
	h, err := shelvedHome(s.e.life, s.e.sys, s.e.cfg.Keys)
	s.update(func() {
		if s.looks = false; err == nil { // else a visit of the log reports the error
			s.shelved = h
		}
		s.duty.Looked(time.Now(), time.Since(began))
	})
}

func shelvedHome(ctx context.Context, sys System, keys *encryption.Keys) (home, error) {
	ctx, stop := context.WithTimeout(ctx, lookWait)
	defer stop()
	files, err := sys.Shelf(ctx)
	if err != nil {
		return home{}, err
	}
	defer files.Close()
	b, err := local.ReadHome(ctx, shelf.Encrypt(files, keys))
	if err != nil {
		return home{}, err
	}
	return decodeHome(b)
}
