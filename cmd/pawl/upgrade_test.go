//go:build systems

package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/engine/local"
	"github.com/pawl-go/pawl/internal/httpapi/v1"
	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/testkit/rig"
)

// releases are the released commits with several hosts, and their formats.
var releases = map[string]int{"7d67aab": 37, "624c154e": 40, "a6e1fcd9": 42, "ae02bb2f": 43, "e06e65ad": 44, "ab6a1a8b": 45, "cda0bb5d": 46, "c8eb7493": 47}

// eachRelease runs a test for the releases with at least this format.
func eachRelease(t *testing.T, leastFormat int, test func(t *testing.T, commit string, format int)) {
	commits := slices.SortedFunc(maps.Keys(releases), func(a, b string) int { return releases[a] - releases[b] })
	commits = slices.DeleteFunc(commits, func(commit string) bool { return releases[commit] < leastFormat })
	for _, commit := range commits {
		t.Run(commit, func(t *testing.T) { test(t, commit, releases[commit]) })
	}
}

// upgrade restarts a host with this build.
func (h *trio) upgrade(i int) {
	h.hosts[i].Apply(system.Terminate)
	h.hosts[i].Wait()
	h.program = ""
	h.start(i)
	h.keeper(2)
}

func (h *trio) makeKeeper(i int) {
	h.t.Helper()
	eventually(h.t, func() error {
		out, _ := command(h.t, "queue", "replication", "takeover", "journal", "--socket", filepath.Join(h.data(i), local.HostSocketName))
		if h.keeper(2) != i {
			return errors.New(out)
		}
		return nil
	})
}

// allRun fails the test if a host has ended.
func (h *trio) allRun() {
	h.t.Helper()
	prints(h.t, v1.ExitDone, "", "ready", "--engine", h.url())
	for i, p := range h.hosts {
		select {
		case <-p.Done():
			h.t.Fatalf("host %d has ended", i+1)
		default:
		}
	}
}

// failTells leaves more failed tells than a keeper has in memory.
func failTells(t *testing.T, engineURL string) {
	const tells, senders = 10_500, 100
	app, shows := hostEstates(t, engineURL, false)
	defer app.Close()
	var sending sync.WaitGroup
	for s := range senders {
		sending.Go(func() {
			for range tells / senders {
				if err := pawl.Tell(app.Context(t.Context()), pawl.Actor[*Estate]("ruin"+strconv.Itoa(s)), (*Estate).Repair, pawl.None{}); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	sending.Wait()
	shows(fmt.Sprint(`"parked": `, tells), "ps -o json")
}

// TestUpgradeOfHosts upgrades the real programs of each release one by one, under load. Meanwhile a new keeper
// writes nothing that ends the older hosts.
func TestUpgradeOfHosts(t *testing.T) {
	eachRelease(t, 0, func(t *testing.T, commit string, format int) {
		h := newTrio(t, "")
		h.program = rig.Released(t, commit)
		h.start(0, 1, 2)
		h.keeper(2)
		h.args = goldenFlags
		h.upgrade(0)
		h.makeKeeper(0)
		load := startTakers(t, h.url())
		defer load.end()
		failTells(t, h.url())
		if format < 40 {
			offerIsRefused(t, h.url())
		}
		bequeath(t, h.url(), "mixed")
		load.after("the keeper is upgraded")
		h.allRun()
		if format < 43 {
			comesToPrint(t, v1.ReleaseUnstated+" on ", "doctor", "--engine", h.url())
		}
		if format < local.Format {
			comesToPrint(t, fmt.Sprintf("%s reads up to format %d", h.addrs[1], format), "doctor", "--engine", h.url())
			comesToPrint(t, "upgrade that host", "raise-format", "--yes", "--engine", h.url())
		}

		h.makeKeeper(1)
		load.after("an older host is the keeper again")
		load.end()
		h.upgrade(2)
		h.upgrade(1)
		h.allRun()
		inherit(t, h.url(), "mixed")
		prints(t, v1.ExitDone, "raised", "raise-format", "--yes", "--engine", h.url())
		if out, _ := command(t, "doctor", "--engine", h.url()); strings.Contains(out, "reads up to format") || strings.Contains(out, "older release") {
			t.Errorf("the upgrade is not over:\n%s", out)
		}
	})
}

func offerIsRefused(t *testing.T, engineURL string) {
	app, err := pawl.Open(t.Context(), engineURL, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	defer app.Close()
	succeeds(t, app.Start(t.Context()))
	ctx, cancel := context.WithTimeout(app.Context(t.Context()), 10*time.Second)
	defer cancel()
	err = pawl.Offer(ctx, pawl.Actor[*Voyage]("early"), "news", "x")
	if !errors.Is(err, pawl.ErrUnavailable) || !strings.Contains(err.Error(), "upgrade that host") {
		t.Errorf("an offer during the upgrade: %v", err)
	}
}

// A host of this build starts once without its disk, and then loses it, among hosts of 624c154e, which do not wait
// for an empty directory to catch up.
func TestEmptyDirectoryAmongOlderHosts(t *testing.T) {
	t.Parallel()
	h := newTrio(t, "")
	older := rig.Released(t, "624c154e")
	h.program = older
	h.start(0, 1, 2)
	h.keeper(2)
	h.hosts[0].Kill()
	h.hosts[1].Kill()
	unmount(t, h.data(1))
	h.program = ""
	h.start(1)
	h.hosts[1].Line("a connection is established")
	h.hosts[1].Kill()
	mount(t, h.data(1))
	h.start(1)
	h.keeper(1)

	h.program = older
	h.start(0)
	h.keeper(2)
	h.hosts[1].Kill()
	unmount(t, h.data(1))
	h.program = ""
	h.start(1)
	h.hosts[1].Line("this host has caught up")
	h.hosts[1].Kill()
	mount(t, h.data(1))
	h.start(1)
	h.hosts[1].Line("another data directory has replaced this one")
}

// TestUpgradeOnPostgres lets this build take over from the real program of each release that has all that bequeath uses.
func TestUpgradeOnPostgres(t *testing.T) {
	t.Parallel()
	eachRelease(t, 40, upgradeOnPostgres)
}

func upgradeOnPostgres(t *testing.T, commit string, _ int) {
	url := rig.Postgres(t, "").URL() + "?"
	startOlder := func() *rig.Process {
		older := rig.Start(t, commit, nil, rig.Released(t, commit), append([]string{"serve", "--app", "orders", "--engine", url, "--listen", "127.0.0.1:0"}, goldenFlags...)...)
		older.Line("/ui/ tcp=")
		return older
	}
	older := startOlder()
	newer := goldenKeeper(t, url)
	bequeath(t, url+"keeper=no", "before")
	load := startTakers(t, url+"keeper=no")
	defer load.end()
	older.Apply(system.Terminate)
	older.Wait()
	load.after("the keeper is upgraded")
	startOlder() // it joins the newer keeper, and follows to the next one
	next := goldenKeeper(t, url)
	newer.Apply(system.Terminate)
	newer.Wait()
	load.after("a newer keeper follows a newer one")
	comesToPrint(t, "candidate", "ps", "--app", "orders", "--engine", url)
	load.end()
	inherit(t, url+"keeper=no", "before")
	next.Kill()
}

// Two workers that call each other get SIGTERM at the same moment. One of them is the keeper. Their drains
// have no time limit, so the test fails if one waits for a call that cannot begin.
func TestWorkersEndTogether(t *testing.T) {
	t.Parallel()
	pg := rig.Postgres(t, "")
	for round, programs := range [][]string{{"clerk", "shelf"}, {"shelf", "clerk"}, {"store", "store"}, {"store", "store"}, {"store"}} {
		url := fmt.Sprint(pg.URL(), "?schema=round", round)
		var workers []*rig.Process
		for _, name := range programs {
			p := rig.Start(t, name, nil, name, url)
			p.Line("ready")
			workers = append(workers, p)
		}
		app, err := pawl.Open(t.Context(), url+"&keeper=no", pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
		succeeds(t, err)
		succeeds(t, app.Start(t.Context()))
		var sending sync.WaitGroup
		for s := range 50 {
			sending.Go(func() {
				ctx, shelf := app.Context(t.Context()), strconv.Itoa(s%8)
				for i := range 20 {
					if err := errors.Join(pawl.Tell(ctx, pawl.Actor[*Stock](shelf), (*Stock).Take, pawl.None{}),
						pawl.Tell(ctx, pawl.Actor[*Order](fmt.Sprint(s, "-", i)), (*Order).Place, shelf)); err != nil {
						t.Error(err)
					}
				}
			})
		}
		sending.Wait()
		began := time.Now() //nolint:forbidigo // only for the log
		for _, p := range workers {
			p.Apply(system.Terminate)
		}
		for _, p := range workers {
			if code := p.Wait(); code != 0 {
				t.Errorf("a worker has ended with %d", code)
			}
		}
		t.Logf("%v have ended after %v", programs, time.Since(began)) //nolint:forbidigo // only for the log
		app.Close()
	}
}
