package enginetest

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/spec/check"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// patience is the maximum time that a test waits for an event.
const patience = 20 * time.Second

// World is one test: an engine, workers that host scripted actors, and the events
// that they announced.
type World struct {
	*testing.T
	h        Harness
	eng      engine.Engine
	options  engine.Options
	ctx      context.Context
	scripts  map[string]Script // "Type.method"
	linger   time.Duration     // dispatch.Config.Linger of the nodes; 0 for 5 ms
	sleepers int               // see dispatch.Config
	types    map[string]dispatch.Type
	readers  map[string]bool          // names of scripts that only read
	limits   map[string]*engine.Limit // of scripts
	ids      int
	nodes    []*Node
	trace    trace.Memory // of all lives

	newHarness func(*testing.T) Harness // for the engine that a backup is restored into

	mu     sync.Mutex
	said   []string
	heard  chan struct{} // closed and replaced at each event
	gates  map[string]chan struct{}
	opened map[string]bool

	// PayloadLimit and OutcomeLimit are those of dispatch.Config for the workers that start later.
	PayloadLimit, OutcomeLimit int
}

// Script is the code of a method.
type Script func(s *Scene) dispatch.Result

// Node is a worker of the world.
type Node struct {
	*dispatch.Worker
	w    *World
	name string
	dead bool // its process has died: events of its scripts are ignored
}

// NewWorld returns the world of one test. It ends with the test.
func NewWorld(t *testing.T, h Harness) *World {
	w := &World{
		T: t, h: h, ctx: t.Context(),
		options: engine.Options{App: "world", Logger: slog.New(slog.DiscardHandler)},
		scripts: map[string]Script{}, types: map[string]dispatch.Type{}, readers: map[string]bool{}, limits: map[string]*engine.Limit{},
		heard: make(chan struct{}), gates: map[string]chan struct{}{}, opened: map[string]bool{},
	}
	w.options.Trace = w.trace.Life()
	t.Cleanup(w.end)
	return w
}

// end opens all gates, so that the scripts end.
func (w *World) end() {
	w.mu.Lock()
	for name := range w.gates {
		w.open(name)
	}
	w.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for _, n := range w.nodes {
		_ = n.Close(ctx)
	}
	if w.eng != nil {
		_ = w.eng.Close()
	}
}

// Trace returns the trace so far, of all lives.
func (w *World) Trace() []trace.Event { return w.trace.Events() }

// Allowed fails the test if the semantics do not allow its trace.
func (w *World) Allowed() {
	w.Helper()
	if _, err := check.Slice(w.Trace(), check.Options{}); err != nil {
		w.Errorf("%v", err)
	}
}

// On sets the script of a method ("Type.method"), for workers started later.
func (w *World) On(name string, s Script) { w.scripts[name] = s }

// Reads makes a method read-only.
func (w *World) Reads(name string) { w.readers[name] = true }

// Limit puts methods under a limit, for workers started later.
func (w *World) Limit(l engine.Limit, names ...string) {
	for _, name := range names {
		w.limits[name] = &l
	}
}

// Type sets the options of a type, for workers started later.
func (w *World) Type(name string, t dispatch.Type) { w.types[name] = t }

// Node starts a worker that hosts types: whole ("Type") or with some of their
// methods ("Type.method"). Without arguments it hosts all that have scripts.
func (w *World) Node(types ...string) *Node {
	w.Helper()
	if w.eng == nil {
		w.eng = w.h.Open(w.T, w.options)
	}
	w.ids++
	n := &Node{w: w, name: fmt.Sprintf("node%d", w.ids)}
	who := func(_ context.Context, _ *dispatch.Worker, body []byte) ([]byte, error) {
		return []byte(n.name + " hears " + string(body)), nil
	}
	c, err := dispatch.New(dispatch.Config{
		Name: n.name, Logger: w.options.Logger, Types: n.hosted(types), Sleepers: w.sleepers, Linger: cmp.Or(w.linger, 5*time.Millisecond),
		Answers: map[string]dispatch.Answer{"who": who}, PayloadLimit: w.PayloadLimit, OutcomeLimit: w.OutcomeLimit,
	})
	if err != nil {
		w.Fatal(err)
	}
	n.Worker = c
	if err := c.Join(w.ctx, w.eng); err != nil {
		w.Fatalf("join: %v", err)
	}
	w.nodes = append(w.nodes, n)
	return n
}

func (n *Node) hosted(types []string) []*dispatch.Type {
	hosted := map[string]*dispatch.Type{}
	for name := range n.w.scripts {
		typ, method, _ := strings.Cut(name, ".")
		if len(types) > 0 && !slices.Contains(types, typ) && !slices.Contains(types, name) {
			continue
		}
		t := hosted[typ]
		if t == nil {
			opts := n.w.types[typ]
			t = &opts
			t.Name, t.Methods = typ, map[string]*dispatch.Method{}
			t.New = func(id string) dispatch.Instance { return newInstance(n, engine.Actor{Type: typ, ID: id}) }
			hosted[typ] = t
		}
		t.Methods[method] = &dispatch.Method{Name: method, ReadOnly: n.w.readers[name], Limit: n.w.limits[name]}
	}
	var list []*dispatch.Type
	for _, t := range hosted {
		list = append(list, t)
	}
	return list
}

// Kill declares the worker failed, as if its process had died.
func (n *Node) Kill() {
	n.w.Helper()
	n.w.h.Fail(n.w.T, n.Session())
}

// Crash ends every process and opens the engine again, without workers.
func (w *World) Crash() {
	w.Helper()
	w.mu.Lock()
	for _, n := range w.nodes {
		n.dead = true
	}
	w.mu.Unlock()
	w.eng = w.h.Crash(w.T)
}

// Say records an event.
func (w *World) Say(format string, args ...any) { w.say(nil, format, args...) }

func (w *World) say(by *Node, format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if by != nil && by.dead {
		return
	}
	w.said = append(w.said, fmt.Sprintf(format, args...))
	close(w.heard)
	w.heard = make(chan struct{})
}

// Hear waits until each event has occurred as many times as it is given.
func (w *World) Hear(events ...string) {
	w.Helper()
	want := map[string]int{}
	for _, e := range events {
		want[e]++
	}
	timeout := time.After(patience)
	for {
		w.mu.Lock()
		heard := w.heard
		missing := ""
		for e, n := range want {
			if count(w.said, e) < n {
				missing = e
			}
		}
		w.mu.Unlock()
		if missing == "" {
			return
		}
		select {
		case <-heard:
		case <-timeout:
			w.Fatalf("never heard %q; heard: %s", missing, w.Heard())
		}
	}
}

// Heard returns the events so far.
func (w *World) Heard() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return strings.Join(w.said, ", ")
}

// Expect fails the test unless the events so far are exactly the given ones.
func (w *World) Expect(events ...string) {
	w.Helper()
	if got, want := w.Heard(), strings.Join(events, ", "); got != want {
		w.Errorf("heard  %s\nwanted %s", got, want)
	}
}

// Times fails the test unless an event has occurred n times.
func (w *World) Times(event string, n int) {
	w.Helper()
	w.mu.Lock()
	got := count(w.said, event)
	w.mu.Unlock()
	if got != n {
		w.Errorf("%q occurred %d times, not %d: %s", event, got, n, w.Heard())
	}
}

// Before fails the test unless a first occurred before b did.
func (w *World) Before(a, b string) {
	w.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	i, j := slices.Index(w.said, a), slices.Index(w.said, b)
	if i < 0 || j < 0 || i > j {
		w.Errorf("%q does not occur before %q: %s", a, b, strings.Join(w.said, ", "))
	}
}

func count(all []string, one string) int {
	n := 0
	for _, s := range all {
		if s == one {
			n++
		}
	}
	return n
}

// Open opens a gate for good.
func (w *World) Open(name string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.open(name)
}

func (w *World) open(name string) {
	if !w.opened[name] {
		w.opened[name] = true
		close(w.gate(name))
	}
}

func (w *World) gate(name string) chan struct{} {
	if w.gates[name] == nil {
		w.gates[name] = make(chan struct{})
	}
	return w.gates[name]
}

func parse(to, method, arg string) dispatch.Call {
	typ, id, _ := strings.Cut(to, "/")
	return dispatch.Call{To: engine.Actor{Type: typ, ID: id}, Method: method, Payload: []byte(arg)}
}

// Start sends a call from outside and returns its wait.
func (n *Node) Start(to, method, arg string) *dispatch.Wait {
	n.w.Helper()
	p, err := n.Go(n.w.ctx, parse(to, method, arg))
	if err != nil {
		n.w.Fatalf("start %s.%s: %v", to, method, err)
	}
	return p
}

// Tell sends a tell from outside.
func (n *Node) Tell(to, method, arg string) engine.ID {
	n.w.Helper()
	id, err := n.Worker.Tell(n.w.ctx, parse(to, method, arg))
	if err != nil {
		n.w.Fatalf("tell %s.%s: %v", to, method, err)
	}
	return id
}

// Wait waits for an outcome. It returns the value, or "!" and the code or message.
func (w *World) Wait(p *dispatch.Wait) string {
	w.Helper()
	ctx, cancel := context.WithTimeout(w.ctx, patience)
	defer cancel()
	o, err := p.Outcome(ctx)
	if err != nil {
		w.Fatalf("wait for %v: %v; heard: %s", p.ID(), err, w.Heard())
	}
	return text(o)
}

// Ask sends a call from outside and returns its outcome in the form of Wait.
func (n *Node) Ask(to, method, arg string) string {
	n.w.Helper()
	return n.w.Wait(n.Start(to, method, arg))
}

func text(o *engine.Outcome) string {
	switch {
	case o.Failure == nil:
		return string(o.Value)
	case o.Failure.Code != "":
		return "!" + o.Failure.Code
	}
	return "!" + o.Failure.Message
}
