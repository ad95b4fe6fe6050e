package gosdk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
	"github.com/pawl-go/pawl/pawltest"
)

// secretSale is the input of a run that puts a secret into each kind of record.
type secretSale struct {
	Customer, Secret string
	Children         int // the depth
	Waits            bool
}

const (
	aSale   pawl.Workflow[secretSale, string] = "sale"
	aParcel pawl.Workflow[secretSale, string] = "parcel"
)

// sales has the code of those runs, and knows their refunds.
type sales struct {
	mu       sync.Mutex
	refunds  []string
	isBroken bool // a refund panics
}

// saleTill is an actor that all customers share.
type saleTill struct{ s *sales }

func (*saleTill) Echo(_ context.Context, secret string) (string, error) { return secret, nil }

func (t *saleTill) Refund(_ context.Context, secret string) (pawl.None, error) {
	t.s.mu.Lock()
	defer t.s.mu.Unlock()
	if t.s.isBroken {
		panic("a bug")
	}
	t.s.refunds = append(t.s.refunds, secret)
	return pawl.None{}, nil
}

func (s *sales) register(opts ...pawl.TypeOption) func(*pawl.App) {
	return func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *saleTill { return &saleTill{s} })
		pawl.RegisterWorkflow(app, aParcel, s.deliver)
		pawl.RegisterWorkflow(app, aSale, func(ctx context.Context, in secretSale) (string, error) {
			if in.Customer != "" {
				if err := pawl.SetLabel(ctx, "customer", in.Customer); err != nil {
					return "", err
				}
			}
			if err := pawl.Append(ctx, in.Secret); err != nil {
				return "", err
			}
			_, err := pawl.Call(ctx, pawl.Actor[*saleTill]("t"), (*saleTill).Echo, in.Secret, pawl.Undo(pawl.Actor[*saleTill]("t"), (*saleTill).Refund, in.Secret))
			if err != nil {
				return "", err
			}
			return s.deliver(ctx, in)
		}, opts...)
	}
}

func (*sales) deliver(ctx context.Context, in secretSale) (string, error) {
	if in.Children > 0 {
		in.Children--
		return aParcel.Delegate(ctx, fmt.Sprint(pawl.UniqueID(ctx), "+"), in).Wait(ctx)
	}
	if in.Waits {
		return in.Secret, pawl.Sleep(ctx, "wait", 365*day)
	}
	return in.Secret, nil
}

func ofCustomer(name string) pawl.Erasure {
	return pawl.Erasure{Labels: map[string]string{"customer": name}}
}

// everythingShown returns the lists and the events that an operator gets.
func everythingShown(t *testing.T, app *pawl.App) string {
	t.Helper()
	var all strings.Builder
	for _, path := range []string{"invocations?since=2400h", "invocations?only=runs", "events?after=0&follow=false&values=true", "problems", "audit", "actors?type=sale", "actors/sale/1/state"} {
		w := httptest.NewRecorder()
		app.Console(anOperator).ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), "GET", "http://localhost/v1/"+path, nil))
		if _, _ = io.Copy(&all, w.Body); w.Code != 200 && w.Code != 404 {
			t.Fatalf("%s gives %d: %s", path, w.Code, &all)
		}
	}
	return all.String()
}

func TestErasureByLabel(t *testing.T) {
	platform.NeedQuickFiles(t)
	const small = "&retain=0s&cycle=1MiB&checkpoint=64KiB"
	for name, c := range map[string]struct {
		parameters string
		keep, age  time.Duration
	}{
		"in the journal":      {"", 7 * day, time.Second},
		"only in the history": {small, time.Hour, 4 * time.Hour},
		"only in the ledger":  {small + "&history=1h", 7 * day, 5 * time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dir, s := t.TempDir(), &sales{}
				app, ctx := openAt(t, "socketless:"+dir+"?durability=process"+c.parameters, pawl.Config{Logger: slog.New(slog.DiscardHandler)}, func(app *pawl.App) {
					s.register(pawl.Keep(c.keep))(app)
					pawl.RegisterWorkflow(app, aFlow, func(context.Context, int) (string, error) { return strings.Repeat("x", 60<<10), nil })
				})
				// Each id has the runs of these customers, one after the other. A run without a label belongs to the next one.
				for id, customers := range map[string][]string{"1": {"ann"}, "2": {"bo"}, "3": {"ann", "bo"}, "4": {"bo", "ann"}, "5": {"", "ann"}} {
					for n, customer := range customers {
						if customer == "" && name == "only in the ledger" || n+1 < len(customers) && customer == "ann" && name == "only in the ledger" {
							continue // nothing leads to the children of such a run
						}
						in := secretSale{Customer: customer, Secret: fmt.Sprintf("secret-%s-%s", map[bool]string{true: "bo", false: "ann"}[customer == "bo"], id), Children: 2}
						if _, err := aSale.Start(ctx, id, in, pawl.NewRun(fmt.Sprint(n))).Wait(ctx); err != nil {
							t.Fatal(err)
						}
						<-time.After(time.Second)
					}
				}
				aSale.Start(pawl.WithLabel(ctx, "customer", "ann"), "open", secretSale{Secret: "secret-ann-open", Children: 1, Waits: true})
				for n := 0; n < 60 && c.parameters != ""; n++ { // these push the runs out of the journal
					aFlow.Start(ctx, fmt.Sprint(n), n).Wait(ctx)
					<-time.After(c.age / 60)
				}
				synctest.Wait()
				before := everythingShown(t, app)
				x := ofCustomer("ann")
				x.DryRun = true
				plan, err := app.Admin().EraseMany(ctx, x)
				if err != nil || !slices.Contains(plan.Open, pawl.ActorName{Type: "sale", ID: "open"}) || !strings.Contains(everythingShown(t, app), "secret-ann-1") {
					t.Fatalf("the dry run gives %+v, %v", plan, err)
				}
				done, err := app.Admin().EraseMany(ctx, ofCustomer("ann"))
				if err != nil || len(done.Runs) < len(plan.Runs) || !slices.Equal(s.refunds, []string{"secret-ann-open"}) {
					t.Fatalf("the erasure gives %+v, %v, with the refunds %q", done, err, s.refunds)
				}
				after := everythingShown(t, app)
				if i := strings.Index(after, "ann"); i >= 0 {
					t.Errorf("an operator still sees %s", after[max(0, i-300):min(len(after), i+100)])
				}
				for _, secret := range []string{"secret-bo-2", "secret-bo-3", "secret-bo-4"} {
					if was, is := strings.Count(before, secret), strings.Count(after, secret); is == 0 || is < was-1 { // the event of a start may go with the id
						t.Errorf("%s was shown %d times, and is shown %d times", secret, was, is)
					}
				}
				if again, err := app.Admin().EraseMany(ctx, ofCustomer("ann")); err != nil || again.Invocations+len(again.Runs) > 0 {
					t.Errorf("a repetition gives %+v, %v", again, err)
				}
				<-time.After(time.Until(done.FilesBy)) //nolint:forbidigo // the time is virtual
				if got := everythingShown(t, app); strings.Contains(got, "secret-ann") || !strings.Contains(got, "secret-bo-3") {
					t.Error("the secrets have changed with the removal of the marks")
				}
			})
		})
	}
}

func TestAnErasureNeverMeansAll(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		w.Host((&sales{}).register())
		aSale.Start(w.Context(), "1", secretSale{Customer: "ann", Waits: true})
		aSale.Start(w.Context(), "2", secretSale{Waits: true})
		w.Settle()
		for _, x := range []pawl.Erasure{
			{},
			{Labels: map[string]string{}},
			ofCustomer(""),
			{Labels: map[string]string{"": "ann"}},
			{Labels: map[string]string{"customer": "ann", "plan": ""}},
			{Actors: []pawl.ActorName{{Type: "sale"}}},
			{Actors: []pawl.ActorName{{ID: "1"}}},
			{Actors: []pawl.ActorName{{Type: "pawl.audit", ID: "0"}}},
		} {
			if _, err := w.Admin().EraseMany(w.Context(), x); !errors.Is(err, pawl.ErrBadPayload) {
				w.Errorf("%+v gives %v", x, err)
			}
		}
		for _, labels := range []map[string]string{{"custmer": "ann"}, {"customer": "an"}, {"customer": "*"}, {"customer": "ann,"}, {"customer": "ann", "plan": "pro"}} {
			if done, err := w.Admin().EraseMany(w.Context(), pawl.Erasure{Labels: labels}); err != nil || done.Invocations > 0 {
				w.Errorf("%v gives %+v, %v", labels, done, err)
			}
		}
		if open := w.Pending(); len(open) != 2 {
			w.Errorf("the open runs are %+v", open)
		}
	})
}

func TestAnErasureWaitsForAParkedUndo(t *testing.T) {
	pawltest.Run(t, func(w *pawltest.World) {
		s := &sales{isBroken: true}
		w.Host(s.register())
		aSale.Start(w.Context(), "1", secretSale{Customer: "ann", Secret: "card", Waits: true})
		w.Settle()
		_, err := w.Admin().EraseMany(w.Context(), ofCustomer("ann"))
		if err == nil || !strings.Contains(err.Error(), "the undo") {
			w.Fatalf("with a broken undo the erasure gives %v", err)
		}
		w.Advance(day)
		s.isBroken = false
		for _, in := range w.Pending() {
			wantNoError(w, w.Admin().Resume(w.Context(), in.ID))
		}
		done, err := w.Admin().EraseMany(w.Context(), ofCustomer("ann"))
		if err != nil || done.Invocations != 3 || len(s.refunds) != 1 {
			w.Errorf("after the fix the erasure gives %+v, %v, with the refunds %q", done, err, s.refunds)
		}
	})
}

// BenchmarkErasure erases runs with a call and a child each, among as many runs of another customer.
func BenchmarkErasure(b *testing.B) {
	for _, runs := range []int{1000, 10_000} {
		b.Run(fmt.Sprint(runs), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				app, ctx := openAt(b, "socketless:"+b.TempDir()+"?durability=process", pawl.Config{Logger: slog.New(slog.DiscardHandler)}, (&sales{}).register())
				var all []*pawl.Future[string]
				for n := range 2 * runs {
					all = append(all, aSale.Start(ctx, fmt.Sprint(n), secretSale{Customer: []string{"ann", "bo"}[n%2], Children: 1}))
				}
				for _, run := range all {
					if _, err := run.Wait(ctx); err != nil {
						b.Fatal(err)
					}
				}
				b.StartTimer()
				if done, err := app.Admin().EraseMany(ctx, ofCustomer("ann")); err != nil || len(done.Runs) != 2*runs {
					b.Fatalf("it has erased %d runs: %v", len(done.Runs), err)
				}
			}
		})
	}
}
