package remote_test

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/mutant"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

var lossScenes = []scene{
	{"a component is too late", faults{mutant.LostNotCounted, mutant.LateSession}, func(s *stage) {
		s.On("A.count", func(x *enginetest.Scene) dispatch.Result {
			x.Pass(fmt.Sprint("attempt ", x.Inv().Number()))
			return enginetest.Value(fmt.Sprint(x.Inv().Number()))
		})
		late := s.Node()
		p, session := s.client.Start("A/a", "count", ""), late.Session().Number()
		s.Node()
		s.restart(func() { s.hostOf("node2").Hold(true, true) })
		s.Hear("at attempt 2")
		s.hostOf("node2").Hold(false, false)
		s.settle()
		if late.Session().Number() == session {
			s.Error("the component has not joined as another incarnation")
		}
		s.Open("attempt 1")
		s.Open("attempt 2")
		s.is(s.Wait(p), "2")
	}},
	{"a listing is slow", nil, func(s *stage) {
		last := s.queued()
		s.stop()
		s.start()
		s.welcome()
		s.hostOf("node2").Hold(false, true)
		s.pass(2 * time.Second)
		s.hostOf("node2").Hold(false, false)
		s.Open("x")
		s.is(s.Wait(last), "xyz")
		s.Times("at x", 1)
	}},
	{"a component dies before its listing", nil, func(s *stage) {
		s.queued()
		s.Node()
		s.stop()
		s.start()
		s.welcome()
		s.hostOf("node2").Kill()
		s.pass(time.Second / 2)
		s.Times("at x", 2)
	}},
	{"a caller dies with the server", faults{mutant.NoAwait}, func(s *stage) {
		p := s.nested()
		s.Node("A")
		s.Open("call")
		s.restart(s.hostOf("node2").Kill)
		s.pass(5 * time.Second)
		s.Times("at call", 1)
		s.Open("x")
		s.is(s.Wait(p), "xx")
	}},
	{"an orphan begins without a server", faults{mutant.OrphansUndecided}, func(s *stage) {
		p := s.nested()
		s.Node("A")
		s.client.Start("B/b", "hold", "y")
		s.Open("call")
		s.restart(s.hostOf("node2").Kill, func() { s.Open("y"); s.Hear("at x") })
		s.pass(5 * time.Second)
		s.Open("x")
		s.is(s.Wait(p), "yxx")
	}},
	{"the end of a caller is not heard of", faults{mutant.RefusalsForgotten}, func(s *stage) {
		s.On("B.hold", func(x *enginetest.Scene) dispatch.Result {
			select {
			case <-x.Inv().CallerGone():
				x.Say("the caller is gone")
			case <-x.Inv().Done():
			}
			return enginetest.Value("")
		})
		s.nested()
		s.Open("call")
		s.mute()
		s.hostOf("node2").Kill()
		s.pass(time.Second)
		s.restart()
		s.Hear("the caller is gone")
	}},
	{"a keeper declares a component failed", nil, func(s *stage) {
		s.Node().Kill()
		s.is(s.client.Ask("A/a", "add", "x"), "x")
	}},
	{"no server comes for long", nil, func(s *stage) {
		last := s.queued()
		s.restart(func() { s.pass(time.Minute) })
		s.Open("x")
		s.is(s.Wait(last), "xyz")
		s.Times("at x", 2)
	}},
}

// TestResumeManyActors: actors keep their instances and tokens, also if the listing has
// several parts.
func TestResumeManyActors(t *testing.T) {
	perform(t, "killed", func(s *stage) {
		const actors = 4200
		s.On("A.token", func(x *enginetest.Scene) dispatch.Result { return enginetest.Value(fmt.Sprint(x.Inv().Token())) })
		s.Type("A", dispatch.Type{IdleAfter: time.Hour})
		host := s.Node()
		var tokens []string
		for i := range actors {
			tokens = append(tokens, s.client.Ask(fmt.Sprint("A/", i), "token", ""))
		}
		s.restart()
		stats, err := host.Session().Operator().Stats(s.Context())
		s.must(err)
		s.is(fmt.Sprint(stats.Live[host.Session().Number()], len(host.Live("A"))), fmt.Sprint(actors, actors))
		s.is(s.client.Ask("A/7", "token", ""), tokens[7])
	})
}

// TestResumeAfterLostRecords: if the journal has lost records that a worker has seen, the
// worker does not continue on its instances. It joins again.
func TestResumeAfterLostRecords(t *testing.T) {
	for _, lost := range []string{"a call", "a posted outcome"} {
		t.Run(lost, func(t *testing.T) {
			r := newRestarts(t)
			open := func(dir string) engine.Engine {
				eng, err := engine.Open(t.Context(), "local:"+dir+"?"+r.harness.Params, engine.Options{App: "gates"})
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { _ = eng.Close() })
				return eng
			}
			dir, earlier := t.TempDir(), filepath.Join(t.TempDir(), "earlier")
			keep := func(when string) {
				if when == lost {
					if err := platform.CopyData(earlier, dir); err != nil {
						t.Fatal(err)
					}
				}
			}
			r.serve(open(dir))
			r.app("", true)
			client, gate := r.app("", false), pawl.Actor[*Gate]("a")
			ctx := client.Context(t.Context())
			keep("a call")
			f := pawl.Go(ctx, gate, (*Gate).Pass, "it")
			<-entered
			keep("a posted outcome")
			close(<-gates)
			if _, err := f.Wait(ctx); err != nil {
				t.Fatal(err)
			}
			r.hear(t)
			r.kill()
			r.serve(open(earlier))
			want := 0
			if lost != "a call" { // it runs again
				<-entered
				close(<-gates)
				want = 1
			}
			if n, err := pawl.Call(ctx, gate, (*Gate).Count, pawl.None{}); n != want || err != nil {
				t.Errorf("the count is %d (%v), want %d", n, err, want)
			}
		})
	}
}

// hear returns when all workers have received the frames that the server has queued.
func (r *restarts) hear(t *testing.T) {
	t.Helper()
	s, err := r.eng.Join(t.Context(), engine.Worker{Name: "operator"}, nil)
	if err == nil {
		err = s.Operator().Purge(t.Context(), engine.Actor{Type: "No", ID: "actor"}) // it asks them first
	}
	if err != nil {
		t.Fatal(err)
	}
}
