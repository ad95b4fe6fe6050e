package pawltest

import (
	"context"
	"errors"
	"strconv"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

// Component is one worker of the application under test. [World.Host] returns one. You can kill, pause, drain and
// restart each worker alone. [World.Crash] kills and restarts all of them together with the engine.
type Component struct {
	w     *World
	name  string
	rank  int
	start func(ctx context.Context, engine string) (*pawl.App, error)

	paused   bool // guarded by w.mu, like the fields below
	stopped  bool // a crash does not start it again
	on       *session
	lives    []*life
	restarts int // the calls of Restart
}

// life is one start of a worker, to its death.
type life struct {
	app    *pawl.App // nil until it has started
	on     *session
	cancel context.CancelFunc // ends the context that was passed to open
}

// close ends a life at the end of the world.
func (l *life) close() {
	l.cancel()
	if l.app != nil {
		_ = l.app.Close()
	}
}

// Component starts a worker with your program's own startup function. If you only need to register types, use
// [World.Host].
//
//	w.Component(bank.Open)
//
// open must open an app on the given engine URL, start it, and return it. It is called again at each restart, so it
// must not share memory between its calls, and it must not wait for actors. Its context ends when the worker dies; use
// it for the worker's goroutines. Set MissingTimeout and the limits on queued requests with the option [Config],
// because they belong to the engine.
func (w *World) Component(open func(ctx context.Context, engine string) (*pawl.App, error)) *Component {
	w.Helper()
	c := &Component{w: w, start: open}
	w.mu.Lock()
	c.rank = len(w.mu.workers)
	c.name = "worker " + strconv.Itoa(c.rank+1)
	w.mu.workers = append(w.mu.workers, c)
	w.mu.Unlock()
	if err := c.launch(); err != nil {
		w.Fatalf("start %s: %v", c.name, err)
	}
	return c
}

// Host starts a worker with the workflows and actors that register registers. Pass the same function that production
// uses. It is called again after each crash.
//
//	w.Host(func(app *pawl.App) { pawl.Register[Account](app) })
func (w *World) Host(register func(app *pawl.App)) *Component {
	w.Helper()
	return w.Component(func(ctx context.Context, engine string) (*pawl.App, error) {
		app, err := pawl.Open(ctx, engine, w.cfg.app)
		if err != nil {
			return nil, err
		}
		register(app)
		if err := app.Start(ctx); err != nil {
			return nil, errors.Join(err, app.Close())
		}
		return app, nil
	})
}

// launch begins a life of the worker.
func (c *Component) launch() error {
	ctx, cancel := context.WithCancel(background)
	l := &life{cancel: cancel}
	c.w.mu.Lock()
	c.lives = append(c.lives, l)
	c.stopped = false
	c.w.mu.Unlock()
	app, err := c.start(ctx, "pawltest:"+c.w.id+"/"+strconv.Itoa(c.rank))
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	l.app = app
	switch {
	case err != nil:
		l.app = nil
		return err
	case l.on == nil:
		return errors.New("the function passed to World.Component did not start an app on the engine whose URL it was given")
	}
	return nil
}

// begins records the session of the life that is beginning.
func (c *Component) begins(s *session) {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	c.on = s
	c.lives[len(c.lives)-1].on = s
}

// alive reports whether the worker runs. w.mu is held.
func (c *Component) alive() bool { return c.on != nil && c.on.alive() }

// Kill crashes the worker, so its running methods are lost. It stays down until [Component.Restart].
func (c *Component) Kill() {
	c.w.ask(false, func() {
		c.w.killWorker(c, nil)
		c.stopped = true
	})
}

// Restart starts the worker again. If the worker is running, it is killed first.
func (c *Component) Restart() {
	c.w.Helper()
	c.w.ask(false, func() {
		c.w.killWorker(c, nil)
		c.restarts++
	})
	if err := c.launch(); err != nil {
		c.w.Fatalf("start %s again: %v", c.name, err)
	}
	c.w.note(event{kind: started, text: c.title() + " starts again"})
}

// Pause freezes the worker until [Component.Unpause], like a long garbage collection or a lost connection. The engine
// does not declare it dead.
func (c *Component) Pause() { c.w.ask(false, func() { c.paused = true }) }

// Unpause lets a paused worker continue.
func (c *Component) Unpause() { c.w.ask(false, func() { c.paused = false }) }

// Drain shuts the worker down gracefully, as a deployment does: it starts no new methods, and waits for the running
// ones. It stays down until [Component.Restart].
func (c *Component) Drain() {
	c.w.Helper()
	app := c.App()
	if app == nil {
		return
	}
	ctx, cancel := context.WithTimeout(background, settleLimit)
	defer cancel()
	if err := app.Drain(ctx); err != nil {
		c.w.Fatalf("drain %s: methods are still running after %v of virtual time: %v", c.name, settleLimit, err)
	}
	c.w.mu.Lock()
	c.stopped = true
	c.lives[len(c.lives)-1].cancel()
	c.w.mu.Unlock()
	if err := app.Close(); err != nil {
		c.w.Fatalf("close %s: %v", c.name, err)
	}
	c.w.note(event{kind: started, text: c.title() + " was drained"})
}

// App returns the worker's current app, or nil while the worker is down. Calls that you make through this app die with
// the worker. Use [World.Context] for calls that must survive.
func (c *Component) App() *pawl.App {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	if !c.alive() {
		return nil
	}
	return c.lives[len(c.lives)-1].app
}

// title returns the worker's name in a timeline.
func (c *Component) title() string {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	if len(c.w.mu.workers) == 1 {
		return "the process"
	}
	return c.name
}

// Crash kills the process with the engine and all workers, and starts it again at once. Waiting calls of the scenario
// get their results from the new process.
func (w *World) Crash() {
	w.ask(false, func() { w.crash(nil, 0) })
	<-w.up
}

// crash kills and restarts the process, while nothing runs. at is the place of the
// failure, nil for World.Crash. The workers stay down for a time.
func (w *World) crash(at *place, down time.Duration) {
	w.mu.Lock()
	var again []*Component
	for _, c := range w.mu.workers {
		if c.on != nil && !c.stopped {
			again = append(again, c)
		}
	}
	w.mu.Unlock()
	w.note(event{kind: died, at: at, text: "the process dies"})
	for _, c := range again {
		w.bereave(c)
	}
	w.dropAnswers(nil) // the client asks again
	old := w.eng
	w.disk = w.disk.Kill()
	_ = old.Close() // its disk is cut off: it has no effect
	var err error
	if w.eng, err = w.openEngine(); err != nil {
		w.giveUp("the engine does not open again: %v", err)
		return
	}
	w.client.join()
	w.restart(down, again...)
}

// killWorker kills one worker alone, while nothing runs.
func (w *World) killWorker(c *Component, at *place) {
	on := c.on
	if !c.alive() {
		return
	}
	w.note(event{kind: died, at: at, text: c.title() + " dies"})
	w.bereave(c)
	if err := on.Fail(); err != nil {
		w.Errorf("%s does not fail: %v", c.name, err)
	}
}

// bereave ends a worker's session as the death of its process does: its
// goroutines never continue, and only the contexts of its actions end.
func (w *World) bereave(c *Component) {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := c.on
	if s.killed.Swap(true) {
		return
	}
	s.Kill()
	s.die()
	c.paused = false
	w.mu.ready = without(w.mu.ready, func(r *ready) bool { return r.on == s })
	w.mu.answers = without(w.mu.answers, func(a *answer) bool { return a.to == s })
	c.lives[len(c.lives)-1].cancel()
}

// dropAnswers drops the answers that have not reached a session yet; nil is the client.
func (w *World) dropAnswers(to *session) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.mu.answers = without(w.mu.answers, func(a *answer) bool { return a.to == to })
}

func without[E any](list []E, gone func(E) bool) []E {
	var rest []E
	for _, e := range list {
		if !gone(e) {
			rest = append(rest, e)
		}
	}
	return rest
}

// restartTime is the virtual time for which a failure of a schedule keeps its workers down. Without it, a retry would see the clock of its first attempt.
const restartTime = time.Second

// restart starts workers again after a time, on a goroutine of its own. The scheduler makes no move during that time, so a scenario
// that waits for its work does not take the outage for the end of that work.
func (w *World) restart(down time.Duration, cs ...*Component) {
	time.Sleep(down)
	synctest.Wait()
	up := make(chan struct{})
	w.up = up
	w.note(event{kind: started, text: "and starts again"})
	go func() {
		defer close(up)
		for _, c := range cs {
			if w.up != up { // it has died again meanwhile
				return
			}
			if err := c.launch(); err != nil {
				w.giveUp("%s does not start again after it has died: %v", c.name, err)
				return
			}
		}
	}()
}

// door is the engine.Engine of a worker. It joins the world's engine.
type door struct{ c *Component }

var _ probe.Source = (*door)(nil)

// Join implements engine.Engine.
func (d *door) Join(ctx context.Context, c engine.Worker, h engine.Handler) (engine.Session, error) {
	s := &session{c: d.c, handler: h}
	s.life, s.die = context.WithCancel(background)
	joined, err := sim.Watch(d.c.w.eng, s.at).Join(ctx, engine.Worker{Name: d.c.name, Types: c.Types, Version: c.Version}, hearer{h, s})
	if err != nil {
		return nil, err
	}
	s.Session = joined.(*sim.Session)
	d.c.begins(s)
	return s, nil
}

// Close implements engine.Engine. It does nothing: the engine belongs to the world.
func (d *door) Close() error { return nil }

// Trace implements trace.Source: the worker's dispatcher records into the world's trace.
func (d *door) Trace() trace.Recorder { return trace.Of(d.c.w.eng) }

// Probe implements probe.Source.
func (d *door) Probe() probe.Probe { return observer{d.c.w} }
