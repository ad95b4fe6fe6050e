package operators

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

var (
	order   = pawl.Workflow[int, string]("order")
	welcome = pawl.Workflow[int, string]("welcome")
	refund  = pawl.UndoFunc[pawl.None, string]("refund")

	errDeclined = errors.New("card declined")
)

func init() { pawl.RegisterError("declined", errDeclined) }

// flow is the code of the workflow order.
type flow = func(ctx context.Context, cents int) (string, error)

// shop is an application whose workflow order has the code of one situation.
type shop struct {
	*pawltest.World
	code flow
}

// inShop returns the text that a situation produces.
func inShop(t *testing.T, code flow, cause func(*shop) string) (text string) {
	t.Helper()
	pawltest.Run(t, func(w *pawltest.World) {
		s := &shop{w, code}
		w.Host(s.register)
		text = cause(s)
		for _, in := range s.parked() { // the test would fail for a report that nobody has seen
			_ = w.Admin().Skip(w.Context(), in.ID) // a skipped run takes its parked calls with it
		}
	})
	return withExampleIDs(text)
}

func (s *shop) register(app *pawl.App) {
	pawl.Register[Account](app)
	pawl.RegisterWorkflow(app, order, func(ctx context.Context, cents int) (string, error) { return s.code(ctx, cents) })
	pawl.RegisterWorkflow(app, welcome, func(context.Context, int) (string, error) { return "sent", nil })
	pawl.RegisterUndo(app, refund, func(context.Context, pawl.None, string, *string) error { return nil })
}

// start starts order/1, and lets it work for a minute.
func (s *shop) start() *pawl.Future[string] {
	run := order.Start(s.Context(), "1", 4200)
	s.Advance(time.Minute)
	return run
}

func (s *shop) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *shop) parked() (list []pawl.Invocation) {
	for in, err := range s.Admin().Invocations(s.Context(), pawl.Query{Status: pawl.StatusParked}) {
		s.must(err)
		list = append(list, in)
	}
	return list
}

// report returns the only parked invocation, once the engine has had time to notice it.
func (s *shop) report() pawl.Invocation {
	s.Helper()
	s.Advance(time.Minute)
	list := s.parked()
	if len(list) != 1 {
		s.Fatalf("want one report, and these are parked: %+v", list)
	}
	return list[0]
}

var generatedID = regexp.MustCompile(`\b([0-9a-z]{26}|[0-9a-z]{13}-\d+)\b`)

func withExampleIDs(text string) string {
	return generatedID.ReplaceAllString(text, "01jq8x5v7e3k9m2p4r6t8w0y1z")
}

func act(ctx context.Context, name string, opts ...pawl.ActOption) error {
	_, err := pawl.Act(ctx, name, func(context.Context) (string, error) { return "ok", nil }, opts...)
	return err
}

// hangingAct is an action whose provider never answers.
func hangingAct(ctx context.Context, name string, opts ...pawl.ActOption) (string, error) {
	return pawl.Act(ctx, name, func(ctx context.Context) (string, error) { <-ctx.Done(); return "", ctx.Err() }, opts...)
}

func shipsAtOnce(ctx context.Context, _ int) (string, error) { return "shipped", act(ctx, "ship") }

func awaitsPayment(ctx context.Context, _ int) (string, error) {
	return pawl.Receive[string](ctx, "paid")
}

// Account has methods that fail when they are partly done.
type Account struct{ Balance pawl.Value[int] }

var ann, bob = pawl.Actor[*Account]("ann"), pawl.Actor[*Account]("bob")

func (a *Account) debit(ctx context.Context, cents int) { a.Balance.Set(ctx, a.Balance.Get(ctx)-cents) }

func (a *Account) Wire(ctx context.Context, cents int) (int, error) {
	a.debit(ctx, cents)
	return 0, cmp.Or(act(ctx, "wire"), errDeclined)
}

func (a *Account) Transfer(ctx context.Context, cents int) (int, error) {
	a.debit(ctx, cents)
	return pawl.TailCall(ctx, bob, (*Account).Decline, cents)
}

func (a *Account) Show(ctx context.Context, _ int) (int, error) { return a.Balance.Get(ctx), nil }

func (*Account) Decline(context.Context, int) (int, error) { return 0, errDeclined }
