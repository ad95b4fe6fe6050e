package remote_test

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// plan is a workflow that adds its input to a text.
type plan struct{ ran *string }

func (plan) Load([]engine.Field) error                         { return nil }
func (plan) Writes(dst []engine.Write) ([]engine.Write, error) { return dst, nil }
func (plan) Recorded()                                         {}
func (plan) Discard()                                          {}
func (plan) Settle()                                           {}
func (plan) Activate(*dispatch.Attempt) error                  { return nil }
func (plan) Deactivate()                                       {}

func (p plan) Invoke(_ *dispatch.Attempt, _ *dispatch.Method, input []byte) dispatch.Result {
	*p.ran += string(input)
	return dispatch.Result{}
}

// hostPlan returns the inputs of the runs.
func (s *stage) hostPlan(keep time.Duration) *string {
	p := plan{new("")}
	c, err := dispatch.New(dispatch.Config{Name: "plans", Logger: slog.New(slog.DiscardHandler), Types: []*dispatch.Type{{
		Name: "plan", Keep: keep, Stateless: true, New: func(string) dispatch.Instance { return p },
		Methods: map[string]*dispatch.Method{engine.WorkflowMethod: {Name: engine.WorkflowMethod}},
	}}})
	s.must(err)
	s.must(c.Join(s.Context(), cast{s}))
	s.Cleanup(func() { _ = c.Close(s.Context()) })
	return p.ran
}

// startPlan returns the wait for the answer to a start. With a key the start asks for a new run.
func (s *stage) startPlan(c *dispatch.Worker, input, key string) func() string {
	var started dispatch.Started
	var err error
	answered := make(chan struct{})
	go func() {
		defer close(answered)
		started, err = c.Start(s.Context(), dispatch.Call{To: engine.Actor{Type: "plan", ID: "a"}, Method: engine.WorkflowMethod, Payload: []byte(input), Key: key, NewRun: key != ""})
	}()
	s.settle()
	return func() string {
		s.await(answered)
		if s.settle(); started.Began() == nil {
			return "?" + string(engine.CodeOf(err))
		}
		return fmt.Sprint(*started.Began())
	}
}

func TestAnswerToAStartOutlivesItsServer(t *testing.T) {
	for _, ending := range endings {
		for _, lose := range []func(*stage){(*stage).mute, (*stage).deafen} {
			perform(t, ending, func(s *stage) {
				ran := s.hostPlan(time.Hour)
				for _, c := range [][3]string{{"a", "", "true"}, {"b", "", "false"}, {"c", "k", "true"}, {"c", "k", "true"}, {"d", "k", "?key_reused"}} {
					lose(s)
					answer := s.startPlan(s.client.Worker, c[0], c[1])
					s.restart()
					s.is(answer(), c[2])
				}
				s.is(*ran, "ac")
			})
		}
	}
}

// slowlyEnding is an endingSession whose loss takes longer than the Keep of a run.
type slowlyEnding struct{ endingSession }

func (s slowlyEnding) Send(by engine.Attempt, e *engine.Effects) (engine.Position, error) {
	defer time.Sleep(10 * time.Second) //nolint:forbidigo // virtual time
	return s.endingSession.Send(by, e)
}

// The journal still has the outcome of an earlier run with the id when a session ends during a start.
func TestStartOverAnEndedSessionRunsOnce(t *testing.T) {
	for _, records := range []bool{false, true} {
		perform(t, "closed", func(s *stage) {
			ran := s.hostPlan(time.Second)
			s.is(s.startPlan(s.client.Worker, "a", "")(), "true")
			s.pass(10 * time.Second)
			s.wrap = func(session engine.Session) engine.Session {
				s.wrap = nil
				return slowlyEnding{endingSession{session, s.server, records}}
			}
			s.is(s.startPlan(s.Node("None").Worker, "b", "")(), "true")
			s.is(*ran, "ab")
		})
	}
}
