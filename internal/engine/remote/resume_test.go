package remote_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/sys/mutant"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// scene is a change of the server at one moment, with the mutants that it refutes.
type scene struct {
	name    string
	refutes faults
	play    func(*stage)
}

type faults = []mutant.Fault

var (
	scenes = slices.Concat(callScenes, operatorScenes, lossScenes, permitScenes)
	actorA = engine.Actor{Type: "A", ID: "a"}
)

// TestResume plays each scene with each ending of the server.
func TestResume(t *testing.T) {
	for _, sc := range scenes {
		for _, ending := range endings {
			t.Run(sc.name+"/"+ending, func(t *testing.T) { perform(t, ending, sc.play) })
		}
	}
}

// nested starts a call of A/a that calls B/b on another worker. It stops before that call.
func (s *stage) nested() *dispatch.Wait {
	s.Node("A")
	s.Node("B")
	p := s.client.Start("A/a", "call", "x")
	s.Hear("at call")
	return p
}

// ranOnce lets the calls of nested end, and checks that each has run once.
func (s *stage) ranOnce(p *dispatch.Wait) {
	s.Helper()
	s.Open("x")
	s.is(s.Wait(p), "x")
	s.settle()
	s.Expect("at call", "at x", "x runs")
}

// queued starts a call of A/a that stops at the gate x, with two calls after it. It returns
// the last.
func (s *stage) queued() *dispatch.Wait {
	s.Node()
	s.client.Start("A/a", "hold", "x")
	s.client.Start("A/a", "add", "y")
	return s.client.Start("A/a", "add", "z")
}

var callScenes = []scene{
	{"methods run on", faults{mutant.PlaceAtOnce, mutant.ListIgnored, mutant.ListingTwice}, func(s *stage) {
		p := s.nested()
		s.Open("call")
		s.restart()
		s.host.Reset()
		s.ranOnce(p)
		s.is(fmt.Sprint(len(s.client.Session().Members().All())), "3")
		resumed := slices.DeleteFunc(s.Trace(), func(e trace.Event) bool { return e.Kind != trace.Continue })
		s.is(fmt.Sprint(len(resumed)), map[bool]string{false: "3", true: "6"}[s.ending == "twice"])
	}},
	{"a call is lost", faults{mutant.KeptUntilTaken, mutant.NotFoundAtOnce}, func(s *stage) {
		p := s.nested()
		s.deafen()
		s.Open("call")
		s.restart()
		s.ranOnce(p)
	}},
	{"a delivery is lost", nil, func(s *stage) {
		p := s.nested()
		s.mute()
		s.Open("call")
		s.restart()
		s.ranOnce(p)
	}},
	{"an answer is lost", faults{mutant.WaitsForgotten}, func(s *stage) {
		p := s.nested()
		s.Open("call")
		s.mute()
		s.Open("x")
		s.restart()
		s.ranOnce(p)
	}},
	{"a request has ended before its reply", faults{mutant.NoNumbers}, func(s *stage) {
		s.Node()
		s.hostOf("node1").Hold(true, false)
		outcome := s.begin(actorA, "add", "x")
		s.Hear("x runs")
		s.restart(func() { s.hostOf("node1").Hold(false, false) })
		s.is(outcome(), "x")
		s.Expect("x runs")
	}},
	{"a refused call precedes a recorded one", faults{mutant.RefusedForgotten}, func(s *stage) {
		s.Node()
		s.mute()
		refused, recorded := s.begin(actorA, "unknown", ""), s.begin(actorA, "add", "x")
		s.restart()
		s.is(refused()+" "+recorded(), "?no_method x")
	}},
	{"posted outcomes are lost", faults{mutant.AgainUnordered}, func(s *stage) {
		last := s.queued()
		s.deafen()
		s.Open("x")
		s.Hear("z runs")
		s.restart()
		s.is(s.Wait(last), "xyz")
		s.Expect("at x", "x runs", "y runs", "z runs")
	}},
	{"answers to posted outcomes are lost", nil, func(s *stage) {
		last := s.queued()
		s.mute()
		s.Open("x")
		s.Hear("z runs")
		s.restart()
		s.is(s.Wait(last), "xyz")
		s.Expect("at x", "x runs", "y runs", "z runs")
	}},
	{"an outcome was posted upon a refused one", faults{mutant.RecallForgotten}, func(s *stage) {
		s.Node()
		s.client.Start("A/a", "hold", "x")
		last := s.client.Start("A/a", "hold", "y")
		s.mute()
		s.disk.SetFull(true)
		s.Open("x")
		s.settle()
		s.host.Hold(true, true)
		s.Open("y")
		s.deafen() // the refusal of x arrives
		s.disk.SetFull(false)
		s.restart()
		s.is(s.Wait(last), "xy")
		s.Times("x runs", 1)
		s.Times("y runs", 2)
	}},
	{"a tail call keeps the lock", faults{mutant.AnswersFirst}, func(s *stage) {
		s.On("A.first", func(x *enginetest.Scene) dispatch.Result {
			x.Pass("first")
			return dispatch.Result{Tail: &dispatch.Tail{To: actorA, Method: "add", Payload: []byte("x")}}
		})
		s.Node()
		s.client.Start("A/a", "first", "")
		other := s.client.Start("A/a", "add", "y")
		s.mute()
		s.Open("first")
		s.restart()
		s.is(s.Wait(other), "xy")
	}},
	{"a postponed request has another place", faults{mutant.ListedByName}, func(s *stage) {
		s.Type("A", dispatch.Type{PassWhileRetrying: true})
		s.On("A.retry", func(x *enginetest.Scene) dispatch.Result {
			if x.Inv().Number() > 1 {
				return enginetest.Value("after " + x.Get("all"))
			}
			x.Pass("retry")
			return dispatch.Result{Retry: &dispatch.Retry{}}
		})
		s.Node()
		p := s.client.Start("A/a", "retry", "")
		s.client.Start("A/a", "add", "y")
		s.mute()
		s.Open("retry")
		s.restart()
		s.is(s.Wait(p), "after y")
	}},
	{"the refusal of a deadlock is lost", faults{mutant.RefusalsForgotten}, func(s *stage) {
		s.On("A.cross", func(x *enginetest.Scene) dispatch.Result {
			x.Pass(x.Arg())
			return enginetest.Value(x.Call(x.Arg(), "add", "x"))
		})
		s.Node()
		first, second := s.client.Start("A/a", "cross", "A/b"), s.client.Start("A/b", "cross", "A/a")
		s.Open("A/b")
		s.mute()
		s.Open("A/a")
		s.restart()
		s.is(s.Wait(first)+" "+s.Wait(second), "x !deadlock")
	}},
	{"a read of the last server ends late", faults{mutant.OldConnection}, func(s *stage) {
		s.Reads("A.peek")
		s.On("A.peek", func(x *enginetest.Scene) dispatch.Result { x.Pass(x.Arg()); return enginetest.Value(x.Arg()) })
		s.Node()
		peek := func(ctx context.Context, arg string) {
			if o, err := s.client.Read(ctx, dispatch.Call{To: actorA, Method: "peek", Payload: []byte(arg)}); err == nil {
				s.Say("%s reads %s", arg, o.Value)
			}
		}
		ctx, abandon := context.WithCancel(s.Context())
		go peek(ctx, "old")
		s.restart(abandon, func() { go peek(s.Context(), "new") })
		s.Open("old")
		s.settle()
		s.Open("new")
		s.Hear("new reads new")
	}},
	{"callers keep their deadlines", nil, func(s *stage) {
		s.Node()
		call := func(arg string) error {
			ctx, cancel := context.WithTimeout(s.Context(), time.Second)
			defer cancel()
			_, err := s.client.Call(ctx, dispatch.Call{To: actorA, Method: "add", Payload: []byte(arg)})
			return err
		}
		s.deafen()
		sent := make(chan error, 1)
		go func() { sent <- call("x") }()
		var known, unknown *dispatch.Wait
		s.restart(func() {
			s.settle() // the client notices a closed connection
			s.is(string(engine.CodeOf(call("y"))), "unavailable")
			e, _ := errors.AsType[*engine.Error](<-sent)
			s.is(string(e.Code), "outcome_unknown")
			id, err := engine.ParseID(e.Invocation)
			s.must(err)
			known, unknown = s.client.Attach(id), s.client.Attach(engine.Derive("no request"))
		})
		s.is(s.Wait(known), "x")
		_, err := unknown.Outcome(s.Context())
		s.is(string(engine.CodeOf(err)), "not_found")
		s.Expect("x runs")
	}},
	{"a deadline ends while the server is silent", nil, func(s *stage) {
		s.mute()
		ctx, cancel := context.WithTimeout(s.Context(), time.Millisecond)
		defer cancel()
		defer time.AfterFunc(2*time.Second, func() { s.Error("the caller still waits") }).Stop()
		_, err := s.client.Worker.Tell(ctx, dispatch.Call{To: actorA, Method: "add"})
		s.is(string(engine.CodeOf(err)), "outcome_unknown")
	}},
	{"an idle actor is released", faults{mutant.ReleaseLate}, func(s *stage) {
		s.Type("A", dispatch.Type{IdleAfter: 10 * time.Second})
		release := make(chan struct{})
		s.wrap = func(inner engine.Session) engine.Session { return slowRelease{inner, s, release} }
		s.Node()
		s.client.Ask("A/a", "add", "x")
		s.Hear("releasing")
		p := s.client.Start("A/a", "add", "y")
		s.settle()
		s.Times("y runs", 0)
		close(release)
		s.restart()
		s.is(s.Wait(p), "xy")
	}},
}

// slowRelease is a session whose Release waits.
type slowRelease struct {
	engine.Session
	s       *stage
	release chan struct{}
}

func (r slowRelease) Release(as ...engine.Actor) {
	if len(as) > 0 {
		r.s.Say("releasing")
		<-r.release
	}
	r.Session.Release(as...)
}
