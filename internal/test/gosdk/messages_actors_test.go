package gosdk

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/messages"
)

// Kiosk is the actor of the tests of messages. Its methods run the code that a situation gives them.
type Kiosk struct {
	code orderStep
}

func (k *Kiosk) Pay(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return pawl.None{}, k.code(ctx)
}

func (k *Kiosk) Total(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return pawl.None{}, k.code(ctx)
}

func (*Kiosk) Open(context.Context, pawl.None) (pawl.None, error) { return pawl.None{}, nil }

// Larder changes a value in place after a call back has replaced it.
type Larder struct{ jars pawl.Value[map[string]int] }

func (l *Larder) Fill(ctx context.Context, n int) (pawl.None, error) {
	l.jars.Set(ctx, map[string]int{"jam": n})
	return pawl.None{}, nil
}

func (l *Larder) Restock(ctx context.Context, _ pawl.None) (pawl.None, error) {
	_, first := pawl.Call(ctx, pawl.Self(ctx, l), (*Larder).Fill, 1)
	jars := l.jars.Get(ctx)
	_, second := pawl.Call(ctx, pawl.Self(ctx, l), (*Larder).Fill, 5)
	jars["jam"]++
	return pawl.None{}, errors.Join(first, second)
}

// Jar keeps its money in memory.
type Jar struct{ cents int }

func (j *Jar) Deposit(_ context.Context, cents int) (int, error) {
	j.cents += cents
	return j.cents, nil
}

var shopKiosk = pawl.Actor[*Kiosk]("1")

func (s *userSite) host(code orderStep, opts ...pawl.TypeOption) *userSite {
	s.deploy("", func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *Kiosk { return &Kiosk{code} }, append(opts, pawl.ReadOnly((*Kiosk).Total))...)
	})
	return s
}

func (s *userSite) pay() string {
	return errorOf(pawl.Call(s.Context(), shopKiosk, (*Kiosk).Pay, pawl.None{}))
}

func TestMessagesOfActors(t *testing.T) {
	paying := func(code orderStep) func(*userSite) string {
		return func(s *userSite) string { return s.host(code).pay() }
	}
	unavailable, twice := returning(errors.New("503")), pawl.Backoff{Attempts: 2}
	situations{
		"A method panics": paying(func(context.Context) error { panic("no drawer") }),
		"The action of a method uses up its attempts":  paying(shipping(unavailable, twice)),
		"The action of a method starts another action": paying(shipping(acting("label", ""))),
		"A method sleeps like a workflow":              paying(sleeping("grace")),
		"A method has two actions with one name": paying(func(ctx context.Context) error {
			return errors.Join(acting("charge", "1")(ctx), acting("charge", "2")(ctx))
		}),
		"A method starts a child": paying(func(ctx context.Context) error {
			_, err := pawl.Delegate(ctx, "open", pawl.Actor[*Kiosk]("2"), (*Kiosk).Open, pawl.None{}).Wait(ctx)
			return err
		}),
		"A method sends a tell, and then waits for an event": paying(func(ctx context.Context) error {
			return errors.Join(pawl.Tell(ctx, pawl.Actor[*Kiosk]("2"), (*Kiosk).Open, pawl.None{}), awaiting("opened")(ctx))
		}),
		"A method changes a value that a call back has replaced": func(s *userSite) string {
			s.deploy("", func(app *pawl.App) { pawl.Register[Larder](app) })
			return errorOf(pawl.Call(s.Context(), pawl.Actor[*Larder]("1"), (*Larder).Restock, pawl.None{}))
		},
		"A method changes plain data without a tag": func(s *userSite) string {
			s.deploy("", func(app *pawl.App) { pawl.RegisterFunc(app, func(string) *Jar { return &Jar{} }) })
			return errorOf(pawl.Call(s.Context(), pawl.Actor[*Jar]("1"), (*Jar).Deposit, 500))
		},
		"A read-only method meets state of a newer version": func(s *userSite) string {
			s.deploy("", vouchers(dollarsToCents))
			wantVoucher(s.World, "spend", "-150 [cents] false")
			s.deploy("", vouchers())
			return errorOf(pawl.Call(s.Context(), annsVoucher, (*voucher).Peek, ""))
		},
		"The check finds state whose conversion was deleted": func(s *userSite) string {
			fillVoucher(s.World)
			return errorOf("", s.Check(vouchers(pawl.StateVersion(2))))
		},
		"A release renames a durable field": func(s *userSite) string {
			s.deploy("", func(app *pawl.App) { pawl.Register[euroTill](app) })
			_, _ = tills{World: s.World}.pay(500)
			s.deploy("", func(app *pawl.App) { pawl.Register[renamedTill](app) })
			return errorOf(tills{World: s.World}.pay(10))
		},
		"A read-only method runs an action": func(s *userSite) string {
			return errorOf(pawl.Call(s.host(acting("charge", "1")).Context(), shopKiosk, (*Kiosk).Total, pawl.None{}))
		},
		"A client calls a method that does not exist": func(s *userSite) string {
			return errorOf(pawl.CallRaw(s.host(nil).Context(), "Kiosk", "1", "Refund", nil))
		},
		"Two actors call each other at the same time": func(s *userSite) string {
			s.host(func(ctx context.Context) error {
				time.Sleep(time.Second) //nolint:forbidigo // virtual time
				other := map[string]string{"1": "2", "2": "1"}[pawl.Label(ctx, "kiosk")]
				_, err := pawl.Call(ctx, pawl.Actor[*Kiosk](other), (*Kiosk).Open, pawl.None{})
				return err
			})
			first := pawl.Go(pawl.WithLabel(s.Context(), "kiosk", "1"), shopKiosk, (*Kiosk).Pay, pawl.None{})
			time.Sleep(time.Second / 2) //nolint:forbidigo // virtual time
			_, second := pawl.Call(pawl.WithLabel(s.Context(), "kiosk", "2"), pawl.Actor[*Kiosk]("2"), (*Kiosk).Pay, pawl.None{})
			_, err := first.Wait(s.Context())
			return errorOf("", errors.Join(err, second))
		},
		"The log, when the action of a method uses up its attempts": func(s *userSite) string {
			s.host(shipping(unavailable, twice)).pay()
			return s.logged("fix=")
		},
		"The status of a request behind a method that waits": func(s *userSite) string {
			s.host(awaiting("approval"))
			wantNoError(s.World, errors.Join(pawl.Tell(s.Context(), shopKiosk, (*Kiosk).Pay, pawl.None{}), pawl.Tell(s.Context(), shopKiosk, (*Kiosk).Open, pawl.None{})))
			return s.listed("behind")
		},
	}.addTo(t, messages.Open(t, "actors").Message)
}
