package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

// The workflows of the golden data for requests, batches, progress and Finallys. Their names are on record, and must stay.
const (
	charter  pawl.Workflow[string, string]    = "charter"
	manifest pawl.Workflow[string, string]    = "manifest"
	castOff  pawl.UndoFunc[string, pawl.None] = "cast off"
)

// charter takes a berth, and replies to three bids. Before its second reply it loads, which only the heir completes.
func (h *harbor) charter(ctx context.Context, berth string) (string, error) {
	_, err := pawl.ActOn(ctx, "berth", func(ctx context.Context, berth string) (pawl.None, error) {
		h.note(ctx, berth+" taken")
		return pawl.None{}, nil
	}, berth, castOff.Finally())
	for round := 1; round <= 3 && err == nil; round++ {
		err = h.bargain(ctx, round)
	}
	return "chartered", err
}

func (h *harbor) bargain(ctx context.Context, round int) error {
	bid := pawl.Ask[string](ctx, "bid", nil)
	sum, err := bid.Wait(ctx)
	if err == nil && round == 2 {
		_, err = pawl.ActOn(ctx, "load", h.load, sum)
	}
	if err != nil {
		return err
	}
	return bid.Reply(ctx, fmt.Sprint(round, ": ", sum))
}

// load commits its idempotency key as its progress, and the heir must find both unchanged.
func (h *harbor) load(ctx context.Context, _ string) (pawl.None, error) {
	if !h.heir {
		return pawl.None{}, later(errors.Join(errNoAnswer, pawl.CommitProgress(ctx, pawl.StepID(ctx))))
	}
	saved, err := pawl.SavedProgress[string](ctx)
	if err == nil && saved != pawl.StepID(ctx) {
		err = fmt.Errorf("the progress is %q, and the key %q", saved, pawl.StepID(ctx))
	}
	return pawl.None{}, err
}

// listCargo is the code of manifest. It replies to a batch of three events with their list.
func listCargo(ctx context.Context, _ string) (string, error) {
	batch := pawl.AskBatch[string](ctx, "cargo", pawl.Batch{Most: 3, Quiet: century})
	cargo, err := batch.Wait(ctx)
	if err != nil {
		return "", err
	}
	return strings.Join(cargo, " "), batch.Reply(ctx, strings.Join(cargo, " "))
}

func hostCharters(t *testing.T, engineURL string, heir bool) *fleet {
	app, err := pawl.Open(t.Context(), engineURL, pawl.Config{App: "orders", Component: "charters", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	pawl.DefaultPolicy(app, pawl.Backoff{KeyLife: century})
	h := &harbor{heir: heir, keys: map[string][]string{}}
	pawl.RegisterWorkflow(app, charter, h.charter, pawl.Keep(century))
	pawl.RegisterWorkflow(app, manifest, listCargo, pawl.Keep(century))
	pawl.RegisterUndo(app, castOff, func(ctx context.Context, berth, _ string, _ *pawl.None) error {
		h.note(ctx, berth+" left")
		return nil
	})
	succeeds(t, app.Start(t.Context()))
	return &fleet{App: app, t: t, ctx: app.Context(t.Context()), harbor: h}
}

// replies makes a request whose key is its value.
func (f *fleet) replies(run pawl.Ref[pawl.Workflow[string, string]], event, value, want string) {
	f.t.Helper()
	if got, err := pawl.Request[string](f.ctx, run, event, value, pawl.Key(value)); err != nil || got != want {
		f.t.Fatalf("the reply of %v to %s is %q, want %q: %v", run, value, got, want, err)
	}
}

// bequeathCharters leaves these runs, all in the group id:
//
//	charter ID:open    has a Finally, an action with progress, and three requests: replied to, received, and not received
//	charter ID:never   has not started, and a cancel waits for it
//	manifest ID:cargo  has two events of a batch, which may start its next run
func bequeathCharters(t *testing.T, engineURL, id string) {
	f := hostCharters(t, engineURL, false)
	defer f.Close()
	open := charter.Ref(id + ":open")
	succeeds(t, pawl.Offer(f.ctx, open, "bid", "low", pawl.Key("low"), charter.OrStart(id)))
	f.replies(open, "bid", "low", "1: low")
	waiting, leave := context.WithCancel(f.ctx)
	left := make(chan error)
	request := func(sum string) {
		_, err := pawl.Request[string](waiting, open, "bid", sum, pawl.Key(sum))
		left <- err
	}
	go request("fair")
	f.awaitOf("charter", id+":open", "retrying", waitsLong)
	go request("high")
	comesToPrint(t, "high", "offers", "charter/"+id+":open", "--app", "orders", "--engine", engineURL)
	leave()
	for range 2 {
		if err := <-left; !errors.Is(err, pawl.ErrOutcomeUnknown) {
			t.Fatalf("an open request has ended with %v", err)
		}
	}

	_, err := charter.Cancel(f.ctx, id+":never", "withdrawn", pawl.OrWait())
	succeeds(t, err)
	for _, cargo := range []string{"tea", "silk"} {
		succeeds(t, pawl.Offer(f.ctx, manifest.Ref(id+":cargo"), "cargo", cargo, pawl.Key(cargo), manifest.OrStart(""), pawl.NextRun()))
	}
	f.awaitOf("manifest", id+":cargo", "waiting", nil)
}

// inheritCharters finishes the runs that bequeathCharters has left.
func inheritCharters(t *testing.T, engineURL string, ids ...string) {
	f := hostCharters(t, engineURL, true)
	defer f.Close()
	for _, id := range ids {
		open := charter.Ref(id + ":open")
		f.replies(open, "bid", "low", "1: low")
		succeeds(t, f.Admin().TryNow(f.ctx, f.awaitOf("charter", id+":open", "retrying", waitsLong).ID))
		f.replies(open, "bid", "high", "3: high")
		f.replies(open, "bid", "fair", "2: fair")
		succeeds(t, charter.WaitUndos(f.ctx, id+":open"))
		if _, err := charter.Start(f.ctx, id+":never", id).Wait(f.ctx); !errors.Is(err, pawl.ErrCanceled) {
			t.Errorf("the run for which a cancel has waited ends with %v", err)
		}
		if seen := f.harbor.seen(); len(seen[id+" taken"]) != 0 || len(seen[id+" left"]) != 1 {
			t.Errorf("the berth %s must be left once, and not be taken again: %v", id, seen)
		}

		f.replies(manifest.Ref(id+":cargo"), "cargo", "rum", "tea silk rum")
		f.replies(manifest.Ref(id+":cargo"), "cargo", "tea", "tea silk rum")
	}
}
