package local

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// gathering is the wait of an opening for the sessions that have outlived the last one.
// Only the workers know where actors are placed and which requests have begun, so the
// flow is not live until each has sent its listing or is given up.
type gathering struct {
	begin    sync.Once
	complete chan struct{}        // closed when awaited is empty
	done     chan struct{}        // closed when the flow is live, or the engine has ended
	longer   func() time.Duration // see GatherLonger; nil: no further time

	// Guarded by Engine.mu.
	awaited map[uint64]bool           // by session
	back    map[uint64]*flow.Returner // by session
	closed  bool                      // listings are too late
}

// newGathering returns nil if no session on record can be resumed.
func (e *Engine) newGathering(f *flow.Flow) *gathering {
	g := &gathering{complete: make(chan struct{}), done: make(chan struct{}), awaited: map[uint64]bool{}, back: map[uint64]*flow.Returner{}}
	for n, s := range f.Sessions {
		if e.expected(&s) {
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
	delete(g.awaited, session)
	if len(g.awaited) == 0 {
		close(g.complete)
	}
}

// Gather implements engine.Resumer.
func (e *Engine) Gather(d time.Duration) {
	if g := e.gathering; g != nil {
		g.begin.Do(func() { e.beside(func() { e.gather(g, d) }) })
	}
}

// GatherLonger sets a function that says, when the time of Gather is over, how much more time the workers get to connect. It is called before Gather.
func (s *Shared) GatherLonger(more func() time.Duration) {
	if g := s.gathering; g != nil {
		g.longer = more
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
		return unavailable(fmt.Errorf("wait for the workers of the last server: %w", context.Cause(ctx)))
	}
	return nil
}

// listingFactor is how many times longer the engine waits for a worker that has connected
// and lives: the listing of a million actors takes seconds.
const listingFactor = 10

// waitSlices is the number of parts of a wait for listings.
const waitSlices = 20

// awaitListings waits for the listings, at most for d. It does not count time without a lease, since the
// workers probably cannot reach this process then. A pause of the process uses up only one part of the wait.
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
	if e.awaitListings(g, d); g.longer != nil {
		e.awaitListings(g, g.longer())
	}
	e.mu.hold(func() {
		for n := range g.awaited {
			if g.back[n] == nil {
				g.heardFrom(n)
			}
		}
	})
	e.awaitListings(g, listingFactor*d)
	e.mu.Lock()
	defer e.mu.Unlock()
	var back []*flow.Returner
	for _, n := range slices.Sorted(maps.Keys(g.back)) {
		r := g.back[n]
		if r.Listed && e.usable() == nil {
			back = append(back, r)
			continue
		}
		r.Gone, r.Ending = true, true
		e.limiter.Dismiss(&r.Permits)
		close(r.Fenced)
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
func (e *Engine) recordResumed(back []*flow.Returner) error {
	if len(back) == 0 {
		return nil
	}
	var ops []record.SessionOp
	for _, r := range back {
		e.enrol(r.Member)
		e.mu.flow.Placement.Add(r.Member, e.mu.flow.Sessions)
		e.noteReleaseChange(r.Member)
		ops = append(ops, record.SessionOp{Session: r.Number, Home: r.Home})
	}
	return e.recordHomes(ops)
}

// recordHomes records the processes in which sessions live. mu is held.
func (e *Engine) recordHomes(ops []record.SessionOp) error {
	w := record.NewEncoder()
	defer w.Free()
	for i := range ops {
		w.Session(&ops[i])
	}
	_, err := e.recordOp(w, func(engine.Position) {
		for i := range ops {
			e.mu.flow.ApplySession(&ops[i])
		}
	})
	return err
}

// recordAbsent ends the sessions on record that are no members. They may have had any actor
// of their types that no member has listed. mu is held.
func (e *Engine) recordAbsent() error {
	l, hosted := record.Losses{When: e.set.Now()}, map[string]bool{}
	for _, n := range slices.Sorted(maps.Keys(e.mu.flow.Sessions)) {
		if slices.ContainsFunc(e.mu.members, func(m *flow.Member) bool { return m.Number == n }) {
			continue
		}
		l.Sessions = append(l.Sessions, n)
		if s := e.mu.flow.Sessions[n]; e.expected(&s) {
			e.set.Logger.Warn("a worker has not resumed its session in time, so its requests run again", "component", s.Name, "session", n)
		}
		for _, t := range e.mu.flow.Sessions[n].Types {
			hosted[t] = !mutant.Is(mutant.LostNotCounted)
		}
	}
	if len(l.Sessions) == 0 {
		return nil
	}
	_, _, err := e.recordLosses(l, func(p *flow.Pending) bool { return p.Actor.Worker == nil && hosted[p.Request.Actor.Type] })
	return err
}

// reconcile makes the flow live with the listings of the workers that have resumed, and
// sends each the messages that were lost with the last process. No call is taken meanwhile,
// so these messages precede every reply. mu is held.
func (e *Engine) reconcile(back []*flow.Returner) error {
	f := e.mu.flow
	if err := e.recordResumed(back); err != nil {
		return err
	}
	listed := 0
	for _, r := range back {
		listed += len(r.Actors)
	}
	f.Actors.Grow(listed)
	for _, r := range back {
		r.Entries = make([]*flow.ActorEntry, len(r.Actors))
		for i := range r.Actors {
			if mutant.Is(mutant.ListIgnored) {
				r.Actors[i].Requests = nil
			}
			r.Entries[i] = f.Entry(r.Actors[i].Actor)
			f.PlaceListed(r.Member, r.Entries[i], &r.Actors[i])
		}
	}
	if err := e.recordAbsent(); err != nil {
		return err
	}
	f.GoLive()
	for _, r := range back {
		f.ForgetStale(r)
		for i := range r.Actors {
			f.Update(r.Member, r.Entries[i], &r.Actors[i])
		}
	}
	for _, r := range back {
		e.placeWaiting(r.Member)
	}
	e.applied(f.Last)
	e.repeatRefusals()
	f.Alarm()
	return nil
}

// repeatRefusals repeats the decisions that the engine sends to a worker without a
// record: for callees of lost or cancelled callers, and for deadlocks. mu is held.
func (e *Engine) repeatRefusals() {
	all := slices.Collect(e.requests)
	flow.InOrder(all)
	for _, p := range all {
		e.shareMutex()
		if p.Status != flow.InFlow || e.usable() != nil || mutant.Is(mutant.RefusalsForgotten) {
			continue
		}
		if c := p.Parent; p.Hosted() && p.Nested() && c != nil && c.Attempts > 0 && !c.Begun {
			p.Worker.Handler.CallerGone(p.Request)
		}
		if p.Ending != nil {
			e.cancelCallees(p)
		}
		e.searchDeadlock(p)
	}
}
