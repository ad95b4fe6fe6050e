package manual

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/pawltest"
)

// snippet: job

func job(ctx context.Context, engineURL string) error {
	app, err := pawl.Open(ctx, engineURL, pawl.Config{App: "shop"})
	if err != nil {
		return err
	}
	defer app.Close()
	if err := app.Start(ctx); err != nil { // a client: it registers no workflow
		return err
	}
	return Trial.Start(app.Context(ctx), "bo", "bo@example.org").Err()
}

// snippet: every-run

func reconcile(ctx context.Context, since, until time.Time, limit int) error {
	page, err := Invoice.Page(ctx, pawl.Query{Since: since, Until: until, By: pawl.ByCreated, Limit: limit})
	if page.Next != "" {
		middle := since.Add(until.Sub(since) / 2)
		return errors.Join(reconcile(ctx, since, middle, limit), reconcile(ctx, middle, until, limit))
	}
	for _, run := range page.Runs {
		compareWithBooks(ctx, run.ID, run.Status)
	}
	return err
}

// end of snippet

const Invoice pawl.Workflow[pawl.None, bool] = "invoice"

var compared []string

// compareWithBooks ends the oldest open run, which so moves to the first page.
func compareWithBooks(ctx context.Context, id string, _ pawl.Status) {
	oldest := fmt.Sprint(len(compared))
	compared = append(compared, id)
	check(pawl.Offer(ctx, Invoice.Ref(oldest), "paid", true))
	must(Invoice.Attach(ctx, oldest).Wait(ctx))
}

func (s stage) jobs() {
	say("# job")
	url := "local:" + s.TempDir()
	check(job(s.Context(), url))
	app := must(pawl.Open(s.Context(), url, pawl.Config{App: "shop"}))
	defer app.Close()
	check(app.Start(s.Context()))
	run := must(Trial.Page(app.Context(s.Context()), pawl.Query{ID: "bo"})).Runs[0]
	say(run.ID, run.Status)

	invoice := func(ctx context.Context, _ pawl.None) (bool, error) { return pawl.Receive[bool](ctx, "paid") }
	s.play("every-run", hosting(Invoice, invoice), func(ctx context.Context, w *pawltest.World) {
		for id := range 60 {
			check(Invoice.Start(ctx, fmt.Sprint(id), pawl.None{}).Err())
			w.Advance(time.Millisecond)
		}
		since := must(Invoice.Page(ctx, pawl.Query{ID: "0"})).Runs[0].Created
		compared = nil
		check(reconcile(ctx, since, since.Add(time.Second), 20))
		distinct := map[string]bool{}
		for _, id := range compared {
			distinct[id] = true
		}
		say(len(compared), "comparisons of", len(distinct), "runs")
	})
}
