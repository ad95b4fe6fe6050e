package dispatch_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/test/kit/localtest"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// slowRetries is an engine whose calls of Handler.TryNow arrive only when the test delivers them.
type slowRetries struct {
	localtest.Harness
	engine.Engine
	underWay chan func()
}

func (e *slowRetries) Open(t *testing.T, o engine.Options) engine.Engine {
	e.Engine = e.Harness.Open(t, o)
	return e
}

func (e *slowRetries) Join(ctx context.Context, c engine.Worker, h engine.Handler) (engine.Session, error) {
	return e.Engine.Join(ctx, c, slowHandler{h, e.underWay})
}

type slowHandler struct {
	engine.Handler
	underWay chan func()
}

func (h slowHandler) TryNow(r *engine.Request, waits []engine.ID) {
	h.underWay <- func() { h.Handler.TryNow(r, waits) }
}

// raceWithNap returns the name of the first to end of a sleep and the question q.
func raceWithNap(attempt *dispatch.Attempt) string {
	nap, err1 := attempt.Run().Sleep(attempt, "nap", time.Now().Add(time.Hour)) //nolint:forbidigo // the sleep never ends by itself
	q, err2 := attempt.Ask(attempt, "q", nil, nil, 0)
	if err := errors.Join(err1, err2); err != nil {
		return err.Error()
	}
	answers, _, err := attempt.Run().Await(attempt, &dispatch.Join{Parts: []*dispatch.Question{nap, q}})
	if err != nil {
		return err.Error()
	}
	return answers[0].Name
}

func TestALateRetryEndsNoLaterWait(t *testing.T) {
	for name, firstWait := range map[string]func(*dispatch.Attempt) error{
		"a try": func(attempt *dispatch.Attempt) error {
			a, err := attempt.BeginAction(attempt, "charge", nil)
			if err != nil {
				return err
			}
			defer a.Close()
			if err := a.Again(attempt, &engine.Failure{Message: "503"}, time.Hour); err != nil {
				return err
			}
			return a.End(&engine.Outcome{})
		},
		"a sleep": func(attempt *dispatch.Attempt) error {
			q, err := attempt.Run().Sleep(attempt, "first", time.Now().Add(time.Hour)) //nolint:forbidigo // the sleep never ends by itself
			if err == nil {
				_, _, err = attempt.Run().Await(attempt, &dispatch.Join{Parts: []*dispatch.Question{q}})
			}
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := &slowRetries{Harness: localtest.Harness{Params: "durability=process"}, underWay: make(chan func(), 2)}
			w := enginetest.NewWorld(t, e)
			w.Type("A", dispatch.Type{Linger: 24 * time.Hour})
			w.On("A."+engine.WorkflowMethod, func(s *scene) result {
				if err := firstWait(s.Inv()); err != nil {
					return enginetest.Value(err.Error())
				}
				return enginetest.Value(raceWithNap(s.Inv()))
			})
			n := w.Node()
			run, operator := n.Start("A/a", engine.WorkflowMethod, ""), n.Session().Operator()
			w.Until(func() bool { return operator.TryNow(t.Context(), run.ID()) == nil })
			retry := <-e.underWay
			retry()
			w.Waiting(n, run.ID(), 2)
			retry() // stands for a retry that was under way while the first wait has ended by itself
			n.Offer("paid", "")
			if got := w.Wait(run); got != "q" {
				t.Errorf("the first to end is %q", got)
			}
		})
	}
}
