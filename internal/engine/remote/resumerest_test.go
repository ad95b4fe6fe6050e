package remote_test

import (
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// An action ends while no server is up, so its lazy result stays in the process. The attempt then only waits, and leaves memory.
// The result has to be recorded before the end of the attempt, which the check of the trace requires.
func TestLazyResultPrecedesTheRest(t *testing.T) {
	for _, ending := range endings {
		t.Run("suspension/"+ending, func(t *testing.T) { perform(t, ending, suspensionWithoutServer) })
		t.Run("drain/"+ending, func(t *testing.T) { perform(t, ending, restWithoutServer) })
	}
}

func suspensionWithoutServer(s *stage) {
	s.On("A."+engine.WorkflowMethod, func(x *enginetest.Scene) dispatch.Result {
		attempt, got := x.Inv(), ""
		attempt.Run().Main(func() {
			attempt.Run().Branch(func(error) { got = chargeAtGate(x) })
			if nap, err := attempt.Run().Sleep(attempt, "nap", time.Now().Add(10*time.Second)); err == nil { //nolint:forbidigo // virtual time
				_, _, _ = attempt.Run().Await(attempt, &dispatch.Join{All: true, Parts: []*dispatch.Question{nap}})
			}
		})
		return enginetest.Value(got)
	})
	s.Node()
	p := s.client.Start("A/a", engine.WorkflowMethod, "")
	s.Hear("at charge")
	s.restart(func() { s.Open("charge"); s.pass(2 * time.Second) })
	s.hasRestedAndPaidOnce(p)
}

func restWithoutServer(s *stage) {
	s.Type("A", dispatch.Type{ActionsOnly: true})
	s.On("A.main", func(x *enginetest.Scene) dispatch.Result {
		charged := make(chan string)
		go func() { charged <- chargeAtGate(x) }()
		if a, err := x.Inv().BeginAction(x.Inv(), "mail", nil); err == nil {
			if a.Backoff = (dispatch.Backoff{First: 10 * time.Second, Max: 10 * time.Second, Attempts: 2}); a.AttemptNumber() == 1 {
				_, err = a.Failed(x.Inv(), fate.Ending{Kind: fate.Network}, &engine.Failure{Message: "503"})
			}
			if err == nil {
				_ = a.End(&engine.Outcome{})
			}
			a.Close()
		}
		return enginetest.Value(<-charged)
	})
	old := s.Node()
	p := s.client.Start("A/a", "main", "")
	s.Hear("at charge")
	s.Node()
	go func() { _ = old.Drain(s.Context()) }()
	s.restart(func() { s.Open("charge"); s.pass(2 * time.Second) })
	s.hasRestedAndPaidOnce(p)
}

func chargeAtGate(x *enginetest.Scene) string {
	return x.Act("charge", func() string { x.Pass("charge"); return "paid" })
}

func (s *stage) hasRestedAndPaidOnce(p *dispatch.Wait) {
	s.pass(15 * time.Second)
	s.is(s.Wait(p), "paid")
	s.Times("at charge", 1)
	if !slices.ContainsFunc(s.Trace(), func(e trace.Event) bool { return e.Kind == trace.Rest }) {
		s.Error("no attempt has left memory")
	}
}
