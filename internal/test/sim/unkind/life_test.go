package unkind

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/pawltest"
)

// life is one order with its customer and its operator.
type life struct {
	*pawltest.World
	partners *partners
	random   *rand.Rand
	host     *pawltest.Component
	run      *pawl.Future[string]
	releases int
	tally    map[string]int
}

func (l *life) did(act string, details ...any) {
	l.tally[act]++
	l.partners.with(func() { l.partners.note("%s %v", act, details) })
}

func (l *life) deploy(release shop) {
	l.releases++
	release.partners = l.partners
	config := pawl.Config{App: "pawltest", Version: fmt.Sprint(l.releases), Logger: slog.New(slog.DiscardHandler)}
	l.host = l.Component(func(ctx context.Context, url string) (*pawl.App, error) {
		app, err := pawl.Open(ctx, url, config)
		if err != nil {
			return nil, err
		}
		release.register(app)
		return app, app.Start(ctx)
	})
}

func (l *life) moment() time.Duration {
	return time.Duration(1 + l.random.Int64N(int64(5*time.Second)))
}

func (l *life) pass(program block) {
	l.deploy(shop{hasBug: true})
	within := []time.Duration{2 * l.moment(), 1000 * time.Hour}[min(l.random.IntN(6), 1)]
	l.run = order.Start(l.Context(), "ann", task{program, true}, pawl.Within(within))
	for round := range 4 {
		for range 3 - round {
			l.Advance(l.moment())
			l.disturb()
		}
		l.Advance(10 * lateBy)
		l.host.Drain()
		if l.deploy(shop{}); l.partners.kills {
			l.operate()
		}
	}
	l.giveUp()
}

func (l *life) disturb() {
	switch n := l.random.IntN(9); {
	case n == 0:
		l.cancel()
	case n > 5 || !l.partners.kills:
	case n == 1:
		l.did("crash")
		l.partners.endProcess()
		l.Crash()
	case n == 2:
		l.did("drain")
		l.host.Drain()
		l.host.Restart()
	case n == 3:
		l.did("roll-back")
		l.partners.endProcess()
		l.host.Kill()
		l.deploy(shop{isOld: true})
	default:
		l.did("kill")
		l.partners.endProcess()
		if l.host.Kill(); l.random.IntN(3) == 0 {
			l.cancel()
		}
		l.host.Restart()
	}
}

func (l *life) cancel() {
	if found, _ := order.Cancel(l.Context(), "ann", "withdrawn"); found {
		l.did("cancel")
	}
}

func (l *life) operator() engine.Operator { return probe.Worker(l.host.App()).Session().Operator() }

func (l *life) info(text string) engine.Info {
	id, _ := engine.ParseID(text)
	in, _ := l.operator().Invocation(context.Background(), id)
	return in
}

// stopped returns the parked invocations without the reports.
func (l *life) stopped() (list []engine.Info) {
	for _, x := range l.Pending() {
		if in := l.info(x.ID); x.Status == pawl.StatusParked && !in.Request.IsReport() {
			list = append(list, in)
		}
	}
	return list
}

// operate acts without reading a plan, and ignores refusals. Only a settlement follows the partners' books.
func (l *life) operate() {
	if l.Advance(0); l.random.IntN(2) == 0 {
		l.redo()
		return
	}
	for _, in := range l.stopped() {
		if len(in.Doubts) > 0 && l.random.IntN(3) > 0 {
			l.settle(&in)
		} else if l.operator().Resume(context.Background(), in.Request.ID) == nil {
			l.did("resume", in.Request.Actor)
		}
	}
}

func (l *life) settle(in *engine.Info) {
	l.Advance(lateBy)
	doubt := in.Doubts[len(in.Doubts)-1]
	s := engine.Settlement{Step: doubt.Step, Seen: doubt.Seen}
	mistyped := engine.Settlement{Step: doubt.Step, Seen: doubt.Seen, Outcome: &engine.Outcome{Value: []byte("null")}}
	if hasResult := in.Request.Undo == nil; hasResult && l.random.IntN(2) == 0 && l.operator().Settle(context.Background(), in.Request.ID, mistyped) == nil {
		l.did("mistyped settlement", doubt.Step)
		if l.Advance(lateBy); l.random.IntN(2) == 0 { // any other act may come before the correction
			return
		}
	}
	if l.partners.hasLanded(doubt.Key) {
		s.Outcome = &engine.Outcome{Value: fmt.Appendf(nil, "%q", doubt.Key)}
	}
	if l.operator().Settle(context.Background(), in.Request.ID, s) == nil {
		l.did("settlement", doubt.Step, s.Outcome != nil)
	}
}

func (l *life) redo() {
	id, choices := l.info(l.run.ID()).Request.ID, engine.RedoChoices{Keep: []string{"*"}}
	if l.random.IntN(2) == 0 {
		choices = engine.RedoChoices{Repeat: []string{"*"}}
	}
	ctx := engine.WithRedoOptions(context.Background(), engine.RedoOptions{RedoChoices: choices})
	n := 1 + l.random.IntN(3)
	for _, from := range []string{fmt.Sprint(charge, n), fmt.Sprint(post, n), fmt.Sprint(check, n), fmt.Sprint(child, n), ""} {
		if plan, err := l.operator().PlanRedo(ctx, id, from); err == nil && l.operator().Redo(ctx, id, from, plan.Digest) == nil {
			l.did("redo", from, choices, plan.Steps)
			return
		}
	}
}

// giveUp skips the invocations that are still parked. A skip sends their undos.
func (l *life) giveUp() {
	for range 20 {
		l.Advance(10 * lateBy)
		stopped := l.stopped()
		if stopped == nil {
			return
		}
		in := stopped[0]
		l.did("skip", in.Request.Actor, in.Why, l.Admin().Skip(l.Context(), in.Request.ID.String()))
	}
}
