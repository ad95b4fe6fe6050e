//go:build packages

package console_test

import (
	"context"
	"errors"
	"log/slog"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

// Purse has a method that fails after the money has left.
type Purse struct{ cents pawl.Value[int] }

func (p *Purse) PayOut(ctx context.Context, cents int) (pawl.None, error) {
	p.cents.Set(ctx, p.cents.Get(ctx)-cents)
	_, err := pawl.Act(ctx, "wire", func(context.Context) (bool, error) { return true, nil })
	return pawl.None{}, errors.Join(err, errors.New("the receipt has bounced"))
}

// Hand passes money to a purse that refuses it.
func (p *Purse) Hand(ctx context.Context, cents int) (pawl.None, error) {
	p.cents.Set(ctx, p.cents.Get(ctx)-cents)
	return pawl.TailCall(ctx, pawl.Actor[*Purse]("closed"), (*Purse).Refuse, cents)
}

var errPurseClosed = errors.New("the purse is closed")

func init() { pawl.RegisterError("purse.closed", errPurseClosed) }

func (*Purse) Refuse(context.Context, int) (pawl.None, error) { return pawl.None{}, errPurseClosed }

func (p *Purse) Balance(ctx context.Context, _ pawl.None) (int, error) { return p.cents.Get(ctx), nil }

func withPurses(t *testing.T) *shop {
	s := &shop{T: t}
	app, err := pawl.Open(t.Context(), "local:"+t.TempDir(), pawl.Config{App: "roastery", Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	t.Cleanup(func() { app.Close() })
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: time.Minute})
	pawl.Register[Purse](app)
	s.must(app.Start(t.Context()))
	server := httptest.NewServer(app.Console(login.Anyone))
	t.Cleanup(server.Close)
	s.ctx, s.url = app.Context(t.Context()), server.URL
	return s
}

func TestAHeldActorComesFirstAndItsWritesCanBeKept(t *testing.T) {
	t.Parallel()
	s, ann := withPurses(t), pawl.Actor[*Purse]("ann")
	if _, err := pawl.Call(s.ctx, ann, (*Purse).PayOut, 4711); !errors.Is(err, pawl.ErrOutcomeUnknown) {
		t.Fatal(err)
	}
	balance := pawl.Go(s.ctx, ann, (*Purse).Balance, pawl.None{})

	s.open("").Shows("main", "Purse/ann is held.")
	p := s.open("problems")
	p.Shows(".holding", "Purse/ann is held by Purse.PayOut")
	p.Shows(".holding", "1 request waits for it")
	picture(p, "problems-held")
	p.Click(".holding button", "Skip")
	p.Shows("dialog .holds", `Given up: the field "cents"`)
	p.Press("Escape")
	p.Click(".holding button", "End with its writes")
	p.Shows("dialog .holds", `the action "wire" took effect (key `)
	p.Shows("dialog .holds", `Kept, even if it fails: the field "cents"`)
	picture(p, "problems-held-plan")
	p.Click("dialog button", "End with its writes")
	if got, err := balance.Wait(s.ctx); got != -4711 || err != nil {
		t.Errorf("the balance is %d, %v", got, err)
	}
}

func TestARefusalAfterATailCallIsShownWithItsInput(t *testing.T) {
	t.Parallel()
	s := withPurses(t)
	if _, err := pawl.Call(s.ctx, pawl.Actor[*Purse]("ann"), (*Purse).Hand, 4711); !errors.Is(err, errPurseClosed) {
		t.Fatal(err)
	}
	p := s.open("reports")
	p.Shows(".cause", "a method that is partly done")
	p.Shows(".reports", "4711")
	picture(p, "reports-partly-done")
	p.Click(".reports td.grow a", "the purse is closed")
	p.Shows(".run-trouble", "its step on Purse/ann took effect")
}
