package remote_test

import (
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// The progress of a flow outlasts a server that has not heard of it, or whose messages are lost.
func TestResumeFlows(t *testing.T) {
	for _, ending := range endings {
		for loss, lose := range map[string]func(*stage){"calls": (*stage).deafen, "replies": (*stage).mute} {
			t.Run("undo/"+loss+"/"+ending, func(t *testing.T) { perform(t, ending, undoOverRestart(lose)) })
		}
		t.Run("answer/"+ending, func(t *testing.T) { perform(t, ending, answerOverRestart) })
		t.Run("offer/"+ending, func(t *testing.T) { perform(t, ending, offerOverRestart) })
		t.Run("run/offers/"+ending, func(t *testing.T) { perform(t, ending, offersToRunOverRestart) })
		t.Run("run/poll/"+ending, func(t *testing.T) { perform(t, ending, pollOverRestart) })
	}
}

func undoOverRestart(lose func(*stage)) func(*stage) {
	return func(s *stage) {
		s.On("A.saga", func(x *enginetest.Scene) dispatch.Result {
			x.Act("charge", func() string { x.Pass("charge"); return "" }, enginetest.Call("A/a", "add", "u"))
			return enginetest.Failed("no")
		})
		s.Node()
		p := s.client.Start("A/a", "saga", "")
		s.client.Start("A/a", "add", "n")
		s.Hear("at charge")
		lose(s)
		s.Open("charge")
		s.restart()
		s.is(s.Wait(p)+" "+s.client.Ask("A/a", "get", ""), "!no un")
		s.Times("at charge", 1)
	}
}

func answerOverRestart(s *stage) {
	s.On("A.wait", enginetest.AwaitAnswer)
	s.Node()
	p := s.client.Start("A/a", "wait", "")
	s.Hear("asked")
	s.settle()
	s.mute()
	op, _ := s.operator()
	s.must(engine.ReplyByName(s.Context(), op, actorA, "q", []byte("yes")))
	s.restart()
	s.is(s.Wait(p), "yes")
	s.Expect("asked")
}

// The next server learns from the listing that a method waits, so its question takes an offer.
func offerOverRestart(s *stage) {
	s.On("A.wait", enginetest.AwaitAnswer)
	s.Node()
	p := s.client.Start("A/a", "wait", "")
	s.Hear("asked")
	s.settle()
	s.restart()
	s.client.Offer("yes", "")
	s.is(s.Wait(p), "yes")
	s.Expect("asked")
}

// The answer to one wait of a run does not keep its other wait from taking an offer at the next server.
func offersToRunOverRestart(s *stage) {
	s.On("A."+engine.WorkflowMethod, enginetest.AwaitInMemory)
	s.Node()
	id := s.client.Tell("A/a", engine.WorkflowMethod, "")
	s.Waiting(s.client, id, 2)
	s.settle()
	s.restart()
	s.client.Offer("1", "")
	s.client.Offer("2", "")
	s.is(s.Wait(s.client.Attach(id)), "q=1 q=2 ")
}

// A sleep ends although the server has died before it could say that no offer was there first.
func pollOverRestart(s *stage) {
	s.On("A."+engine.WorkflowMethod, enginetest.AwaitTimeUp)
	s.Node()
	p := s.client.Start("A/a", engine.WorkflowMethod, "")
	s.Hear("at race")
	s.settle()
	s.mute()
	s.Open("race")
	s.settle()
	s.restart()
	s.is(s.Wait(p), "nap= ")
}
