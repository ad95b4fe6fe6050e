package enginetest

import (
	"errors"
	"regexp"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// view waits until an invocation has a status and a Why that matches a pattern, in
// which @ is a time of day.
func (w *World) view(id engine.ID, want engine.Status, why string) (in engine.Info) {
	w.Helper()
	op := w.nodes[len(w.nodes)-1].Session().Operator()
	pattern := regexp.MustCompile("^" + regexp.MustCompile("@").ReplaceAllString(why, `\d\d:\d\d:\d\d [\w+-]+`) + "$")
	for end := time.Now().Add(patience); ; time.Sleep(time.Millisecond) {
		var err error
		if in, err = op.Invocation(w.ctx, id); err == nil && in.Status == want && pattern.MatchString(in.Why) {
			return in
		}
		if time.Now().After(end) {
			w.Fatalf("it is %s, %q, %v; want %s, %q", in.Status, in.Why, err, want, why)
		}
	}
}

var errRefused = errors.New("connection refused")

var views = []test{
	{"a retried invocation shows the reason and the time, also after a crash", func(w *World) {
		w.On("A.go", func(*Scene) dispatch.Result {
			return dispatch.Result{Retry: &dispatch.Retry{Cause: errRefused, After: time.Hour}}
		})
		w.On("A.next", func(*Scene) dispatch.Result { return value("") })
		n := w.Node()
		before := time.Now()
		id := n.Tell("A/a", "go", "")
		in := w.view(id, engine.StatusRetrying, "attempt 2 at .*@: connection refused")
		if d := in.NextAttempt.Sub(before); in.Attempts != 1 || d < time.Hour || d > time.Hour+patience {
			w.Errorf("%d attempts, the next one in %v", in.Attempts, d)
		}
		next := n.Tell("A/a", "next", "")
		w.view(next, engine.StatusQueued, "queued behind 1 on A/a; waits for A/a.go, which is retrying: attempt 2 at .*@: connection refused")
		w.Crash()
		w.Node("None")
		if in := w.view(id, engine.StatusRetrying, ".*connection refused; no worker has A"); in.LastError == nil || in.Lost != 0 {
			w.Errorf("after a crash: %d lost, %v", in.Lost, in.LastError)
		}
	}},
	{"a running, waiting or paused invocation shows the reason", func(w *World) {
		w.On("A.go", func(s *Scene) dispatch.Result { return value(s.Call("B/b", "go", "")) })
		w.On("B.go", func(s *Scene) dispatch.Result { s.Pass("b"); return value("") })
		n := w.Node()
		outer := n.Start("A/a", "go", "").ID()
		w.Hear("at b")
		w.view(outer, engine.StatusWaiting, "waits for B/b.go, which is running since @")
		second, third := n.Tell("B/b", "go", ""), n.Tell("B/b", "go", "")
		w.view(second, engine.StatusQueued, "queued behind 1 on B/b; waits for B/b.go, which is running since @")
		w.view(third, engine.StatusQueued, "queued behind 2 on B/b; waits for B/b.go, which is running since @")
		op, c := n.Session().Operator(), engine.Actor{Type: "B", ID: "c"}
		if err := op.Pause(w.ctx, c); err != nil {
			w.Fatal(err)
		}
		paused, nobody := n.Tell("B/c", "go", ""), n.Tell("C/c", "go", "")
		w.view(paused, engine.StatusQueued, "B/c is paused")
		w.view(nobody, engine.StatusQueued, "no worker has C")
		w.Open("b")
		if in := w.view(outer, engine.StatusDone, ""); in.Attempts != 1 || in.Ran <= 0 || in.Began.After(in.Ended) || in.Began.IsZero() {
			w.Errorf("%d attempts, it began at %v and ran for %v", in.Attempts, in.Began, in.Ran)
		}
	}},
	{"ended invocations show their attempts, and a tell that ended with an error is listed once", func(w *World) {
		w.On("A.go", func(s *Scene) dispatch.Result {
			if s.Inv().Number() < 3 {
				return dispatch.Result{Retry: &dispatch.Retry{Cause: errRefused}}
			}
			return failure("gone")
		})
		n := w.Node()
		call, tell := n.Start("A/a", "go", ""), n.Tell("A/b", "go", "")
		w.Wait(call)
		for range 2 {
			failed := w.view(call.ID(), engine.StatusFailed, "gone")
			parked := w.view(tell, engine.StatusParked, "gone")
			if failed.Attempts != 3 || parked.Attempts != 3 {
				w.Errorf("%d and %d attempts", failed.Attempts, parked.Attempts)
			}
			listed := 0
			for in, err := range w.nodes[len(w.nodes)-1].Session().Operator().Invocations(w.ctx, engine.Query{}) {
				if err != nil {
					w.Fatal(err)
				}
				if in.Attempts != 3 {
					w.Errorf("listed with %d attempts", in.Attempts)
				}
				listed++
			}
			if listed != 2 {
				w.Errorf("%d are listed", listed)
			}
			w.Crash()
			w.Node("None")
		}
	}},
	{"an invocation that ended before it began has no attempts", func(w *World) {
		w.On("A.go", func(s *Scene) dispatch.Result { s.Pass("a"); return value("") })
		n := w.Node()
		n.Tell("A/a", "go", "")
		w.Hear("at a")
		for _, to := range []string{"A/a", "B/b"} {
			id := n.Tell(to, "go", "")
			if err := n.Session().Operator().Cancel(w.ctx, id, "no longer wanted", false); err != nil {
				w.Fatal(err)
			}
			if in := w.view(id, engine.StatusCanceled, "canceled: no longer wanted"); in.Attempts != 0 {
				w.Errorf("%d attempts", in.Attempts)
			}
		}
		w.Open("a")
	}},
}
