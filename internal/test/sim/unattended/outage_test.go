package unattended

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/internal/server/webhook"
	"github.com/pawl-go/pawl/internal/worker/probe"
	"github.com/pawl-go/pawl/queue"
)

var runs = flag.Int("runs", 50, "how many runs wait in TestOutage")

// outage is a provider that is down for an hour, and the receiver of the webhook.
type outage struct {
	ends time.Time

	mu       sync.Mutex
	attempts []int           // by run
	delays   []time.Duration // from the end to each success
	notices  []webhook.Notice
}

func (o *outage) charge(_ context.Context, run int) (string, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.attempts[run]++; time.Now().Before(o.ends) {
		return "", []error{errUnavailable, context.DeadlineExceeded}[o.attempts[run]%2]
	}
	o.delays = append(o.delays, time.Since(o.ends))
	return "paid", nil
}

func (o *outage) RoundTrip(r *http.Request) (*http.Response, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.notices = append(o.notices, webhook.Notice{})
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, json.NewDecoder(r.Body).Decode(&o.notices[len(o.notices)-1])
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// pass leads the runs through the outage, and returns the size of a saved run early and late in it.
func (o *outage) pass(t *testing.T) (sizes [2]int) {
	const waiting pawl.Workflow[int, string] = "order"
	// The simulated disk copies a file for each flush, and by default asks for very many checkpoints.
	eng, err := memdisk.NewLarge(1).Open(queue.Process, engine.Options{App: "shop", Logger: quiet}, "cycle=2097152", "checkpoint=33554432")
	must(t, err)
	made, err := probe.NewApp(eng, pawl.Config{App: "shop", Logger: quiet})
	must(t, err)
	app := made.(*pawl.App)
	defer app.Close()
	pawl.DefaultPolicy(app, asTaught.policy)
	pawl.RegisterWorkflow(app, waiting, func(ctx context.Context, run int) (string, error) { return pawl.ActOn(ctx, "charge", o.charge, run) })
	must(t, app.Start(t.Context()))
	defer webhook.Start(eng, webhook.Config{URL: "http://127.0.0.1/", App: "shop", Logger: quiet})()
	var last engine.ID
	for run := range o.attempts {
		last, err = engine.ParseID(waiting.Start(app.Context(t.Context()), fmt.Sprint(run), run).ID())
		must(t, err)
	}
	for i, wait := range []time.Duration{2 * time.Minute, 57 * time.Minute} {
		time.Sleep(wait)
		saved, err := probe.Worker(app).Session().Operator().Report(t.Context(), engine.Inquiry{Subject: engine.SubjectSaved, Invocation: last})
		must(t, err)
		sizes[i] = len(saved)
	}
	time.Sleep(15 * time.Minute)
	return sizes
}

// All times are virtual.
func TestOutage(t *testing.T) {
	defer func(usual http.RoundTripper) { http.DefaultTransport = usual }(http.DefaultTransport)
	synctest.Test(t, func(t *testing.T) {
		o := &outage{ends: time.Now().Add(time.Hour), attempts: make([]int, *runs)}
		http.DefaultTransport = o
		sizes := o.pass(t)
		t.Logf("%d runs: %d to %d tries each; a saved run has %d and then %d bytes; the last goes on after %v", len(o.delays),
			slices.Min(o.attempts), slices.Max(o.attempts), sizes[0], sizes[1], slices.Max(o.delays).Round(time.Second))
		if len(o.delays) != *runs || slices.Max(o.attempts) > 50 || slices.Max(o.delays) > 7*time.Minute || sizes[1] > sizes[0]+64 {
			t.Error("want all runs, 50 tries, 7 minutes, and a record of constant size")
		}
		for _, n := range o.notices {
			t.Log(n.Text)
		}
		if len(o.notices) == 3 && o.notices[0].Event == "failing" && o.notices[0].Count < o.notices[1].Count { // the first notice may come before all runs have failed ten times
			o.notices = o.notices[1:]
		}
		if len(o.notices) != 2 || o.notices[0].Event != "failing" || o.notices[1].Event != "over" || o.notices[1].Step != "charge" {
			t.Errorf("the notices are %+v", o.notices)
		}
	})
}
