package program

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// life is one life of the process: an engine, and workers that have joined.
type life struct {
	w       *world
	inner   engine.Engine
	eng     engine.Engine // watched
	gates   *sim.Gates
	at      func(sim.Point) error // waits at a point
	checker whole                 // looks, and hosts nothing
	comps   []*worker
}

// worker is one that has joined, for its slot: a row of Program.Workers,
// or behind those a client.
type worker struct {
	*dispatch.Worker
	life       *life
	name       string
	slot       int
	build      int // of its code, from 0
	version    string
	joinedAt   time.Time
	session    uint64      // its first
	process    *process    // nil without Leaders
	gone       atomic.Bool // it has died or was declared failed
	drains     atomic.Bool
	closesLate bool        // its process has other work between the drain and the close, such as open HTTP requests
	isOverdue  bool        // its drain has run out of time; world.mu guards it
	diedInCode atomic.Bool // pass has given a script errDied, which no real code could handle

	tried sync.Map // has the ids of the invocations whose code has run here
}

// join has a worker join for a slot. The caller makes room first.
func (l *life) join(slot int) error {
	l.w.setFull(false)
	_, err := l.joinAt(context.Background(), l.eng, slot, nil)
	return err
}

// joinAt has a worker join an engine, from a process of its own unless p is nil.
func (l *life) joinAt(ctx context.Context, eng engine.Engine, slot int, p *process) (*worker, error) {
	w := l.w
	w.mu.Lock()
	w.names++
	number := w.names
	w.hostsChangedAt = time.Now()
	w.mu.Unlock()
	c := &worker{life: l, slot: slot, process: p, joinedAt: time.Now(), name: fmt.Sprintf("c%d-%d", slot+1, number)}
	var types []*dispatch.Type
	if p != nil {
		types = append(types, c.hostProbe())
	}
	if slot < len(w.p.Workers) {
		c.build = w.buildOf(slot)
		c.version = w.versionOf(c.build)
		for _, t := range w.p.Workers[slot] {
			types = append(types, c.host(w.p.Types[t]))
		}
	} else {
		c.name = fmt.Sprintf("client%d-%d", slot-len(w.p.Workers)+1, number)
		if w.p.ClientsHaveVersion {
			c.version = w.versionOf(0)
		}
	}
	cfg := dispatch.Config{Name: c.name, Version: c.version, Types: types, Logger: quiet, Jitter: jitter(w.p.Seed, number), Linger: w.p.Linger, EndsProcess: p != nil}
	if number%3 != 0 { // the others send small results in their records
		cfg.LargeValuesFrom = 1
	}
	if cfg.ApartFrom = w.p.apartFrom(number); w.p.Rests {
		cfg.Sleepers = -1
	}
	if w.p.Calm {
		cfg.Jitter = func(time.Duration) time.Duration { return 0 }
	}
	rc, err := dispatch.New(cfg)
	if err != nil {
		return nil, err
	}
	c.Worker = rc
	if err := rc.Join(ctx, eng); err != nil {
		return nil, fmt.Errorf("join of %s: %w", c.name, err)
	}
	c.session = rc.Session().Number()
	w.mu.Lock()
	defer w.mu.Unlock()
	l.comps = append(l.comps, c)
	w.change()
	return c, nil
}

func (c *worker) host(t Type) *dispatch.Type {
	hosted := &dispatch.Type{
		Name:              t.Name,
		Methods:           map[string]*dispatch.Method{"run": {Name: "run"}},
		New:               func(id string) dispatch.Instance { return newInstance(c, engine.Actor{Type: t.Name, ID: id}) },
		IdleAfter:         5 * time.Second,
		PassWhileRetrying: t.Pass,
		ActionsOnly:       t.Early,
		FormerSteps:       map[string]string{renamedPrefix + "*": "*"},
		Opaque:            t.Opaque,
		OpenRuns:          c.limitOf(t.Name),
		Indexes:           c.indexesOf(t.Name),
	}
	if t.Name == digestUndoType || t.Name == claimUndoType || t.Name == basketUndoType {
		hosted.Methods = map[string]*dispatch.Method{engine.UndoMethod: {Name: engine.UndoMethod}}
		return hosted
	}
	if t.Name == digestType && c.life.w.p.BriefKeep {
		hosted.Keep = briefKeep
	}
	if !c.life.w.p.Bank && !t.Workflow {
		return hosted
	}
	script := &dispatch.Method{Name: "run", Backoff: &dispatch.Backoff{Attempts: 3, First: time.Second, Timeout: t.Timeout}}
	if t.Limit {
		script.Limit = &methodLimit
	}
	if t.Name == parcelType {
		hosted.Keep = parcelKeep
	}
	if t.Workflow {
		script.Name = engine.WorkflowMethod
		hosted.Methods = map[string]*dispatch.Method{script.Name: script}
		return hosted
	}
	hosted.Any, hosted.Methods["run"] = script, script
	hosted.Methods[methodRead] = &dispatch.Method{Name: methodRead, ReadOnly: true}
	for _, name := range cleanUpMethods {
		hosted.Methods[name] = &dispatch.Method{Name: name}
	}
	return hosted
}

// triesOnRelease reports whether a change of the hosts may have ended the wait of a patient action since its last attempt. The engine does
// that within two rounds of 5 s. world.mu is held.
func (r *run) triesOnRelease(last time.Time) bool {
	return !r.typ().Opaque && last.Sub(r.w.hostsChangedAt) < 11*time.Second
}

// jitter draws the backoffs of a worker.
func jitter(seed uint64, name int) func(time.Duration) time.Duration {
	var mu sync.Mutex
	r := rand.New(rand.NewPCG(seed, uint64(name)<<8|2))
	return func(n time.Duration) time.Duration {
		mu.Lock()
		defer mu.Unlock()
		return time.Duration(r.Int64N(int64(n)))
	}
}

// find gives the worker of a session.
func (l *life) find(session uint64) *worker {
	for _, c := range l.comps {
		if c.Session().Number() == session {
			return c
		}
	}
	return nil
}

// fail declares a worker failed. That is a record: it waits for room, which here
// it makes.
func (l *life) fail(c *worker) error {
	l.w.setFull(false)
	l.w.cutOff(c)
	if err := sim.Fail(l.eng, c.Session()); err != nil {
		return fmt.Errorf("declare %s failed: %w", c.name, err)
	}
	return nil
}

var errEnded = errors.New("the life has ended")

// end ends all that still runs of a life.
func (l *life) end() error {
	l.gates.Close(errEnded)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, c := range l.comps {
		if err := c.Close(ctx); err != nil && !c.gone.Load() {
			return fmt.Errorf("close %s: %w", c.name, err)
		}
	}
	_ = l.inner.Close() // of a disk that has crashed, mostly
	return nil
}

// pending lists the invocations that have not ended, but for tells that ended with an error.
func (l *life) pending() string {
	var b strings.Builder
	for i, err := range l.checker.Operator().Invocations(context.Background(), engine.Query{}) {
		if err != nil {
			return err.Error()
		}
		if !i.Status.Over() && (i.Status != engine.StatusParked || i.GivenUp) {
			fmt.Fprintf(&b, "\n  %v %v.%s step %d: %s at %q, attempts %d, callees %v, waits for %v: %s",
				i.Request.ID, i.Request.Actor, i.Request.Method, i.Request.Step, i.Status, i.Worker, i.Attempts, i.Callees, i.WaitsFor, i.Why)
		}
	}
	return b.String()
}
