package gosdk

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Payer is billed at once.
type Payer struct{}

func (*Payer) Bill(context.Context, pawl.None) (string, error) { return "billed", nil }

func (*Payer) Spread(ctx context.Context, _ pawl.None) (string, error) {
	return pawl.Delegate(ctx, "one", may, (*Payer).Bill, pawl.None{}).Wait(ctx)
}

var may = pawl.Actor[*Payer]("may")

type batch struct {
	ID     string
	Payers int
	Await  bool // the children are runs that wait for their payments
}

const (
	invoiceRun pawl.Workflow[batch, int]        = "invoices"
	invoiceDue pawl.Workflow[pawl.None, string] = "due"
	misusing   pawl.Workflow[string, string]    = "misusing"
)

// billAll counts the children that have succeeded.
func billAll(ctx context.Context, b batch) (paid int, _ error) {
	var bills []*pawl.Question[string]
	for i := range b.Payers {
		if id := fmt.Sprint(b.ID, "-", i); b.Await {
			bills = append(bills, invoiceDue.Delegate(ctx, id, pawl.None{}))
		} else {
			bills = append(bills, pawl.Delegate(ctx, id, pawl.Actor[*Payer](id), (*Payer).Bill, pawl.None{}))
		}
	}
	results, err := pawl.All(ctx, bills...)
	for _, r := range results {
		if r.Err == nil {
			paid++
		}
	}
	return paid, err
}

// misuseChild returns the code of the error.
func misuseChild(ctx context.Context, how string) (string, error) {
	if how == "key" {
		return string(engine.CodeOf(pawl.Delegate(ctx, "one", may, (*Payer).Bill, pawl.None{}, pawl.Key("k")).Err())), nil
	}
	q := pawl.Delegate(ctx, "one", may, (*Payer).Bill, pawl.None{})
	_, misused := pawl.Any(ctx, q, q)
	_, err := q.Wait(ctx)
	return string(engine.CodeOf(misused)), err
}

func batches(t testing.TB) context.Context {
	_, ctx := open(t, func(app *pawl.App) {
		pawl.Register[Payer](app)
		pawl.RegisterWorkflow(app, invoiceRun, billAll)
		pawl.RegisterWorkflow(app, invoiceDue, func(ctx context.Context, _ pawl.None) (string, error) { return pawl.Receive[string](ctx, "paid") })
		pawl.RegisterWorkflow(app, misusing, misuseChild)
	})
	return ctx
}

func TestMisuseOfDelegates(t *testing.T) {
	t.Parallel()
	ctx := batches(t)
	if _, err := pawl.Call(ctx, pawl.Actor[*Payer]("a"), (*Payer).Spread, pawl.None{}); !errors.Is(err, pawl.ErrBadMethod) || !strings.Contains(err.Error(), "write a workflow") {
		t.Errorf("in a method: %v", err)
	}
	for _, how := range []string{"key", "twice"} {
		if got, err := misusing.Start(ctx, how, how).Wait(ctx); got != "bad_method" {
			t.Errorf("%s: %q, %v", how, got, err)
		}
	}
	if err := pawl.Delegate(ctx, "one", may, (*Payer).Bill, pawl.None{}).Err(); !errors.Is(err, pawl.ErrNotInMethod) {
		t.Errorf("outside of methods: %v", err)
	}
	for _, err := range []error{pawl.Offer(ctx, may, "", 1), pawl.Offer(ctx, may, "q", 1, pawl.After(time.Hour)), pawl.Offer(ctx, pawl.Actor[*Payer](""), "q", 1)} {
		if !errors.Is(err, pawl.ErrBadMethod) {
			t.Errorf("a bad offer: %v", err)
		}
	}
}

// waitFor returns when so many delegates of a run have answered.
func waitFor(ctx context.Context, t testing.TB, run *pawl.Future[int], answered int) {
	for {
		in, err := run.Status(ctx)
		if err != nil || in.Status.Over() {
			t.Fatalf("the run is %s: %v, %v", in.Status, in.Err, err)
		}
		if in.Progress.Total > 0 && in.Progress.Answered == answered {
			return
		}
		<-time.After(5 * time.Millisecond)
	}
}

// payHalfAndCancel has a run wait for n payments, offers half of them, and cancels it.
func payHalfAndCancel(ctx context.Context, t testing.TB, b batch) {
	run := invoiceRun.Start(ctx, b.ID, b)
	for i := range b.Payers / 2 {
		if err := pawl.Offer(ctx, invoiceDue.Ref(fmt.Sprint(b.ID, "-", i)), "paid", "yes"); err != nil {
			t.Fatal(err)
		}
	}
	waitFor(ctx, t, run, b.Payers/2)
	if err := run.Cancel(ctx, "enough"); err != nil {
		t.Fatal(err)
	}
	if got, err := run.Wait(ctx); !errors.Is(err, pawl.ErrCanceled) {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestProgressAndCancelOfARun(t *testing.T) {
	t.Parallel()
	payHalfAndCancel(batches(t), t, batch{ID: "may", Payers: 200, Await: true})
}

// BenchmarkInvoiceRun shows that the time and the memory for each delegate do not depend on their number.
func BenchmarkInvoiceRun(b *testing.B) {
	for _, kind := range []string{"plain", "paid-and-cancelled"} {
		for _, n := range []int{1000, 10_000} {
			b.Run(fmt.Sprint(kind, "/", n), func(b *testing.B) {
				ctx := batches(b)
				var before, after runtime.MemStats
				runtime.ReadMemStats(&before)
				for round := 0; b.Loop(); round++ {
					id := strconv.Itoa(round)
					if kind != "plain" {
						payHalfAndCancel(ctx, b, batch{ID: id, Payers: n, Await: true})
					} else if got, err := invoiceRun.Start(ctx, id, batch{ID: id, Payers: n}).Wait(ctx); got != n {
						b.Fatal(got, err)
					}
				}
				runtime.ReadMemStats(&after)
				b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*n), "µs/delegate")
				b.ReportMetric(float64(after.TotalAlloc-before.TotalAlloc)/float64(b.N*n), "B/delegate")
			})
		}
	}
}
