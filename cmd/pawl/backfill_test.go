package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

const summary pawl.Workflow[pawl.None, pawl.None] = "summary"

var errNoFigures = errors.New("the figures are missing")

func init() { pawl.RegisterError("no_figures", errNoFigures) }

// newsDesk is an application with a daily schedule.
type newsDesk struct {
	outage
	ctx context.Context

	mu      sync.Mutex
	refuses bool
	sent    []time.Time // the due times
}

// openNewsDesk sets a schedule that begins in a year, so that only backfills start runs.
func openNewsDesk(t *testing.T, url string, opts ...pawl.TypeOption) *newsDesk {
	t.Setenv("PAWL_APP", "orders")
	app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	d := &newsDesk{outage: outage{&subscriptions{T: t, app: app, url: url}}}
	pawl.RegisterWorkflow(app, summary, func(ctx context.Context, _ pawl.None) (pawl.None, error) {
		return pawl.ActOn(ctx, "send", d.send, pawl.Due(ctx))
	}, opts...)
	succeeds(t, app.Start(t.Context()))
	t.Cleanup(func() { app.Close() })
	d.ctx = app.Context(t.Context())
	from := pawl.Now(d.ctx).AddDate(1, 0, 0)
	succeeds(t, pawl.Schedule(d.ctx, summary.Ref("Ann Lee"), "daily", summary.Run, pawl.None{}, pawl.Cron("@daily", "").From(from)))
	return d
}

func (d *newsDesk) send(_ context.Context, due time.Time) (pawl.None, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.refuses {
		return pawl.None{}, errNoFigures
	}
	d.sent = append(d.sent, due)
	return pawl.None{}, nil
}

func (d *newsDesk) refuse(on bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.refuses = on
}

// backfill covers some days from the first of January 2020 on.
func (d *newsDesk) backfill(days int, flags ...string) string {
	d.Helper()
	until := time.Date(2020, 1, 1+days, 0, 0, 0, 0, time.UTC).Format(time.RFC3339)
	return d.output(append([]string{"schedules", "backfill", "summary/Ann Lee", "daily", "--from", "2020-01-01T00:00:00Z", "--until", until}, flags...)...)
}

// hasSent waits for a number of summaries, and returns their days.
func (d *newsDesk) hasSent(n int) (days []time.Time) {
	d.Helper()
	eventually(d.T, func() error {
		d.mu.Lock()
		defer d.mu.Unlock()
		if days = slices.Clone(d.sent); len(days) != n {
			return fmt.Errorf("%d summaries are sent, want %d", len(days), n)
		}
		return nil
	})
	return days
}

func (d *newsDesk) has(out string, parts ...string) {
	d.Helper()
	for _, part := range parts {
		if !strings.Contains(out, part) {
			d.Fatalf("the output lacks %q", part)
		}
	}
}

func TestABackfillNamesTheTimesThatMayHaveRun(t *testing.T) {
	for name, parameter := range map[string]string{"default": "", "without the ids of runs": "&forget_ids=1ms"} {
		t.Run(name, func(t *testing.T) {
			d := openNewsDesk(t, freshEngine(t)+parameter, pawl.Keep(time.Millisecond))
			d.has(d.backfill(2, "--dry-run"), "would start summary/Ann Lee@daily@2020-01-02T00:00:00Z\n", "2 would start, 0 have a run already\n")
			d.has(d.backfill(2), "2 started, 0 had a run already\n")
			d.hasSent(2)
			eventually(t, func() error {
				if plan := d.backfill(2, "--dry-run"); strings.Count(plan, "(may have run before)\n") != 2 {
					return errors.New("the plan does not name both days")
				}
				return nil
			})
			d.has(d.backfill(2, "--dry-run", "-o", "json"), `"unknown":`)
			if parameter == "" {
				d.has(d.backfill(3, "--dry-run"), "@2020-01-03T00:00:00Z\n")
			}
			d.hasSent(2)

			d.has(d.backfill(2, "--repeat"), "started summary/Ann Lee@daily@2020-01-01T00:00:00Z (may have run before)\n")
			d.hasSent(4)
		})
	}
}

func TestTheFailedDaysOfABackfillAreRedoneInOrder(t *testing.T) {
	const days = manyAtOnce + 10
	d := openNewsDesk(t, freshEngine(t))
	d.refuse(true)
	d.backfill(days)
	d.reaches(fmt.Sprintf(`failed +%d\n`, days), "invocations count --type summary --method @workflow")
	d.refuse(false)
	d.output("runs", "redo", "--workflow", "summary", "--status", "failed", "--from", "send", "--yes")
	if sent := d.hasSent(days); !slices.IsSortedFunc(sent, time.Time.Compare) {
		t.Errorf("the days have run in the order %v", sent)
	}
}

func TestATracedChangeOfAScheduleKeepsItsLabels(t *testing.T) {
	c := openCourt(t, freshEngine(t), "v1")
	succeeds(t, pawl.Schedule(pawl.WithLabel(c.ctx, "tenant", "acme"), hearing.Ref("ann"), "leap", hearing.Run, "", pawl.Cron("0 9 29 2 *", "")))
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPut, c.console.URL+"/v1/actors/hearing/ann/reminders/leap", strings.NewReader(`{"cron": "0 8 29 2 *"}`))
	succeeds(t, err)
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01")
	resp, err := http.DefaultClient.Do(req)
	succeeds(t, err)
	resp.Body.Close()
	c.says("1 started", "schedules backfill hearing/ann leap --from 2020-01-01 --until 2021-01-01")
	c.says("ann@leap@2020-02-29T08", "runs ls --label tenant=acme")
}
