package dispatch_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/test/kit/localtest"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

type (
	scene  = enginetest.Scene
	result = dispatch.Result
)

func newWorld(t *testing.T) *enginetest.World {
	return enginetest.NewWorld(t, &localtest.Harness{Params: "durability=process"})
}

func wantCode(t *testing.T, err error, code engine.Code) {
	t.Helper()
	if !errors.Is(err, code) {
		t.Errorf("got %v, want %s", err, code)
	}
}

func TestDrainLetsWhatRunsEnd(t *testing.T) {
	w := newWorld(t)
	w.On("A.go", func(s *scene) result {
		s.Pass("go")
		return enginetest.Value(s.Call("B/b", "nested", ""))
	})
	w.On("B.nested", func(s *scene) result { return enginetest.Value("nested") })
	w.On("A.next", func(s *scene) result { s.Say("next"); return enginetest.Value("") })
	n := w.Node()
	p := n.Start("A/a", "go", "")
	w.Hear("at go")
	next := n.Start("A/a", "next", "")
	now, cancel := context.WithCancel(t.Context())
	cancel()
	wantCancel := n.Drain(now) // begins to drain, and does not wait
	w.Open("go")
	if got := w.Wait(p); got != "nested" || !errors.Is(wantCancel, context.Canceled) {
		t.Errorf("got %q, %v", got, wantCancel)
	}
	if err := n.Drain(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.Times("next", 0)
	if err := n.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	m := w.Node() // the rest was given back
	w.Wait(m.Attach(next.ID()))
	w.Times("next", 1)
}

func TestIdleInstancesGo(t *testing.T) {
	w := newWorld(t)
	w.Type("A", dispatch.Type{IdleAfter: 20 * time.Millisecond})
	w.On("A.go", func(s *scene) result { s.Set("n", s.Get("n")+"1"); return enginetest.Value(s.Get("n")) })
	n := w.Node()
	n.Ask("A/a", "go", "")
	w.Hear("deactivated A/a")
	if got := n.Ask("A/a", "go", ""); got != "11" {
		t.Errorf("got %q", got)
	}
}

func TestMaxLive(t *testing.T) {
	w := newWorld(t)
	w.Type("A", dispatch.Type{IdleAfter: time.Hour, MaxLive: 2})
	w.On("A.go", func(*scene) result { return enginetest.Value("") })
	n := w.Node()
	for _, id := range []string{"1", "2", "3", "4"} {
		n.Ask("A/"+id, "go", "")
	}
	w.Until(func() bool { return strings.Count(w.Heard(), "deactivated") == 2 }) // those idle for longest
}

func TestPanicAndGoexit(t *testing.T) {
	w := newWorld(t)
	w.On("A.panic", func(s *scene) result { s.Set("n", "x"); panic("oh no") })
	w.On("A.exit", func(*scene) result { runtime.Goexit(); return result{} })
	w.On("A.get", func(s *scene) result { return enginetest.Value(s.Get("n")) })
	n := w.Node()
	o, err := n.Call(t.Context(), enginetest.Call("A/a", "panic", ""))
	if err != nil || o.Failure.Kind != engine.FailurePanic || !strings.Contains(string(o.Failure.Detail), "dispatch_test.go") {
		t.Fatalf("%+v, %v", o, err)
	}
	if got := n.Ask("A/a", "exit", ""); !strings.Contains(got, "Goexit") { // a runner's goroutine
		t.Errorf("got %q", got)
	}
	if got := n.Ask("A/a", "get", ""); got != "" {
		t.Errorf("state is %q", got)
	}
}

func TestContextOfAnAttempt(t *testing.T) {
	w := newWorld(t)
	kept := make(chan *dispatch.Attempt, 1)
	derived := make(chan context.Context, 1)
	w.On("A.go", func(s *scene) result {
		ctx, cancel := context.WithTimeout(s.Inv(), time.Hour)
		context.AfterFunc(ctx, cancel)
		if dispatch.From(ctx) != s.Inv() {
			s.Say("From does not see through")
		}
		kept <- s.Inv()
		derived <- ctx
		return enginetest.Value("")
	})
	n := w.Node()
	n.Ask("A/a", "go", "")
	attempt := <-kept
	<-(<-derived).Done()
	<-attempt.Done()
	wantCode(t, attempt.Check(), engine.ErrEnded)
	_, err := attempt.Call(attempt, enginetest.Call("A/a", "go", ""))
	wantCode(t, err, engine.ErrEnded)
	_, err = attempt.Tell(attempt, enginetest.Call("A/a", "go", ""))
	wantCode(t, err, engine.ErrEnded)
	w.Expect()
}

func TestDeadlineEndsTheWaitOnly(t *testing.T) {
	w := newWorld(t)
	w.On("A.go", func(s *scene) result {
		ctx, cancel := context.WithCancel(s.Inv())
		cancel()
		_, err := s.Inv().Call(ctx, enginetest.Call("B/b", "slow", ""))
		s.Say("wait: %s", string(engine.CodeOf(err)))
		s.Open("slow")
		return enginetest.Value("a")
	})
	w.On("B.slow", func(s *scene) result {
		s.Pass("slow")
		s.Say("slow ends")
		return enginetest.Value("")
	})
	n := w.Node()
	p := n.Start("A/a", "go", "")
	w.Wait(p)
	w.Say("a answered")
	w.Before("wait: outcome_unknown", "slow ends")
	w.Before("slow ends", "a answered") // held at its end
}

func TestOutsideDeadlineGivesAnIDToAttachTo(t *testing.T) {
	w := newWorld(t)
	w.On("A.go", func(s *scene) result { s.Pass("go"); return enginetest.Value("done") })
	n := w.Node()
	ctx, cancel := context.WithCancel(t.Context())
	got := make(chan error, 1)
	go func() {
		_, err := n.Call(ctx, enginetest.Call("A/a", "go", ""))
		got <- err
	}()
	w.Hear("at go")
	cancel()
	err := <-got
	wantCode(t, err, engine.ErrOutcomeUnknown)
	e, _ := errors.AsType[*engine.Error](err)
	id, perr := engine.ParseID(e.Invocation)
	if perr != nil {
		t.Fatal(perr)
	}
	w.Open("go")
	if got := w.Wait(n.Attach(id)); got != "done" {
		t.Errorf("got %q", got)
	}
}

func TestSecondWaitIsAnError(t *testing.T) {
	w := newWorld(t)
	w.On("A.go", func(s *scene) result {
		p, _ := s.Inv().Go(s.Inv(), enginetest.Call("B/b", "slow", ""))
		q, _ := s.Inv().Go(s.Inv(), enginetest.Call("B/c", "slow", ""))
		first := make(chan error)
		go func() { _, err := p.Outcome(s.Inv()); first <- err }()
		s.Hear("at slow", "at slow")
		s.Open("second")
		var second error
		for second == nil { // until the first one waits
			runtime.Gosched()
			ctx, cancel := context.WithCancel(s.Inv())
			cancel()
			if _, err := q.Outcome(ctx); errors.Is(err, engine.ErrNotInMethod) {
				second = err
			}
		}
		s.Open("slow")
		if err := <-first; err != nil {
			return enginetest.Failed(err.Error())
		}
		return enginetest.Value(string(engine.CodeOf(second)))
	})
	w.On("B.slow", func(s *scene) result { s.Pass("slow"); return enginetest.Value("") })
	if got := w.Node().Ask("A/a", "go", ""); got != "not_in_method" {
		t.Errorf("got %q", got)
	}
}

// TestDepth is the limit at the limit, one under and one over.
func TestDepth(t *testing.T) {
	w := newWorld(t)
	w.On("A.down", func(s *scene) result {
		left := len(s.Arg())
		if left == 0 {
			return enginetest.Value("bottom")
		}
		return enginetest.Value(s.Call("A/"+s.Arg(), "down", s.Arg()[1:]))
	})
	n := w.Node()
	for depth, want := range map[int]string{999: "bottom", 1000: "bottom", 1001: "?too_deep"} {
		if got := n.Ask("A/top", "down", strings.Repeat("x", depth)); got != want {
			t.Errorf("depth %d: got %q, want %q", depth, got, want)
		}
	}
}

func TestPayloadAndOutcomeLimits(t *testing.T) {
	const payload, outcome = 16 << 10, 64 << 10 // so that no value is stored apart
	w := newWorld(t)
	w.PayloadLimit, w.OutcomeLimit = payload, outcome
	w.On("A.result", func(s *scene) result {
		n := map[string]int{"under": payload - 1, "at": payload, "over": payload + 1}[s.Arg()]
		return enginetest.Value(strings.Repeat("x", n))
	})
	w.On("A.write", func(s *scene) result {
		n := map[string]int{"under": payload - 1, "at": payload, "over": payload + 1}[s.Arg()]
		s.Set("k", strings.Repeat("x", n))
		return enginetest.Value("")
	})
	w.On("A.together", func(s *scene) result {
		n := map[string]int{"under": outcome - 1, "at": outcome, "over": outcome + 1}[s.Arg()]
		for i := range 3 {
			s.Set(string(rune('a'+i)), strings.Repeat("x", payload))
			n -= payload + 1
		}
		s.Tell("A/sink", "eat", strings.Repeat("x", n/2))
		return enginetest.Value(strings.Repeat("x", n-n/2))
	})
	w.On("A.eat", func(*scene) result { return enginetest.Value("") })
	w.On("A.keys", func(s *scene) result { return enginetest.Value(s.Get("k") + s.Get("a")) })
	n := w.Node()
	for _, method := range []string{"result", "write", "together"} {
		for _, arg := range []string{"under", "at"} {
			if got := n.Ask("A/"+method+arg, method, arg); strings.HasPrefix(got, "!") {
				t.Errorf("%s %s the limit: %s", method, arg, got)
			}
		}
		if got := n.Ask("A/"+method, method, "over"); got != "!too_large" {
			t.Errorf("%s over the limit: %.20s", method, got)
		}
		if got := n.Ask("A/"+method, "keys", ""); got != "" {
			t.Errorf("%s over the limit: its writes were recorded", method)
		}
	}
	for size, want := range map[int]engine.Code{payload - 1: "", payload: "", payload + 1: engine.ErrTooLarge} {
		_, err := n.Call(t.Context(), enginetest.Call("A/arg", "eat", strings.Repeat("x", size)))
		if got := engine.CodeOf(err); got != want {
			t.Errorf("an argument of %d bytes: %v", size, err)
		}
	}
}

// TestManyReadyActors: more actors with work than may run at once.
func TestManyReadyActors(t *testing.T) {
	const many = 12_000
	w := newWorld(t)
	var ended atomic.Int64
	gate := make(chan struct{})
	w.On("A.go", func(s *scene) result {
		<-gate
		if ended.Add(1) == many {
			s.Say("all")
		}
		return enginetest.Value("")
	})
	n := w.Node()
	for i := range many {
		n.Tell("A/"+string(rune(i)), "go", "")
	}
	close(gate)
	w.Hear("all")
}

// TestActionsWaitForTheCommit: the first attempt of a nested call begins before its record is
// committed, but its actions do not: neither the first, nor one after a result.
func TestActionsWaitForTheCommit(t *testing.T) {
	w := enginetest.NewWorld(t, &localtest.Harness{Params: "durability=disk"})
	w.On("L.call", func(s *scene) result { return enginetest.Value(s.Call("L/inner", "act", "")) })
	w.On("L.act", func(s *scene) result {
		committed := func() string { return fmt.Sprint(s.Node.Session().Committed(s.Node.Session().Last()), " ") }
		return enginetest.Value(committed() + s.Act("one", committed) + s.Act("two", committed) + committed())
	})
	n, got := w.Node(), ""
	for range 20 { // the queue flushes once a second by itself, perhaps just then
		if got = n.Ask("L/l", "call", ""); got == "false true true false " {
			return
		}
	}
	t.Errorf("committed at the beginning, in two actions, and after them: %s", got)
}
