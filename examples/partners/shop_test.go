package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const (
	order  pawl.Workflow[int, bool] = "order"
	refund pawl.UndoFunc[int, bool] = "refund"
)

// shop calls the partners from a workflow with the policy of the tutorials, on virtual time.
type shop struct {
	partners http.Handler

	mu      sync.Mutex
	effects []string
}

func newShop(w *pawltest.World, code func(*shop, context.Context, int) (bool, error)) *shop {
	s := &shop{}
	s.partners = newPartners(s)
	w.Host(func(app *pawl.App) {
		pawl.DefaultPolicy(app, pawl.Backoff{Timeout: 10 * time.Second})
		pawl.RegisterWorkflow(app, order, func(ctx context.Context, cents int) (bool, error) { return code(s, ctx, cents) })
		pawl.RegisterUndo(app, refund, func(ctx context.Context, _ int, key string, _ *bool) error {
			return s.post(ctx, "/bank/refunds", fmt.Sprintf(`{"charge": %q}`, key))
		})
	})
	return s
}

func (s *shop) Write(line []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.effects = append(s.effects, string(line))
	return len(line), nil
}

func (s *shop) count(effect string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Count(strings.Join(s.effects, ""), effect)
}

func (s *shop) post(ctx context.Context, path, body string) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	reply, r := httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, http.MethodPost, path, strings.NewReader(body))
	r.Header.Set("Idempotency-Key", pawl.StepID(ctx))
	answered := make(chan struct{})
	go func() {
		defer close(answered)
		s.partners.ServeHTTP(reply, r)
	}()
	pawltest.MayFail(ctx, "the request to "+path)
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-answered:
	}
	if reply.Code != http.StatusOK {
		return fmt.Errorf("status %d", reply.Code)
	}
	return nil
}

func (s *shop) charge(ctx context.Context, cents int) (bool, error) {
	return true, s.post(ctx, "/bank/charges", fmt.Sprintf(`{"cents": %d}`, cents))
}

func (s *shop) mail(ctx context.Context) (bool, error) {
	return true, s.post(ctx, "/mail/messages", `{"text": "Hi"}`)
}

func (s *shop) awaitApproval(ctx context.Context, _ int) (bool, error) {
	return pawl.Receive[bool](ctx, "approved", pawl.Within(time.Hour))
}

func (s *shop) chargeAndWait(ctx context.Context, cents int) (bool, error) {
	if _, err := pawl.ActOn(ctx, "charge", s.charge, cents, refund.Undo()); err != nil {
		return false, err
	}
	return s.awaitApproval(ctx, cents)
}

func TestOrdersThatAreCanceledDuringTheirChargeAreRefunded(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		s := newShop(w, (*shop).chargeAndWait)
		for n := range 10 {
			run := order.Start(w.Context(), fmt.Sprint(n), 900)
			w.Advance(chargeTime / 2)
			if err := run.Cancel(w.Context(), "withdrawn"); err != nil {
				w.Fatal(err)
			}
		}
		w.Advance(time.Minute)
		if charged, refunded := s.count("charged 900"), s.count("refunded 900"); charged != 10 || refunded != 10 || len(w.Pending()) > 0 {
			w.Errorf("%d charged, %d refunded, %d pending", charged, refunded, len(w.Pending()))
		}
	})
}

func TestNoRefundOvertakesItsCharge(t *testing.T) {
	pawltest.Explore(t, func(w *pawltest.World) {
		s := newShop(w, (*shop).chargeAndWait)
		order.Start(w.Context(), "ann", 900)
		w.Advance(2 * time.Hour)
		if s.count("charged 900") != s.count("refunded 900") {
			w.Errorf("the effects are %q", s.effects)
		}
	}, pawltest.Failures(1), pawltest.Cancels(1))
}

func TestABlockingClientThatOutlastsItsTimeOutSendsOnce(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		s := newShop(w, func(s *shop, ctx context.Context, _ int) (bool, error) {
			return pawl.Act(ctx, "mail", func(ctx context.Context) (bool, error) {
				time.Sleep(11 * time.Second) //nolint:forbidigo // the slow library
				return s.mail(context.WithoutCancel(ctx))
			})
		})
		order.Start(w.Context(), "ann", 0)
		w.Advance(2 * time.Minute)
		if n := s.count("mail"); n != 1 {
			w.Errorf("%d mails", n)
		}
	})
}

func TestAMailIsSentAtMostOnce(t *testing.T) {
	pawltest.Explore(t, func(w *pawltest.World) {
		s := newShop(w, func(s *shop, ctx context.Context, _ int) (bool, error) {
			confirmed, err := pawl.Act(ctx, "mail", s.mail, pawl.AtMostOnce)
			if pawl.OutcomeUnknown(err) {
				return false, nil
			}
			return confirmed, err
		})
		confirmed, err := order.Start(w.Context(), "ann", 0).Wait(w.Context())
		w.Advance(time.Minute)
		if n := s.count("mail"); err != nil || n > 1 || confirmed && n == 0 {
			w.Errorf("%d mails, and the run returns %t, %v", n, confirmed, err)
		}
	}, pawltest.LostAnswers(1))
}

func TestAnUnansweredApprovalFailsARunWithoutUndos(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		newShop(w, (*shop).awaitApproval)
		run := order.Start(w.Context(), "ann", 0)
		w.Advance(2 * time.Hour)
		for _, left := range w.Pending() {
			w.Fatalf("the run is %s", left.Status)
		}
		if _, err := run.Wait(w.Context()); !errors.Is(err, pawl.ErrExpired) {
			w.Errorf("the run returns %v", err)
		}
	})
}
