package evolution

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

var (
	from     = flag.Uint64("from", 1, "the first seed")
	programs = flag.Uint64("programs", 60, "the number of programs")
)

var (
	errLostValue    = errors.New("a value is lost or wrong")
	errWrongRead    = errors.New("a read is wrong")
	errNeedlessStop = errors.New("a request waits, although a running release can read it")
)

// worker is a running process of a release.
type worker struct {
	*pawltest.Component
	release
}

// life is one program.
type life struct {
	*pawltest.World
	random      *rand.Rand
	hasVersions bool
	known       int // the number of releases that have appeared
	most        int // and that may appear before the end
	workers     []worker
	accepted    map[string][]deposit // by account: the model
	story       []string
	errs        []error
	held        int // counts the times at which a request was found waiting
}

func (l *life) note(format string, args ...any) {
	l.story = append(l.story, fmt.Sprintf(format, args...))
}

func (l *life) wrong(kind error, format string, args ...any) {
	l.errs = append(l.errs, fmt.Errorf("%w: %s", kind, fmt.Sprintf(format, args...)))
}

func (l *life) must(err error) {
	if l.Helper(); err != nil {
		l.Fatalf("%v\n%s", err, strings.Join(l.story, "\n"))
	}
}

func (l *life) deploy(r release) {
	l.note("deploy %s", r.name)
	cfg := pawl.Config{App: "pawltest", Logger: slog.New(slog.DiscardHandler)}
	if l.hasVersions {
		cfg.Version = r.name
	}
	l.workers = append(l.workers, worker{l.Component(func(ctx context.Context, engine string) (*pawl.App, error) {
		app, err := pawl.Open(ctx, engine, cfg)
		if err != nil {
			return nil, err
		}
		r.register(app, pawl.ReadOnly(account.Euros), pawl.FormerType("evolution.account"))
		return app, app.Start(ctx)
	}), r})
}

func (l *life) step() {
	id, at := fmt.Sprint("a", l.random.IntN(4)), l.random.IntN(len(l.workers))
	switch w := l.workers[at]; l.random.IntN(14) {
	case 0, 1, 9:
		l.known = min(l.known+1, l.most)
		l.deploy(releases[l.known-1])
	case 2: // a rollback
		l.deploy(releases[l.random.IntN(l.known)])
	case 3, 4, 5:
		l.stop(at)
	case 6:
		if l.hasVersions {
			l.note("use %s", w.name)
			l.must(l.Admin().UseRelease(l.Context(), w.name))
		}
	case 7:
		l.note("audit %s", id)
		l.must(pawl.Tell(l.Context(), refOf[account](id), account.Audit, pawl.None{}))
	case 8:
		l.look(id)
	default:
		for range 1 + l.random.IntN(4) {
			l.send(w, id)
		}
	}
}

func (l *life) stop(at int) {
	if len(l.workers) == 1 {
		l.note("crash")
		l.Crash()
		return
	}
	if l.note("stop %s", l.workers[at].name); l.random.IntN(2) == 0 {
		l.workers[at].Kill()
	} else {
		l.workers[at].Drain()
	}
	l.workers = slices.Delete(l.workers, at, at+1)
}

func (l *life) send(w worker, id string) {
	d := deposit{Key: fmt.Sprint("d", len(l.accepted[id])), Cents: 1 + l.random.IntN(900)}
	if w.hasCurrencies && l.random.IntN(3) == 0 {
		d.Currency = "JPY"
	}
	delay := time.Duration(l.random.IntN(4)/3) * time.Minute
	l.note("%s sends %+v to %s after %v", w.name, d, id, delay)
	l.must(w.send(w.App().Context(context.Background()), id, d, delay))
	l.accepted[id] = append(l.accepted[id], d)
}

// look advances the clock until all due requests have run or are held. It then checks that no request waits without need, and that a read-only
// call to the account returns the balance of the model.
func (l *life) look(id string) {
	l.note("look at %s", id)
	l.Advance(2 * time.Minute)
	waiting := l.Pending()
	if len(waiting) > 0 {
		l.held++
	}
	newest := releases[l.known-1].name
	canReadAll := l.known <= 2 || slices.Contains([]string{"yen", "declared", "final"}, newest) && slices.ContainsFunc(l.workers, func(w worker) bool { return w.name == newest })
	if canReadAll && len(waiting) > 0 {
		l.wrong(errNeedlessStop, "%+v", waiting[0])
	}
	if slices.ContainsFunc(waiting, func(in pawl.Invocation) bool { return in.Actor == id }) {
		return
	}
	euros, err := pawl.Call(l.Context(), refOf[account](id), account.Euros, pawl.None{})
	if want := totalOf(l.accepted[id]).Euros; err == nil && euros != want || err != nil && (canReadAll || !errors.Is(err, pawl.ErrBadState)) {
		l.wrong(errWrongRead, "%s has %d euros, %v; want %d", id, euros, err, want)
	}
}

func totalOf(deposits []deposit) (t total) {
	for _, d := range deposits {
		t = t.with(d)
	}
	return t
}

func (l *life) judge(id string) {
	s, err := pawl.Call(l.Context(), pawl.Actor[*final](id), (*final).Statement, pawl.None{})
	l.must(err)
	if want := totalOf(l.accepted[id]); s.Total != want || len(s.Entries) != len(l.accepted[id]) {
		l.wrong(errLostValue, "%s has %+v in %d entries; want %+v in %d", id, s.Total, len(s.Entries), want, len(l.accepted[id]))
	}
	for _, d := range l.accepted[id] {
		if e := s.Entries[d.Key]; e.Cents != d.Cents || e.Currency != d.Currency || e.IsNoted != (s.Notes[d.Key] == d.Cents) {
			l.wrong(errLostValue, "%s has booked %+v as %+v, with the note %d", id, d, e, s.Notes[d.Key])
		}
	}
	balance := 0
	for _, e := range slices.SortedFunc(maps.Values(s.Entries), func(x, y entry) int { return x.Before - y.Before }) {
		if e.Before != balance {
			l.wrong(errLostValue, "%s has booked %+v on a balance of %d", id, e, balance)
			break
		}
		balance += e.Cents
	}
}

func (l *life) live() {
	l.known = 1
	l.deploy(releases[0])
	for range 50 {
		l.step()
	}
	l.known = len(releases)
	l.deploy(releases[l.known-1])
	l.look("a0")
	if len(l.errs) > 0 { // a statement might wait for ever
		return
	}
	for _, id := range slices.Sorted(maps.Keys(l.accepted)) {
		l.judge(id)
	}
}

// simulate returns the faults of a program, and how often it has found a request waiting.
func simulate(t *testing.T, seed uint64) (held int, err error) {
	pawltest.Run(t, func(w *pawltest.World) {
		random := rand.New(rand.NewPCG(seed, 0))
		l := &life{World: w, random: random, hasVersions: seed%3 > 0, most: 2 + random.IntN(len(releases)-1), accepted: map[string][]deposit{}}
		if l.live(); len(l.errs) > 0 {
			err = fmt.Errorf("%w\n%s", errors.Join(l.errs...), strings.Join(l.story, "\n"))
		}
		held = l.held
	}, pawltest.Seed(seed), pawltest.KeepInstances())
	return held, err
}

func TestPrograms(t *testing.T) {
	waits := 0
	for seed := *from; seed < *from+*programs; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			held, err := simulate(t, seed)
			if waits += held; err != nil {
				t.Errorf("seed %d: %v", seed, err)
			}
		})
	}
	if t.Logf("requests were found waiting %d times", waits); waits == 0 && *programs >= 20 {
		t.Error("no program has made a request wait")
	}
}
