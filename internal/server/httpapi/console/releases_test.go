//go:build packages

package console_test

import (
	"context"
	"log/slog"
	"testing"

	"github.com/pawl-go/pawl"
)

func TestABadReleaseIsBarred(t *testing.T) {
	const invoice pawl.Workflow[int, int] = "invoice"
	s := served(t, false)
	deploy := func(version, step string) *pawl.App {
		app, err := pawl.Open(t.Context(), "pawl:"+s.args[4], pawl.Config{App: "roastery", Version: version, Logger: slog.New(slog.DiscardHandler)})
		s.must(err)
		t.Cleanup(func() { _ = app.Close() })
		pawl.RegisterWorkflow(app, invoice, func(ctx context.Context, sum int) (int, error) {
			if _, err := pawl.ActOn(ctx, step, func(_ context.Context, sum int) (int, error) { return sum, nil }, sum); err != nil {
				return 0, err
			}
			return pawl.Receive[int](ctx, "paid")
		})
		s.must(app.Start(t.Context()))
		return app
	}
	old := deploy("v41", "charge")
	invoice.Start(s.ctx, "ann", 5)
	s.until("questions", `"paid"`)
	s.must(old.Close())
	deploy("v42", "pay")
	s.must(pawl.Offer(s.ctx, invoice.Ref("ann"), "paid", 5))
	s.until("releases", "still needed")

	p := s.open("components")
	p.Shows("section", `v41 is still needed by 1 run, which does not match other releases at "charge"`)
	picture(p, "components-releases")
	p.Click("td button", "Bar…")
	p.Click("dialog button", "Bar")
	s.until("releases", `"version":"v42","components":1,"barred":true`)
	p.Shows("td button", "Unbar…")

	deploy("v41", "charge")
	s.until("releases", `"version":"v41","components":1,"barred":false,"runs":0`)
	p.Click("td button", "Make current…")
	p.Click("dialog button", "Make current")
	s.until("releases", `"can_go":true`)
	p.Shows("section", "v41 can go")
}
