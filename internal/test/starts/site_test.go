package starts

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

type opener = func(ctx context.Context, engine string) (*pawl.App, error)

// site is the application on an engine. Its release v1 is always up.
type site struct {
	testing.TB
	bank
	launch func(opener) (stop func())
	apps   map[string]*pawl.App
}

func newSite(tb testing.TB, launch func(opener) func()) *site {
	return &site{TB: tb, launch: launch, apps: map[string]*pawl.App{}, bank: bank{keys: map[string]bool{}, accounts: map[string]string{}}}
}

func (s *site) deploy(release string) (stop func()) {
	return s.launch(func(ctx context.Context, engine string) (*pawl.App, error) {
		app, err := pawl.Open(ctx, engine, pawl.Config{App: "test", Version: release, Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			return nil, err
		}
		s.register(app, release)
		s.apps[release] = app
		return app, app.Start(ctx)
	})
}

func (s *site) must(err error) {
	if s.Helper(); err != nil {
		s.Fatal(err)
	}
}

func (s *site) clientOf(release, tenant string) context.Context {
	return pawl.WithLabel(s.apps[release].Context(context.Background()), "tenant", tenant)
}

func (s *site) use(release string) {
	s.must(s.apps["v1"].Admin().UseRelease(s.clientOf("v1", ""), release))
}

// idOf returns the id of a run, which is also its account, its tenant and its group.
func idOf(k kind, event string) string { return k.name + ", " + event + ":fee" }

// startAll makes a start of each kind. Member is the name and the value of a further member of the input.
func (s *site) startAll(release, event string, member ...string) {
	for _, k := range kinds {
		id := idOf(k, event)
		if k.replaces {
			ctx := s.clientOf(release, "earlier")
			_, err := anyFee.Start(ctx, id, map[string]string{"Does": "nothing"}).Wait(ctx)
			s.must(err)
		}
		in := map[string]string{"Account": id, "Does": event}
		if member != nil {
			in[member[0]] = member[1]
		}
		s.must(k.send(s.clientOf(release, id), start{Release: release, ID: id, Input: in, Admin: s.apps["v1"].Admin()}))
	}
}

// runID returns the id of the run that a start for an id begins.
func runID(id string) string {
	if strings.HasPrefix(id, "firing") && strings.HasSuffix(id, ":fee") {
		return id + "@rarely@1970-01-01T00:00:01Z"
	}
	return id
}

func holderOf(id string) string { return strings.Replace(id, ":fee", ":holder", 1) }

// fillLimit takes the only place of each tenant.
func (s *site) fillLimit(event string) {
	for _, k := range kinds {
		id := idOf(k, event)
		s.must(anyFee.Start(s.clientOf("v1", id), holderOf(id), map[string]string{"Does": "hold"}).Err())
	}
	s.awaitAll(event, func(_ kind, id string) error { return s.hasRun(holderOf(id), pawl.StatusWaiting, "leave") })
}

// freeLimit checks that the runs wait for those places, and frees the places.
func (s *site) freeLimit(event string) {
	s.wantRuns(event, pawl.StatusQueued, "fees")
	for _, k := range kinds {
		s.must(pawl.Offer(s.clientOf("v1", ""), anyFee.Ref(holderOf(idOf(k, event))), "leave", ""))
	}
}

// await asks until the answer is nil. The engines have no common signal for a change of a run.
func (s *site) await(ask func() error) {
	s.Helper()
	const pause, patience = 100 * time.Millisecond, time.Minute
	err := ask()
	for waited := pause; err != nil && waited < patience; waited += pause {
		time.Sleep(pause) //nolint:forbidigo // between two polls
		err = ask()
	}
	s.must(err)
}

func (s *site) awaitAll(event string, ask func(k kind, id string) error) {
	s.await(func() (err error) {
		for _, k := range kinds {
			err = errors.Join(err, ask(k, idOf(k, event)))
		}
		return err
	})
}

func (s *site) hasRun(id string, status pawl.Status, why string) error {
	for run, err := range anyFee.Runs(s.clientOf("v1", ""), pawl.Query{ID: runID(id)}) {
		if err == nil && (run.Status != status || !strings.Contains(run.Why, why)) {
			err = fmt.Errorf("%s is %s: %q; want %s: %q", id, run.Status, run.Why, status, why)
		}
		return err
	}
	return fmt.Errorf("%s has no run", id)
}

func (s *site) wantRuns(event string, status pawl.Status, why string) {
	s.awaitAll(event, func(_ kind, id string) error { return s.hasRun(id, status, why) })
}

func (s *site) hasBooked(account, want string) error {
	if got := s.statement(account); got != want {
		return fmt.Errorf("the bank has %q for %s, want %q", got, account, want)
	}
	return nil
}

// wantBooked checks the account of each run, and that a waiting starter has received the result.
func (s *site) wantBooked(event string, want func(id string) string) {
	s.awaitAll(event, func(k kind, id string) error {
		if err := s.hasBooked(id, want(id)); err != nil || !k.awaited {
			return err
		}
		return s.hasBooked("result of "+id, want(id))
	})
}

func (s *site) wantCharged(event, want string) {
	s.wantBooked(event, func(string) string { return want })
}

// hasReports checks the number of the reports with a code for the run of a start.
func (s *site) hasReports(id, code string, want int) error {
	got := 0
	for in, err := range s.apps["v1"].Admin().Invocations(s.clientOf("v1", ""), pawl.Query{Type: string(anyFee), ID: runID(id), Status: pawl.StatusParked}) {
		if s.must(err); strings.Contains(in.Why, code) {
			got++
		}
	}
	if got != want {
		return fmt.Errorf("%s has %d reports %s, want %d", id, got, code, want)
	}
	return nil
}

func (s *site) wantFailedFirings(event string) {
	s.awaitAll(event, func(k kind, id string) error {
		if k.scheduled {
			return s.hasReports(id, "failed_firing", 1)
		}
		return s.hasReports(id, "failed_firing", 0)
	})
}
