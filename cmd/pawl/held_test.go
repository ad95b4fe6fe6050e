package main

import (
	"context"
	"errors"
	"log/slog"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	v1 "github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// spending is the world outside of the spenders.
type spending struct {
	outage
	wired, released, price atomic.Int64
	isMended               atomic.Bool
	waiting                chan struct{} // a method waits after its wire
	goOn                   chan struct{}
}

// spender has methods that fail after the money has left.
type spender struct {
	cents pawl.Value[int]
	world *spending
}

func (s *spender) wire(ctx context.Context, cents int) error {
	s.cents.Set(ctx, s.cents.Get(ctx)-cents)
	_, err := pawl.ActOn(ctx, "wire", func(_ context.Context, cents int) (int64, error) { return s.world.wired.Add(int64(cents)), nil }, cents)
	return err
}

func (s *spender) PayOut(ctx context.Context, cents int) (pawl.None, error) {
	_, err := pawl.Act(ctx, "reserve", func(context.Context) (bool, error) { return true, nil }, pawl.Undo(pawl.Self(ctx, s), (*spender).Release, pawl.None{}))
	if err = errors.Join(err, s.wire(ctx, cents)); err != nil || s.world.isMended.Load() {
		return pawl.None{}, err
	}
	return pawl.None{}, errors.New("the receipt has bounced")
}

func (s *spender) Release(context.Context, pawl.None) (int64, error) {
	return s.world.released.Add(1), nil
}

// Buy has another input for its wire in each attempt.
func (s *spender) Buy(ctx context.Context, _ pawl.None) (pawl.None, error) {
	price := int(s.world.price.Add(10))
	if err := s.wire(ctx, price); err != nil || price > 10 {
		return pawl.None{}, err
	}
	return pawl.None{}, pawl.Retry(errors.New("no stock"))
}

func (s *spender) PayAndWait(ctx context.Context, cents int) (pawl.None, error) {
	if err := s.wire(ctx, cents); err != nil {
		return pawl.None{}, err
	}
	s.world.waiting <- struct{}{}
	<-s.world.goOn
	return pawl.None{}, nil
}

func (s *spender) Forward(ctx context.Context, to string) (pawl.None, error) {
	return pawl.Call(ctx, pawl.Actor[*spender](to), (*spender).PayOut, 30)
}

func (s *spender) Balance(ctx context.Context, _ pawl.None) (int, error) {
	return s.cents.Get(ctx), nil
}

func openSpending(t *testing.T) *spending {
	t.Setenv("PAWL_APP", "orders")
	url := freshEngine(t)
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	s := &spending{outage: outage{&subscriptions{T: t, app: app, url: url}}, waiting: make(chan struct{}, 1), goOn: make(chan struct{})}
	pawl.DefaultPolicy(app, pawl.Backoff{Timeout: time.Minute})
	pawl.RegisterFunc(app, func(string) *spender { return &spender{world: s} })
	pawl.Register[purse](app)
	succeeds(t, app.Start(t.Context()))
	t.Cleanup(func() { close(s.goOn); app.Close() })
	return s
}

// hold makes a call that stops after its effect, and returns the id of the held method.
func (s *spending) hold(actor, method, input string) string {
	s.Helper()
	if out, exit := command(s.T, "--engine", s.url, "call", "spender/"+actor, method, input); exit != v1.ExitOutcomeUnknown {
		s.Fatalf("exit %d: %s", exit, out)
	}
	return strings.Fields(s.output("invocations", "ls", "--status", "parked", "-o", "id"))[0]
}

func (s *spending) prints(out string, patterns ...string) {
	s.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(out) {
			s.Errorf("the output lacks %s:\n%s", pattern, out)
		}
	}
}

func TestAClientThatBeginsToWaitLateHearsOfAHeldCallee(t *testing.T) {
	s := openSpending(t)
	caller := strings.TrimSpace(s.output("call", "spender/shop", "Forward", `"ann"`, "--id-only"))
	s.reaches(`spender/ann is held`, "problems")
	if out, exit := command(t, "--engine", s.url, "invocations", "wait", caller); exit != v1.ExitOutcomeUnknown || !strings.Contains(out, "spender/ann.PayOut has stopped") {
		t.Errorf("exit %d: %s", exit, out)
	}
}

func TestAHeldActorIsTheFirstProblem(t *testing.T) {
	s := openSpending(t)
	s.output("tell", "nobody/x", "Run")
	id := s.hold("shop", "Forward", `"ann"`)
	s.output("tell", "spender/ann", "Balance")
	s.output("tell", "spender/shop", "Balance")
	s.reaches(`spender/ann is held by spender.PayOut, and 3 request\(s\) wait for it`, "problems")
	out := s.output("problems")
	s.prints(out, `^CAUSE.*\n\S+ +held +1 +spender.PayOut .*bounced`)
	shown := s.output("invocations", "show", id)
	s.prints(shown, `effects +the action "wire" took effect \(key `, `unrecorded +the field "cents"`, `--accept writes`)
	if text := out + shown + s.output("invocations", "resume", id, "--dry-run"); regexp.MustCompile(`(?i)overtaken|later requests to|without the request|caller gone`).MatchString(text) {
		t.Errorf("the advice is that for passed requests:\n%s", text)
	}
	for line, want := range map[string]v1.Exit{"cancel": v1.ExitRefused, "wait": v1.ExitOutcomeUnknown} {
		if out, exit := command(t, "--engine", s.url, "invocations", line, id); exit != want || !strings.Contains(out, "holds its actor") {
			t.Errorf("%s: exit %d: %s", line, exit, out)
		}
	}

	s.isMended.Store(true)
	s.output("invocations", "resume", id)
	s.says(`-30`, "call spender/ann Balance")
	if s.wired.Load() != 30 || s.released.Load() != 0 {
		t.Errorf("%d are wired, and %d undos have run", s.wired.Load(), s.released.Load())
	}
}

func TestAnOperatorKeepsOrGivesUpTheWritesOfHeldMethods(t *testing.T) {
	s := openSpending(t)
	ann := s.hold("ann", "PayOut", "30")
	s.hold("bo", "PayOut", "40")
	s.hold("cy", "PayOut", "50")
	s.reaches(`are held by spender.PayOut`, "problems")
	out, effect := s.output("problems"), `Effects that stay: the action "wire" took effect`
	s.prints(s.output("invocations", "resume", ann, "--dry-run"), effect, `Recorded if it succeeds: the field "cents"`)
	s.prints(s.paste(out, `resume .*writes`, ""), `spender/bo PayOut .* holds its actor`, effect, `Kept, even if it fails: the field "cents"`, `If it fails, its undos run`, `3 spender.Release`)
	s.prints(s.paste(out, `skip`, ""), effect, `Given up: the field "cents"`, `Its undos run`)

	s.prints(s.output("invocations", "skip", ann), `Given up: the field "cents"`, `skipped`)
	s.prints(s.output("invocations", "resume", "--type", "spender", "--accept", "writes", "--yes"), `Kept, even if it fails`)
	for actor, balance := range map[string]string{"ann": "0", "bo": "-40", "cy": "-50"} {
		s.says(`^`+balance+`\n`, "call spender/"+actor+" Balance")
	}
	s.reaches(`^(\S+\n){3}$`, "invocations ls --method Release --status done -o id")
	if s.wired.Load() != 120 {
		t.Errorf("%d are wired", s.wired.Load())
	}
}

func TestAnOperatorDecidesOnAnotherInput(t *testing.T) {
	for accept, want := range map[string]struct {
		plan  string
		wired int64
	}{"recorded": {"gets its recorded result", 10}, "new": {"done again with a new key", 40}} {
		t.Run(accept, func(t *testing.T) {
			s := openSpending(t)
			id := s.hold("ann", "Buy", "null")
			s.reaches(`held +1`, "problems")
			s.prints(s.paste(s.output("problems"), `resume .*`+accept, ""), want.plan, `Effects that stay: the action "wire"`)
			s.output("invocations", "resume", id, "--accept", accept)
			s.output("invocations", "wait", id)
			if s.wired.Load() != want.wired {
				t.Errorf("%d are wired, want %d", s.wired.Load(), want.wired)
			}
		})
	}
}

func TestOnlyForceEndsAMethodAfterItsEffect(t *testing.T) {
	s := openSpending(t)
	begin := func() string {
		id := strings.TrimSpace(s.output("call", "spender/ann", "PayAndWait", "4711", "--id-only"))
		<-s.waiting
		return id
	}
	id := begin()
	s.prints(s.output("invocations", "cancel", id), "runs to its end after an effect")
	s.goOn <- struct{}{}
	s.output("invocations", "wait", id)
	s.says(`-4711`, "call spender/ann Balance")

	s.output("invocations", "cancel", begin(), "--force")
	s.reaches(`report +1 +spender.PayAndWait .* partly_done: `, "problems")
	out := s.output("problems")
	if !strings.Contains(out, `the action "wire" `) || strings.Contains(out, "an effect or an event") {
		t.Errorf("the advice is:\n%s", out)
	}
	id = strings.TrimSpace(s.paste(out, "ls", "-o id"))
	s.reaches(`input +4711\n`, "invocations show "+id)
	s.output("invocations", "skip", id)
	s.reaches("nothing is failing", "problems")
}

// purse is an actor whose stored value an operator gives a further field.
type purse struct {
	money pawl.Value[struct{ Cents int }]
}

func (p *purse) Add(ctx context.Context, n int) (int, error) {
	p.money.Edit(ctx, func(m *struct{ Cents int }) { m.Cents += n })
	return p.money.Get(ctx).Cents, nil
}

func TestThePlanOfALossNamesItsValues(t *testing.T) {
	s := openSpending(t)
	s.output("state", "set", "purse/ann", "money", `{"Cents":5,"Currency":"JPY"}`)
	if out, exit := command(t, "--engine", s.url, "call", "purse/ann", "Add", "1"); exit != v1.ExitOutcomeUnknown {
		t.Fatalf("exit %d: %s", exit, out)
	}
	problems := s.output("problems")
	s.prints(problems, `purse/ann is held`, `has the field "Currency"`)
	s.prints(s.paste(problems, "resume .*--accept loss", ""), `Lost for good.*: money\.Currency`)
	s.output("invocations", "resume", "--status", "parked", "--accept", "loss", "--yes")
	s.reaches(`"Cents": ?6\s*}`, "state get purse/ann money")
}
