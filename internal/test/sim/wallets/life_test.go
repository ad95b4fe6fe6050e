package wallets

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

type opener = func(ctx context.Context, engine string) (*pawl.App, error)

// worker is a process of the application. It stays down after Kill and Drain, until Restart.
type worker interface {
	Kill()
	Drain()
	Restart()
}

// life is one program with its clients and its operator, on an engine.
type life struct {
	testing.TB
	*outside
	program
	conditions
	ctx    context.Context // of a client that never fails
	admin  *pawl.Admin
	launch func(opener) worker
	crash  func() // ends the engine too; nil if the test cannot
	random *rand.Rand

	stops    map[string]int // counts the times at which the operator has found a payment held
	outcomes sync.Map       // has the error, or nil, of each payment whose client has received one
}

func (l *life) must(err error) {
	if l.Helper(); err != nil {
		l.Fatal(err)
	}
}

func (l *life) deploy(version string, register func(*pawl.App)) worker {
	return l.launch(func(ctx context.Context, engine string) (*pawl.App, error) {
		app, err := pawl.Open(ctx, engine, pawl.Config{App: "pawltest", Version: version, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			return nil, err
		}
		register(app)
		return app, app.Start(ctx)
	})
}

func (l *life) live() {
	l.stops = map[string]int{}
	old := l.deploy("old", func(app *pawl.App) { pawl.Register[oldWallet](app) })
	for _, id := range l.Wallets {
		_, err := pawl.Call(l.ctx, pawl.Actor[*oldWallet](id), (*oldWallet).Open, pawl.None{})
		l.must(err)
	}
	old.Drain()
	host := l.release(0)
	l.with(func() { l.downTill = time.Now().Add(time.Duration(l.Outage) * l.tick) })

	var clients sync.WaitGroup
	ctx, stop := context.WithCancel(l.ctx)
	for _, x := range l.Payments {
		clients.Go(func() { l.pay(ctx, x) })
	}
	for round := range 6 {
		switch l.wait(5 + l.random.IntN(25)); {
		case l.kills && l.random.IntN(6) == 0:
			l.note("release")
			next := l.release(round + 1)
			l.wait(l.random.IntN(10))
			host.Drain()
			host = next
		case l.kills:
			l.disturb(host)
		}
	}
	l.operate()
	stop()
	clients.Wait()
	for _, id := range l.Wallets { // converts a wallet that has had no payment
		l.entriesOf(id)
	}
	l.operate()
}

func (l *life) release(n int) worker {
	return l.deploy(fmt.Sprint(l.Group, "-", n), func(app *pawl.App) { (&process{outside: l.outside}).register(app) })
}

func (l *life) wait(ticks int) { l.must(l.pass(l.ctx, ticks)) }

func (l *life) disturb(host worker) {
	switch n := l.random.IntN(4); {
	case n == 0:
		l.note("drain")
		host.Drain()
	case n == 1 && l.crash != nil:
		l.note("crash")
		l.crash()
		return
	default:
		l.note("kill")
		host.Kill()
		for _, x := range l.open() { // no code of these ends runs
			if x.Type == "wallet" && x.Method == "Pay" && l.random.IntN(3) == 0 {
				l.note("cancel of %s without a host: %v", l.paymentOf(&x), l.admin.Cancel(l.ctx, x.ID, "no host"))
			}
		}
	}
	l.wait(l.random.IntN(stallTicks))
	host.Restart()
}

// pay is the client of a payment.
func (l *life) pay(ctx context.Context, x payment) {
	if l.pass(ctx, x.Delay) != nil {
		return
	}
	payer, within := pawl.Actor[*wallet](x.Payer), pawl.Within(time.Hour)
	if x.Interruption == deadline {
		within = pawl.Within(time.Duration(1+x.Delay%stallTicks) * l.tick)
	}
	var future *pawl.Future[pawl.None]
	switch x.Sending {
	case byTell:
		if err := pawl.Tell(ctx, payer, (*wallet).Pay, x, within); err != nil {
			l.wrong(errOpen, err)
		}
		return
	case byRun:
		future = order.Start(ctx, x.Name, x, within)
	default:
		future = pawl.Go(ctx, payer, (*wallet).Pay, x, within)
	}
	var canceler sync.WaitGroup
	defer canceler.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	canceler.Go(func() { l.interrupt(ctx, x, future) })
	if _, err := future.Wait(ctx); ctx.Err() == nil && (err == nil || !strings.Contains(err.Error(), "parked") && !isHeld(err.Error())) {
		l.note("the client of %s gets %v", x.Name, err)
		l.outcomes.Store(x.Name, err)
	}
}

func (l *life) interrupt(ctx context.Context, x payment, future *pawl.Future[pawl.None]) {
	select {
	case <-ctx.Done():
	case <-l.stalled(x.Name):
		switch x.Interruption {
		case cancel:
			l.note("cancel of %s: %v", x.Name, future.Cancel(ctx, "withdrawn"))
		case operatorCancel:
			l.note("operator's cancel of %s: %v", x.Name, l.admin.Cancel(ctx, future.ID(), "withdrawn"))
		}
	}
}

func isHeld(why string) bool { return strings.Contains(why, "holds its actor") }

func isReport(x *pawl.Invocation) bool {
	return x.Status == pawl.StatusParked && x.Attempts == 0 && strings.Contains(x.Why, "dismiss this entry")
}

// paymentOf finds the payment of an invocation by its input, and that of a report by an id in its text.
func (l *life) paymentOf(x *pawl.Invocation) (name string) {
	var input payment
	if json.Unmarshal(x.Input, &input) == nil && input.Name != "" {
		return input.Name
	}
	l.with(func() {
		for id, of := range l.ids {
			if strings.Contains(x.Why, id) {
				name = of
			}
		}
	})
	return name
}

// unended lists the invocations of the program that have not ended, with the reports.
func (l *life) unended() (list []pawl.Invocation) {
	for x, err := range l.admin.Invocations(l.ctx, pawl.Query{}) {
		if l.must(err); !x.Status.Over() && (strings.HasPrefix(x.Actor, l.Group+":") || x.Type == string(refund)) {
			list = append(list, x)
		}
	}
	return list
}

func (l *life) open() (list []pawl.Invocation) {
	for _, x := range l.unended() {
		if !isReport(&x) {
			list = append(list, x)
		}
	}
	return list
}

// operate resumes or skips the parked work, until only reports are left. The engines have no common signal for that.
func (l *life) operate() {
	const patience = 300
	for round, quiet := 0, 0; quiet < 2; round++ { // a list may miss an invocation that moves meanwhile
		l.wait(10)
		open := l.open()
		if quiet++; open != nil {
			quiet = 0
		}
		if round == patience {
			l.Fatalf("%v: %+v", errOpen, open)
		}
		if parked := slices.DeleteFunc(open, func(x pawl.Invocation) bool { return x.Status != pawl.StatusParked }); len(parked) > 0 {
			l.repair(&parked[l.random.IntN(len(parked))])
		}
	}
}

func (l *life) repair(x *pawl.Invocation) {
	if x.Type == "wallet" && strings.Contains(x.Why, errDown.Error()) {
		l.wrong(errParkedByOutage, l.paymentOf(x))
	}
	l.outcomes.Delete(l.paymentOf(x)) // a resumed callee may succeed although its caller has failed
	if isHeld(x.Why) {
		l.stops[l.paymentOf(x)]++
	}
	switch {
	case isHeld(x.Why) && l.isStuckInCycle(x):
		l.note("end of %s with its writes (%s): %v", l.paymentOf(x), x.Why, l.admin.ResumeAccepting(l.ctx, x.ID, "writes"))
	case isHeld(x.Why), x.Method != "Pay" && x.Type == "wallet", l.isBehindTailCall(x), l.random.IntN(2) == 0:
		l.note("resume of %s.%s for %s (%s): %v", x.Type, x.Method, l.paymentOf(x), x.Why, l.admin.Resume(l.ctx, x.ID))
	default:
		l.note("skip of %s.%s for %s (%s): %v", x.Type, x.Method, l.paymentOf(x), x.Why, l.admin.Skip(l.ctx, x.ID))
	}
}

// isStuckInCycle reports whether a payment has debited and paid, and cannot pass on, so that its writes are right as they are.
func (l *life) isStuckInCycle(x *pawl.Invocation) bool {
	var input payment
	l.must(json.Unmarshal(x.Input, &input))
	return strings.Contains(x.Why, "would wait for itself") && strings.Contains(x.Why, "/"+input.Payee+".Pay") && l.stops[input.Name] > 2
}

// isBehindTailCall reports whether a skip would leave the money of a payment in neither wallet.
func (l *life) isBehindTailCall(x *pawl.Invocation) bool { return x.Type == "wallet" && x.Step > 1 }

func (l *life) entriesOf(id string) []string {
	entries, err := pawl.Call(l.ctx, pawl.Actor[*wallet](id), (*wallet).Entries, pawl.None{})
	l.must(err)
	return entries
}
