package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/spec/check"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// patience bounds each phase of a round, such as a kill with its recovery.
const patience = 3 * time.Minute

// round is a number of kills under one application, with new data.
type round struct {
	plan         *plan
	name, dir    string
	first, kills int // the number of kills before it, and in it
	random       *rand.Rand

	servers *servers.Servers
	workers [2]*spawn.Child
	log     *os.File // of the workers, the callers and the kills
	runs    *runs
	loads   []*load

	pauses   pauses
	findings []string
}

func (r *round) run(ctx context.Context) (err error) {
	if err := os.Mkdir(r.dir, 0o700); err != nil {
		return err
	}
	if r.log, err = openToAppend(filepath.Join(r.dir, "components.log")); err != nil {
		return err
	}
	defer r.log.Close()
	if r.runs, err = openRuns(filepath.Join(r.dir, "runs")); err != nil {
		return err
	}
	defer r.runs.Close()
	if r.servers, err = r.plan.engine.Serve(r.plan.pawl, r.name, r.dir); err != nil {
		return err
	}
	if r.plan.verbose {
		fmt.Printf("The console, with the token in ~/.pawl/token: %s/ui/\n", r.servers.HTTP(0))
	}
	err = r.work(ctx)
	for _, c := range r.workers {
		if c != nil {
			c.Kill()
		}
	}
	if err := errors.Join(err, r.servers.Close()); err != nil {
		return err
	}
	return r.judge()
}

// work runs the applications while processes are killed, and audits them.
func (r *round) work(ctx context.Context) (err error) {
	ctx, fail := context.WithCancelCause(ctx)
	late := time.AfterFunc(patience, func() { fail(fmt.Errorf("no progress for %v", patience)) })
	defer func() {
		late.Stop()
		if ctx.Err() != nil && !errors.Is(err, context.Cause(ctx)) {
			err = errors.Join(context.Cause(ctx), err)
		}
		fail(nil)
		for _, l := range r.loads {
			l.end()
		}
	}()
	app, err := r.start(ctx)
	if err != nil {
		return err
	}
	defer app.Close()
	ctx = app.Context(ctx)
	for name := range strings.SplitSeq(r.plan.apps, ",") {
		r.loads = append(r.loads, startLoad(ctx, applications[name], r.plan.rate, fail))
	}
	for n := range r.kills {
		r.await(ctx, r.plan.units*(n+1)/(r.kills+1))
		late.Reset(patience)
		if err := r.kill(ctx, n); err != nil {
			return fmt.Errorf("kill %d: %w", r.first+n+1, err)
		}
		late.Reset(patience)
	}
	r.await(ctx, r.plan.units)
	late.Reset(patience)
	return r.audit(ctx)
}

// start starts the workers, and returns the one of the callers.
func (r *round) start(ctx context.Context) (*pawl.App, error) {
	if _, err := r.servers.Leader(ctx); err != nil {
		return nil, err
	}
	for i := range r.workers {
		if err := r.startWorker(ctx, i); err != nil {
			return nil, err
		}
	}
	app, err := pawl.Open(ctx, r.servers.URL, pawl.Config{App: r.name, Logger: slog.New(slog.NewTextHandler(r.log, nil))})
	if err != nil {
		return nil, err
	}
	if err := app.Start(ctx); err != nil {
		return nil, errors.Join(err, app.Close())
	}
	return app, nil
}

// await waits until each application has made progress, and has done a number of units.
func (r *round) await(ctx context.Context, units int) {
	var targets []int
	for _, l := range r.loads {
		targets = append(targets, max(units, int(l.done.Load())+1+r.random.IntN(4)))
	}
	for i, l := range r.loads {
		l.await(ctx, targets[i])
	}
}

// audit ends the calls, and checks the books.
func (r *round) audit(ctx context.Context) error {
	for _, l := range r.loads {
		l.end()
	}
	for _, l := range r.loads {
		units := int(l.done.Load())
		differences, err := l.app.Audit(ctx, units)
		if err != nil {
			return fmt.Errorf("audit %s: %w", l.app.Unit, err)
		}
		if len(differences) > 0 {
			return fmt.Errorf("%d differences in the books of %s, the first: %s", len(differences), l.app.Unit, differences[0])
		}
		r.findings = append(r.findings, fmt.Sprintf("%d %s", units, l.app.Unit))
	}
	return nil
}

// judge checks the files that the processes have written.
func (r *round) judge() error {
	report, err := check.File(r.servers.Trace, check.Options{Settled: true})
	if err != nil {
		return fmt.Errorf("check the trace: %w", err)
	}
	text, err := os.ReadFile(r.runs.Name())
	if err != nil {
		return err
	}
	c := countRuns(string(text))
	if c.steps < report.Outcomes || report.Outcomes == 0 {
		return fmt.Errorf("%d steps were counted, but the trace has %d outcomes", c.steps, report.Outcomes)
	}
	if len(c.repeated) > 0 {
		return fmt.Errorf("%d steps ran again although their components lived, the first: %s", len(c.repeated), c.repeated[0])
	}
	if c.expired > 0 {
		r.findings = append(r.findings, fmt.Sprintf("%d steps run again after an outage of over %v", c.expired, longOutage))
	}
	r.findings = append(r.findings,
		fmt.Sprintf("%d steps, %d run again after the death of their component", c.steps, c.moved),
		fmt.Sprintf("%d events of %d keepers keep the rules", report.Events, report.Lives))
	return nil
}
