//go:build packages

package console_test

import (
	"context"
	"errors"
	"log/slog"
	"net/http/httptest"
	"os"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/test/kit/login"
)

var (
	errNoCredit  = errors.New("the card is declined")
	providerDown atomic.Bool
)

func init() { pawl.RegisterError("no_credit", errNoCredit) }

func askProvider(context.Context) (bool, error) {
	if providerDown.Load() {
		return false, errors.New("the provider is down")
	}
	return true, nil
}

type Profile struct{}

func (*Profile) Set(ctx context.Context, _ string) (bool, error) {
	return pawl.Act(ctx, "verify", askProvider)
}

func impatientShop(t *testing.T) *shop {
	s := &shop{T: t}
	app, err := pawl.Open(t.Context(), "local:"+t.TempDir()+"?durability=process", pawl.Config{App: "shop", Logger: slog.New(slog.DiscardHandler)})
	s.must(err)
	t.Cleanup(func() { app.Close() })
	pawl.DefaultPolicy(app, pawl.Backoff{Attempts: 1})
	pawl.Register[Profile](app)
	pawl.RegisterWorkflow(app, "purchase", func(ctx context.Context, declined bool) (bool, error) {
		if declined {
			return false, errNoCredit
		}
		return pawl.Act(ctx, "charge", askProvider)
	})
	pawl.RegisterWorkflow(app, "announce", announce)
	s.must(app.Start(t.Context()))
	server := httptest.NewServer(app.Console(login.Anyone))
	t.Cleanup(server.Close)
	s.url, s.ctx = server.URL, app.Context(t.Context())
	return s
}

func TestAnOutageHasOneButton(t *testing.T) {
	s := impatientShop(t)
	providerDown.Store(true)
	for id, declined := range map[string]bool{"ann": false, "bo": true} {
		pawl.Workflow[bool, bool]("purchase").Start(s.ctx, id, declined)
		s.tell("Profile/"+id, "Set", "old")
	}
	s.until("problems", `"parked":3`)
	providerDown.Store(false)
	s.done(s.tell("Profile/bo", "Set", "new"))

	p := s.open("invocations?status=parked")
	p.Click(`input[aria-label="Select all"]`, "")
	p.Click(".bar button", "Resume")
	p.Shows("dialog", "Resume 2 invocations?")
	p.Shows("dialog", "Profile/bo Set: Later requests")
	picture(p, "outage-passed")
	p.Click("dialog label", "Also resume")
	p.Shows("dialog", "Resume 3 invocations?")

	p.Go(s.url + "/ui/")
	p.Shows(".cause", "1 Profile.Set")
	picture(p, "outage")
	p.Click(".cause button", "Resume")
	p.Click("dialog button", "Resume")
	p.Shows(".notice", "Resumed 2 invocations.")
	p.Shows(".say", "No run is parked or failing.")
	p.Wait(`!document.querySelector(".cause, .red")`)
	p.Click("td a", "purchase")
	p.Click(".refusals a", "the card is declined")
	p.Shows("tbody", "purchase/bo")
	p.Click("nav a", "Problems")
	p.Shows(".cause", "Later requests")
	p.Wait(`![...document.querySelectorAll(".cause button")].some(b => b.innerText === "Resume")`)
}

func TestCommandsAreQuoted(t *testing.T) {
	s := impatientShop(t)
	cases, err := os.ReadFile("../../../sys/shell/testdata/commands.json")
	s.must(err)
	p := s.open("actors?type=a%20b")
	p.Shows(".empty pre", "pawl call 'a b/ID' METHOD")
	var wrong []string
	p.Eval(`import("/ui/shell.js").then(({command}) => Object.entries(`+string(cases)+`)
		.filter(([operand, want]) => command("pawl", "--yes", operand) !== want).map(([operand]) => operand))`, &wrong)
	if len(wrong) > 0 {
		t.Errorf("the console quotes these operands differently: %q", wrong)
	}
}
