package main

import (
	"context"
	"log/slog"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

// pocket has a field that its stored values do not have.
type pocket struct {
	account pawl.Value[struct{ Amount int }]
}

func (p *pocket) Balance(ctx context.Context, _ pawl.None) (int, error) {
	return p.account.Get(ctx).Amount, nil
}

func TestARenamedFieldIsAProblemWithItsAdvice(t *testing.T) {
	t.Setenv("PAWL_APP", "orders")
	url := freshEngine(t)
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	pawl.Register[pocket](app)
	succeeds(t, app.Start(t.Context()))
	t.Cleanup(func() { app.Close() })
	s := outage{&subscriptions{T: t, app: app, url: url}}
	s.output("state", "set", "pocket/ann", "account", `{"Cents":500}`)
	_, err = pawl.Call(app.Context(t.Context()), pawl.Actor[*pocket]("ann"), (*pocket).Balance, pawl.None{})
	succeeds(t, err)
	s.reaches(`report +1 +pocket.account`, "problems")
	out := s.output("problems")
	if !strings.Contains(out, "`pawl:\",was=Cents\"` on Amount") || strings.Contains(out, "an effect or an event") {
		t.Errorf("the advice is:\n%s", out)
	}
	s.paste(out, "skip", "--yes")
	s.reaches("nothing is failing", "problems")
}
