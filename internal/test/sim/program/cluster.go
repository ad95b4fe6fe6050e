package program

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf/memshelf"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
	"github.com/pawl-go/pawl/internal/test/kit/memnet"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// cluster runs a program with Leaders: every worker has a process of its own, and five
// more can keep the engine. Messages, appends, the shelf and methods take random times, and these
// decide the order of events.
type cluster struct {
	w     *world
	net   *memnet.Network
	walls *walls
	life  context.Context // ends with the run
	owned sync.WaitGroup  // processes, clients and failures
	log   *slog.Logger    // of all processes
	began time.Time

	processes sync.Map      // its keys
	started   atomic.Int32  // counts them
	operator  *worker       // never fails
	busy      atomic.Int32  // failures and starts of workers that are not over
	restores  chan struct{} // has a value if a restore is due

	mu     sync.Mutex
	random *rand.Rand
	leader *process  // the last that has opened the engine
	acts   []string  // the ids of those whose outcomes the audit trail has acknowledged
	due    []Failure // still to come; nil until the clients begin

	restoring bool // a restore has begun, and the next one has to wait
	untraced  bool // the data are restored, are those of an earlier time of the program, or have several logs
}

// servers hold the data of a cluster, or of one of its shards.
type servers struct {
	tape  *memtape.Disk
	shelf *memshelf.Disk
	keys  *keyFile // nil: the data are plain
}

// newServers returns empty servers. The seed decides whether they are encrypted, whether the shelf has packs, and which frames the log appends twice.
func newServers(seed uint64) *servers {
	s := &servers{tape: memtape.NewDisk(), shelf: memshelf.NewDisk()}
	s.tape.Together, s.shelf.IsAsSafeAsLog = 16, seed%4 >= 2
	if seed%2 == 1 {
		s.keys = &keyFile{}
	}
	var mu sync.Mutex
	r := rand.New(rand.NewPCG(seed, 3))
	s.tape.Twice = func([]byte) bool {
		mu.Lock()
		defer mu.Unlock()
		return r.IntN(20) == 0
	}
	return s
}

func (w *world) newCluster(life context.Context) *cluster {
	c := &cluster{w: w, life: life, began: time.Now(), random: rand.New(rand.NewPCG(w.choose.Uint64(), 1)), restores: make(chan struct{}, 1), untraced: !w.since.IsZero() || w.p.Shards > 1}
	c.net, c.log = memnet.New(c.latency), quiet
	c.buildWalls()
	return c
}

// candidates is the number of processes that can keep the engine: two more than the leader and its standbys.
const candidates = 5

// clusterTime bounds the virtual time of a run.
const clusterTime = 15 * time.Minute

// runCluster is run for a program with Leaders.
func (w *world) runCluster() (err error) {
	ctx, end := context.WithCancel(context.Background())
	c := w.newCluster(ctx)
	var log strings.Builder // its handler has a mutex
	c.log = slog.New(slog.NewTextHandler(&log, nil))
	w.life = &life{w: w, at: func(sim.Point) error { time.Sleep(c.latency()); return nil }}
	defer func() {
		w.giveUp(errEnded)
		end()
		c.owned.Wait()
		time.Sleep(time.Minute) // for the timers of the dead
		if err != nil {
			w.res.Log = log.String()
		}
	}()
	if err := c.startAll(w.p.Failures); err != nil {
		return err
	}
	defer time.AfterFunc(clusterTime+time.Minute, end).Stop() // ends calls of the checker that hang
	w.clients = len(w.p.Clients)
	for i := range w.p.Clients {
		c.owned.Go(func() { w.client(i) })
	}
	return c.finish()
}

// startAll starts all processes. When the workers have joined, the failures begin.
func (c *cluster) startAll(due []Failure) error {
	w := c.w
	c.operator = nil
	for range candidates {
		c.candidate()
	}
	slots := len(w.p.Workers) + len(w.p.Clients)
	for slot := range slots + 1 {
		c.worker(slot)
	}
	if err := c.until(func() (bool, error) { return true, nil }); err != nil {
		return err
	}
	c.operator = w.living(slots)
	w.life.checker = whole{c.operator.Session(), w}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.due, c.restoring = due, false
	return nil
}

// finish waits until the flow has drained, and checks the result.
func (c *cluster) finish() error {
	w := c.w
	if err := c.until(w.drained); err != nil {
		return err
	}
	if err := w.resumeAll(func() error { return c.until(w.drained) }); err != nil {
		return err
	}
	c.mu.Lock()
	if c.due = nil; w.p.LastCrash {
		c.begin(Failure{Trouble: Crash})
	}
	c.mu.Unlock()
	if err := c.until(w.drained); err != nil {
		return err
	}
	if err := w.probePlaces(func() error { return c.until(w.drained) }); err != nil {
		return err
	}
	if err := errors.Join(c.checkBus(), w.undisturbed(), w.checkSecrecy(c.life), c.checkActs(), c.checkChunks()); err != nil {
		return err
	}
	return w.check()
}

// until waits until no failure continues, and done reports true.
func (c *cluster) until(done func() (bool, error)) error {
	for began := time.Now(); time.Since(began) < clusterTime; c.pause() {
		if err := c.w.state(); err != nil {
			return err
		}
		if c.busy.Load() > 0 {
			continue
		}
		if ok, err := done(); ok || err != nil {
			return err
		}
		if c.w.p.Bank && c.operator != nil && time.Since(began) > clusterTime/2 { // a run waits for its parked child
			if _, err := c.w.skipAll(); err != nil {
				return err
			}
			if err := c.w.resume(-1); err != nil {
				return err
			}
		}
	}
	if c.operator == nil {
		return fmt.Errorf("the components have not joined after %v of virtual time", clusterTime)
	}
	stats, err := c.w.life.checker.Operator().Stats(context.Background())
	if err != nil {
		return err
	}
	c.w.mu.Lock()
	clients := c.w.clients
	c.w.mu.Unlock()
	return fmt.Errorf("no end after %v of virtual time, with %d failures going on, %d clients at work, %d invocations in the flow, %d scheduled and %d reminders: %s",
		clusterTime, c.busy.Load(), clients, stats.InFlow, stats.Scheduled, stats.Reminders, c.w.life.pending())
}

// pause waits between two looks of until, and restores a backup if that is due.
func (c *cluster) pause() {
	select {
	case <-time.After(200 * time.Millisecond):
	case <-c.restores:
		if err := c.restore(); err != nil {
			c.w.fail("restore a backup: %w", err)
		}
	}
}

func (c *cluster) draw(n int) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.random.IntN(n)
}

// latency is mostly a millisecond or two, and now and then much more.
func (c *cluster) latency() time.Duration {
	if c.draw(12) == 0 {
		return time.Duration(c.draw(int(40 * time.Millisecond)))
	}
	return time.Duration(c.draw(int(3 * time.Millisecond)))
}

func (c *cluster) candidate() {
	c.start(leader.Yes, func(p *process, eng engine.Engine) error {
		c.mayHost(p, eng)
		p.joined.Store(&eng)
		return nil
	})
}

// worker starts the worker of a slot. The slot after those of the clients is the
// operator's.
func (c *cluster) worker(slot int) { c.startWorker(slot, make(chan *worker, 1)) }

// startWorker is worker, and sends the worker to a channel with room once it has joined.
func (c *cluster) startWorker(slot int, joined chan<- *worker) {
	c.busy.Add(1)
	c.start(leader.No, func(p *process, eng engine.Engine) error {
		x, err := c.w.life.joinAt(p.life, eng, slot, p)
		if c.busy.Add(-1); err != nil {
			return err
		}
		joined <- x
		<-p.life.Done()
		c.w.isGone(x)
		return x.Close(p.life)
	})
}

// undisturbed checks that the workers which have not failed still have their sessions,
// and have run no step more often than its script asks for.
func (w *world) undisturbed() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	early := w.p.beginsEarly() && w.p.Shards <= 1
	rejoined := map[*worker]bool{}
	for _, c := range w.life.comps {
		// All workers are in the leader's process here, so a lost request that has begun early may end their sessions.
		rejoined[c] = !c.gone.Load() && c.Session().Number() != c.session
		if rejoined[c] && !w.exempt(lostEarlyBegin, c.name, early) {
			return fmt.Errorf("%s has not failed, and has lost its session", c.name)
		}
	}
	if w.p.Bank { // its scripts do not say how often they run; ways.go checks their attempts
		return nil
	}
	runs := map[string]int{}
	for _, r := range w.begun {
		if r.inst.c.gone.Load() || rejoined[r.inst.c] {
			continue
		}
		step := r.stamp.Key
		if r.isTriedByEachRelease() {
			step += " on " + r.inst.c.release()
		}
		if runs[step]++; runs[step] > r.script.Again+1 && !w.exempt(ranAhead, r.stamp.Key, w.operatedOn(r.inst.id)) {
			return fmt.Errorf("%s repeats a step that has run in a component which has not failed", r.text())
		}
	}
	return nil
}

// isTriedByEachRelease reports whether r belongs to a firing that panics, and in which another attempt repeats nothing
// (docs/guides/schedules.md, "A chain of reminders").
func (r *run) isTriedByEachRelease() bool {
	isFailingFiring := r.attempt.Request().Reminder != "" && r.script.End == Panic
	repeats := func(a Act) bool { return a.Verb == TellNow }
	return isFailingFiring && !r.typ().Opaque && !slices.ContainsFunc(r.script.Acts, repeats)
}

// operatedOn reports whether an operator's act can have reached an actor. mu is held.
func (w *world) operatedOn(a engine.Actor) bool {
	for n := range w.p.Scripts {
		if w.actorOf(n) == a && w.isOverruled(n) {
			return true
		}
	}
	return w.edited[a]
}

// probed is an actor that only an operator writes, and that every worker can read.
var probed = engine.Actor{Type: "Probe", ID: "p"}

func (c *worker) hostProbe() *dispatch.Type {
	t := c.host(Type{Name: probed.Type})
	t.Methods = map[string]*dispatch.Method{"read": {Name: "read", ReadOnly: true}}
	return t
}

// beginsEarly reports whether a request of the program may begin before its commit.
func (p *Program) beginsEarly() bool {
	return slices.ContainsFunc(p.Types, func(t Type) bool { return t.Early || t.Workflow })
}
