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
)

// Purse loses its debit, since its method fails after the money has left.
type Purse struct{ cents pawl.Value[int] }

func (p *Purse) PayOut(ctx context.Context, cents int) (pawl.None, error) {
	p.cents.Set(ctx, p.cents.Get(ctx)-cents)
	_, err := pawl.Act(ctx, "wire", func(context.Context) (bool, error) { return true, nil })
	return pawl.None{}, errors.Join(err, errors.New("the receipt has bounced"))
}

func TestAMethodThatIsPartlyDoneIsShownWithItsKeyAndInput(t *testing.T) {
	t.Parallel()
	s := &shop{T: t}
	app, err := pawl.Open(t.Context(), "local:"+t.TempDir(), pawl.Config{App: "roastery", Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	t.Cleanup(func() { app.Close() })
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: time.Minute})
	pawl.Register[Purse](app)
	s.must(app.Start(t.Context()))
	server := httptest.NewServer(app.Console())
	t.Cleanup(server.Close)
	s.ctx, s.url = app.Context(t.Context()), server.URL
	if _, err := pawl.Call(s.ctx, pawl.Actor[*Purse]("ann"), (*Purse).PayOut, 4711); err == nil {
		t.Fatal("the method has succeeded")
	}

	p := s.open("reports")
	p.Shows(".cause", "Purse.PayOut: a method that is partly done")
	p.Shows(".reports", "4711")
	picture(p, "reports-partly-done")
	p.Click(".reports td.grow a", "the receipt has bounced")
	p.Shows(".run-trouble", `the action "wire" took effect (key `)
}
