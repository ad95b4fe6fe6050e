package pawltest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
	"github.com/pawl-go/pawl/internal/spec/check"
	"github.com/pawl-go/pawl/internal/sys/backoff"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/outboxfeed"
	"github.com/pawl-go/pawl/queue"
)

// World is the simulated environment that [Run] and [Explore] pass to your scenario: the real engine, with a virtual
// clock and an in-memory disk. Its workers can crash, but your scenario is a client and survives.
//
// World implements testing.TB. Use w.Errorf and w.Fatal instead of those of t, so that a failure is shown with the
// timeline of its run. Call its methods on the scenario's goroutine, or on goroutines that the scenario waits for, but
// not inside workflows or actors.
type World struct {
	testing.TB
	said capture

	cfg    config
	plan   schedule
	id     string // in the URLs of its engines
	start  time.Time
	rng    *rand.Rand
	client *client

	news chan struct{} // of size 1: a move has become possible
	done chan struct{} // closed when the scenario has ended
	over chan struct{} // closed when the world ends: releases all waiting goroutines

	// disk and eng belong to the current life. They change only while nothing runs.
	disk *memdisk.Disk
	eng  engine.Engine
	up   chan struct{} // closed when every worker of this life has started
	days int           // times maxIdle in a row

	outbox    atomic.Pointer[outboxfeed.Feed]
	keyPrefix string
	reports   []string // see noteReports

	doomed         sync.Map               // the keys of the actions whose next attempt is refused
	dueReplays     sync.Map               // the ids of the runs whose next attempt is a replay after a step
	skippedHandler atomic.Pointer[string] // the first entry of dispatch.LogSkippedHandler

	trace trace.Memory // of all lives
	first *trace.Life  // the first life; later ones use its disk

	mu struct {
		sync.Mutex
		ready     []*ready
		asks      []*ask
		answers   []*answer
		futures   map[engine.ID]bool // the calls that Cancels is for
		ordinals  map[string]int
		visited   []visit // places at which a failure could be tried
		behind    int     // index in visited of the first place after the last failure of the plan
		next      int     // index in plan.failures of the next one
		once      []nextFailure
		choice    bool // there were several possible moves at some time
		hasRuns   bool // a run of a workflow has started
		moves     int  // number of moves since the scenario last continued
		workers   []*Component
		events    []event
		onlyBuild map[engine.ID]build // of each run; zero if the run has had several
		memory    memory
		ending    bool
	}
}

// play runs a scenario in a world of its own, in a bubble of virtual time.
func play(t *testing.T, cfg config, s schedule, scenario func(*World)) (w *World) {
	defer func() {
		if v := recover(); v != nil { // from synctest: goroutines are left that block for ever
			if w == nil {
				panic(v)
			}
			w.said.keep(fmt.Sprintf("the run did not end: %v", v), true)
		}
	}()
	prepareResolver()
	synctest.Test(t, func(*testing.T) {
		w = newWorld(t, cfg, s)
		if err := w.open(); err != nil {
			w.Errorf("open the world: %v", err)
			return
		}
		go w.run(scenario)
		w.schedule()
		w.noteReports()
		w.close()
	})
	w.checkTrace()
	return w
}

// checkTrace checks the trace of the run against Pawl's semantics, so that a bug of
// Pawl is not taken for one of the scenario.
func (w *World) checkTrace() {
	if _, err := check.Slice(w.trace.Events(), check.Options{}); err != nil {
		w.said.keep(fmt.Sprintf("Pawl itself has violated its semantics, "+
			"which is a bug of Pawl and not of this program; please report it with this whole output:\n%v", err), true)
	}
}

func newWorld(t testing.TB, cfg config, s schedule) *World {
	w := &World{
		TB: t, cfg: cfg, plan: s, start: time.Now(), keyPrefix: dispatch.NewKeyPrefix(),
		rng:  rand.New(rand.NewPCG(s.seed, 0)),
		news: make(chan struct{}, 1), done: make(chan struct{}), over: make(chan struct{}),
		up:   make(chan struct{}),
		disk: memdisk.NewLarge(s.seed),
	}
	if w.cfg.app.Logger == nil {
		w.cfg.app.Logger = w.logger()
	}
	w.first = w.trace.Life()
	close(w.up)
	w.mu.ordinals = map[string]int{}
	w.mu.onlyBuild = map[engine.ID]build{}
	w.mu.memory = newMemory()
	w.client = &client{w: w}
	return w
}

// open opens the engine and the client.
func (w *World) open() (err error) {
	if w.eng, err = w.openEngine(); err != nil {
		return err
	}
	w.id = worlds.add(w.door)
	if err = w.client.open(); err != nil {
		worlds.remove(w.id)
		err = errors.Join(err, w.eng.Close())
	}
	return err
}

// logger returns a logger that adds warnings to the output of the run, for example of a
// method that has panicked.
func (w *World) logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(w.Output(), &slog.HandlerOptions{
		Level: slog.LevelWarn,
		ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
			switch a.Key {
			case slog.TimeKey:
				return slog.Attr{}
			case dispatch.LogMistake:
				w.Error(a.Value)
			case dispatch.LogSkippedHandler:
				w.skippedHandler.CompareAndSwap(nil, new(a.Value.String()))
			case dispatch.LogParkingError:
				if w.cfg.explores { // Run lets a scenario repair such an invocation
					w.giveUp("%s", a.Value) // the scenario would wait for an endlessly retried action for ever
				}
			}
			return a
		},
	}))
}

func (w *World) openEngine() (engine.Engine, error) {
	return w.disk.Open(queue.Process, engine.Options{
		App: "pawltest", Logger: slog.New(slog.DiscardHandler),
		MissingTimeout: w.cfg.app.MissingTimeout,
		Mailbox:        w.cfg.app.Limits.Mailbox, Pending: w.cfg.app.Limits.Pending, PendingBytes: w.cfg.app.Limits.PendingBytes,
		Trace: w.first,
	})
}

// run is the goroutine of the scenario.
func (w *World) run(scenario func(*World)) {
	defer close(w.done)
	defer w.cleanup()
	defer func() {
		if v := recover(); v != nil {
			w.said.keep(fmt.Sprintf("the scenario panicked: %v\n%s", v, debug.Stack()), true)
		}
	}()
	scenario(w)
	w.missed()
}

// close ends all lives. It releases waiting goroutines only after all workers
// have ended, so that none of them continues.
func (w *World) close() {
	w.mu.Lock()
	w.mu.ending = true
	workers := slices.Clone(w.mu.workers)
	w.mu.Unlock()
	w.disk = w.disk.Kill() // later writes are not part of the run
	var closers sync.WaitGroup
	for _, c := range workers {
		for _, l := range c.lives {
			closers.Go(func() { l.close() })
		}
	}
	synctest.Wait()
	close(w.over)
	closers.Wait()
	w.client.close()
	_ = w.eng.Close()
	worlds.remove(w.id)
}

// now returns the virtual time since the beginning of the run.
func (w *World) now() time.Duration { return time.Since(w.start) }

// Advance moves the virtual clock forward by d, and waits until all work that is due by then has run as far as it can.
// The clock also advances by itself whenever all goroutines wait.
func (w *World) Advance(d time.Duration) {
	time.Sleep(d)
	w.ask(true, func() {})
}

// settleLimit is the virtual time after which Settle fails.
const settleLimit = time.Hour

// Settle waits until all pending work, such as tells, has been handled. Call it before you check the effects of that
// work. It does not wait for invocations that are parked, delayed, or waiting on disk. If work is still
// pending after an hour of virtual time, the test fails.
func (w *World) Settle() {
	w.Helper()
	begun, waits := w.now(), backoff.Doubling{Wait: time.Millisecond, Most: time.Second}
	for {
		w.ask(true, func() {})
		stats, err := w.client.operator().Stats(w.client.ctx)
		if err == nil && stats.InFlow == 0 {
			return
		}
		if w.now()-begun > settleLimit {
			w.Fatalf("Settle: after %v these are still pending: %s", settleLimit, w.pendingNames())
		}
		time.Sleep(waits.Next())
	}
}

// Admin returns a pawl.Admin with which the scenario can list, resume and cancel work, as an operator does. It survives
// all crashes.
func (w *World) Admin() *pawl.Admin { return w.client.app.Admin() }

// Pending lists the invocations that have not ended, newest first: parked and
// delayed ones too.
func (w *World) Pending() []pawl.Invocation {
	w.Helper()
	var list []pawl.Invocation
	for inv, err := range w.client.app.Admin().Invocations(w.client.ctx, pawl.Query{}) {
		if err != nil {
			w.Fatalf("Pending: %v", err)
		}
		if !inv.Status.Over() {
			list = append(list, inv)
		}
	}
	return list
}

// pendingNames returns the pending invocations as text.
func (w *World) pendingNames() string {
	var names []string
	for _, inv := range w.Pending() {
		names = append(names, fmt.Sprintf("%s (%s)", wording.Call(inv.Type, inv.Actor, inv.Method), inv.Status))
	}
	return strings.Join(names, ", ")
}

// State returns the stored, encoded values of an actor's durable fields, by name. It does not include the entries of
// maps.
func State[A any](w *World, of pawl.Ref[A]) map[string]json.RawMessage {
	w.Helper()
	fields, err := w.client.now().Load(w.client.ctx, engine.Actor{Type: of.Type, ID: of.ID})
	if err == nil {
		fields, err = engine.FetchFrom(w.client.ctx, w.client).Fields(fields)
	}
	if err != nil {
		w.Fatalf("State of %v: %v", of, err)
	}
	state := map[string]json.RawMessage{}
	for _, c := range stateversion.WithoutStamp(fields) {
		state[c.Field] = slices.Clone(c.Value)
	}
	return state
}

// background is the context of operations that end with the world.
var background = context.Background()
