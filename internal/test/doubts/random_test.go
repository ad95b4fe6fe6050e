package doubts

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/pawltest"
)

var (
	programs = flag.Uint64("programs", 100, "the number of random programs")
	from     = flag.Uint64("from", 1, "the first seed")
)

// debt is a part of a random program: one card, and after any error a second.
type debt struct {
	Number                     int
	Way                        string // of the first charge: "action", "call" or "child"
	Bank                       string // what the first request with a key meets: "pays", "declines", "pays in silence" or "loses it"
	HasUndo, Sleeps, IsBounded bool
}

// ledger is a bank that takes a second for each request. It refuses a repeated key unless its first answer was a receipt.
type ledger struct {
	mu      sync.Mutex
	answers map[string]error // by key
	paid    map[string]debt  // by key
}

func (l *ledger) charge(ctx context.Context, d debt) (string, error) {
	l.mu.Lock()
	key := pawl.StepID(ctx)
	answer, isRetry := l.answers[key]
	switch {
	case isRetry && answer != nil, !isRetry && d.Bank == "declines":
		answer = errNoFunds
	case !isRetry && d.Bank != "pays":
		answer = errors.New("status 503")
	}
	if l.answers[key] = answer; !isRetry && (d.Bank == "pays" || d.Bank == "pays in silence") {
		l.paid[key] = d
	}
	l.mu.Unlock()
	select {
	case <-time.After(time.Second):
		return "receipt", answer
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

func (l *ledger) refund(_ context.Context, _ debt, key string, _ *string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.paid, key)
	return nil
}

const (
	payAll     pawl.Workflow[[]debt, string] = "pay-all"
	payFirst   pawl.Workflow[debt, string]   = "pay-first"
	refundDebt pawl.UndoFunc[debt, string]   = "refund-debt"
)

type clerk struct{ ledger *ledger }

func (c *clerk) PayFirst(ctx context.Context, d debt) (string, error) {
	var opts []pawl.ActOption
	if d.HasUndo {
		opts = append(opts, refundDebt.Undo())
	}
	if d.IsBounded {
		opts = append(opts, pawl.Backoff{Attempts: 1}.On(func(err error) bool { return !errors.Is(err, errNoFunds) }))
	}
	return pawl.ActOn(ctx, fmt.Sprint("first ", d.Number), c.ledger.charge, d, opts...)
}

func (c *clerk) PayAll(ctx context.Context, debts []debt) (_ string, err error) {
	for _, d := range debts {
		switch name := fmt.Sprint(d.Number); d.Way {
		case "call":
			_, err = pawl.Call(ctx, pawl.Actor[*clerk](name), (*clerk).PayFirst, d)
		case "child":
			_, err = payFirst.Delegate(ctx, name, d).Wait(ctx)
		default:
			_, err = c.PayFirst(ctx, d)
		}
		if err == nil {
			continue
		}
		if d.Sleeps {
			_ = pawl.Sleep(ctx, "nap", 2*time.Second)
		}
		if _, err := pawl.ActOn(ctx, fmt.Sprint("second ", d.Number), c.ledger.charge, debt{Number: d.Number, Bank: "pays"}); err != nil {
			return "", err
		}
	}
	return "paid", nil
}

// treasurer has a durable field, so a stop holds its actor.
type treasurer struct {
	clerk *clerk
	Last  pawl.Value[string]
}

func (t *treasurer) PayAll(ctx context.Context, debts []debt) (string, error) {
	result, err := t.clerk.PayAll(ctx, debts)
	t.Last.Set(ctx, result)
	return result, err
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

var (
	errNotPaidOnce  = errors.New("a debt is not paid once")
	errNeedlessStop = errors.New("a program whose charges have undos has stopped")
	errUnfinished   = errors.New("the program has not ended")
)

// simulate runs a random program through crashes, with an operator who asks the bank. Only the ledger judges.
func simulate(t *testing.T, seed uint64) (verdict error) {
	pawltest.Run(t, func(w *pawltest.World) {
		r, l := rand.New(rand.NewPCG(seed, 0)), &ledger{answers: map[string]error{}, paid: map[string]debt{}}
		where, isCareful := pick(r, "run", "run", "clerk", "treasurer"), r.IntN(3) == 0
		debts := make([]debt, 1+r.IntN(4))
		for i := range debts {
			debts[i] = debt{Number: i, Way: pick(r, "action", "action", "call"), Bank: pick(r, "pays", "declines", "pays in silence", "pays in silence", "loses it")}
			d := &debts[i]
			if d.HasUndo, d.IsBounded = isCareful || r.IntN(2) == 0, r.IntN(3) == 0; where == "run" {
				d.Way, d.Sleeps = pick(r, d.Way, d.Way, "child"), r.IntN(3) == 0
			}
		}
		payment := l.start(w, where, debts)
		operator, stops := probe.Worker(w.Host(func(*pawl.App) {}).App()).Session().Operator(), 0
		id, _ := engine.ParseID(payment.ID())
		var in engine.Info
		for round := 0; round < 60 && in.Status != engine.StatusDone; round++ {
			if round >= 10 { // an undo waits out the default timeout of an attempt that a crash has cut off
				w.Advance(time.Minute)
			}
			if w.Advance(time.Duration(300+r.IntN(2000)) * time.Millisecond); round < 10 && r.IntN(5) == 0 {
				w.Crash()
				operator = probe.Worker(w.Host(func(*pawl.App) {}).App()).Session().Operator()
			}
			if in, _ = operator.Invocation(context.Background(), id); in.Status == engine.StatusParked {
				stops++
				l.repair(w, operator, &in)
			}
		}
		w.Advance(time.Hour)
		switch {
		case in.Status != engine.StatusDone:
			verdict = errUnfinished
		case isCareful && stops > 0:
			verdict = errNeedlessStop
		case !l.hasOneChargeFor(debts):
			verdict = errNotPaidOnce
		}
		if verdict != nil {
			verdict = fmt.Errorf("seed %d: %w: the %s with %+v is %s after %d stops, and has paid %+v\n%s", seed, verdict, where, debts, in.Status, stops, l.paid, w.Timeline())
		}
	})
	return verdict
}

func (l *ledger) start(w *pawltest.World, where string, debts []debt) *pawl.Future[string] {
	c := &clerk{l}
	w.Host(func(app *pawl.App) {
		pawl.RegisterWorkflow(app, payAll, c.PayAll)
		pawl.RegisterWorkflow(app, payFirst, c.PayFirst)
		pawl.RegisterFunc(app, func(string) *clerk { return &clerk{l} })
		pawl.RegisterFunc(app, func(string) *treasurer { return &treasurer{clerk: c} })
		pawl.RegisterUndo(app, refundDebt, l.refund)
	})
	switch where {
	case "clerk":
		return pawl.Go(w.Context(), pawl.Actor[*clerk]("all"), (*clerk).PayAll, debts, pawl.Key("all"))
	case "treasurer":
		return pawl.Go(w.Context(), pawl.Actor[*treasurer]("all"), (*treasurer).PayAll, debts, pawl.Key("all"))
	}
	return payAll.Start(w.Context(), "all", debts)
}

// repair follows the advice of a stop. It settles an action as the ledger says, and refunds the charge of a callee by hand.
func (l *ledger) repair(w *pawltest.World, operator engine.Operator, in *engine.Info) {
	l.mu.Lock()
	var settlement *engine.Settlement
	if in.Outcome.Failure.AwaitsSettlement() {
		d := in.Doubts[slices.IndexFunc(in.Doubts, func(d engine.Doubt) bool { id, _ := engine.ParseID(d.Key); return in.Outcome.Failure.IsFrom(id) })]
		settlement = &engine.Settlement{Step: d.Step, Seen: d.Seen, Outcome: &engine.Outcome{Failure: &engine.Failure{Code: "bank.no_funds", Message: "declined"}}}
		if _, isPaid := l.paid[d.Key]; isPaid {
			settlement.Outcome = &engine.Outcome{Value: []byte(`"receipt"`)}
		}
	}
	for key, d := range l.paid {
		if settlement == nil && l.answers[key] != nil && d.Way != "action" && !d.HasUndo {
			delete(l.paid, key)
		}
	}
	l.mu.Unlock()
	if settlement != nil {
		wantNoError(w, operator.Settle(context.Background(), in.Request.ID, *settlement))
	} else {
		wantNoError(w, w.Admin().ResumeAccepting(w.Context(), in.Request.ID.String(), pawl.AcceptRecorded))
	}
}

func (l *ledger) hasOneChargeFor(debts []debt) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	charges := make([]int, len(debts))
	for _, d := range l.paid {
		charges[d.Number]++
	}
	return !slices.ContainsFunc(charges, func(n int) bool { return n != 1 })
}

func TestRandomPrograms(t *testing.T) {
	failures := 0
	for seed := *from; seed < *from+*programs && failures < 3; seed++ {
		if err := simulate(t, seed); err != nil {
			failures++
			t.Error(err)
		}
	}
}
