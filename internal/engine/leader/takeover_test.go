package leader_test

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/engine/shelf/memshelf"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
)

// system is one of the test, shared by all processes. Each process can be cut off from the log.
type system struct {
	disk   *memtape.Disk
	shelf  *memshelf.Disk
	away   atomic.Bool  // the shelf
	missed atomic.Int64 // reads while it was away
	mu     sync.Mutex
	tapes  map[string][]*memtape.Tape // by process
}

var systems = struct {
	sync.Mutex
	m map[string]*system
}{m: map[string]*system{}}

func init() {
	engine.Register("test", func(ctx context.Context, u *url.URL, o engine.Options) (engine.Engine, error) {
		systems.Lock()
		s := systems.m[u.Host]
		systems.Unlock()
		return leader.Open(ctx, process{s, u.Query().Get("process")}, leader.Config{Role: leader.Role(u.Query().Get("keeper")), Engine: url.Values{"checkpoint": {"4KiB"}}}, o)
	})
}

type process struct {
	*system
	name string
}

func (p process) String() string { return "the test's log" }

func (p process) Tape(context.Context) (tape.Tape, error) {
	t := p.disk.Open()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.tapes[p.name] = append(p.tapes[p.name], t)
	return t, nil
}

func (p process) Shelf(context.Context) (shelf.Shelf, error) {
	return outage{p.system.shelf.Open(), p.system}, nil
}

func (s *system) cut(name string, off bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.tapes[name] {
		t.Cut(off)
	}
}

type Counter struct {
	n    pawl.Value[int]
	text pawl.Value[string]
}

func (c *Counter) Add(ctx context.Context, by int) (int, error) {
	return c.n.Update(ctx, func(n int) int { return n + by }), nil
}

func newSystem(t *testing.T) *system {
	s := &system{disk: memtape.NewDisk(), shelf: memshelf.NewDisk(), tapes: map[string][]*memtape.Tape{}}
	systems.Lock()
	systems.m[t.Name()] = s
	systems.Unlock()
	return s
}

func start(t *testing.T, name, role string) *pawl.App {
	t.Helper()
	app, err := pawl.Open(t.Context(), "test://"+t.Name()+"?process="+name+"&keeper="+role, pawl.Config{App: "test", Component: name})
	if err != nil {
		t.Fatal(err)
	}
	pawl.Register[Counter](app)
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { app.Close() })
	return app
}

// Callers see no error when the leader is cut off from the log, and every call counts once.
func TestTakeOver(t *testing.T) {
	s := newSystem(t)
	start(t, "a", "yes")
	b := start(t, "b", "yes")
	c := start(t, "c", "no")
	var calls, stop atomic.Int64
	var wg sync.WaitGroup
	var longest [8]time.Duration
	for i := range longest {
		wg.Go(func() {
			app := []*pawl.App{b, c}[i%2]
			for stop.Load() == 0 {
				began := time.Now()
				if _, err := pawl.Call(app.Context(t.Context()), pawl.Actor[*Counter](fmt.Sprint(i)), (*Counter).Add, 1); err != nil {
					t.Error(err)
					return
				}
				longest[i] = max(longest[i], time.Since(began))
				calls.Add(1)
			}
		})
	}
	for calls.Load() < 1000 {
		time.Sleep(time.Millisecond)
	}
	s.cut("a", true)
	before := calls.Load()
	for calls.Load() < before+1000 && !t.Failed() {
		time.Sleep(time.Millisecond)
	}
	stop.Store(1)
	wg.Wait()
	t.Log("the longest call took", slices.Max(longest[:]))
	total := 0
	for i := range longest {
		n, err := pawl.Call(c.Context(t.Context()), pawl.Actor[*Counter](fmt.Sprint(i)), (*Counter).Add, 1)
		if err != nil {
			t.Fatal(err)
		}
		total += n - 1
	}
	if int64(total) != calls.Load() {
		t.Errorf("%d calls were answered, and the counters say %d", calls.Load(), total)
	}
	s.cut("a", false)
}

// A shelf that falls back to an earlier moment, as Redis does when it fails over, costs a moment and no state.
func TestShelfFallsBack(t *testing.T) {
	s := newSystem(t)
	a := start(t, "a", "yes")
	ctx := a.Context(t.Context())
	want := map[string]int{}
	for round := range 20 {
		for i := range 50 {
			id := fmt.Sprint(i % 17)
			n, err := pawl.Call(ctx, pawl.Actor[*Counter](id), (*Counter).Add, 1)
			if want[id]++; err != nil || n != want[id] {
				t.Fatalf("round %d: counter %s is %d, want %d (%v)", round, id, n, want[id], err)
			}
		}
		s.shelf.FallBack(round % 4)
	}
}
