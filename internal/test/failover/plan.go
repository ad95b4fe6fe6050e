package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// plan describes a run. The flags in main.go explain its fields.
type plan struct {
	engine                    *servers.Fleet
	pawl, dir                 string
	kills, round, systemEvery int
	victims, apps             string
	rate, units               int
	seed                      uint64
	verbose, actionsOnly      bool
	backlog                   bool // the leader puts every tell on disk that it may
	out                       io.Writer
}

func (p *plan) validate() error {
	for name := range strings.SplitSeq(p.apps, ",") {
		app, ok := applications[name]
		if !ok {
			return fmt.Errorf("--apps: %q is not one of airline, bank, orders", name)
		}
		if p.units > app.Units {
			return fmt.Errorf("--units: %s has only %d", name, app.Units)
		}
	}
	switch {
	case p.victims != "all" && p.victims != "keeper":
		return fmt.Errorf("--victims: %q is not one of all, keeper", p.victims)
	case min(p.kills, p.round, p.systemEvery, p.rate) < 1:
		return errors.New("--kills, --round, --system-every and --rate must be at least 1")
	}
	return nil
}

// run runs the rounds, and prints the pauses of those that have passed.
func (p *plan) run(ctx context.Context) (err error) {
	all, random, done := pauses{}, rand.New(rand.NewPCG(p.seed, 0)), 0
	for n := 1; done < p.kills && err == nil; n++ {
		name := fmt.Sprint("round", n)
		r := &round{plan: p, name: name, dir: filepath.Join(p.dir, name), first: done, kills: min(p.round, p.kills-done), random: random, pauses: pauses{}}
		if err = r.run(ctx); err != nil {
			err = fmt.Errorf("round %d, with data and logs in %s: %w", n, r.dir, err)
			break
		}
		for victim, ds := range r.pauses {
			all[victim] = append(all[victim], ds...)
		}
		done += r.kills
		fmt.Fprintf(p.out, "%d kills: %s\n", done, strings.Join(r.findings, "; "))
		err = os.RemoveAll(r.dir)
	}
	all.print(p.out)
	if err == nil {
		fmt.Fprintf(p.out, "OK: %d kills, no error for a caller, nothing lost, nothing doubled\n", done)
	}
	return err
}

// pauses are the times for which callers waited, by the kind of victim.
type pauses map[string][]time.Duration

func (p pauses) print(w io.Writer) {
	for _, victim := range slices.Sorted(maps.Keys(p)) {
		ds := slices.Sorted(slices.Values(p[victim]))
		fmt.Fprintf(w, "%-9s  %4d kills, pause p50 %v, p99 %v, longest %v\n", victim, len(ds), crash.Quantile(ds, 0.5), crash.Quantile(ds, 0.99), crash.Quantile(ds, 1))
	}
}
