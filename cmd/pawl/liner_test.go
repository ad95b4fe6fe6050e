package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

// The workflows of the golden data for large results, actions that happen at most once, and lent places. Their names and steps are on record, and must stay.
// The input of a run is its id: a group, a colon, and the name of its case in linerCode.sail.
const (
	liner  pawl.Workflow[string, string] = "liner"
	tender pawl.Workflow[string, string] = "tender" // the same code, with one place for each tenant
)

// seaChart is a result that is compressed in the journal, and large enough for the value log.
func seaChart(run string) string {
	var chart strings.Builder
	for n := range 4000 {
		fmt.Fprintf(&chart, "%d fathoms, ", n*n*n%99991)
	}
	return chart.String() + run
}

// Noticeboard has a trimmed log.
type Noticeboard struct {
	notices pawl.Log[string] `pawl:"notices"`
}

// Pin appends a notice, and returns the two that it keeps, with their positions.
func (b *Noticeboard) Pin(ctx context.Context, notice string) (kept []pawl.LogEntry[string], _ error) {
	b.notices.Append(ctx, notice)
	b.notices.Trim(ctx, 2)
	for entry, err := range b.notices.From(ctx, 1) {
		if err != nil {
			return nil, err
		}
		kept = append(kept, entry)
	}
	return kept, nil
}

// linerCode has the steps of tankers, and further ones.
type linerCode struct{ tankerCode }

func (c linerCode) sail(ctx context.Context, run string) (result string, err error) {
	if _, err := c.step(ctx, run, "fare"); err != nil {
		return "", err
	}
	switch run[strings.LastIndex(run, ":")+1:] {
	case "chart-open", "chart-done":
		result, err = pawl.Act(ctx, "chart", func(ctx context.Context) (string, error) {
			return seaChart(run), c.send(ctx, run+" chart")
		})
	case "unconfirmed":
		result, err = c.payToll(ctx, run, pawl.AtMostOnce, pawl.Backoff{Timeout: century})
	case "not-done":
		result, err = pawl.ActOn(ctx, "toll", func(ctx context.Context, effect string) (string, error) {
			if err := c.send(ctx, effect); err != nil {
				return "", pawl.NotDone(err)
			}
			return "", errNoPassage
		}, run+" toll")
		if errors.Is(err, errNoPassage) { // after an attempt in doubt the refusal would not count
			result, err = "refused", nil
		}
	case "lender":
		first, second := tender.Delegate(ctx, run+"-first", run+"-first"), tender.Delegate(ctx, run+"-second", run+"-second")
		_, errOfFirst := first.Wait(ctx)
		_, errOfSecond := second.Wait(ctx)
		return "", errors.Join(errOfFirst, errOfSecond)
	}
	if err == nil {
		_, err = c.step(ctx, run, "news")
	}
	return result, err
}

func hostLiners(t *testing.T, engineURL string, heir bool) *tankers {
	app, err := pawl.Open(t.Context(), engineURL, pawl.Config{App: "orders", Component: "liners", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	c := linerCode{tankerCode{harbor: &harbor{heir: heir, keys: map[string][]string{}}}}
	pawl.DefaultPolicy(app, pawl.Backoff{First: decades, Max: decades, KeyLife: century})
	pawl.Register[Logbook](app)
	pawl.Register[Noticeboard](app)
	pawl.RegisterWorkflow(app, liner, c.sail, pawl.Keep(century))
	pawl.RegisterWorkflow(app, tender, c.sail, pawl.Keep(century), pawl.LimitRuns(pawl.Limit{Name: "tenders", Share: "tenant", Each: 1}))
	registerReimbursement(app, reimburse, c.harbor)
	registerReimbursement(app, reimburseToll, c.harbor)
	succeeds(t, app.Start(t.Context()))
	return &tankers{&fleet{App: app, t: t, ctx: app.Context(t.Context()), harbor: c.harbor}, engineURL}
}

// steer performs the words of tankers.do on a run.
func (f *tankers) steer(w pawl.Workflow[string, string], group, name, words string) {
	for word := range strings.FieldsSeq(words) {
		f.do(w, group, group+":"+name, word)
	}
}

func (f *tankers) pin(group, notice string) []pawl.LogEntry[string] {
	kept, err := pawl.Call(f.ctx, pawl.Actor[*Noticeboard](group), (*Noticeboard).Pin, notice)
	succeeds(f.t, err)
	return kept
}

// bequeathLiners leaves large results, an unconfirmed action, an attempt that was not done, a child that waits to borrow a place,
// a schedule with a deadline, a log, and an act in the audit trail.
func bequeathLiners(t *testing.T, engineURL, tenant string) {
	f, group := hostLiners(t, engineURL, false), tenant+":liners"
	defer f.Close()
	f.steer(liner, group, "chart-open", "start news?")
	f.steer(liner, group, "chart-done", "start news done")
	f.steer(liner, group, "unconfirmed", "start parked")
	f.steer(liner, group, "not-done", "start retrying")
	f.steer(tender, group, "lender", "start")
	f.steer(tender, group, "lender-first", "news?")
	f.steer(tender, group, "lender-second", "queued")
	succeeds(t, pawl.Schedule(f.ctx, liner.Ref(group), "jubilee", liner.Run, group, pawl.Every(century).Within(decades)))
	for _, notice := range []string{"ebb", "flood", "storm"} {
		f.pin(group, notice)
	}
	f.prints("", "state", "set", "Noticeboard/"+group, "owner", `"harbor"`)
	_, err := pawl.Call(f.ctx, pawl.Actor[*Logbook](group), (*Logbook).Keys, f.harbor.seen())
	succeeds(t, err)
}

// inheritLiners finishes the work that bequeathLiners has left.
func inheritLiners(t *testing.T, engineURL string, tenants ...string) {
	f := hostLiners(t, engineURL, true)
	defer f.Close()
	for _, tenant := range tenants {
		group := tenant + ":liners"
		f.steer(liner, group, "chart-open", "waiting news")
		f.steer(liner, group, "unconfirmed", "parked resume parked --value news")
		f.steer(liner, group, "not-done", "retry news")
		for name, want := range map[string]string{
			"chart-open": seaChart(group + ":chart-open"), "chart-done": seaChart(group + ":chart-done"), "unconfirmed": "found", "not-done": "refused",
		} {
			f.steer(liner, group, name, "done")
			if got, err := liner.Attach(f.ctx, group+":"+name).Wait(f.ctx); got != want || err != nil {
				t.Errorf("%s:%s ends with %.40q of %d bytes and the error %v, want %.40q of %d bytes", group, name, got, len(got), err, want, len(want))
			}
		}
		f.steer(tender, group, "lender-second", "queued")
		f.steer(tender, group, "lender-first", "news done")
		f.steer(tender, group, "lender-second", "news? news")
		f.steer(tender, group, "lender", "done")
		f.compareEffects(group, []string{group + ":not-done toll", group + ":lender-second fare*"})

		if list, err := pawl.Schedules(f.ctx, liner.Ref(group)); len(list) != 1 || list[0].Within != decades {
			t.Errorf("the schedules of %s are %+v, want one with a deadline: %v", group, list, err)
		}
		if got, want := f.pin(group, "calm"), []pawl.LogEntry[string]{{Position: 3, Value: "storm"}, {Position: 4, Value: "calm"}}; !slices.Equal(got, want) {
			t.Errorf("the log of %s has %v, want %v", group, got, want)
		}
		f.prints("key=owner", "audit", "Noticeboard/"+group) // however old the act is: a leader removes none in its first ten minutes
	}
}
