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

// Payer is billed at once, or after its payment.
type Payer struct{}

func (*Payer) Bill(_ context.Context, size int) (string, error) {
	return strings.Repeat("x", size), nil
}

func (*Payer) Await(ctx context.Context, _ int) (string, error) {
	return pawl.OnAnswer(ctx, pawl.Ask[string](ctx, "paid", nil), (*Payer).Paid)
}

func (*Payer) Paid(_ context.Context, r pawl.Result[string]) (string, error) {
	return r.Name + ":" + r.Value, r.Err
}

// Batch bills payers.
type Batch struct{}

type batch struct {
	Payers, Size int
	Await        bool
	OneActor     bool
}

func (*Batch) Run(ctx context.Context, b batch) (map[string]int, error) {
	method, bills := (*Payer).Bill, []*pawl.Question[string]{}
	if b.Await {
		method = (*Payer).Await
	}
	for i := range b.Payers {
		to := pawl.Actor[*Payer](strconv.Itoa(i))
		if b.OneActor {
			to.ID = "0"
		}
		bills = append(bills, pawl.Delegate(ctx, strconv.Itoa(i), to, method, b.Size))
	}
	return pawl.OnAll(ctx, bills, (*Batch).Count)
}

// Count counts the results by their codes.
func (*Batch) Count(_ context.Context, bills []pawl.Result[string]) (map[string]int, error) {
	counts := map[string]int{}
	for i, b := range bills {
		if b.Name != strconv.Itoa(i) {
			return nil, fmt.Errorf("result %d is that of %s", i, b.Name)
		}
		counts[string(engine.CodeOf(b.Err))]++
	}
	return counts, nil
}

func (*Batch) Misuse(ctx context.Context, how string) (string, error) {
	var opts []pawl.TellOption
	if how == "key" {
		opts = append(opts, pawl.Key("k"))
	}
	q := pawl.Delegate(ctx, "one", pawl.Actor[*Payer]("1"), (*Payer).Bill, 2, opts...)
	switch how {
	case "wait":
		return q.Wait(ctx)
	case "drop":
		return "", nil
	case "twice":
		return pawl.OnAny(ctx, []*pawl.Question[string]{q, q}, (*Batch).First)
	case "nil":
		return pawl.OnAny(ctx, []*pawl.Question[string]{q, nil}, (*Batch).First)
	}
	return pawl.OnAnswer(ctx, q, (*Batch).First)
}

func (*Batch) First(_ context.Context, r pawl.Result[string]) (string, error) {
	return r.Name + ":" + r.Value, r.Err
}

var may = pawl.Actor[*Batch]("may")

func batches(t testing.TB) context.Context {
	_, ctx := open(t, func(app *pawl.App) { pawl.Register[Payer](app); pawl.Register[Batch](app) })
	return ctx
}

func TestMisuseOfDelegates(t *testing.T) {
	t.Parallel()
	ctx := batches(t)
	if got, err := pawl.Call(ctx, may, (*Batch).Misuse, ""); got != "one:xx" {
		t.Errorf("one delegate gives %q, %v", got, err)
	}
	for how, want := range map[string]error{
		"key": pawl.ErrBadMethod, "wait": pawl.ErrDeadlock, "drop": pawl.ErrTailMisuse, "twice": pawl.ErrTailMisuse, "nil": pawl.ErrTailMisuse,
	} {
		if _, err := pawl.Call(ctx, may, (*Batch).Misuse, how); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", how, err, want)
		}
	}
	if _, err := pawl.Call(ctx, may, (*Batch).Run, batch{Payers: 10_001}); !errors.Is(err, pawl.ErrTooLarge) {
		t.Errorf("too many delegates: %v", err)
	}
	if err := pawl.Delegate(ctx, "one", may, (*Batch).Misuse, "").Err(); !errors.Is(err, pawl.ErrNotInMethod) {
		t.Errorf("outside of methods: %v", err)
	}
	for _, err := range []error{pawl.Offer(ctx, may, "", 1), pawl.Offer(ctx, may, "q", 1, pawl.After(time.Hour)), pawl.Offer(ctx, pawl.Actor[*Batch](""), "q", 1)} {
		if !errors.Is(err, pawl.ErrBadMethod) {
			t.Errorf("a bad offer: %v", err)
		}
	}
}

func TestAnswersBeyondTheLimit(t *testing.T) {
	t.Parallel()
	got, err := pawl.Call(batches(t), may, (*Batch).Run, batch{Payers: 71, Size: 60_000})
	if got[""] != 69 || got["too_large"] != 2 {
		t.Errorf("got %v, %v", got, err)
	}
}

// waitFor returns when so many delegates of a run have answered.
func waitFor(ctx context.Context, t testing.TB, run *pawl.Future[map[string]int], answered int) {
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
	run := pawl.Go(ctx, may, (*Batch).Run, b)
	for i := range b.Payers / 2 {
		if b.OneActor {
			i = 0
		}
		if err := pawl.Offer(ctx, pawl.Actor[*Payer](strconv.Itoa(i)), "paid", "yes"); err != nil {
			t.Fatal(err)
		}
	}
	waitFor(ctx, t, run, b.Payers/2)
	if err := run.Cancel(ctx, "enough"); err != nil {
		t.Fatal(err)
	}
	if got, err := run.Wait(ctx); got[""] != b.Payers/2 || got["canceled"] != b.Payers/2 {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestProgressAndCancelOfARun(t *testing.T) {
	t.Parallel()
	payHalfAndCancel(batches(t), t, batch{Payers: 200, Await: true})
	payHalfAndCancel(batches(t), t, batch{Payers: 200, Await: true, OneActor: true})
}

// BenchmarkInvoiceRun shows that the time and the memory for each delegate do not depend on their number.
func BenchmarkInvoiceRun(b *testing.B) {
	for _, kind := range []string{"plain", "paid-and-cancelled", "one-actor"} {
		for _, n := range []int{1000, 10_000} {
			b.Run(fmt.Sprint(kind, "/", n), func(b *testing.B) {
				ctx := batches(b)
				var before, after runtime.MemStats
				runtime.ReadMemStats(&before)
				for b.Loop() {
					if kind != "plain" {
						payHalfAndCancel(ctx, b, batch{Payers: n, Await: true, OneActor: kind == "one-actor"})
					} else if got, err := pawl.Call(ctx, may, (*Batch).Run, batch{Payers: n}); got[""] != n {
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
