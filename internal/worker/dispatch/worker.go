package dispatch

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/actors"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/sys/memory"
	"github.com/pawl-go/pawl/internal/worker/rehearsal"
)

// Worker hosts actors of some types for one engine. It is safe for
// concurrent use.
//
// It is one incarnation of a life: every incarnation forwards requests from outside of
// methods to the current one.
type Worker struct {
	*life
	transacting sync.Map // the types that noteTransacting has recorded
	cfg         Config
	log         *slog.Logger
	types       map[string]*hosted
	eng         engine.Engine
	session     engine.Session
	ownRelease  string           // see noteRelease
	shards      []engine.Session // those behind session; nil for one log
	groups      bool             // a tree of invocations must stay in its group
	gate        Gate             // nil: none
	poster      engine.Poster    // nil: outcomes are waited for
	resuming    Resuming         // nil: the session ends with its engine
	trace       trace.Recorder   // the engine's; nil: off
	joined      chan struct{}    // closed when session is set

	rehearsal *rehearsal.Pass // nil unless the worker is that of a Rehearser

	warnedOfMax atomic.Bool   // see backoffWait
	ended       chan struct{} // closed when the worker leaves or is fenced
	end         sync.Once
	leaving     atomic.Bool
	// returning: another incarnation is to follow; followed is closed when it does.
	// Heir is the one that tries to.
	returning atomic.Bool
	followed  chan struct{}
	heir      atomic.Pointer[Worker]
	coarse    atomic.Int64 // the time, Unix ns, as of the last sweep
	sweep     chan struct{}
	crowded   atomic.Bool   // the sweeper has fallen behind; see makeRoom
	attempts  atomic.Uint64 // see TryToken
	inline    inlineCallers
	previews  previews

	mu struct {
		sync.Mutex
		actors      *actors.Table[*actor]
		waits       map[engine.ID]*Wait // the waits for outcomes; linked by also
		known       knownKeys           // see newkeys.go
		boxes       []*mailbox          // free
		running     int                 // runners not waiting in the dispatcher
		slots       int                 // bounds running: see maxRunning
		idleRoom    idleRoom
		wide        wideRoom
		runQueue    runQueue // claimed, no runner yet
		waitingRuns int      // runs of workflows that wait in memory for a sleep or an answer
		stalls      stallWatch
		sleepers    int                   // actions that wait in memory
		idle        []*runner             // without work
		left        []outOfUse            // not deactivated yet
		retiring    []*actor              // idle ones that the sweeper deactivates
		releasing   map[engine.Actor]bool // those of them that it releases: nothing begins there
		suspects    suspects
		draining    bool
		closing     bool          // half of the drain's time is over
		stopped     bool          // nothing begins any more
		asleep      bool          // the sweeper: it has nothing to look after
		drained     chan struct{} // closed when draining and nothing runs
		stirred     chan struct{} // has a value if that may have become true
		moving      []*actor      // the misplaced actors of a drain
		mayMove     chan struct{} // has a value if an attempt on one of them may have halted
		before      *Worker       // the incarnation before, until it holds nothing any more

		blocked []*engine.Frame // nested calls for which a drain does not wait

		announcements map[*entry]chan struct{} // those that announceClaimed is sending; closed when sent
	}
}

// New makes a worker. It hosts nothing before Join.
func New(cfg Config) (*Worker, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	c := newIncarnation(cfg, newLife())
	c.newest.Store(c)
	return c, nil
}

func newIncarnation(cfg Config, l *life) *Worker {
	c := &Worker{
		life:     l,
		cfg:      cfg,
		log:      wording.Logger(cfg.Logger),
		types:    map[string]*hosted{},
		joined:   make(chan struct{}),
		ended:    make(chan struct{}),
		followed: make(chan struct{}),
		sweep:    make(chan struct{}, 1),
	}
	c.mu.actors = actors.NewTable[*actor]()
	budget := memory.Current()
	c.mu.known = newKnownKeys(budget.Scale(knownKeysBudget))
	c.mu.idleRoom.size, c.mu.wide.size, c.mu.slots = budget.IdleActors(), budget.WideRuns(), min(maxRunning, budget.Running())
	c.mu.releasing = map[engine.Actor]bool{}
	c.mu.announcements = map[*entry]chan struct{}{}
	c.mu.waits = map[engine.ID]*Wait{}
	for _, t := range cfg.Types {
		c.types[t.Name] = &hosted{Type: t, idleRoom: &c.mu.idleRoom}
	}
	return c
}

// Join makes the worker a member of eng's application: from here on it is
// given requests for its types.
func (c *Worker) Join(ctx context.Context, eng engine.Engine) error {
	c.coarse.Store(time.Now().UnixNano())
	c.eng, c.trace = eng, trace.Of(eng)
	s, err := eng.Join(ctx, engine.Worker{Name: c.cfg.Name, Types: c.describe(), Version: c.cfg.Version}, handler{c})
	if err != nil {
		return err
	}
	c.session = s
	c.noteShards(s)
	c.gate, _ = s.(Gate)
	c.resuming, _ = s.(Resuming)
	c.noteRelease(s)
	if p, ok := s.(engine.Poster); ok && p.Posts() {
		c.mu.Lock() // Forget may come before
		c.poster = p
		c.mu.Unlock()
	}
	c.declared.noteJoin()
	close(c.joined)
	c.wg.Go(c.watch)
	c.wg.Go(c.sweeper)
	return nil
}

func (c *Worker) describe() []engine.Type {
	var types []engine.Type
	for _, t := range c.cfg.Types {
		types = append(types, t.describe())
	}
	return types
}

func (t *Type) describe() engine.Type {
	d := engine.Type{Name: t.Name, Identity: t.Identity, Indexes: t.Indexes, Open: t.Any != nil, ActionsOnly: t.ActionsOnly, Opaque: t.Opaque, Keep: t.Keep, OpenRuns: t.OpenRuns}
	d.StatesFields, d.OtherNames = t.StatesFields, t.OtherNames
	d.Fields = slices.SortedFunc(slices.Values(t.Fields), func(a, b engine.FieldName) int { return strings.Compare(a.String(), b.String()) })
	for name, m := range t.Methods {
		described := engine.Method{Name: name, ReadOnly: m.ReadOnly}
		if name != m.Name {
			described.Runs = m.Name
		}
		d.Methods = append(d.Methods, described)
	}
	if t.Versions != nil {
		d.Methods = append(d.Methods, engine.Method{Name: engine.ConvertMethod(t.Versions.Current)})
	}
	slices.SortFunc(d.Methods, func(a, b engine.Method) int { return strings.Compare(a.Name, b.Name) })
	return d
}

// watch ends the incarnation when its session is fenced, and the worker if no
// other one follows.
func (c *Worker) watch() {
	var limit time.Duration
	select {
	case <-c.session.Fenced():
		limit = c.returns()
		if limit == 0 && !c.leaving.Load() {
			c.log.Warn("this process was fenced: the engine treats it as failed, and rejects its writes", "component", c.cfg.Name)
		}
	case <-c.ended:
	}
	c.returning.Store(limit > 0)
	c.stop()
	if limit == 0 || !c.rejoin(limit) {
		c.extinct()
	}
}

// stop makes every wait return and cancels the contexts of running attempts.
func (c *Worker) stop() {
	c.end.Do(func() {
		close(c.ended)
		var live []*Attempt
		c.mu.Lock()
		c.mu.stopped = true
		for _, r := range c.mu.idle {
			close(r.work)
		}
		c.mu.idle = nil
		for a := range c.mu.actors.All {
			if a.box == nil {
				continue
			}
			for e := range a.box.line.All {
				if attempt := e.inv.Load(); attempt != nil {
					live = append(live, attempt)
				}
			}
		}
		c.mu.Unlock()
		for _, attempt := range live {
			attempt.close(errFenced)
		}
	})
}

// Session returns the engine session, for operations that bypass the dispatcher: those of
// operators, and reading the state of other actors. Only after Join.
func (c *Worker) Session() engine.Session {
	n := c.newest.Load()
	<-n.joined
	return n.session
}

// Owner returns Config.Owner.
func (c *Worker) Owner() any { return c.cfg.Owner }

// Hosts returns a type by name, nil if the worker does not host it.
func (c *Worker) Hosts(name string) *Type {
	if k := c.types[name]; k != nil {
		return k.Type
	}
	return nil
}

// Fenced is closed when nothing the worker does counts any more, and it does
// not join again.
func (c *Worker) Fenced() <-chan struct{} { return c.over }

// Close leaves the engine. Attempts that still run are cut off: their contexts are
// cancelled, their effects are discarded, and they will be retried. Close waits for the
// runners until ctx is done.
func (c *Worker) Close(ctx context.Context) error { return c.quit(ctx, engine.Session.Leave) }

// Fail is Close for a worker whose code has died in another process: its running attempts
// count as lost.
func (c *Worker) Fail(ctx context.Context) error {
	return c.quit(ctx, func(s engine.Session, ctx context.Context) error {
		if m, ok := s.(Mortal); ok {
			return m.Die(ctx)
		}
		return s.Leave(ctx)
	})
}

// Mortal is an optional interface of a session.
type Mortal interface {
	// Die ends the session as the death of its process would.
	Die(ctx context.Context) error
}

func (c *Worker) quit(ctx context.Context, leave func(engine.Session, context.Context) error) error {
	var err error
	c = c.life.close()
	select {
	case <-c.joined:
		c.announceUnbegun(ctx)
		c.awaitAnnouncements(ctx)
		c.leaving.Store(true)
		err = leave(c.session, ctx)
		if errors.Is(err, engine.ErrFenced) {
			err = nil
		}
	default:
	}
	c.stop()
	c.extinct()
	done := make(chan struct{})
	go func() { c.wg.Wait(); close(done) }()
	select {
	case <-done:
	case <-ctx.Done():
		return errors.Join(err, context.Cause(ctx))
	}
	c.Deactivate()
	return err
}

// commit waits until the record at p counts, or the worker has ended.
func (c *Worker) commit(ctx context.Context, p engine.Position) error {
	if c.session.Committed(p) {
		return nil
	}
	return c.session.Wait(ctx, p)
}
