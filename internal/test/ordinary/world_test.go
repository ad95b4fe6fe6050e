//go:build packages

package ordinary_test

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/ordinary"
)

// tick is the time between two looks at the ledger.
const tick = 50 * time.Millisecond

var openStatuses = []string{"scheduled", "queued", "running", "waiting", "retrying"}

// world is what surrounds the runs: it starts and cancels them, makes their offers, and answers their mails.
// It repeats a request that fails, as a client does while the engine is down.
type world struct {
	*stage
	programs []ordinary.Program
	ignored  []string // the debts of the questions that get no answer

	clock    time.Duration
	sent     sync.Map // the keys of the requests that have succeeded
	mailRead int      // counts entries of the ledger
	outcomes []ordinary.Outcome
}

func patient(t *testing.T) (context.Context, context.CancelFunc) {
	return context.WithTimeout(t.Context(), rig.Patience)
}

func actorOf(p ordinary.Program) engine.Actor {
	if p.Ordered {
		return engine.Actor{Type: "checked", ID: p.Name}
	}
	return engine.Actor{Type: "plain", ID: p.Name}
}

// playUntil acts until a condition holds. It returns false if no further debt is paid for the time of patience.
func (w *world) playUntil(patience time.Duration, condition func(context.Context) bool) bool {
	stalled := time.NewTimer(patience)
	defer stalled.Stop()
	for ; ; w.clock += tick {
		before := len(w.paid)
		if w.readLedger(); len(w.paid) > before {
			stalled.Reset(patience)
		}
		ctx, cancel := patient(w.t)
		err := w.act(ctx)
		holds := err == nil && condition(ctx)
		if cancel(); holds {
			return true
		}
		select {
		case <-w.player.Done():
			w.t.Fatalf("the player has ended:\n%s", w.player.Output())
		case <-stalled.C:
			succeeds(w.t, err)
			return false
		case <-time.After(tick):
		}
	}
}

func (w *world) act(ctx context.Context) error {
	errs := make([]error, len(w.programs))
	var clients sync.WaitGroup
	for i, p := range w.programs {
		clients.Go(func() { errs[i] = w.actOn(ctx, p) })
	}
	clients.Wait()
	return errors.Join(append(errs, w.answerMails(ctx))...)
}

// actOn makes the requests for a run that are due, in order.
func (w *world) actOn(ctx context.Context, p ordinary.Program) (err error) {
	once := func(key string, send func()) {
		if _, sent := w.sent.Load(key); !sent && err == nil {
			if send(); err == nil {
				w.sent.Store(key, true)
			}
		}
	}
	run := actorOf(p)
	once("start "+p.Name, func() {
		_, err = w.api.Tell(ctx, client.Target{Type: run.Type, ID: run.ID, Method: engine.WorkflowMethod}, []byte(strconv.Quote(p.Name)), "", time.Time{})
	})
	for _, o := range p.Offers {
		if o.After > w.clock {
			break
		}
		once(o.Key, func() { err = w.api.Offer(ctx, run, o.Name, o.Key, []byte(strconv.Quote(o.Value))) })
	}
	if w.paid[p.CancelAfter] {
		once("cancel "+p.Name, func() {
			_, err = w.api.Cancel(ctx, run.String(), v1.Cancel{Soft: true})
			err = unlessOver(err)
		})
	}
	return err
}

func (w *world) answerMails(ctx context.Context) error {
	for ; w.mailRead < len(w.entries); w.mailRead++ {
		if e := w.entries[w.mailRead]; e.Kind == "question" && !slices.Contains(w.ignored, e.Debt) {
			if err := unlessOver(w.api.Reply(ctx, e.Key, []byte(`"yes"`))); err != nil {
				return err
			}
		}
	}
	return nil
}

// unlessOver drops the error of a request that has come after the end of its run or question.
func unlessOver(err error) error {
	if p, ok := errors.AsType[*v1.Problem](err); ok && (p.Status == http.StatusNotFound || p.Status == http.StatusConflict) {
		return nil
	}
	return err
}

func (w *world) outcome(ctx context.Context, p ordinary.Program) (ordinary.Outcome, error) {
	inv, err := w.api.Invocation(ctx, actorOf(p).String())
	o := ordinary.Outcome{Status: string(inv.Status), Why: inv.Why}
	if err == nil && o.Status == "done" {
		err = json.Unmarshal(inv.Value, &o.Books)
	}
	return o, err
}

// settled reports whether the runs have ended or parked, and their tells, delegates and undos too.
func (w *world) settled(ctx context.Context) bool {
	for _, p := range w.programs[len(w.outcomes):] {
		o, err := w.outcome(ctx, p)
		if err != nil || slices.Contains(openStatuses, o.Status) {
			return false
		}
		w.outcomes = append(w.outcomes, o)
	}
	for range 2 { // a list is no snapshot: it may miss both a delegate that ends and its undo
		for range w.api.Invocations(ctx, client.Filter{Status: strings.Join(openStatuses, ",")}, 1) {
			return false
		}
	}
	return true
}

// judgeReports requires one report from each run of the workflow poll, with the letter that it has left.
func (w *world) judgeReports() {
	var got, want map[string]string
	reported := func(ctx context.Context) bool {
		got, want = map[string]string{}, map[string]string{}
		for _, e := range w.entries {
			if debt, ok := strings.CutSuffix(e.Debt, "="+ordinary.PollDecision); ok {
				want[debt] = `"c"`
			}
		}
		for inv, err := range w.api.Invocations(ctx, client.Filter{Type: "poll", Status: "parked"}, 0) {
			if err != nil {
				return false
			}
			got[inv.Actor] += string(inv.Input)
		}
		return maps.Equal(got, want)
	}
	if !w.playUntil(*patience, reported) {
		w.t.Errorf("the polls have reported %v, want %v", got, want)
	}
	if len(want) > 0 {
		w.t.Logf("%d polls", len(want))
	}
}

// judge plays until the condition holds, and fails the test for each run that is wrong or has stopped.
func (w *world) judge(settled func(context.Context) bool) {
	if !w.playUntil(*patience, settled) {
		w.t.Errorf("work is open, and nothing was paid for %v", *patience)
	}
	w.judgeReports()
	ctx, cancel := patient(w.t)
	defer cancel()
	w.readLedger()
	entries, attempts := map[string][]ordinary.Entry{}, 0
	for _, e := range w.entries {
		if entries[e.Run()] = append(entries[e.Run()], e); e.Kind == "attempt" {
			attempts++
		}
	}
	for _, p := range w.programs[len(w.outcomes):] {
		o, err := w.outcome(ctx, p)
		succeeds(w.t, err)
		w.outcomes = append(w.outcomes, o)
	}
	counts := map[ordinary.Verdict]int{}
	for i, p := range w.programs {
		verdict, reasons := ordinary.Judge(p, w.outcomes[i], entries[p.Name])
		if counts[verdict]++; verdict == ordinary.Wrong || verdict == ordinary.Stopped {
			w.t.Errorf("%s is %s: %s", actorOf(p), verdict, strings.Join(reasons[:min(3, len(reasons))], "; "))
		}
		if *only != "" {
			w.t.Logf("%s\noutcome: %+v\nledger: %v", listing(p.Steps, "\n"), w.outcomes[i], entries[p.Name])
		}
	}
	w.t.Logf("%d programs, %d payments, %d replays: %v", len(w.programs), len(w.paid), attempts-len(w.programs), counts)
	if attempts <= len(w.programs) {
		w.t.Error("no run was replayed, so the check proves nothing: raise -pace")
	}
}
