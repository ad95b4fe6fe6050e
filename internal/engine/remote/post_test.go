package remote_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/engine/remote"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// tolls is a harness whose server asks before it records an outcome.
type tolls struct {
	*harness
	mu   sync.Mutex
	toll toll // nil: all pass
}

// toll is asked by whose session an outcome is to be recorded. An error refuses it.
type toll func(s engine.Session, by engine.Attempt, o *engine.Outcome) error

func (h *tolls) Open(t *testing.T, o engine.Options) engine.Engine {
	t.Helper()
	h.app = o.App
	return h.connect(t, &tolled{h.local.Open(t, o).(remote.Host), h})
}

// set changes what is asked.
func (h *tolls) set(t toll) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.toll = t
}

type tolled struct {
	remote.Host
	h *tolls
}

func (e *tolled) Trace() trace.Recorder { return trace.Of(e.Host) }

func (e *tolled) FailWithin(ctx context.Context, s engine.Session) error {
	return e.Host.FailWithin(ctx, s.(*tolledMember).Lasting)
}

func (e *tolled) JoinLasting(ctx context.Context, c engine.Claim, h engine.Handler) (engine.Lasting, error) {
	s, err := e.Host.JoinLasting(ctx, c, h)
	return &tolledMember{s, e.h}, err
}

type tolledMember struct {
	engine.Lasting
	h *tolls
}

func (s *tolledMember) Numbered(n, settled uint64) engine.Session {
	return &tolledSession{s.Lasting.Numbered(n, settled), s.Lasting, s.h}
}

type tolledSession struct {
	engine.Session
	plain engine.Session // without the number of a call
	h     *tolls
}

func (s *tolledSession) Finish(by engine.Attempt, e *engine.Effects, o *engine.Outcome) (engine.Position, error) {
	s.h.mu.Lock()
	toll := s.h.toll
	s.h.mu.Unlock()
	if toll != nil {
		if err := toll(s.plain, by, o); err != nil {
			return 0, err
		}
	}
	return s.Session.Finish(by, e, o)
}

// busy is an actor A/a that keeps the arguments it was told of, in order.
type busy struct {
	*enginetest.World
	h     *tolls
	n     *enginetest.Node // a client: the server answers the host in its order
	reach chan string      // the outcomes that have come to the server
	pass  chan struct{}    // closed when they may be recorded
}

// newBusy makes the actor, and holds its outcomes up at the server.
func newBusy(t *testing.T) *busy {
	t.Helper()
	h := &tolls{harness: newHarness("unix", "process")}
	var w *enginetest.World
	t.Cleanup(func() { w.Allowed() }) // once all has ended
	w = enginetest.NewWorld(t, h)
	b := &busy{World: w, h: h, reach: make(chan string, 100), pass: make(chan struct{})}
	w.On("A.add", func(s *enginetest.Scene) dispatch.Result {
		s.Say("%s runs", s.Arg())
		s.Set("all", strings.TrimSpace(s.Get("all")+" "+s.Arg()))
		return enginetest.Value(s.Arg())
	})
	w.On("A.get", func(s *enginetest.Scene) dispatch.Result { return enginetest.Value(s.Get("all")) })
	w.On("B.hear", func(s *enginetest.Scene) dispatch.Result { s.Say("B hears %s", s.Arg()); return enginetest.Value("") })
	return b
}

// begin starts the worker; the instance of A/a is there.
func (b *busy) begin() {
	b.n = b.Node("None")
	b.Node()
	b.n.Ask("A/a", "get", "")
	b.h.set(func(_ engine.Session, _ engine.Attempt, o *engine.Outcome) error {
		b.reach <- string(o.Value)
		<-b.pass
		return nil
	})
}

func (b *busy) tell(args ...string) (all []*dispatch.Wait) {
	for _, arg := range args {
		all = append(all, b.n.Start("A/a", "add", arg))
	}
	return all
}

// let lets the outcomes continue, to the toll that is given.
func (b *busy) let(t toll) {
	b.h.set(t)
	close(b.pass)
}

func (b *busy) holds(want string) {
	b.Helper()
	if got := b.n.Ask("A/a", "get", ""); got != want {
		b.Errorf("the actor has %q, want %q; heard: %s", got, want, b.Heard())
	}
}

// TestNextRunsAhead: a busy actor runs on while its outcomes are on their way, and nothing
// that rests on them leaves the worker before they count.
func TestNextRunsAhead(t *testing.T) {
	b := newBusy(t)
	b.On("A.asks", func(s *enginetest.Scene) dispatch.Result {
		s.Say("asks")
		s.Call("B/b", "hear", s.Get("all"))
		return enginetest.Value("")
	})
	b.begin()
	first := b.tell("1", "2", "3")
	asks := b.n.Start("A/a", "asks", "")
	b.Hear("1 runs", "2 runs", "3 runs", "asks")
	if got := <-b.reach; got != "1" {
		t.Errorf("%q is the first outcome", got)
	}
	select {
	case <-first[0].Settled():
		t.Error("1 is answered, and not recorded")
	default:
	}
	b.let(nil)
	b.Wait(asks)
	b.Expect("1 runs", "2 runs", "3 runs", "asks", "B hears 1 2 3")
}

// TestOutcomeRefusedByAFullDisk: the outcome that was refused is recorded later, and what
// has run upon it runs again, in order.
func TestOutcomeRefusedByAFullDisk(t *testing.T) {
	b := newBusy(t)
	b.begin()
	all := b.tell("1", "2", "3", "4")
	b.Hear("1 runs", "2 runs", "3 runs", "4 runs")
	<-b.reach
	refused := false
	b.let(func(_ engine.Session, _ engine.Attempt, o *engine.Outcome) error { // 1 has passed before
		if refused {
			return nil
		}
		refused = true
		return &engine.Error{Code: engine.ErrUnavailable, Err: errors.New("no space left on device")}
	})
	for _, p := range all {
		b.Wait(p)
	}
	b.holds("1 2 3 4")
	b.Times("1 runs", 1)
	b.Times("2 runs", 1)
	b.Times("3 runs", 2)
	b.Times("4 runs", 2)
}

// TestOperatorEndsWhatRestsInBetween: an operator ends an invocation whose outcome is on
// its way: the attempts that depend on it are discarded and run again.
func TestOperatorEndsWhatRestsInBetween(t *testing.T) {
	for _, force := range []bool{false, true} {
		t.Run(fmt.Sprintf("force %v", force), func(t *testing.T) {
			b := newBusy(t)
			b.begin()
			all := b.tell("1", "2", "3")
			b.Hear("1 runs", "2 runs", "3 runs")
			b.let(func(s engine.Session, by engine.Attempt, _ *engine.Outcome) error {
				if by.ID != all[1].ID() {
					return nil
				}
				b.h.set(nil)
				ended, cancel := context.WithCancel(t.Context()) // the worker is not heard before this returns
				cancel()
				return s.Operator().Cancel(ended, by.ID, "not wanted", force)
			})
			if got := b.Wait(all[1]); got != "!canceled" {
				t.Errorf("2 ends with %q", got)
			}
			b.Wait(all[2])
			b.holds("1 3")
			b.Times("2 runs", 1)
			b.Times("3 runs", 2)
		})
	}
}

// TestStateChangedFromOutside: state written from outside is seen by the requests that run
// after the one that runs then, though several had run already.
func TestStateChangedFromOutside(t *testing.T) {
	b := newBusy(t)
	b.On("A.add", func(s *enginetest.Scene) dispatch.Result {
		s.Say("%s runs", s.Arg())
		s.Set("all", strings.TrimSpace(s.Get("all")+" "+s.Arg()+s.Get("mark")))
		return enginetest.Value(s.Arg())
	})
	b.begin()
	all := b.tell("1", "2", "3", "4")
	b.Hear("1 runs", "2 runs", "3 runs", "4 runs")
	b.let(func(s engine.Session, _ engine.Attempt, o *engine.Outcome) error {
		if string(o.Value) != "2" {
			return nil
		}
		b.h.set(nil)
		mark := engine.Write{Key: engine.Key{Field: "mark"}, Value: []byte("!")}
		return s.Operator().Write(t.Context(), engine.Actor{Type: "A", ID: "a"}, []engine.Write{mark})
	})
	for _, p := range all {
		b.Wait(p)
	}
	b.holds("1 2 3! 4!")
}

// TestOneByOneAfterALoss: when a worker was lost, what had run upon outcomes that were
// on their way is not known. It is waited for one by one then, so that what has ended the
// worker, if one of these did, is counted as lost the next time.
func TestOneByOneAfterALoss(t *testing.T) {
	b := newBusy(t)
	b.On("A.add", func(s *enginetest.Scene) dispatch.Result {
		s.Say("%s runs", s.Arg())
		if s.Inv().Number() == 1 && s.Arg() == "0" {
			s.Pass("0")
		}
		return enginetest.Value(s.Arg())
	})
	b.n = b.Node("None")
	first := b.Node()
	b.h.set(func(_ engine.Session, _ engine.Attempt, o *engine.Outcome) error {
		b.Say("%s ends", o.Value)
		return nil
	})
	var all []*dispatch.Wait
	for i := range 40 {
		all = append(all, b.tell(fmt.Sprint(i))...)
	}
	b.Hear("at 0")
	first.Kill()
	b.Node()
	for _, p := range all {
		b.Wait(p)
	}
	for i := range len(all) - 1 {
		b.Before(fmt.Sprintf("%d ends", i), fmt.Sprintf("%d runs", i+1))
	}
}

// TestBusyActorInTrouble: one actor is told of much, and in any order disks are full,
// operators end, pause and write, and workers die. Each tell that was not cancelled is
// handled once and in order, and the trace is allowed.
func TestBusyActorInTrouble(t *testing.T) {
	rounds := 20
	if testing.Short() {
		rounds = 5
	}
	for range rounds {
		seed := rand.Uint64()
		t.Run(fmt.Sprintf("seed %#x", seed), func(t *testing.T) { trouble(t, seed) })
	}
}

func trouble(t *testing.T, seed uint64) {
	b := newBusy(t)
	script := rand.New(rand.NewPCG(seed, 1))
	b.On("A.add", func(s *enginetest.Scene) dispatch.Result {
		b.h.mu.Lock()
		what := script.IntN(40)
		b.h.mu.Unlock()
		switch what {
		case 1:
			s.Sync()
		case 2:
			return enginetest.Tail("A/a", "end", s.Arg())
		}
		s.Set("all", strings.TrimSpace(s.Get("all")+" "+s.Arg()))
		switch what {
		case 0:
			s.Call("B/b", "hear", s.Arg())
		case 3:
			return enginetest.Retry(0)
		case 4:
			s.Tell("B/b", "hear", s.Arg())
		}
		return enginetest.Value(s.Arg())
	})
	b.On("A.end", func(s *enginetest.Scene) dispatch.Result {
		s.Set("all", strings.TrimSpace(s.Get("all")+" "+s.Arg()))
		return enginetest.Value(s.Arg())
	})
	b.n = b.Node("None")
	host := b.Node()
	r := rand.New(rand.NewPCG(seed, 2))
	b.h.set(func(engine.Session, engine.Attempt, *engine.Outcome) error {
		b.h.mu.Lock()
		defer b.h.mu.Unlock()
		if r.IntN(50) == 0 {
			return &engine.Error{Code: engine.ErrUnavailable, Err: errors.New("no space left on device")}
		}
		return nil
	})
	acts := rand.New(rand.NewPCG(seed, 3))
	op := b.n.Session().Operator()
	var all []*dispatch.Wait
	for i := range 300 {
		all = append(all, b.tell(fmt.Sprint(i))...)
		switch acts.IntN(30) {
		case 0, 1:
			_ = op.Cancel(t.Context(), all[i-acts.IntN(min(i, 20)+1)].ID(), "", acts.IntN(2) == 0) // it may have ended
		case 2:
			_ = op.Write(t.Context(), engine.Actor{Type: "A", ID: "a"}, []engine.Write{{Key: engine.Key{Field: "mark"}}})
		case 3:
			host.Kill()
			host = b.Node()
		}
	}
	var want []string
	for i, p := range all {
		if got := b.Wait(p); got == fmt.Sprint(i) {
			want = append(want, got)
		} else if got != "!canceled" {
			t.Errorf("%d ends with %q", i, got)
		}
	}
	b.holds(strings.Join(want, " "))
}
