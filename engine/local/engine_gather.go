package local

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// gathering is the wait of an opening for the sessions that have outlived the last one.
// Only the components know where actors are placed and which requests have begun, so the
// flow is not live until each has sent its listing or is given up.
type gathering struct {
	begin    sync.Once
	complete chan struct{} // closed when awaited is empty
	done     chan struct{} // closed when the flow is live, or the engine has ended

	// Guarded by Engine.mu.
	awaited map[uint64]bool      // by session
	back    map[uint64]*returner // by session
	closed  bool                 // listings are too late
}

// returner is a component that resumes its session.
type returner struct {
	*member
	home    uint64
	heard   engine.Position
	listed  bool
	actors  []engine.ListedActor
	entries []*actor // of those actors, which stay in the table since they are placed
}

// newGathering returns nil if no session on record can be resumed.
func newGathering(f *flow) *gathering {
	g := &gathering{complete: make(chan struct{}), done: make(chan struct{}), awaited: map[uint64]bool{}, back: map[uint64]*returner{}}
	for n, s := range f.sessions {
		if expected(&s) {
			g.awaited[n] = true
		}
	}
	if len(g.awaited) == 0 || mutant.Is(mutant.PlaceAtOnce) {
		return nil
	}
	return g
}

// heardFrom ends the wait for a session.
func (g *gathering) heardFrom(session uint64) {
	if !g.awaited[session] {
		return
	}
	if delete(g.awaited, session); len(g.awaited) == 0 {
		close(g.complete)
	}
}

// Gather implements engine.Resumer.
func (e *Engine) Gather(d time.Duration) {
	if g := e.gathering; g != nil {
		g.begin.Do(func() { e.beside(func() { e.gather(g, d) }) })
	}
}

// gathered waits until the flow is live, or the engine has ended.
func (e *Engine) gathered(ctx context.Context) error {
	if e.gathering == nil {
		return nil
	}
	e.Gather(0)
	select {
	case <-e.gathering.done:
		return nil // also if ctx has ended
	default:
	}
	select {
	case <-e.gathering.done:
	case <-e.over:
	case <-e.quit:
	case <-ctx.Done():
		return unavailable(fmt.Errorf("wait for the components of the last server: %w", context.Cause(ctx)))
	}
	return nil
}

// listingFactor is how many times longer the engine waits for a component that has connected
// and lives: the listing of a million actors takes seconds.
const listingFactor = 10

// waitSlices is the number of parts of a wait for listings.
const waitSlices = 20

// awaitListings waits for the listings, at most for d. It does not count time without a lease, since the
// components probably cannot reach this process then. A pause of the process uses up only one part of the wait.
func (e *Engine) awaitListings(g *gathering, d time.Duration) {
	for left := waitSlices; left > 0 && d > 0; {
		select {
		case <-time.After(d / waitSlices):
		case <-g.complete:
			return
		case <-e.over:
			return
		case <-e.quit:
			return
		}
		if e.lease.valid() {
			left--
		}
	}
}

// gather waits for the listings, and makes the flow live.
func (e *Engine) gather(g *gathering, d time.Duration) {
	defer close(g.done)
	e.awaitListings(g, d)
	e.mu.Lock()
	for n := range g.awaited {
		if g.back[n] == nil {
			g.heardFrom(n)
		}
	}
	e.mu.Unlock()
	e.awaitListings(g, listingFactor*d)
	e.mu.Lock()
	defer e.mu.Unlock()
	var back []*returner
	for _, n := range slices.Sorted(maps.Keys(g.back)) {
		r := g.back[n]
		if r.listed && e.usable() == nil {
			back = append(back, r)
			continue
		}
		r.gone, r.ending = true, true
		e.limiter.dismiss(r.member)
		close(r.fenced)
	}
	g.closed, g.back = true, nil
	if e.usable() != nil {
		return
	}
	if err := e.reconcile(back); err != nil && !e.mu.closing {
		e.fail(fmt.Errorf("resume sessions: %w", err))
	}
}

// recordResumed makes the returners members. Every later message to them depends on its
// record. mu is held.
func (e *Engine) recordResumed(back []*returner) error {
	if len(back) == 0 {
		return nil
	}
	w := record.NewEncoder()
	defer w.Free()
	var ops []record.SessionOp
	for i, r := range back {
		e.enrol(r.member)
		e.mu.f.placement.add(r.member, e.mu.f.sessions)
		ops = append(ops, record.SessionOp{Session: r.number, Home: r.home})
		w.Session(&ops[i])
	}
	_, err := e.recordOp(w, func(engine.Position) {
		for i := range ops {
			e.mu.f.session(&ops[i])
		}
	})
	return err
}

// recordAbsent ends the sessions on record that are no members. They may have had any actor
// of their types that no member has listed. mu is held.
func (e *Engine) recordAbsent() error {
	l, hosted := record.Losses{When: e.set.Now()}, map[string]bool{}
	for _, n := range slices.Sorted(maps.Keys(e.mu.f.sessions)) {
		if slices.ContainsFunc(e.mu.members, func(m *member) bool { return m.number == n }) {
			continue
		}
		l.Sessions = append(l.Sessions, n)
		if s := e.mu.f.sessions[n]; expected(&s) {
			e.set.Logger.Warn("a component has not resumed its session: its requests run again", "component", s.Name, "session", n)
		}
		for _, t := range e.mu.f.sessions[n].Types {
			hosted[t] = !mutant.Is(mutant.LostNotCounted)
		}
	}
	if len(l.Sessions) == 0 {
		return nil
	}
	_, _, err := e.recordLosses(l, func(p *pending) bool { return p.actor.component == nil && hosted[p.req.Actor.Type] })
	return err
}
