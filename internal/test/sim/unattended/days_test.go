package unattended

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// days describes the life of a program.
type days struct {
	declarations
	trouble     time.Duration
	hasOperator bool
}

// end is what the world sees after those days.
type end struct {
	Result string
	Ledger []string
	States [clerks]string
}

// life is one run of a program.
type life struct {
	days
	*pawltest.World
	random   *rand.Rand
	provider *provider
	host     *pawltest.Component

	crashes     atomic.Int32 // that the provider has asked for
	settlements int
	end         end
	open        []string // the invocations that are left at the end
	timeline    string
}

const mostCrashes = 4 // an invocation that runs during many more deaths is parked as their suspect

var quiet = slog.New(slog.DiscardHandler)

func (d days) live(t *testing.T, seed uint64) *life {
	l := &life{days: d, random: rand.New(rand.NewPCG(seed, 3)), provider: newProvider(seed)}
	pawltest.Run(t, func(w *pawltest.World) {
		l.World = w
		l.provider.troubleEnds, l.provider.storesErrors, l.provider.crashSoon = time.Now().Add(d.trouble), d.hasOperator, l.crashSoon
		l.host = l.deploy(d.trouble > 0)
		order.Start(w.Context(), "ann", task{Block: randomProgram(seed)})
		l.passTrouble()
		l.observe()
		l.spendCrashes()
	}, pawltest.Seed(seed))
	return l
}

func (l *life) deploy(hasBugs bool) *pawltest.Component {
	return host(l.World, map[bool]string{true: "1", false: "2"}[hasBugs], (&shop{l.declarations, l.provider, hasBugs}).register)
}

func host(w *pawltest.World, version string, register func(*pawl.App)) *pawltest.Component {
	return w.Component(func(ctx context.Context, url string) (*pawl.App, error) {
		app, err := pawl.Open(ctx, url, pawl.Config{App: "pawltest", Version: version, Logger: quiet})
		if err != nil {
			return nil, err
		}
		register(app)
		return app, app.Start(ctx)
	})
}

func (l *life) crashSoon(at pawltest.Step) {
	if l.crashes.Load() < mostCrashes {
		l.crashes.Add(1)
		l.FailNext(at, nil)
	}
}

// spendCrashes leads further orders past the points at which a crash is still due, since pawltest demands that.
func (l *life) spendCrashes() {
	for i := range l.crashes.Load() {
		order.Start(l.Context(), fmt.Sprint(i), task{Block: block{{Verb: call, Blocks: []block{{{Verb: pay}}}}}})
		l.Advance(time.Minute)
	}
}

// passTrouble lets the time of the trouble pass, with crashes, a time without workers, and the corrected release.
func (l *life) passTrouble() {
	const events = 5
	release := l.random.IntN(events)
	for i := 0; i < events && l.trouble > 0; i++ {
		span := l.trouble / events >> (l.random.IntN(5) * l.random.IntN(5))
		switch event := l.random.IntN(4); {
		case i == release:
			l.Advance(span / 2)
			l.release(event, span/2)
		case event == 0:
			l.host.Kill()
			l.Advance(span)
			l.host.Restart()
		default:
			l.Advance(span)
			l.Crash()
		}
		l.operate()
	}
	l.Advance(time.Until(l.provider.troubleEnds))
}

func (l *life) release(way int, overlap time.Duration) {
	old := l.host
	if way == 0 {
		old.Kill()
	}
	l.host = l.deploy(false)
	l.Advance(overlap)
	old.Kill()
}

// observe waits until only parked invocations are left that nobody repairs, and notes the end.
func (l *life) observe() {
	goesOn := func(x pawl.Invocation) bool { return l.hasOperator || x.Status != pawl.StatusParked }
	for round := 0; round < 60 && slices.ContainsFunc(l.Pending(), goesOn); round++ {
		l.operate()
		l.Advance(6 * time.Hour)
	}
	for _, x := range l.Pending() {
		l.open = append(l.open, fmt.Sprintf("%s/%s is %s: %s", x.Type, x.Actor, x.Status, x.Why))
	}
	ctx, cancel := context.WithTimeout(l.Context(), time.Minute)
	defer cancel()
	story, err := order.Attach(ctx, "ann").Wait(ctx)
	l.end.Result = fmt.Sprint(story, errors.Is(err, errDeclined), errors.Is(err, errGivenUp))
	for i := range clerks {
		l.end.States[i] = string(pawltest.State(l.World, clerkOf(i))["Tasks"])
	}
	l.end.Ledger = l.provider.paid()
	if *programs == 1 {
		l.timeline = l.Timeline()
	}
}
