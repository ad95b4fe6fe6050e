package manual

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

const Checkout pawl.Workflow[int, string] = "checkout"

// snippet: checkout

func checkout(ctx context.Context, cents int) (string, error) {
	if _, err := pawl.ActOn(ctx, "charge", chargeCard, cents, Repay.Undo()); err != nil {
		return "", err
	}
	return pawl.Receive[string](ctx, "shipped") // a cancellation ends this wait
}

// snippet: limit

var bankLimit = pawl.Limit{Name: "bank", AtOnce: 10}

func bill(ctx context.Context, cents int) (string, error) {
	return pawl.ActOn(ctx, "charge", chargeCard, cents, bankLimit)
}

// snippet: costs

var (
	model  = pawl.Limit{Name: "model", AtOnce: 50, Rate: 500, Per: time.Minute}
	tokens = pawl.Limit{Name: "tokens", Share: "tenant", RateEach: 90_000, Per: time.Minute}
)

func summarize(ctx context.Context, text string) (string, error) {
	return pawl.ActOn(ctx, "reply", complete, text, model, tokens.Cost(len(text)/4), pawl.Backoff{Timeout: 2 * time.Minute})
}

// snippet: places

const Claim pawl.Workflow[int, string] = "claim"

func claim(ctx context.Context, _ int) (string, error) {
	return pawl.Receive[string](ctx, "verdict") // the run keeps its slot while it waits
}

func registerClaim(app *pawl.App) {
	pawl.RegisterWorkflow(app, Claim, claim, pawl.LimitRuns(pawl.Limit{Name: "claims", Share: "tenant", Each: 3}))
}

// snippet: report

const Report pawl.Workflow[string, string] = "report"

func report(ctx context.Context, currency string) (string, error) {
	return pawl.ActOn(ctx, "send", sendReport, currency)
}

// end of snippet

const (
	Repay     pawl.UndoFunc[int, string]    = "repay"
	Bill      pawl.Workflow[int, string]    = "bill"
	Summarize pawl.Workflow[string, string] = "summarize"
)

func registerCheckout(app *pawl.App) {
	pawl.RegisterWorkflow(app, Checkout, checkout)
	pawl.RegisterUndo(app, Repay, undoing[int]("refund"))
}

func (s stage) controls() {
	s.play("cancel", registerCheckout, func(ctx context.Context, w *pawltest.World) {
		run := Checkout.Start(ctx, "17", 2500)
		w.Settle()
		// snippet: cancel
		found, err := Checkout.Cancel(ctx, "17", "the customer has withdrawn the order")
		// end of snippet
		w.Settle()
		if _, end := run.Wait(ctx); must(found, err) && errors.Is(end, pawl.ErrCanceled) {
			say("canceled")
		}
	})
	s.play("deadline", registerCheckout, func(ctx context.Context, w *pawltest.World) {
		// snippet: deadline
		run := Checkout.Start(ctx, "17", 2500, pawl.Within(5*time.Minute))
		// end of snippet
		w.Advance(time.Hour)
		if _, end := run.Wait(ctx); errors.Is(end, pawl.ErrCanceled) {
			say("canceled")
		}
	})
	s.play("limit", hosting(Bill, bill), func(ctx context.Context, _ *pawltest.World) {
		Bill.Start(ctx, "1", 2500)
	})
	s.play("tenants", hosting(Summarize, summarize), func(ctx context.Context, _ *pawltest.World) {
		text := "a long text"
		// snippet: tenant
		ctx = pawl.WithLabel(ctx, "tenant", "acme")
		run := Summarize.Start(ctx, "doc-7", text)
		// end of snippet
		say(must(run.Wait(ctx)))
	})
	s.play("limited", func(app *pawl.App) {
		// snippet: limited
		pawl.RegisterWorkflow(app, Render, render, pawl.Limited(Render.Run, pawl.Limit{Name: "render", AtOnce: 4}))
		// end of snippet
	}, func(ctx context.Context, _ *pawltest.World) {
		say(must(Render.Start(ctx, "1", "film").Wait(ctx)))
	})
	s.play("places", registerClaim, func(ctx context.Context, w *pawltest.World) {
		for _, id := range []string{"1", "2", "3", "4"} {
			Claim.Start(pawl.WithLabel(ctx, "tenant", "acme"), id, 2500)
			w.Settle()
		}
		for run, err := range w.Admin().Invocations(ctx, pawl.Query{Type: "claim", Status: pawl.StatusQueued}) {
			say(must(run, err).Actor)
		}
	})
	s.play("schedule", hosting(Report, report), func(ctx context.Context, w *pawltest.World) {
		// snippet: report
		// At each start of the program:
		err := pawl.Schedule(ctx, Report.Ref("sales"), "nightly", Report.Run, "EUR",
			pawl.Cron("0 2 * * *", "Europe/Vienna"))
		// end of snippet
		check(err)
		w.Advance(day)
		check(pawl.Unschedule(ctx, Report.Ref("sales"), "nightly"))
	})
	s.play("schedules of tenants", hosting(Report, report), tendSchedules)
}

func tendSchedules(ctx context.Context, w *pawltest.World) {
	admin := w.Admin()
	// snippet: tenant-schedules
	acme := Report.Ref("acme")
	check(pawl.Schedule(ctx, acme, "nightly", Report.Run, "USD", pawl.Cron("0 2 * * *", "").Within(time.Hour)))

	check(admin.PauseSchedule(ctx, "report", "acme", "nightly")) // admin is app.Admin()
	list, err := pawl.Schedules(ctx, acme)                       // for all tenants, use admin.AllSchedules(ctx, "report")
	check(err)
	for _, s := range list {
		if s.Paused {
			say(s.Name, "is paused")
		}
	}
	check(admin.UnpauseSchedule(ctx, "report", "acme", "nightly"))
	run, err := admin.TriggerSchedule(ctx, "report", "acme", "nightly", "click-17")
	// end of snippet
	must(Report.Steps(ctx, must(run, err)))
	monday := time.Date(1999, 5, 3, 0, 0, 0, 0, time.UTC)
	friday := monday.Add(-3 * day)
	// snippet: backfill
	started, found, err := admin.BackfillSchedule(ctx, "report", "acme", "nightly", friday, monday)
	// end of snippet
	check(err)
	w.Settle()
	say(len(started), "started,", len(found), "found")
	check(pawl.Unschedule(ctx, acme, "nightly"))
}

const Render pawl.Workflow[string, string] = "render"

func render(ctx context.Context, film string) (string, error) {
	return pawl.ActOn(ctx, "encode", complete, film, pawl.Backoff{Timeout: time.Hour})
}

// snippet: explore

const Subscribe pawl.Workflow[int, int] = "subscribe"

type fakeBank map[string]int // cents by idempotency key

func (b fakeBank) charge(ctx context.Context, cents int) (int, error) {
	b[pawl.StepID(ctx)] = cents
	return cents, nil
}

func (b fakeBank) subscribe(ctx context.Context, cents int) (int, error) {
	if err := pawl.Sleep(ctx, "trial", 3*day); err != nil {
		return 0, err
	}
	return pawl.ActOn(ctx, "charge", b.charge, cents)
}

func TestChargedOnce(t *testing.T) {
	pawltest.Explore(t, func(w *pawltest.World) {
		bank := fakeBank{}
		w.Host(func(app *pawl.App) {
			pawl.RegisterWorkflow(app, Subscribe, bank.subscribe)
		})
		Subscribe.Start(w.Context(), "ann", 900)
		w.Advance(4 * day)
		if len(bank) != 1 {
			w.Errorf("the bank has the charges %v", bank)
		}
	})
}

// end of snippet
