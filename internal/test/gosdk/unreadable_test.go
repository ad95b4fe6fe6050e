package gosdk

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/login"
	"github.com/pawl-go/pawl/pawltest"
)

// Code that cannot read a value does not run on it. These are the releases of one till.

type (
	euroPayment struct{ Cents int }
	anyPayment  struct {
		Cents    int
		Currency string
	}
	renamedPayment struct{ Amount int }

	tillName struct{}

	euroTill struct {
		tillName
		last pawl.Value[euroPayment]
		sum  pawl.Value[int]
	}
	anyTill struct {
		tillName
		last pawl.Value[anyPayment]
		sum  pawl.Value[int]
	}
	notedTill struct {
		euroTill
		note pawl.Value[string]
	}
	convertingTill struct {
		euroTill
		tenths pawl.Value[int]
	}
	renamedTill struct {
		tillName
		last  pawl.Value[euroPayment] //nolint:unused // each release has it
		total pawl.Value[int]
	}
	renamedInputTill struct {
		tillName
		last pawl.Value[euroPayment] //nolint:unused // each release has it
		sum  pawl.Value[int]
	}

	closedTill struct{ euroTill }
	tippedTill struct{ euroTill }

	anyRelease interface {
		Sum(ctx context.Context, _ pawl.None) (int, error)
	}
)

func (tillName) ActorType() string { return "Till" }

func add(ctx context.Context, sum *pawl.Value[int], n int) (int, error) {
	return sum.Update(ctx, func(before int) int { return before + n }), nil
}

func (t *euroTill) Pay(ctx context.Context, p euroPayment) (int, error) {
	t.last.Set(ctx, p)
	return add(ctx, &t.sum, p.Cents)
}

// Pay counts only euros.
func (t *anyTill) Pay(ctx context.Context, p anyPayment) (int, error) {
	if t.last.Set(ctx, p); p.Currency != "" {
		p.Cents = 0
	}
	return add(ctx, &t.sum, p.Cents)
}

func (t *notedTill) Note(ctx context.Context, text string) (before string, _ error) {
	defer t.note.Set(ctx, text)
	return t.note.Get(ctx), nil
}

func (t *convertingTill) Activate(ctx context.Context) error {
	t.tenths.Set(ctx, t.tenths.Get(ctx)+10*t.sum.Get(ctx))
	t.sum.Delete(ctx)
	return nil
}

func (t *renamedTill) Pay(ctx context.Context, p euroPayment) (int, error) {
	return add(ctx, &t.total, p.Cents)
}

func (t *renamedInputTill) Pay(ctx context.Context, p renamedPayment) (int, error) {
	return add(ctx, &t.sum, p.Amount)
}

func (t *euroTill) Sum(ctx context.Context, _ pawl.None) (int, error) { return t.sum.Get(ctx), nil }
func (t *anyTill) Sum(ctx context.Context, _ pawl.None) (int, error)  { return t.sum.Get(ctx), nil }
func (t *renamedTill) Sum(ctx context.Context, _ pawl.None) (int, error) {
	return t.total.Get(ctx), nil
}

func (t *renamedInputTill) Sum(ctx context.Context, _ pawl.None) (int, error) {
	return t.sum.Get(ctx), nil
}

func (*closedTill) Close(context.Context, pawl.None) (int, error) { return 0, nil }
func (*tippedTill) Close(_ context.Context, tip int) (int, error) { return tip, nil }

// tills is a world whose releases have versions, or have none.
type tills struct {
	*pawltest.World
	hasVersions bool
}

func withTills(t *testing.T, scenario func(tills)) {
	for _, hasVersions := range []bool{true, false} {
		t.Run("versions="+strconv.FormatBool(hasVersions), func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) { scenario(tills{w, hasVersions}) })
		})
	}
}

func deployTill[T any](w tills, version string, opts ...pawl.TypeOption) *pawltest.Component {
	if !w.hasVersions {
		version = ""
	}
	return w.Component(func(ctx context.Context, engine string) (*pawl.App, error) {
		app, err := pawl.Open(ctx, engine, pawl.Config{App: "pawltest", Version: version, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			return nil, err
		}
		pawl.Register[T](app, append(opts, pawl.ReadOnly(anyRelease.Sum), pawl.FormerType("gosdk.till"))...)
		return app, app.Start(ctx)
	})
}

func contextOf(c *pawltest.Component) context.Context { return c.App().Context(context.Background()) }

func (w tills) pay(cents int) (int, error) {
	return pawl.Call(w.Context(), pawl.Actor[*euroTill]("a"), (*euroTill).Pay, euroPayment{cents})
}

func (w tills) wantPaid(cents, sum int) {
	if got, err := w.pay(cents); got != sum || err != nil {
		w.Helper()
		w.Fatalf("the till has %d, %v; want %d", got, err, sum)
	}
}

func (w tills) sum(id string) (int, error) {
	return pawl.Call(w.Context(), pawl.Ref[anyRelease]{Type: "Till", ID: id}, anyRelease.Sum, pawl.None{})
}

func (w tills) wantSum(want int) {
	w.Advance(time.Second)
	if got, err := w.sum("a"); got != want || err != nil {
		w.Helper()
		w.Fatalf("the till has %d, %v; want %d", got, err, want)
	}
}

// wantHeld returns the id of the only parked request, whose reason must have some texts.
func (w tills) wantHeld(texts ...string) (id string) {
	w.Helper()
	w.Advance(time.Second)
	for in, err := range w.Admin().Invocations(w.Context(), pawl.Query{Status: pawl.StatusParked}) {
		if err != nil || id != "" {
			w.Fatalf("more than one request is parked: %v", err)
		}
		id = in.ID
		for _, text := range texts {
			if !strings.Contains(in.Why, text) {
				w.Errorf("the reason lacks %q: %s", text, in.Why)
			}
		}
	}
	if id == "" {
		w.Fatal("no request is parked")
	}
	return id
}

func TestAReleaseThatKnowsAFieldGetsIt(t *testing.T) {
	withTills(t, func(w tills) {
		deployTill[euroTill](w, "v1")
		next := deployTill[anyTill](w, "v2")
		for i := range 20 {
			euros, err := pawl.Call(contextOf(next), pawl.Actor[*anyTill](strconv.Itoa(i)), (*anyTill).Pay, anyPayment{100, "JPY"})
			if euros != 0 || err != nil {
				w.Errorf("till %d has booked %d euros for yen, %v", i, euros, err)
			}
		}
	})
}

func TestAReleaseThatTakesAnInputGetsIt(t *testing.T) {
	withTills(t, func(w tills) {
		deployTill[closedTill](w, "v1")
		next := deployTill[tippedTill](w, "v2")
		for i := range 6 {
			if tip, err := pawl.Call(contextOf(next), pawl.Actor[*tippedTill](strconv.Itoa(i)), (*tippedTill).Close, 5); tip != 5 || err != nil {
				w.Errorf("till %d has got the tip %d, %v", i, tip, err)
			}
		}
	})
}

func TestAnOutsideCallerMaySendFurtherFields(t *testing.T) {
	withTills(t, func(w tills) {
		deployTill[euroTill](w, "v1")
		r := httptest.NewRequestWithContext(context.Background(), http.MethodPost, "http://localhost/v1/actors/Till/a/call/Pay", strings.NewReader(`{"Cents":7,"Source":"web"}`))
		r.RemoteAddr = "127.0.0.1:1"
		r.Header.Set("Content-Type", "application/json")
		answer := httptest.NewRecorder()
		if deployTill[euroTill](w, "v2").App().Console(login.Anyone).ServeHTTP(answer, r); answer.Code != http.StatusOK {
			w.Fatalf("%d %s", answer.Code, answer.Body)
		}
		w.wantSum(7)
	})
}

func TestOldCodeDoesNotRunOnConvertedState(t *testing.T) {
	withTills(t, func(w tills) {
		deployTill[euroTill](w, "v1").Drain()
		canary := deployTill[convertingTill](w, "v2")
		w.wantPaid(5, 5)
		canary.Kill()
		deployTill[euroTill](w, "v1")
		if _, err := w.pay(1); !errors.Is(err, pawl.ErrOutcomeUnknown) {
			w.Errorf("the payment gives %v", err)
		}
		w.wantHeld(`the durable field "tenths"`)
		if sum, err := w.sum("a"); !errors.Is(err, pawl.ErrBadState) {
			w.Errorf("the read gives %d, %v", sum, err)
		}
		canary.Restart()
		w.wantSum(1)
	})
}

func TestANewDurableFieldStopsNothing(t *testing.T) {
	withTills(t, func(w tills) {
		deployTill[euroTill](w, "v1").Drain()
		next := deployTill[notedTill](w, "v2")
		note := func(want string) {
			if got, err := pawl.Call(w.Context(), pawl.Actor[*notedTill]("a"), (*notedTill).Note, "kept"); got != want || err != nil {
				w.Errorf("the note is %q, %v; want %q", got, err, want)
			}
		}
		note("")
		next.Kill()
		w.Crash()
		deployTill[euroTill](w, "v1")
		w.wantPaid(5, 5)
		next.Restart()
		note("kept")
	})
}

func TestARenamedDurableFieldHoldsItsActor(t *testing.T) {
	withTills(t, func(w tills) {
		first := deployTill[euroTill](w, "v1")
		w.wantPaid(500, 500)
		first.Drain()
		deployTill[renamedTill](w, "v2")
		_, _ = w.pay(10)
		canceled := w.wantHeld("`pawl:\"NEW,was=sum\"`", `pawl.Removed("sum")`)
		must(t, w.Admin().Cancel(w.Context(), canceled, "")) // it has done nothing
		_, _ = w.pay(20)
		w.wantHeld()
		first.Restart()
		w.wantSum(520)
	})
}

func TestARemovedDurableFieldIsDeclared(t *testing.T) {
	withTills(t, func(w tills) {
		first := deployTill[euroTill](w, "v1")
		w.wantPaid(500, 500)
		first.Drain()
		deployTill[renamedTill](w, "v2", pawl.Removed("sum"))
		w.wantPaid(10, 10)
		must(t, w.Check(func(app *pawl.App) { pawl.Register[renamedTill](app, pawl.Removed("sum")) }))
	})
}

func TestADelayedRequestKeepsItsFields(t *testing.T) {
	withTills(t, func(w tills) {
		first := deployTill[euroTill](w, "v1")
		w.wantPaid(500, 500)
		must(t, pawl.Tell(contextOf(first), pawl.Actor[*euroTill]("a"), (*euroTill).Pay, euroPayment{10}, pawl.After(time.Hour)))
		first.Drain()
		deployTill[renamedInputTill](w, "v2")
		w.Advance(time.Hour)
		w.wantHeld(`the input of Till.Pay has the field "Cents"`, `pawl.Removed("Pay.Cents")`)
		first.Restart()
		w.wantSum(510)
	})
}

func TestAfterARollbackOnlyReadsGetANewerValue(t *testing.T) {
	withTills(t, func(w tills) {
		next := deployTill[anyTill](w, "v2")
		for id, currency := range map[string]string{"a": "JPY", "empty": ""} {
			_, err := pawl.Call(contextOf(next), pawl.Actor[*anyTill](id), (*anyTill).Pay, anyPayment{100, currency})
			must(t, err)
		}
		next.Drain()
		old := deployTill[euroTill](w, "v1")
		_, err := pawl.Call(w.Context(), pawl.Actor[*euroTill]("empty"), (*euroTill).Pay, euroPayment{1})
		must(t, err)
		must(t, pawl.Tell(w.Context(), pawl.Actor[*euroTill]("a"), (*euroTill).Pay, euroPayment{1}))
		must(t, pawl.Tell(w.Context(), pawl.Actor[*euroTill]("a"), (*euroTill).Pay, euroPayment{2}))
		held := w.wantHeld(`the stored Till.last has the field "Currency"`)
		w.wantSum(0)
		must(t, w.Admin().ResumeAccepting(w.Context(), held, pawl.AcceptLoss))
		w.wantSum(3)
		old.Kill()
		old.Restart()
		w.wantPaid(4, 7)
	})
}

func TestAnActorStaysOnTheRetiringReleaseThatItNeeds(t *testing.T) {
	pawltest.Run(t, func(world *pawltest.World) {
		w := tills{world, true}
		deployTill[euroTill](w, "v1")
		next := deployTill[anyTill](w, "v2")
		for range 5 {
			_, err := pawl.Call(contextOf(next), pawl.Actor[*anyTill]("a"), (*anyTill).Pay, anyPayment{100, "JPY"})
			must(t, errors.Join(err, w.Admin().UseRelease(w.Context(), "v1")))
		}
		if moves := strings.Count(w.Timeline(), "is parked"); moves > 2 {
			w.Errorf("the current release has tried %d of 5 requests", moves)
		}
	})
}

func TestAnAcceptedLossOfADurableFieldLasts(t *testing.T) {
	withTills(t, func(w tills) {
		first := deployTill[euroTill](w, "v1")
		w.wantPaid(500, 500)
		first.Drain()
		deployTill[renamedTill](w, "v2")
		_, _ = w.pay(10)
		must(t, w.Admin().ResumeAccepting(w.Context(), w.wantHeld(), pawl.AcceptLoss))
		w.wantSum(10)
		w.wantPaid(1, 11)
	})
}
