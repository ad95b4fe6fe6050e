package dispatch_test

import (
	"context"
	"log/slog"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/test/kit/localtest"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// cancelingEngine cancels each request while its worker announces that the request has to wait.
type cancelingEngine struct{ engine.Engine }

type cancelingSession struct{ engine.Session }

func (e cancelingEngine) Join(ctx context.Context, c engine.Worker, h engine.Handler) (engine.Session, error) {
	s, err := e.Engine.Join(ctx, c, h)
	return cancelingSession{s}, err
}

func (s cancelingSession) Send(by engine.Attempt, ef *engine.Effects) (engine.Position, error) {
	at, err := s.Session.Send(by, ef)
	if err == nil && ef.Announces && by.N == 0 {
		_, err = s.Session.Send(engine.Attempt{}, &engine.Effects{Stops: []engine.Stop{{ID: by.ID, Reason: "enough"}}})
	}
	return at, err
}

func TestACancelReachesARequestThatBeginsToWaitForAPermit(t *testing.T) {
	quiet := slog.New(slog.DiscardHandler)
	eng := (&localtest.Harness{Params: "durability=process"}).Open(t, engine.Options{App: "limits", Logger: quiet})
	defer eng.Close()
	limited := &dispatch.Type{
		Name: "A", Methods: map[string]*dispatch.Method{"pay": {Name: "pay", Limit: &engine.Limit{Name: "bank", AtOnce: 1}}},
		New: func(id string) dispatch.Instance { return &outside{diary: newDiary(), name: id} },
	}
	c, err := dispatch.New(dispatch.Config{Name: "host", Types: []*dispatch.Type{limited}, Logger: quiet})
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Join(t.Context(), cancelingEngine{eng}); err != nil {
		t.Fatal(err)
	}
	defer c.Close(context.Background())
	if err := c.Session().Operator().SetLimit(t.Context(), "bank", engine.Override{Paused: true}); err != nil {
		t.Fatal(err)
	}
	o, err := c.Call(t.Context(), enginetest.Call("A/1", "pay", ""))
	if err != nil || o.Failure == nil || !o.Failure.Is(engine.ErrCanceled) {
		t.Errorf("the call gives %+v, %v", o, err)
	}
}
