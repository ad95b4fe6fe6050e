package webhook_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/webhook"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

// patientShop is an application whose actions are retried without a limit. The carrier answers each order with the text in answers.
type patientShop struct {
	*receiver
	ctx     context.Context
	answers sync.Map

	attempts       int32 // 0 for no bound
	actionAttempts atomic.Int32
	lastAttempt    chan struct{} // lets the last of the attempts end
}

func (s *patientShop) ship(ctx context.Context, id string) (string, error) {
	if s.actionAttempts.Add(1) == s.attempts {
		select {
		case <-s.lastAttempt:
		case <-ctx.Done():
		}
	}
	if text, fails := s.answers.Load(id); fails {
		return "", errors.New(text.(string))
	}
	return "", nil
}

func openPatientShop(t *testing.T, attempts int32) *patientShop {
	t.Parallel()
	s := &patientShop{receiver: newReceiver(t), attempts: attempts, lastAttempt: make(chan struct{})}
	eng, err := engine.Open(t.Context(), "local:"+t.TempDir()+"?durability=process", engine.Options{App: "shop", Logger: quiet})
	must(t, err)
	made, err := probe.NewApp(eng, pawl.Config{App: "shop", Logger: quiet})
	must(t, err)
	app := made.(*pawl.App)
	pawl.RegisterWorkflow(app, order, func(ctx context.Context, id string) (string, error) {
		if _, err := pawl.ActOn(ctx, "ship", s.ship, id, pawl.Backoff{First: time.Millisecond, Max: 5 * time.Millisecond, Attempts: int(attempts)}); err != nil {
			return "", err
		}
		return pawl.Receive[string](ctx, "delivered")
	})
	must(t, app.Start(t.Context()))
	stop := webhook.Start(eng, webhook.Config{URL: s.URL, App: "shop", Logger: quiet, Interval: 5 * time.Millisecond})
	t.Cleanup(func() { stop(); must(t, app.Close()) })
	s.ctx = app.Context(t.Context())
	return s
}

func (s *patientShop) fail(t *testing.T, id, text string) {
	s.answers.Store(id, text)
	must(t, order.Start(s.ctx, id, id).Err())
}

func TestOneBadOrderHidesNoOutage(t *testing.T) {
	s := openPatientShop(t, 0)
	s.fail(t, "ann", "no address")
	first := s.next(t, "keeps failing in order/ann")
	s.fail(t, "bob", "on strike")
	if n := s.next(t, "on strike"); n.Count != 2 || n.ID == first.ID {
		t.Errorf("the second notice is %+v", n)
	}
	s.answers.Clear()
	s.next(t, "no longer keeps failing")
}

func TestATroubleThatParksItsRunsIsNotOver(t *testing.T) {
	s := openPatientShop(t, 15)
	s.fail(t, "ann", "no address")
	s.next(t, "keeps failing")
	close(s.lastAttempt)
	if a, b := s.next(t, "parked"), s.next(t, "parked"); a.Event != "given_up" && b.Event != "given_up" {
		t.Errorf("the notices are %+v and %+v", a, b)
	}
}

func TestASkippingScheduleIsAnnounced(t *testing.T) {
	s := openPatientShop(t, 0)
	must(t, pawl.Schedule(s.ctx, order.Ref("ann"), "often", order.Run, "", pawl.Every(20*time.Millisecond).Overlap(pawl.OverlapSkip)))
	if n := s.next(t, "pawl runs show order/ann@often@"); n.Event != "blocked" {
		t.Errorf("the notice is %+v", n)
	}
}

func TestWorkWithoutAWorkerIsAnnounced(t *testing.T) {
	const refund pawl.Workflow[string, string] = "refund"
	s := openPatientShop(t, 0)
	must(t, refund.Start(s.ctx, "ann", "").Err())
	s.next(t, "no worker has refund")
}
