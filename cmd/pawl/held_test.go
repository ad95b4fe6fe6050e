package main

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// spender loses its debit, since its method fails after the money has left.
type spender struct{ cents pawl.Value[int] }

func (s *spender) PayOut(ctx context.Context, cents int) (pawl.None, error) {
	s.cents.Set(ctx, s.cents.Get(ctx)-cents)
	_, err := pawl.Act(ctx, "wire", func(context.Context) (bool, error) { return true, nil })
	return pawl.None{}, errors.Join(err, errors.New("the receipt has bounced"))
}

func TestMethodsThatArePartlyDoneAreOneProblemWithItsAdvice(t *testing.T) {
	t.Setenv("PAWL_APP", "orders")
	url := freshEngine(t)
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: time.Minute})
	pawl.Register[spender](app)
	succeeds(t, app.Start(t.Context()))
	t.Cleanup(func() { app.Close() })
	s := outage{&subscriptions{T: t, app: app, url: url}}
	for _, id := range []string{"ann", "bo"} {
		if _, err := pawl.Call(app.Context(t.Context()), pawl.Actor[*spender](id), (*spender).PayOut, 4711); err == nil {
			t.Fatal("the method has succeeded")
		}
	}
	s.reaches(`report +2 +spender.PayOut .* partly_done: .*bounced"\n`, "problems")
	out := s.output("problems")
	if !strings.Contains(out, `the action "wire" took effect`) || strings.Contains(out, "an effect or an event") {
		t.Errorf("the advice is:\n%s", out)
	}
	for id := range strings.FieldsSeq(s.paste(out, "ls", "-o id")) {
		s.reaches(`input +4711\n`, "invocations show "+id)
		s.output("invocations", "skip", id, "--yes")
	}
	s.reaches("nothing is failing", "problems")
}
