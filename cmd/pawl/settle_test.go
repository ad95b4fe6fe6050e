package main

import (
	"context"
	"errors"
	"log/slog"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/login"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

func TestSettle(t *testing.T) {
	const payout pawl.Workflow[int, string] = "payout"
	t.Setenv("PAWL_APP", "orders")
	url := freshEngine(t)
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	pawl.DefaultPolicy(app, pawl.Backoff{First: time.Hour})
	pawl.RegisterWorkflow(app, payout, func(ctx context.Context, _ int) (string, error) {
		return pawl.Act(ctx, "wire", func(context.Context) (string, error) { return "", errors.New("the bank answers 500") })
	})
	succeeds(t, app.Start(t.Context()))
	s := &subscriptions{T: t, app: app, url: url, console: httptest.NewServer(app.Console(login.Anyone))}
	t.Cleanup(func() { s.console.Close(); app.Close() })
	id, err := engine.ParseID(payout.Start(app.Context(t.Context()), "ann", 100).ID())
	succeeds(t, err)
	printed := func(text string) (command string) {
		s.reaches(text, "runs settle payout/ann")
		in, err := probe.Worker(app).Session().Operator().Invocation(t.Context(), id)
		succeeds(t, err)
		command = "runs settle payout/ann wire --seen " + in.Doubts[0].Seen
		s.says("pawl "+command+" --value JSON", "runs settle payout/ann")
		return command
	}

	stale := printed(`wire may have happened.* key \w{26}`)
	s.says("resumed", "runs resume payout/ann")
	command := printed("wire may have happened")
	for _, refused := range []string{stale + " --new-key", command, command + " --error no", command + " --new-key --value 1", command + " --value {", "runs settle payout/ann wire --new-key"} {
		if s.check("settled and resumed", refused) == nil {
			t.Fatal("accepted: pawl", refused)
		}
	}
	if err := s.check("settled and resumed", command+" --value null"); err == nil || !strings.Contains(err.Error(), "the result is null, and the code needs a string") {
		t.Fatal("null gives:", err)
	}
	s.reaches("The code rejected the outcome that an operator entered", "runs show payout/ann")
	s.says("settled and resumed", printed("has rejected the last settlement")+` --value "tr_4821"`)
	s.reaches(`wire .*done .*"tr_4821" \(.* has settled`, "runs show payout/ann")
}

func postOnce(ctx context.Context, _ int) (string, error) {
	return pawl.Act(ctx, "post", func(context.Context) (string, error) { return "", errors.New("the network answers 500") }, pawl.AtMostOnce, pawl.Backoff{Timeout: time.Minute})
}

type Wall struct{}

func (*Wall) Post(ctx context.Context, n int) (string, error) { return postOnce(ctx, n) }

func TestNoTextPromisesToRepeatAnUnconfirmedAction(t *testing.T) {
	const announce pawl.Workflow[int, string] = "announce"
	t.Setenv("PAWL_APP", "orders")
	url := freshEngine(t)
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	pawl.RegisterWorkflow(app, announce, postOnce)
	pawl.Register[Wall](app)
	succeeds(t, app.Start(t.Context()))
	s := &subscriptions{T: t, app: app, url: url, console: httptest.NewServer(app.Console(login.Anyone))}
	t.Cleanup(func() { s.console.Close(); app.Close() })
	announce.Start(app.Context(t.Context()), "ann", 1)
	s.says("", "tell Wall/bob Post 1")
	s.reaches(`parked +1 +announce`, "problems")
	s.reaches(`parked +1 +Wall.Post`, "problems")

	for _, c := range []struct{ command, want string }{
		{"runs settle announce/ann", `Look for its effect at the provider`},
		{"runs settle announce/ann", `settle it\. A resume does not repeat an action that must happen at most once\.\n`},
		{"runs resume announce/ann --dry-run", `post may have happened, and is not tried again`},
		{"runs redo announce/ann --dry-run", `post may have happened, and is not tried again`},
		{"runs redo announce/ann --from post --dry-run", `post may have happened, and is not tried again`},
		{"problems", `does not retry it\.\n  pawl invocations settle \w{13}`},
	} {
		if err := s.check(c.want, c.command); err != nil {
			t.Error(err)
		}
	}
}
