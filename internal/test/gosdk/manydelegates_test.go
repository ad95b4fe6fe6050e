package gosdk

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl"
)

// Payroll makes one payment.
type Payroll struct {
	pay func(ctx context.Context, n int) (string, error)
}

func (p *Payroll) Pay(ctx context.Context, n int) (string, error) { return p.pay(ctx, n) }

// payday delegates one payment for each number below its input.
const payday pawl.Workflow[int, string] = "payday"

func payAll(ctx context.Context, count int) (string, error) {
	var all []*pawl.Question[string]
	for n := range count {
		all = append(all, pawl.Delegate(ctx, strconv.Itoa(n), pawl.Actor[*Payroll](strconv.Itoa(n)), (*Payroll).Pay, n))
	}
	results, err := pawl.All(ctx, all...)
	var paid, doubted int
	for _, r := range results {
		if r.Err == nil {
			paid++
		} else if pawl.OutcomeUnknown(r.Err) {
			doubted++
		}
	}
	return fmt.Sprint(paid, " paid, ", doubted, " in doubt"), err
}

func payroll(t *testing.T, pay func(ctx context.Context, n int) (string, error)) context.Context {
	t.Helper()
	app, err := pawl.Open(t.Context(), "local:"+t.TempDir()+"?durability=process", pawl.Config{App: "payroll"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = app.Close() })
	pawl.RegisterFunc(app, func(string) *Payroll { return &Payroll{pay} }, pawl.Limited((*Payroll).Pay, pawl.Limit{Name: "bank", AtOnce: 8}))
	pawl.RegisterWorkflow(app, payday, payAll)
	ctx := app.Context(t.Context())
	if err := app.Start(ctx); err != nil {
		t.Fatal(err)
	}
	return ctx
}

func TestLongErrorsDoNotPushOutPayments(t *testing.T) {
	t.Parallel()
	ctx := payroll(t, func(_ context.Context, n int) (string, error) {
		if n < 1100 {
			return "", errors.New(strings.Repeat("x", 4000))
		}
		return "a receipt", nil
	})
	if got, err := payday.Start(ctx, "may", 1500).Wait(ctx); got != "400 paid, 0 in doubt" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestDroppedValuesAreInDoubt(t *testing.T) {
	t.Parallel()
	ctx := payroll(t, func(context.Context, int) (string, error) { return strings.Repeat("x", 60_000), nil })
	if got, err := payday.Start(ctx, "may", 71).Wait(ctx); got != "69 paid, 2 in doubt" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestNoPaymentBeginsAfterACancel(t *testing.T) {
	t.Parallel()
	var begun atomic.Int32
	hundred := make(chan struct{})
	ctx := payroll(t, func(ctx context.Context, _ int) (string, error) {
		return pawl.Act(ctx, "pay", func(context.Context) (string, error) {
			if begun.Add(1) == 100 {
				close(hundred)
			}
			return "", nil
		})
	})
	run := payday.Start(ctx, "may", 10_000)
	<-hundred
	if err := run.Cancel(ctx, "stop"); err != nil {
		t.Fatal(err)
	}
	atCancel := begun.Load()
	_, err := run.Wait(ctx)
	if later := begun.Load() - atCancel; later > 8 || !errors.Is(err, pawl.ErrCanceled) {
		t.Errorf("%v; %d had begun at the cancel, and %d later", err, atCancel, later)
	}
}
