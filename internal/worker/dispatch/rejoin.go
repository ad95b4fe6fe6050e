package dispatch

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/backoff"
)

// Rejoiner is an optional interface of a session whose engine can restart independently of
// this process.
type Rejoiner interface {
	// Rejoin says, once the session has ended, for how long the worker may try
	// to join the engine again. 0: not at all; it was declared failed, or has left. The time may grow meanwhile.
	Rejoin() time.Duration
}

// life is the state that the incarnations of a worker share. An incarnation is one
// membership, with all that was delivered under it: a Worker. When its session has ended
// because the engine went away, another one follows:
//
//   - Running attempts are lost, as after the death of the process. Their requests are
//     delivered again to a worker that hosts their types, which may be the next
//     incarnation.
//   - On an actor on which code of an incarnation before still runs, and until its
//     instance was deactivated, the next one begins nothing (Worker.occupies).
//   - Waits from outside of methods continue: the next incarnation attaches to their
//     ids. A request of which it is not known whether it was recorded is looked
//     up, and sent again only if it was not.
type life struct {
	wg     sync.WaitGroup // runners, sweepers and watches
	newest atomic.Pointer[Worker]
	over   chan struct{}   // closed when the last incarnation has ended
	ctx    context.Context // ends when no other one may follow
	last   context.CancelFunc
	once   sync.Once
	mu     sync.Mutex // orders last and the change of newest
	crowd  Crowd      // shows the run queue

	untraced      atomic.Bool // see EndWithLostAttempts
	declared      declarations
	deactivations deactivations
}

func newLife() *life {
	l := &life{over: make(chan struct{})}
	l.ctx, l.last = context.WithCancel(context.Background())
	return l
}

// extinct says that the last incarnation has ended.
func (l *life) extinct() { l.once.Do(func() { close(l.over) }) }

// close lets no other incarnation follow, and gives the one there is.
func (l *life) close() *Worker {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last()
	return l.newest.Load()
}

// follow puts n, which has joined, in the place of the incarnation before it.
func (l *life) follow(before, n *Worker) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ctx.Err() != nil {
		return false
	}
	l.newest.Store(n)
	close(before.followed)
	return true
}

// present gives the incarnation that lives. While the worker joins again it
// waits for that, or for the end of ctx: nothing has left then.
func (l *life) present(ctx context.Context) (*Worker, error) {
	for {
		n := l.newest.Load()
		select {
		case <-n.ended:
		default:
			return n, nil
		}
		select {
		case <-n.followed:
		case <-l.over:
			return nil, n.open()
		case <-ctx.Done():
			return nil, &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf("this process is rejoining its engine: %w", context.Cause(ctx))}
		}
	}
}

// TakesWork reports whether a worker that has joined is still a member, and does not drain. It is false while the worker joins again.
func (c *Worker) TakesWork() bool {
	select {
	case <-c.life.newest.Load().ended:
		return false
	default:
		return c.life.ctx.Err() == nil
	}
}

// after gives the incarnation that lives when c, whose session has ended, has.
func (c *Worker) after(ctx context.Context) (*Worker, error) {
	select {
	case <-c.ended:
		return c.present(ctx)
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// returns says for how long the worker may try to join again.
func (c *Worker) returns() time.Duration {
	s, ok := c.session.(Rejoiner)
	if !ok || c.leaving.Load() || c.life.ctx.Err() != nil || c.losesUntraced() {
		return 0
	}
	return s.Rejoin()
}

// EndWithLostAttempts keeps the worker from joining again after a session that has ended with open attempts. It is
// for a host whose methods send requests without naming their attempt: the next incarnation would take those of a lost
// attempt for requests from outside, and they could overwrite what the attempt's successor has done.
func (c *Worker) EndWithLostAttempts() { c.untraced.Store(true) }

// losesUntraced reports whether EndWithLostAttempts applies to an open attempt of this incarnation.
func (c *Worker) losesUntraced() bool {
	if !c.untraced.Load() {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for a := range c.mu.actors.All {
		if a.box == nil {
			continue
		}
		for e := range a.box.line.All {
			if e.inv.Load() != nil {
				return true
			}
		}
	}
	return false
}

// The pauses between two attempts to join again.
const (
	firstPause   = 20 * time.Millisecond
	longestPause = time.Second
)

// rejoin lets another incarnation follow c, and reports whether one does.
func (c *Worker) rejoin(limit time.Duration) bool {
	if c.losesUntraced() { // an attempt has begun since returns has looked; none begins any more
		return false
	}
	log := c.log.With("component", c.cfg.Name, "session", c.session.Number())
	log.Warn("the engine went away: interrupted methods will run again; joining it again", "trying_for", limit)
	c.wg.Go(c.vacateAll)
	began := time.Now()
	ctx, cancel := context.WithTimeout(c.life.ctx, limit)
	defer cancel()
	waits := backoff.Doubling{Wait: firstPause, Most: longestPause}
	for {
		n := newIncarnation(c.cfg, c.life)
		n.mu.before = c
		c.heir.Store(n)
		err := n.Join(ctx, c.eng)
		switch {
		case err == nil && c.follow(c, n):
			log.Info("joined again", "new_session", n.session.Number(), "after", time.Since(began))
			return true
		case err == nil: // the worker is being closed
			n.leaving.Store(true)
			err = n.session.Leave(ctx)
			fallthrough
		default:
			n.stop()
		}
		if ctx.Err() == nil && errors.Is(err, engine.ErrUnavailable) {
			log.Debug("cannot join yet", "error", err)
			if pause := waits.Next(); backoff.Sleep(ctx, pause/2+c.cfg.Jitter(pause)) == nil {
				continue
			}
		}
		if longer := c.returns(); longer > limit {
			return c.rejoin(longer)
		}
		if c.life.ctx.Err() == nil {
			log.Error("could not join again: this process has given up, and must be restarted", "after", time.Since(began), "error", err)
		}
		return false
	}
}

// occupies reports whether an actor is still with c or an incarnation before it:
// code of theirs runs there, or its instance is there yet.
func (c *Worker) occupies(id engine.Actor) bool {
	if c == nil {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.mu.actors.Get(id) != nil || c.mu.before.occupies(id)
}

// vacateAll lets go of all actors on which no code runs.
func (c *Worker) vacateAll() {
	c.mu.Lock()
	all := make(chan *actor, c.mu.actors.Len())
	for a := range c.mu.actors.All {
		all <- a
	}
	c.mu.Unlock()
	close(all)
	const atOnce = 16 // a hook may ask another process
	for range min(atOnce, len(all)) {
		c.wg.Go(func() {
			for a := range all {
				c.vacate(a)
			}
		})
	}
}

// vacated begins the requests that waited for the release of an actor.
func (c *Worker) vacated(id engine.Actor) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.mu.before.empty() {
		c.mu.before = nil
	}
	if a := c.mu.actors.Get(id); a != nil {
		c.schedule(a)
	}
}

// empty reports whether c and those before it hold nothing any more.
func (c *Worker) empty() bool {
	if c == nil {
		return true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.mu.actors.Len() == 0 && c.mu.before.empty()
}
