package shoprun

import (
	"context"
	"fmt"
	"path/filepath"
	"sync"

	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/testkit/spawn"
)

const appName = "shop"

// worker is a process of the shop. It is started again whenever it has ended.
type worker struct {
	name  string
	start func() (*spawn.Process, error)
	ready func(context.Context, *spawn.Process) (spawn.App, error)
	after *worker // worker that must be ready before this one starts; or nil

	mu  sync.Mutex
	p   *spawn.Process // nil: not ready
	app spawn.App
	up  chan struct{} // closed when it is ready
}

// maxFailures is the maximum number of consecutive failed starts of a worker. A few are
// normal: the server can be killed while the worker starts.
const maxFailures = 10

// keep keeps the worker running until ctx ends.
func (w *worker) keep(ctx context.Context) error {
	for failures := 0; ctx.Err() == nil; {
		if w.after != nil {
			if _, _, err := w.after.wait(ctx); err != nil {
				return nil //nolint:nilerr // the shop closes
			}
		}
		p, err := w.start()
		if err != nil {
			return err
		}
		app, err := w.ready(ctx, p)
		switch {
		case err == nil:
			failures = 0
			w.set(p, app)
			select {
			case <-p.Done():
			case <-ctx.Done():
			}
			w.set(nil, app)
		case ctx.Err() == nil:
			if failures++; failures == maxFailures {
				return fmt.Errorf("%s does not start: %w", w.name, err)
			}
		}
		p.Stop()
	}
	return nil
}

func (w *worker) set(p *spawn.Process, app spawn.App) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.p, w.app = p, app; p != nil {
		close(w.up)
	} else {
		w.up = make(chan struct{})
	}
}

// wait waits until the worker is ready.
func (w *worker) wait(ctx context.Context) (*spawn.Process, spawn.App, error) {
	for {
		w.mu.Lock()
		p, app, up := w.p, w.app, w.up
		w.mu.Unlock()
		if p != nil {
			return p, app, nil
		}
		select {
		case <-up:
		case <-ctx.Done():
			return nil, app, context.Cause(ctx)
		}
	}
}

// staff holds the workers of the shop.
type staff struct {
	server, front, order, stock, payment *worker
}

// newStaff returns the workers, without starting them.
func (d *Day) newStaff(root, python string, java []string) *staff {
	data := filepath.Join(d.Dir, "data")
	env := []string{"PAWL_ENGINE=unix:" + filepath.Join(data, "pawl.sock"), "PORT=0", spawn.PythonPath(root)}
	files := filepath.Join(root, "examples", "shop")
	ready := func(ctx context.Context, p *spawn.Process) (spawn.App, error) { return p.Ready(ctx) }
	add := func(name string, env []string, command string, args ...string) *worker {
		return &worker{name: name, up: make(chan struct{}), ready: ready, start: func() (*spawn.Process, error) {
			return spawn.Start(name, env, command, args...)
		}}
	}
	s := &staff{
		server:  add("pawl serve", nil, d.Pawl, "serve", "--app", appName, "--data", data, "--listen", "", "--durability", "process"),
		front:   add("the front", env, "node", filepath.Join(files, "front.mjs")),
		order:   add("the orders", nil, d.Order, "pawl:"+data),
		stock:   add("the stock", env, java[0], append(java[1:], "Stock")...),
		payment: add("the payments", env, python, filepath.Join(files, "payment.py")),
	}
	s.server.ready = func(ctx context.Context, p *spawn.Process) (spawn.App, error) {
		_, err := p.Line(ctx, "msg=serving")
		return spawn.App{}, err
	}
	for _, w := range []*worker{s.front, s.order, s.stock, s.payment} {
		w.after = s.server
	}
	return s
}

// workers returns all workers.
func (s *staff) workers() []*worker { return []*worker{s.server, s.front, s.order, s.stock, s.payment} }

// victims are the processes that can be killed.
var victims = []struct {
	name string
	of   func(*staff) *worker
}{
	{"pawl serve", func(s *staff) *worker { return s.server }},
	{"node, the front", func(s *staff) *worker { return s.front }},
	{"the orders", func(s *staff) *worker { return s.order }},
	{"java, the stock", func(s *staff) *worker { return s.stock }},
	{"python, the payments", func(s *staff) *worker { return s.payment }},
}

// kill waits until a victim is running, and kills it.
func (s *staff) kill(ctx context.Context, victim int) error {
	v := victims[victim]
	p, _, err := v.of(s).wait(ctx)
	if err != nil {
		return err
	}
	if err := system.Kill(p.PID()); err != nil {
		return fmt.Errorf("kill %s: %w\n%s", v.name, err, p.Output())
	}
	return nil
}
