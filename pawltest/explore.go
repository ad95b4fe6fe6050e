package pawltest

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/shell"
)

var replayFlag = flag.String("pawltest.schedule", "",
	"run only this schedule in pawltest.Explore, in the form that it prints")

// Run runs a scenario once, on a real engine with an in-memory disk and a virtual clock. Use it to test your logic,
// including long sleeps, and use [Explore] to test crashes.
//
//	pawltest.Run(t, func(w *pawltest.World) {
//		w.Host(register)
//		parcel, err := Order.Start(w.Context(), "17", 2500).Wait(w.Context())
//		...
//	})
//
// Nothing fails unless the scenario causes it, with [World.Crash], [World.FailNext] or the methods of [Component]. The
// clock starts at midnight on January 1, 2000.
func Run(t *testing.T, scenario func(w *World), opts ...Option) {
	t.Helper()
	cfg, err := newConfig(opts, testing.Short())
	if err != nil {
		t.Fatal(err)
	}
	w := play(t, cfg, schedule{seed: cfg.seed}, scenario)
	switch {
	case w.Failed():
		t.Error(w.report())
	case w.Skipped():
		t.Skip(strings.Join(w.said.lines, "\n"))
	default:
		for _, l := range w.said.lines {
			t.Log(l)
		}
	}
}

// Explore tests that your code survives a crash at any step. It runs the scenario first without a failure, then with
// one crash at each step that can fail, and then with two. With several workers, each also crashes alone. Your checks
// must pass every time. Otherwise the test fails with a timeline, a hint, and the command that repeats that run.
// Each restart takes one second of virtual time. The test also fails if a method stops after an effect, and holds its actor.
//
// Write the scenario as plain sequential code: start workers with [World.Host], make calls with [World.Context], and
// check the results. The scenario is a client outside of the crashing process, so its calls still return, and a crash
// does not reset its variables. Create all fakes and other objects inside the scenario, because it runs many times.
//
// Explore drops each actor from memory after each method, so that state in an ordinary (in-memory) field is lost. If an
// actor gets several requests, further runs keep it in memory as production does, without a crash and with one at each
// step.
//
// One more run replays each workflow after each of its steps. A nondeterministic replay fails the test,
// unless the run has moved to another worker or met [Component.Restart], which may bring other code. The clock does not
// move for these replays, so use the command pawlvet to find workflows that read it.
func Explore(t *testing.T, scenario func(w *World), opts ...Option) {
	t.Helper()
	cfg, err := newConfig(opts, testing.Short())
	if err != nil {
		t.Fatal(err)
	}
	cfg.explores = true
	e := newExplorer(t, cfg, scenario)
	if *replayFlag != "" {
		e.replay(*replayFlag)
		return
	}
	if w := e.explore(); w != nil {
		t.Errorf("%s\n%s", e.tally(), w.report())
		t.Logf("to run it again:\n    go test -run %s -pawltest.schedule=%s", shell.Word("^"+regexp.QuoteMeta(t.Name())+"$"), shell.Word(fmt.Sprint(w.plan)))
		return
	}
	t.Log(e.tally())
}

// explorer runs the schedules of Explore.
type explorer struct {
	t        *testing.T
	cfg      config
	scenario func(*World)
	began    time.Time
	tried    []int // number of schedules run, by their number of failures
	left     int   // number of schedules not run because of the limits
	skipped  bool
	hasRuns  bool   // the scenario starts a run of a workflow
	reuses   bool   // an actor of the scenario gets several requests
	kept     int    // number of the schedules run that keep instances
	warning  string // about the first run whose handler a lost answer has skipped
}

func newExplorer(t *testing.T, cfg config, scenario func(*World)) *explorer {
	return &explorer{t: t, cfg: cfg, scenario: scenario, began: time.Now()}
}

// orders is the number of seeds with which a scenario is run without failures, if
// its goroutines can be ordered differently.
const orders = 4

// explore returns the first world that failed, or nil.
func (e *explorer) explore() *World {
	first, choice, bad := e.plain(schedule{seed: e.cfg.seed})
	if bad != nil || e.skipped {
		return bad
	}
	layer := first
	if choice {
		for n := range uint64(orders - 1) {
			more, _, bad := e.plain(schedule{seed: e.cfg.seed + n + 1})
			if bad != nil {
				return bad
			}
			layer = append(layer, more...)
		}
	}
	if e.hasRuns {
		if w := e.try(schedule{seed: e.cfg.seed, replays: true}); w.Failed() {
			return w
		}
	}
	if e.reuses && !e.cfg.keep {
		more, _, bad := e.plain(schedule{seed: e.cfg.seed, keeps: true})
		if bad != nil {
			return bad
		}
		layer = append(layer, more...)
	}
	for range e.cfg.failures + e.cfg.cancels + e.cfg.lostAnswers {
		next, bad := e.layer(layer)
		if bad != nil {
			return bad
		}
		layer = next
	}
	return nil
}

// plain runs the scenario without a failure, and returns the schedules with one
// failure.
func (e *explorer) plain(s schedule) (next []schedule, choice bool, bad *World) {
	w := e.try(s)
	if w.Failed() {
		return nil, false, w
	}
	if w.Skipped() {
		e.skipped = true
		e.t.Skip(strings.Join(w.said.lines, "\n"))
	}
	if e.cfg.cancels > 0 && len(w.mu.futures) == 0 {
		w.Errorf("Cancels(%d) has nothing to cancel: begin an invocation with pawl.Go or Workflow.Start in the scenario", e.cfg.cancels)
		return nil, false, w
	}
	if e.cfg.lostAnswers > 0 && !slices.ContainsFunc(w.mu.visited, func(v visit) bool { return v.answer }) {
		w.Errorf("LostAnswers(%d) has nothing to lose: no action of the scenario returns a value", e.cfg.lostAnswers)
		return nil, false, w
	}
	e.hasRuns, e.reuses = e.hasRuns || w.mu.hasRuns, e.reuses || w.mu.memory.reuses
	return w.more(), w.mu.choice, nil
}

// layer runs schedules with the same number of failures, as many as the limits
// allow, and returns those with one failure more. If there are too many, it runs a
// random selection.
func (e *explorer) layer(schedules []schedule) (next []schedule, bad *World) {
	if room := e.cfg.schedules - e.total(); len(schedules) > room {
		r := rand.New(rand.NewPCG(e.cfg.seed, uint64(len(schedules))))
		r.Shuffle(len(schedules), func(i, j int) { schedules[i], schedules[j] = schedules[j], schedules[i] })
	}
	for i, s := range schedules {
		if e.total() >= e.cfg.schedules || time.Since(e.began) > e.cfg.within {
			e.left += len(schedules) - i
			return nil, nil
		}
		w := e.try(s)
		if w.Failed() {
			return nil, w
		}
		if !s.keeps { // a death drops the instances too, so pairs of failures would double the time and add little
			next = append(next, w.more()...)
		}
	}
	return next, nil
}

func (e *explorer) try(s schedule) *World {
	w := play(e.t, e.cfg, s, e.scenario)
	for len(e.tried) <= len(s.failures) {
		e.tried = append(e.tried, 0)
	}
	if e.tried[len(s.failures)]++; s.keeps {
		e.kept++
	}
	if text := w.skippedHandler.Load(); text != nil && e.warning == "" {
		e.warning = fmt.Sprintf("\nwarning: in the schedule '%v', %s", s, *text)
	}
	if w.mu.next < len(s.failures) && !w.Failed() {
		w.Errorf("the run did not reach %s, where it should fail: the program has changed since, or the scenario does not "+
			"do the same each time (a random choice, or something kept from an earlier run)", s.failures[w.mu.next].at)
	}
	return w
}

// more returns the schedules with one failure more, after those of this run.
func (w *World) more() []schedule {
	var list []schedule
	mayDie := w.plan.count(death, deathAlone) < w.cfg.failures
	mayCancel := w.plan.count(cancel) < w.cfg.cancels
	mayLose := w.plan.count(loss, refusal) < w.cfg.lostAnswers
	for _, v := range w.mu.visited[w.mu.behind:] {
		add := func(f fault, possible bool) {
			if possible {
				list = append(list, w.plan.with(failure{v.at, f}))
			}
		}
		if v.answer {
			add(loss, mayLose)
			add(refusal, mayLose && v.refusable)
			continue
		}
		add(cancel, mayCancel && v.cancellable)
		add(death, mayDie)
		add(deathAlone, mayDie && v.alone)
	}
	return list
}

func (e *explorer) total() (n int) {
	for _, k := range e.tried {
		n += k
	}
	return n
}

// tally returns the number of schedules run, as text.
func (e *explorer) tally() string {
	names := []string{"without failure", "with one", "with two", "with three"}
	var parts []string
	for k, n := range e.tried {
		name := fmt.Sprintf("with %d", k)
		if k < len(names) {
			name = names[k]
		}
		parts = append(parts, fmt.Sprintf("%d %s", n, name))
	}
	text := fmt.Sprintf("explored %d schedules in %v: %s",
		e.total(), time.Since(e.began).Round(time.Millisecond), strings.Join(parts, ", "))
	if e.kept > 0 {
		text += fmt.Sprintf("; %d of them with instances kept in memory", e.kept)
	}
	if e.left > 0 {
		text += fmt.Sprintf("; left %d (see Schedules and Within)", e.left)
	}
	return text + e.warning
}

// replay runs one schedule and shows its timeline, whether it fails or not.
func (e *explorer) replay(text string) {
	e.t.Helper()
	s, err := parseSchedule(text)
	if err != nil {
		e.t.Fatal(err)
	}
	w := e.try(s)
	if w.Failed() {
		e.t.Error(w.report())
		return
	}
	e.t.Logf("the schedule %v does not fail:\n%s", s, w.Timeline())
}

// report returns the report on a failed run.
func (w *World) report() string {
	var b strings.Builder
	for _, l := range w.said.lines {
		fmt.Fprintf(&b, "%s\n", l)
	}
	if len(w.said.lines) == 0 {
		b.WriteString("the scenario has failed without a message\n")
	}
	fmt.Fprintf(&b, "timeline:\n%s", w.Timeline())
	for _, h := range append(w.hints(), w.reports...) {
		fmt.Fprintf(&b, "hint: %s\n", h)
	}
	return strings.TrimSuffix(b.String(), "\n")
}
