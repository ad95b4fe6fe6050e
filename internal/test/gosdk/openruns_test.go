package gosdk

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const aCase pawl.Workflow[string, string] = "case"

var errCaseRejected = errors.New("the case is rejected")

func init() { pawl.RegisterError("case_rejected", errCaseRejected) }

// desk is the world outside. It has the cases that are open, by the ids of their runs.
type desk struct {
	*pawltest.World
	mu     sync.Mutex
	open   []string
	most   int // that have been open at once
	mended bool
}

func (d *desk) set(id string, open bool) (pawl.None, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.open = slices.DeleteFunc(d.open, func(x string) bool { return x == id }); open {
		d.open = append(d.open, id)
	}
	d.most = max(d.most, len(d.open))
	return pawl.None{}, nil
}

func (d *desk) has(want string) {
	d.Helper()
	d.Advance(time.Second)
	d.mu.Lock()
	defer d.mu.Unlock()
	if got := strings.Join(slices.Sorted(slices.Values(d.open)), " "); got != want {
		d.Fatalf("the open cases are %q, want %q", got, want)
	}
}

const closeCase pawl.Workflow[string, pawl.None] = "close case"

// handle opens a case, and does what its verdict says. Its undo takes an hour.
func (d *desk) handle(ctx context.Context, id string) (string, error) {
	if id == "" {
		id = pawl.Due(ctx).UTC().Format("15h")
	}
	undo := pawl.Undo(closeCase.Ref(id), closeCase.Run, id)
	if _, err := pawl.Act(ctx, "open", func(context.Context) (pawl.None, error) { return d.set(id, true) }, undo); err != nil {
		return "", err
	}
	verdict, err := pawl.Receive[string](ctx, "verdict")
	switch {
	case err != nil:
		return "", err
	case verdict == "reject":
		return "", errCaseRejected
	case verdict == "bug" && !d.mended:
		panic("a bug")
	case verdict == "delegate":
		return aCase.Delegate(ctx, id+":child", id+":child").Wait(ctx)
	case strings.HasPrefix(verdict, "split "):
		if err := splitCase(ctx, strings.Fields(verdict)[1:]); err != nil {
			return "", err
		}
	case verdict == "start and wait":
		return aCase.Start(ctx, id+":other", id+":other").Wait(ctx)
	}
	_, err = pawl.Act(ctx, "close", func(context.Context) (pawl.None, error) { return d.set(id, false) }, pawl.RepeatStep)
	return verdict, err
}

func (d *desk) host(opts ...pawl.TypeOption) *pawltest.Component {
	return d.Host(func(app *pawl.App) {
		pawl.RegisterWorkflow(app, aCase, d.handle, opts...)
		pawl.RegisterWorkflow(app, closeCase, func(ctx context.Context, id string) (pawl.None, error) {
			if err := pawl.Sleep(ctx, "wait", time.Hour); err != nil {
				return pawl.None{}, err
			}
			return pawl.Act(ctx, "close", func(context.Context) (pawl.None, error) { return d.set(id, false) })
		}, opts...)
	})
}

func (d *desk) must(err error) {
	d.Helper()
	if err != nil {
		d.Fatal(err)
	}
}

// start starts cases. The first letter of an id is its tenant.
func (d *desk) start(ids string) {
	for id := range strings.FieldsSeq(ids) {
		d.must(aCase.Start(pawl.WithLabel(d.Context(), "tenant", id[:1]), id, id).Err())
	}
}

func (d *desk) decide(id, verdict string) {
	d.must(pawl.Offer(d.Context(), aCase.Ref(id), "verdict", verdict))
}

func (d *desk) run(id string) pawl.Invocation {
	d.Helper()
	for run, err := range aCase.Runs(d.Context(), pawl.Query{ID: id}) {
		d.must(err)
		return run
	}
	d.Fatalf("there is no run %s", id)
	return pawl.Invocation{}
}

func places(all, each int) pawl.TypeOption {
	return pawl.LimitRuns(pawl.Limit{Name: "cases", AtOnce: all, Share: "tenant", Each: each})
}

var storiesOfPlaces = map[string]func(d *desk){
	"tenants take turns, over crashes": func(d *desk) {
		d.host(places(3, 2))
		d.start("a1 a2 a3 a4 b1 b2 c1")
		d.has("a1 a2 b1")
		d.Advance(24 * time.Hour)
		d.Crash()
		d.has("a1 a2 b1")
		d.decide("b1", "accept")
		d.has("a1 a2 b2")
		d.decide("a1", "accept")
		d.has("a2 b2 c1")
		d.decide("c1", "accept")
		d.has("a2 a3 b2")
	},
	"an urgent run goes first": func(d *desk) {
		d.host(places(1, 0))
		d.start("a1 a2")
		d.must(aCase.Start(pawl.WithLabel(d.Context(), "priority", "high"), "urgent", "urgent").Err())
		d.decide("a1", "accept")
		d.has("urgent")
	},
	"a waiting run takes events, cancels and deadlines": func(d *desk) {
		d.host(places(1, 0))
		d.start("a1 a2 a3 a4")
		late := aCase.Start(d.Context(), "late", "late", pawl.Within(time.Minute))
		d.decide("a2", "accept")
		d.must(pawl.Cancel(d.Context(), aCase.Ref("a3"), "not needed"))
		if _, err := late.Wait(d.Context()); !errors.Is(err, pawl.ErrCanceled) {
			d.Errorf("the run with a deadline gives %v", err)
		}
		if run := d.run("a4"); run.Status != "queued" || !strings.Contains(run.Why, "case/a1") {
			d.Errorf("the waiting run is %s: %s", run.Status, run.Why)
		}
		d.has("a1")
		d.decide("a1", "accept")
		d.has("a4")
	},
	"undos keep the place, and need none": func(d *desk) {
		d.host(places(1, 0))
		d.start("a1 a2")
		d.decide("a1", "reject")
		d.has("a1")
		d.Crash()
		d.has("a1")
		d.Advance(time.Hour)
		d.has("a2")
	},
	"a parked run keeps its place": func(d *desk) {
		d.host(places(1, 0))
		d.start("a1 a2")
		d.decide("a1", "bug")
		if d.has("a1"); !strings.Contains(d.run("a2").Why, "case/a1 (parked)") {
			d.Errorf("the next run %s", d.run("a2").Why)
		}
		d.mended = true
		d.must(d.Admin().Resume(d.Context(), d.run("a1").ID))
		d.has("a2")
	},
	"a purge frees the place": func(d *desk) {
		d.host(places(1, 0))
		d.start("a1 a2 a3")
		d.Advance(time.Hour)
		d.must(d.Admin().Purge(d.Context(), "case", "a2"))
		d.must(d.Admin().Purge(d.Context(), "case", "a1"))
		d.Advance(time.Hour)
		d.has("a3")
	},
	"a run does not wait for a run that needs its place": func(d *desk) {
		d.host(places(1, 0))
		d.start("a1")
		d.decide("a1", "start and wait")
		d.has("a1")
		if run := d.run("a1"); run.Status != "parked" || !strings.Contains(run.Why, "raise the limit") {
			d.Fatalf("the run is %s: %s", run.Status, run.Why)
		}
		d.must(d.Admin().SetLimit(d.Context(), "cases", pawl.Override{AtOnce: 2}))
		d.must(d.Admin().Resume(d.Context(), d.run("a1").ID))
		d.decide("a1:other", "accept")
		if d.has("a1"); d.run("a1").Status != "done" {
			d.Errorf("the run is %s", d.run("a1").Status)
		}
	},
	"an operator changes the limit": func(d *desk) {
		d.host(places(1, 0))
		d.start("a1 a2 a3")
		d.must(d.Admin().SetLimit(d.Context(), "cases", pawl.Override{AtOnce: 2}))
		d.has("a1 a2")
		d.must(d.Admin().SetLimit(d.Context(), "cases", pawl.Override{Paused: true}))
		d.decide("a1", "accept")
		d.decide("a2", "accept")
		d.Crash()
		d.has("")
		d.must(d.Admin().SetLimit(d.Context(), "cases", pawl.Override{}))
		d.has("a3")
	},
	"releases add, raise and remove the limit": func(d *desk) {
		old := d.host()
		d.start("a1 a2")
		d.has("a1 a2")
		old.Drain()
		old = d.host(places(1, 0))
		d.start("a3 a4 a5 a6")
		d.has("a1 a2")
		d.decide("a1", "accept")
		d.has("a2")
		d.decide("a2", "accept")
		d.has("a3")
		old.Drain()
		old = d.host(places(2, 0))
		d.has("a3 a4")
		d.host()
		d.has("a3 a4")
		old.Drain()
		d.has("a3 a4 a5 a6")
	},
	"a new limit finds the open runs in all pages of the store": func(d *desk) {
		const open = 300
		old := d.host()
		for n := range open {
			d.start("a" + strconv.Itoa(n))
		}
		d.Advance(time.Hour)
		old.Drain()
		d.host(places(open+1, 0))
		d.start("b1 b2")
		d.Crash()
		if d.Advance(time.Hour); d.most != open+1 {
			d.Errorf("%d cases are open", d.most)
		}
	},
	"a release gives the limit another name and a label": func(d *desk) {
		old := d.host(pawl.LimitRuns(pawl.Limit{Name: "all", AtOnce: 1}))
		d.start("a1 a2 a3 b1 b2")
		d.has("a1")
		old.Drain()
		d.host(places(0, 1))
		d.has("a1 b1")
		d.decide("a1", "accept")
		d.has("a2 b1")
	},
	"the limit holds while only an older process is up": func(d *desk) {
		d.host()
		d.host(places(1, 0)).Drain()
		d.start("a1 a2")
		d.has("a1")
	},
	"a firing is skipped": func(d *desk) {
		d.scheduleHourly(pawl.OverlapSkip, pawl.FireOnce)
		d.has("")
		if run := d.run(firing("02")); run.Status != "canceled" || !strings.Contains(run.Why, firing("01")) {
			d.Errorf("the skipped firing is %s: %s", run.Status, run.Why)
		}
		d.Advance(time.Hour)
		d.has("04h")
	},
	"one firing waits": func(d *desk) {
		d.scheduleHourly(pawl.OverlapWait, pawl.FireOnce)
		d.has("02h")
		d.decide(firing("02"), "accept")
		d.has("")
	},
	"all firings wait": func(d *desk) {
		d.scheduleHourly(pawl.OverlapWait, pawl.FireAll)
		d.has("02h")
		d.decide(firing("02"), "accept")
		d.has("03h")
	},
}

func firing(hour string) string { return "prices@hourly@2000-01-01T" + hour + ":00:00Z" }

// scheduleHourly lets a schedule fire three times, and then ends its first run.
func (d *desk) scheduleHourly(o pawl.Overlap, m pawl.Misfire) {
	d.host(places(5, 0))
	d.must(pawl.Schedule(d.Context(), aCase.Ref("prices"), "hourly", aCase.Run, "", pawl.Cron("@hourly", "").Overlap(o).Misfire(m)))
	d.Advance(150 * time.Minute)
	d.Crash()
	d.Advance(time.Hour)
	d.has("01h")
	d.decide(firing("01"), "accept")
}

func TestRunsTakeTurns(t *testing.T) {
	for name, story := range storiesOfPlaces {
		t.Run(name, func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) { story(&desk{World: w}) })
		})
	}
}

func TestPlacesHoldAtEveryFailure(t *testing.T) {
	t.Parallel()
	pawltest.Explore(t, func(w *pawltest.World) {
		d := &desk{World: w}
		d.host(places(1, 0))
		d.start("a1 a2 a3")
		d.decide("a2", "accept")
		d.decide("a1", "reject")
		d.Advance(2 * time.Hour)
		if d.has("a3"); d.most != 1 {
			w.Errorf("%d cases were open at once", d.most)
		}
	}, pawltest.Failures(1))
}
