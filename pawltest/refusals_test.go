package pawltest_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// billMonths charges two months, with two attempts each. January is declined once and February twice, all with one error.
// The actions are numbered, as a workflow numbers a name that it uses again.
func (b *till) billMonths(ctx context.Context) (err error) {
	actions := 0
	for i, month := range []string{"January", "February"} {
		for range 2 {
			actions++
			_, err = pawl.Act(ctx, fmt.Sprint("charge", actions), func(ctx context.Context) (string, error) {
				b.Lock()
				defer b.Unlock()
				if b.asked[month]++; b.asked[month] <= i+1 {
					return "", errDeclined
				}
				b.charges[pawl.StepID(ctx)] = month
				return month, nil
			})
			if err == nil {
				break
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

var billing = pawl.Workflow[string, string]("Billing")

func TestRefusalBeforeAnEffectIsFinal(t *testing.T) {
	for _, name := range []string{"redo of a run", "retry of a run", "resume of a method", "retry of a method"} {
		pawltest.Run(t, func(w *pawltest.World) {
			b, _ := newTill(w)
			b.code["bill"] = func(ctx context.Context) (string, error) {
				if strings.HasPrefix(name, "retry") {
					return "", pawl.Retry(b.billMonths(ctx))
				}
				return "", b.billMonths(ctx)
			}
			if strings.HasSuffix(name, "run") {
				w.Host(func(app *pawl.App) { pawl.RegisterWorkflow(app, billing, (&Payer{b}).Do) })
				billing.Start(w.Context(), "a", "bill")
			} else {
				_ = pawl.Tell(w.Context(), payer("a"), (*Payer).Do, "bill")
			}
			switch w.Advance(time.Minute); name {
			case "redo of a run":
				_ = w.Admin().Redo(w.Context(), billing.Attach(w.Context(), "a").ID(), "", nil)
			case "resume of a method":
				_ = w.Admin().Resume(w.Context(), w.Pending()[0].ID)
			}
			if got := b.standing(w); got != "February January" || len(w.Pending()) > 0 {
				w.Errorf("after the %s these stand: %q; pending: %v", name, got, w.Pending())
			}
		})
	}
}

// A method charges all its customers, and asks for a retry because the first was declined. A charge has followed that
// error, so it stays.
func TestRetryOfABatch(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		b, _ := newTill(w, pawl.Backoff{Attempts: 2})
		b.code["batch"] = func(ctx context.Context) (string, error) {
			_, ann := b.charge(ctx, "Ann", []error{errDeclined})
			_, bob := b.charge(ctx, "Bob", nil)
			return "", pawl.Retry(errors.Join(ann, bob))
		}
		if _, err := pawl.Call(w.Context(), payer("a"), (*Payer).Do, "batch"); err == nil || b.standing(w) != "Bob" || b.asked["Ann"] != 1 {
			w.Errorf("%v; these stand: %q", err, b.standing(w))
		}
	})
}

// changeCard pays by the second card in its first call, and by the first card in each later one.
func (b *till) changeCard(ctx context.Context) {
	b.Lock()
	card := "first"
	if b.asked["second"] == 0 {
		card = "second"
	}
	b.Unlock()
	_, _ = b.charge(ctx, card, nil)
}

// wantReportOfSecondCard requires that both cards stand, and that the second has exactly one report.
func (b *till) wantReportOfSecondCard(w *pawltest.World, ending string) {
	w.Helper()
	got := b.standing(w)
	var reports []string
	for in, err := range w.Admin().Invocations(w.Context(), pawl.Query{Status: pawl.StatusParked}) {
		if err != nil {
			w.Fatal(err)
		}
		if strings.Contains(in.Why, `the action "second" took effect`) {
			reports = append(reports, in.Why)
		}
	}
	if got != "first second" || len(reports) != 1 {
		w.Errorf("after %s these stand: %q; reports: %q", ending, got, reports)
	}
}

// A call made once pays by the second card and fails. Its repetitions pay by the first card, and do not succeed either.
func TestFailedRepetitionReportsAnUnusedEffect(t *testing.T) {
	for ending, err := range map[string]error{"an error": errors.New("no mail"), "a deadline": pawl.RetryAfter(errors.New("no mail"), time.Hour)} {
		pawltest.Run(t, func(w *pawltest.World) {
			b, _ := newTill(w, pawl.Backoff{Attempts: 3})
			b.code["pay"] = func(ctx context.Context) (string, error) {
				b.changeCard(ctx)
				return "", err
			}
			b.code["order"] = func(ctx context.Context) (string, error) {
				_, err := pawl.Call(ctx, payer("b"), (*Payer).Do, "pay", pawl.Once("pay"), pawl.Within(time.Minute))
				return "", pawl.Retry(err)
			}
			_, _ = pawl.Call(w.Context(), payer("a"), (*Payer).Do, "order")
			b.wantReportOfSecondCard(w, ending)
		})
	}
}
