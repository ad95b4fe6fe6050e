package doubts

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// bank charges the card "visa", answers 503, and refuses each retry with that key. Any other request pays.
type bank struct {
	mu      sync.Mutex
	charged map[string]string // the cards by their keys
	seen    map[string]bool
	isUp    bool
}

var errNoFunds = errors.New("insufficient funds")

func init() { pawl.RegisterError("bank.no_funds", errNoFunds) }

func (b *bank) charge(ctx context.Context, card string) (string, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	key := pawl.StepID(ctx)
	isRetry := b.seen[key]
	if b.seen[key] = true; !isRetry {
		b.charged[key] = card
	}
	switch {
	case card != "visa" || b.isUp:
		return card, nil
	case isRetry:
		return "", errNoFunds
	}
	return "", errors.New("status 503")
}

func (b *bank) refund(_ context.Context, _, key string, _ *string) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.charged, key)
	return nil
}

func (b *bank) recover() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.isUp = true
}

func (b *bank) want(w *pawltest.World, cards ...string) {
	w.Helper()
	w.Advance(3 * time.Hour)
	b.mu.Lock()
	defer b.mu.Unlock()
	var paid []string
	for _, card := range b.charged {
		paid = append(paid, card)
	}
	if slices.Sort(paid); !slices.Equal(paid, cards) {
		w.Errorf("the cards %q are charged, want %q", paid, cards)
	}
}

const (
	refund pawl.UndoFunc[string, string] = "card-refund"
	order  pawl.Workflow[string, string] = "card-order"
)

// till has no durable field, and safeTill has one.
type (
	till     struct{ bank *bank }
	safeTill struct {
		bank *bank
		Paid pawl.Value[string]
	}
)

func (t *till) Pay(ctx context.Context, script string) (string, error) {
	return t.bank.pay(ctx, script)
}

func (t *safeTill) Pay(ctx context.Context, script string) (string, error) {
	card, err := t.bank.pay(ctx, script)
	if err == nil {
		t.Paid.Set(ctx, card)
	}
	return card, err
}

// pay tries a card, and continues after any error as the words of a script say.
func (b *bank) pay(ctx context.Context, script string) (card string, err error) {
	has := func(word string) bool { return slices.Contains(strings.Fields(script), word) }
	var opts []pawl.ActOption
	for word, opt := range map[string]pawl.ActOption{"undo": refund.Undo(), "keep": pawl.KeepStep, "repeat": pawl.RepeatStep, "once": pawl.AtMostOnce} {
		if has(word) {
			opts = append(opts, opt)
		}
	}
	if has("spent") || has("once") {
		opts = append(opts, pawl.Backoff{Attempts: 1, Timeout: time.Minute}.On(func(error) bool { return true }))
	}
	first := "alone"
	if has("undo") {
		first += " undo"
	}
	switch {
	case has("second"):
		return pawl.ActOn(ctx, "second", b.charge, "amex")
	case has("call"):
		card, err = pawl.Call(ctx, pawl.Actor[*till]("first"), (*till).Pay, first)
	case has("child"):
		card, err = order.Delegate(ctx, "first", first).Wait(ctx)
	case has("beside"):
		nap := pawl.Timer(ctx, "nap", pawl.After(time.Hour))
		card, err = pawl.ActOn(ctx, "first", b.charge, "visa", opts...)
		_, _ = nap.Wait(ctx)
	default:
		card, err = pawl.ActOn(ctx, "first", b.charge, "visa", opts...)
	}
	if err == nil || has("alone") {
		return card, err
	}
	if has("tested") && !pawl.OutcomeUnknown(fmt.Errorf("pay: %w", err)) {
		return "", err
	}
	if has("sleep") {
		_ = pawl.Sleep(ctx, "nap", time.Hour)
	}
	switch {
	case has("ignored"):
		return "unpaid", nil
	case has("read"):
		return pawl.Act(ctx, "read", func(context.Context) (string, error) { return "unpaid", nil }, pawl.ReadStep)
	case has("tell"):
		return "told", pawl.Tell(ctx, pawl.Actor[*till]("second"), (*till).Pay, "second")
	case has("tail") && has("run"):
		return pawl.TailSelf(ctx, order.Run, "second")
	case has("tail"):
		return pawl.TailCall(ctx, pawl.Actor[*till]("second"), (*till).Pay, "second")
	}
	return pawl.ActOn(ctx, "second", b.charge, "amex")
}

// startPayment begins a script in a run, or in a method of either type. It sets no policy.
func startPayment(w *pawltest.World, script string) (*bank, *pawl.Future[string]) {
	b := &bank{charged: map[string]string{}, seen: map[string]bool{}}
	w.Host(func(app *pawl.App) {
		pawl.RegisterWorkflow(app, order, b.pay)
		pawl.RegisterFunc(app, func(string) *till { return &till{b} })
		pawl.RegisterFunc(app, func(string) *safeTill { return &safeTill{bank: b} })
		pawl.RegisterUndo(app, refund, b.refund)
	})
	defer w.Advance(3 * time.Hour)
	switch where, _, _ := strings.Cut(script, " "); where {
	case "method":
		return b, pawl.Go(w.Context(), pawl.Actor[*till]("t"), (*till).Pay, script)
	case "held":
		return b, pawl.Go(w.Context(), pawl.Actor[*safeTill]("t"), (*safeTill).Pay, script)
	}
	return b, order.Start(w.Context(), "a", script)
}

func eachPayment(t *testing.T, scripts []string, scenario func(*pawltest.World, *bank, *pawl.Future[string])) {
	for _, script := range scripts {
		t.Run(script, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				b, payment := startPayment(w, script)
				scenario(w, b, payment)
			})
		})
	}
}

func everywhere(scripts ...string) (all []string) {
	for _, where := range []string{"run ", "method ", "held "} {
		for _, script := range scripts {
			all = append(all, where+script)
		}
	}
	return all
}

func wantNoError(w *pawltest.World, err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

// wantProblems checks that the parked work and the reports have some texts, one each.
func wantProblems(w *pawltest.World, texts ...string) {
	w.Helper()
	var all []string
	for in, err := range w.Admin().Invocations(w.Context(), pawl.Query{Status: pawl.StatusParked}) {
		wantNoError(w, err)
		all = append(all, in.Why)
	}
	if !slices.EqualFunc(all, texts, strings.Contains) {
		w.Errorf("the problems are %q, want %q", all, texts)
	}
}

func wantEnd(w *pawltest.World, payment *pawl.Future[string], want pawl.Status) {
	w.Helper()
	w.Advance(time.Hour)
	if in, err := payment.Status(w.Context()); err != nil || in.Status != want {
		w.Errorf("the payment is %s: %q, %v; want %s", in.Status, in.Why, err, want)
	}
}

func startRun(w *pawltest.World, code func(context.Context, string) (string, error)) *pawl.Future[string] {
	w.Host(func(app *pawl.App) { pawl.RegisterWorkflow(app, order, code) })
	return order.Start(w.Context(), "a", "")
}
