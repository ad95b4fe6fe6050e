package remote_test

import (
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/mutant"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

func setAll(value string) []engine.Write {
	return []engine.Write{{Key: engine.Key{Field: "all"}, Value: []byte(value)}}
}

// act begins an act of the client's operator. The function waits for its success.
func (s *stage) act(do func(engine.Operator) error) func() {
	var err error
	done := make(chan struct{})
	go func() { defer close(done); err = do(s.client.Session().Operator()) }()
	s.settle()
	return func() { s.await(done); s.must(err) }
}

// editUnheard returns a scene in which an operator writes A/a and then so many other actors.
func editUnheard(others int) func(*stage) {
	return func(s *stage) {
		s.Node()
		s.client.Ask("A/a", "add", "x")
		s.mute()
		op, ctx := s.operator()
		s.must(op.Write(ctx, actorA, setAll("new")))
		for i := range others {
			s.must(op.Write(ctx, engine.Actor{Type: "B", ID: fmt.Sprint(i)}, setAll("")))
		}
		outcome := s.begin(actorA, "get", "")
		s.restart()
		s.is(outcome(), "new")
	}
}

var operatorScenes = []scene{
	{"a write is not heard of", faults{mutant.NoForget, mutant.ForgetLast}, editUnheard(0)},
	{"many writes are not heard of", nil, editUnheard(300)},
	{"a write follows a sync", faults{mutant.SyncAgain}, func(s *stage) {
		s.On("A.sync", func(x *enginetest.Scene) dispatch.Result {
			x.Pass("sync")
			x.Set("all", "old")
			x.Sync()
			return enginetest.Value("")
		})
		s.Node()
		s.client.Start("A/a", "sync", "")
		s.mute()
		s.Open("sync")
		op, ctx := s.operator()
		s.must(op.Write(ctx, actorA, setAll("new")))
		s.restart()
		s.is(s.client.Ask("A/a", "get", ""), "new")
	}},
	{"acts are sent again", faults{mutant.NoNumbers}, func(s *stage) {
		s.Node()
		s.mute()
		written := s.act(func(op engine.Operator) error { return op.Write(s.Context(), actorA, setAll("old")) })
		paused := s.act(func(op engine.Operator) error { return op.Pause(s.Context(), actorA) })
		op, ctx := s.operator()
		s.must(op.Write(ctx, actorA, setAll("new")))
		s.must(op.Unpause(ctx, actorA))
		s.restart()
		written()
		paused()
		s.is(s.client.Ask("A/a", "get", ""), "new")
	}},
	{"a call overtakes an act", faults{mutant.RefusedForgotten}, func(s *stage) {
		s.Node()
		s.client.Ask("A/a", "add", "x")
		s.mute()
		purged := s.act(func(op engine.Operator) error { return op.Purge(s.Context(), actorA) }) // it asks the workers first
		outcome := s.begin(engine.Actor{Type: "B", ID: "b"}, "add", "y")
		s.restart()
		purged()
		s.is(outcome()+s.client.Ask("A/a", "get", ""), "y")
	}},
	{"an outcome was overruled", faults{mutant.LookTrusted}, func(s *stage) {
		s.Node()
		p := s.client.Start("A/a", "hold", "x")
		s.mute()
		op, ctx := s.operator()
		s.must(op.Cancel(ctx, p.ID(), "", false))
		s.Open("x")
		s.restart()
		s.is(s.Wait(p)+" "+s.client.Ask("A/a", "add", "y"), "!canceled y")
	}},
	{"a cancel is not heard of", faults{mutant.CancelNotTold}, func(s *stage) {
		last := s.queued()
		s.mute()
		op, ctx := s.operator()
		_ = op.Cancel(ctx, last.ID(), "", false) // it does not wait for the end
		s.restart()
		s.is(s.Wait(last), "!canceled")
	}},
	{"the cancel of an action is not heard of", nil, func(s *stage) {
		s.On("A.linger", func(x *enginetest.Scene) dispatch.Result { return x.Linger("stream", "half") })
		s.Node()
		p := s.client.Start("A/a", "linger", "")
		s.Hear("at stream")
		s.mute()
		stopped := s.act(func(engine.Operator) error { return s.client.Stop(s.Context(), []engine.ID{p.ID()}, "") })
		s.restart()
		stopped()
		s.is(s.Wait(p), "half")
		s.Times("at stream", 1)
	}},
	{"a cancelled method runs on", faults{mutant.EndedAtOnce}, func(s *stage) {
		s.Node()
		p := s.client.Start("A/a", "hold", "x")
		op, ctx := s.operator()
		s.must(op.Cancel(ctx, p.ID(), "", false))
		s.restart()
		select {
		case <-p.Settled():
			s.Error("the caller is answered while the method runs")
		default:
		}
		s.Open("x")
		s.is(s.Wait(p), "!canceled")
	}},
	{"an end by force is not heard of", nil, func(s *stage) {
		s.On("A.stuck", func(x *enginetest.Scene) dispatch.Result { <-x.Inv().Done(); return enginetest.Value("") })
		s.Node()
		p, next := s.client.Start("A/a", "stuck", ""), s.client.Start("A/a", "add", "y")
		s.mute()
		op, ctx := s.operator()
		s.must(op.Cancel(ctx, p.ID(), "", true))
		s.restart()
		s.is(s.Wait(p)+" "+s.Wait(next), "!canceled y")
	}},
	{"a pause and its end are not heard of", faults{mutant.OnlyPausedTold}, func(s *stage) {
		last := s.queued()
		s.mute()
		op, ctx := s.operator()
		s.must(op.Pause(ctx, actorA))
		s.restart()
		s.Open("x")
		s.mute()
		s.Times("y runs", 0)
		op, ctx = s.operator()
		s.must(op.Unpause(ctx, actorA))
		s.restart()
		s.is(s.Wait(last), "xyz")
	}},
	{"a parked step is resumed in place", nil, func(s *stage) {
		s.On("B.hold", func(*enginetest.Scene) dispatch.Result {
			return dispatch.Result{Tail: &dispatch.Tail{To: engine.Actor{Type: "B", ID: "b"}, Method: "park"}}
		})
		parked := make(chan engine.ID, 1)
		s.On("B.park", func(x *enginetest.Scene) dispatch.Result {
			if x.Inv().Number() > 1 {
				x.Pass("resumed")
				x.Set("all", "x")
				return enginetest.Value("")
			}
			parked <- x.Inv().ID()
			x.Pass("park")
			return dispatch.Result{Failure: engine.Fail(engine.ErrBadState, "")}
		})
		p := s.nested()
		s.Open("call")
		id, other := <-parked, s.client.Start("B/b", "add", "y")
		s.mute()
		s.Open("park")
		op, ctx := s.operator()
		s.must(op.Resume(ctx, id))
		s.restart()
		s.is(s.Wait(p), "!parked")
		s.Open("resumed")
		s.is(s.Wait(other), "xy")
	}},
}
