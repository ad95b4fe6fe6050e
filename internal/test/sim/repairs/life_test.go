package repairs

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/devtools/sim"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/pawltest"
)

// life is one order with its operator.
type life struct {
	*pawltest.World
	shop
	program  block
	random   *rand.Rand
	codec    pawl.Codec // of the workers; nil for the default
	host     *pawltest.Component
	releases []shop
	id       engine.ID
	acts     []string // of the operator, such as "resume"

	detours   []string // that are still to be taken
	passedBy  []string // the offers since the last detour
	decisions []string // each advice and each plan

	rebookings map[string]int // how often the operator has let a step write again

	isGivenUp bool // the only redo would repeat a step that has succeeded
	endsEarly bool // the operator has canceled or skipped a run
}

// setting determines a life.
type setting struct {
	seed    uint64
	program block
	words   *phrasing // nil for ownWords
	detours []string  // the offers that the operator follows instead of the advised act

	keepsBooks bool // see shop
}

func (s setting) String() string {
	text, _ := json.Marshal(s.program)
	return fmt.Sprintf("detours %q: %s", s.detours, text)
}

func live(t *testing.T, seed uint64, program block, repair func(*life)) {
	t.Helper()
	setting{seed: seed, program: program}.live(t, repair)
}

// live starts an order, and calls repair when it has stopped.
func (s setting) live(t *testing.T, repair func(*life)) *life {
	t.Helper()
	words := cmp.Or(s.words, ownWords)
	l := &life{program: s.program, detours: s.detours, rebookings: map[string]int{}, random: rand.New(rand.NewPCG(s.seed, 2))}
	l.shop = shop{partner: newPartner(words), words: words, keepsBooks: s.keepsBooks}
	if s.seed%5 == 2 {
		l.codec = new(sim.Nonces)
	}
	var timeline string
	pawltest.Run(t, func(w *pawltest.World) {
		l.World = w
		l.deploy()
		l.id, _ = engine.ParseID(order.Start(w.Context(), "ann", task{Block: s.program}).ID())
		l.wait()
		if repair(l); *programs == 1 {
			timeline = l.Timeline()
		}
	}, pawltest.Seed(s.seed))
	if len(l.detours) > 0 { // branches have raced in another way
		l.acts = append(l.acts, "missed offer")
	}
	if p := l.partner; p.harm != nil {
		t.Errorf("seed %d: %s\n%s\n%s\n%s", s.seed, p.harm[0], s, strings.Join(p.log, "\n"), timeline)
	}
	return l
}

func (l *life) wait() { l.Advance(time.Hour) }

func (l *life) deploy() {
	if l.host != nil {
		l.host.Kill()
	}
	l.releases = append(l.releases, l.shop)
	release, config := l.shop, pawl.Config{App: "pawltest", Version: fmt.Sprint(len(l.releases)), Codec: l.codec, Logger: slog.New(slog.DiscardHandler)}
	l.host = l.Component(func(ctx context.Context, url string) (*pawl.App, error) {
		app, err := pawl.Open(ctx, url, config)
		if err != nil {
			return nil, err
		}
		release.register(app)
		return app, app.Start(ctx)
	})
}

// mend removes the causes of the stops so far.
func (l *life) mend() {
	l.mended = l.partner.mend()
	l.deploy()
	l.Advance(time.Minute)
}

func (l *life) operator() engine.Operator { return probe.Worker(l.host.App()).Session().Operator() }

func (l *life) info(id engine.ID) engine.Info {
	in, err := l.operator().Invocation(context.Background(), id)
	if err != nil {
		l.Fatal(err)
	}
	return in
}

// parked returns the parked invocations without the reports.
func (l *life) parked() (list []engine.Info) {
	for _, x := range l.Pending() {
		id, _ := engine.ParseID(x.ID)
		if in := l.info(id); in.Status == engine.StatusParked && !in.Request.IsReport() {
			list = append(list, in)
		}
	}
	return list
}

func (l *life) note(format string, args ...any) {
	l.partner.with(func() { l.partner.log = append(l.partner.log, fmt.Sprintf(format, args...)) })
}

func (l *life) expect(holds bool, format string, args ...any) {
	if !holds {
		l.partner.with(func() { l.partner.wrong(format, args...) })
	}
}

func (l *life) must(err error) { l.expect(err == nil, "%v", err) }

// judge checks the world after the end of the order.
func (l *life) judge(want engine.Status) {
	in := l.info(l.id)
	l.expect(in.Status == want, "the order is %s: %s", in.Status, in.Why)
	l.expect(len(l.partner.servers) == 0, "these servers are left: %v", l.partner.servers)
	for _, left := range l.parked() {
		l.expect(false, "%v is left parked: %s", left.Request.Actor, left.Why)
	}
	l.judgeEffects(l.program, want == engine.StatusDone, true)
	if l.keepsBooks {
		l.judgeBooks(l.program, "")
	}
}

func (l *life) judgeEffects(b block, isDone, ofOrder bool) {
	for _, x := range b {
		switch n := l.partner.count(x.name()); x.Verb {
		case debit:
			var debits int
			_ = new(sim.Nonces).Unmarshal(pawltest.State(l.World, pawl.Actor[*account](x.name()))["Debits"], &debits) // without a debit the durable field is absent
			l.expect(debits == 1 || debits == 0 && !isDone, "%s has happened %d times", x.name(), debits)
		case fallBack:
			first, second := x.cards()
			n = l.partner.count(first.name()) + l.partner.count(second.name())
			l.expect(n == 1 || !isDone, "%s is paid %d times", x.name(), n)
		case pay, mail, migrate:
			l.expect(n == 1 || !isDone, "%s stands %d times", x.name(), n)
			l.expect(n == 0 || isDone || !ofOrder || x.Verb != pay, "%s is not refunded", x.name())
		}
		for _, inner := range x.Blocks {
			l.judgeEffects(inner, isDone, ofOrder && (x.Verb == server || x.Verb == branches || x.Verb == loop))
		}
	}
}
