package leader_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/url"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/shelf/memshelf"
	"github.com/pawl-go/pawl/internal/engine/tape/memtape"
	"github.com/pawl-go/pawl/internal/test/kit/memnet"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

type openKey struct{}

func init() {
	engine.Register("early", func(ctx context.Context, _ *url.URL, o engine.Options) (engine.Engine, error) {
		return ctx.Value(openKey{}).(func(engine.Options) (engine.Engine, error))(o)
	})
}

// site is a log and a network in virtual time. It notes the code that runs, with the frames so far.
type site struct {
	*system
	net    *memnet.Network
	frames atomic.Int32

	mu    sync.Mutex
	runs  []string
	fresh []bool // of the requests of all attempts
}

func newSite() *site {
	s := &site{net: memnet.New(func() time.Duration { return 0 })}
	s.system = &system{disk: memtape.NewDisk(), shelf: memshelf.NewDisk(), tapes: map[string][]*memtape.Tape{}}
	s.disk.Twice = func([]byte) bool { s.frames.Add(1); return false }
	return s
}

func (s *site) note(what string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.runs = append(s.runs, fmt.Sprint(what, ":", s.frames.Load()))
}

// reset waits until nothing is to be sent, and returns the notes.
func (s *site) reset() (runs []string) {
	time.Sleep(20 * time.Millisecond)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.frames.Store(0)
	runs, s.runs = s.runs, nil
	return runs
}

type Till struct {
	site *site
	n    pawl.Value[int]
}

func (c *Till) Add(ctx context.Context, act bool) (n int, err error) {
	c.site.mu.Lock()
	c.site.fresh = append(c.site.fresh, dispatch.From(ctx).Request().Fresh)
	c.site.mu.Unlock()
	if c.site.note("method"); act {
		_, err = pawl.Act(ctx, "ring", func(context.Context) (int, error) { c.site.note("action"); return 0, nil })
	}
	return c.n.Update(ctx, func(n int) int { return n + 1 }), err
}

func (s *site) start(t *testing.T, name string, role leader.Role, hosts bool) *pawl.App {
	open := func(o engine.Options) (engine.Engine, error) {
		return leader.Open(t.Context(), process{s.system, name}, leader.Config{Role: role, Network: s.net.Host()}, o)
	}
	app, err := pawl.Open(context.WithValue(t.Context(), openKey{}, open), "early:", pawl.Config{App: "test", Component: name, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	if hosts {
		pawl.RegisterFunc(app, func(string) *Till { return &Till{site: s} }, pawl.ActionsOnly())
	}
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	return app
}

func ring(t *testing.T, app *pawl.App, act bool, want int, opts ...pawl.CallOption) {
	if n, err := pawl.Call(app.Context(t.Context()), pawl.Actor[*Till]("t"), (*Till).Add, act, opts...); n != want || err != nil {
		t.Errorf("the call returns %d, %v, want %d", n, err, want)
	}
}

func TestOneFrameForACall(t *testing.T) {
	// On a second processor the log's writer may send the action's result before the method has returned, in a frame of its own.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, func(t *testing.T) {
		s := newSite()
		app := s.start(t, "a", leader.Yes, true)
		defer app.Close()
		ring(t, app, false, 1) // it loads the actor
		for i, c := range []struct {
			act  bool
			key  string
			want []string
		}{
			{false, "", []string{"method:0", "answer:1"}},
			{false, "k", []string{"method:0", "answer:1"}},
			{true, "", []string{"method:0", "action:1", "answer:2"}},
		} {
			s.reset()
			began := time.Now()
			ring(t, app, c.act, i+2, pawl.Key(c.key))
			s.note("answer")
			if took, got := time.Since(began), s.reset(); !slices.Equal(got, c.want) || took > 0 {
				t.Errorf("call %d: %v after %v, want %v without a timer", i, got, took, c.want)
			}
		}
	})
}

// A leader that is cut off from the log begins a call, but not its action. The request is lost, and the
// caller gets its answer from the next leader.
func TestEarlyRequestIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite()
		app := s.start(t, "a", leader.Yes, true)
		defer app.Close()
		defer s.start(t, "b", leader.Yes, false).Close()
		ring(t, app, false, 1)
		s.reset()
		s.cut("a", true)
		var call sync.WaitGroup
		call.Go(func() { ring(t, app, true, 2) })
		time.Sleep(3 * time.Second)
		if got := s.reset(); !slices.Equal(got, []string{"method:0"}) {
			t.Errorf("without the log: %v", got)
		}
		s.cut("a", false)
		call.Wait()
		if got := s.reset(); len(got) != 2 || got[1][:6] != "action" {
			t.Errorf("at the next keeper: %v", got)
		}
	})
}

// A request that a session sends again may have ended the last leader, so it does not begin early.
func TestRequestThatComesAgainWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite()
		defer s.start(t, "a", leader.Yes, true).Close()
		client := s.start(t, "b", leader.Yes, false)
		defer client.Close()
		ring(t, client, false, 1)
		s.reset()
		s.cut("a", true)
		defer time.AfterFunc(3*time.Second, func() { s.cut("a", false) }).Stop()
		ring(t, client, false, 2)
		if s.reset(); !slices.Equal(s.fresh, []bool{true, true, false}) {
			t.Errorf("the requests of the attempts were fresh: %v", s.fresh)
		}
	})
}
