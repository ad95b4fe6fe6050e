// Package chaos kills and stops the processes of any application by a plan, and measures the
// outages. It is the command pawl chaos (docs/operate/chaos.md).
//
//	kill           first sign          last sign          the probe "works" succeeds
//	 |-- detection --|--- agreement ---|--- recovery ---|-- start, pause, "check" --| next
//
// It sees the application from outside: by the output of its processes (watch.go), and by
// URLs and commands (probe.go). It signals only processes that it has started. A seed decides
// the order, the victims and the pauses; the schedule of the operating system is not repeated.
// Package report presents the results.
//
// The engine cannot be asked during an outage, so the phases end at lines in the output of the processes. Those few log messages are
// an interface, which TestSittings of examples/shipping checks. The plots are SVG, so that a report needs no script.
package chaos

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"math"
	"net/http"
	"os"
	"runtime"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/spec/check"
)

// Options are the settings of a run that are not in its plan.
type Options struct {
	Seed uint64
	Log  io.Writer   // receives the output of all processes, and the events
	Show func(Event) // is called for each event, after it is posted; the run waits for it
}

type run struct {
	*Plan
	Options
	cluster
	result Result
	// recoveries are the last times from detection to the end of an outage, with and without
	// the leader. The second kill of a pair aims at them.
	recoveries map[bool]time.Duration
}

// Run starts the processes of a plan from Parse, causes its failures, and kills all processes.
// It stops at the first error or broken invariant, or when ctx ends; the result says so.
func (p *Plan) Run(ctx context.Context, o Options) Result {
	began := time.Now()
	life, fail := context.WithCancelCause(ctx)
	r := &run{Plan: p, Options: o, recoveries: map[bool]time.Duration{}}
	r.cluster = cluster{watch: newWatch(p.Signs), log: log.New(o.Log, "", log.Ltime|log.Lmicroseconds), ctx: life, fail: fail}
	defer r.close() // also if Show ends the goroutine
	r.result = Result{
		Name: p.Name, Seed: o.Seed, Began: began.UTC().Truncate(time.Second), Columns: Columns, Failures: []Failure{}, Invariants: []Invariant{},
		Machine: fmt.Sprintf("%s/%s, %d processors", runtime.GOOS, runtime.GOARCH, runtime.NumCPU()),
	}
	for _, n := range p.Nodes {
		for _, proc := range n.Processes {
			r.members = append(r.members, &member{Process: proc, node: n.Name})
		}
	}
	err := cmp.Or(r.all(life), context.Cause(life))
	r.close()
	if r.result.Interrupted = ctx.Err() != nil; r.result.Interrupted {
		err = r.result.note(slices.Clone(r.result.Invariants)...) // only a violation stays an error
	}
	if err == nil && p.Trace != "" {
		err = r.checkTrace()
	}
	if err != nil {
		r.result.Error = err.Error()
	}
	r.result.Seconds = int(time.Since(began).Seconds())
	return r.result
}

func (r *run) all(ctx context.Context) error {
	err := r.within(ctx, 0, func(ctx context.Context) error {
		if err := r.restore(ctx); err != nil {
			return err
		}
		if err := r.Works.await(ctx); err != nil {
			return err
		}
		return r.check(ctx, r.Check, "check", &Failure{})
	})
	if err != nil {
		return fmt.Errorf("before the first failure: %w", err)
	}
	load := 0.0
	for i, b := range r.Blows(r.Seed) {
		if err := r.strike(ctx, b); err != nil {
			return fmt.Errorf("failure %d (%s of %v): %w", i+1, b.Kind, b.Nodes, err)
		}
		load += loadAverage()
		r.result.Load = math.Round(10*load/float64(i+1)) / 10
	}
	return r.within(ctx, 0, func(ctx context.Context) error { return r.check(ctx, r.Finish, "finish", &Failure{}) })
}

// within calls f with the time-out of the plan, and some more time.
func (r *run) within(ctx context.Context, more time.Duration, f func(context.Context) error) error {
	ctx, stop := context.WithTimeoutCause(ctx, r.Timeout+more, fmt.Errorf("the timeout of %v has passed", r.Timeout))
	defer stop()
	return f(ctx)
}

// check asks a probe for the invariants, and for the latencies of a failure.
func (r *run) check(ctx context.Context, p Probe, name string, f *Failure) error {
	if p.IsZero() {
		return nil
	}
	found, err := p.findings(ctx, name)
	if err != nil {
		return err
	}
	f.Highest, f.Waited, f.InFlight = max(0, int(math.Ceil(found.Highest))), found.Waited, found.InFlight
	r.result.Calm = cmp.Or(found.Calm, r.result.Calm)
	return r.result.note(found.Invariants...)
}

func (r *run) checkTrace() error {
	report, err := check.File(r.Trace, check.Options{})
	inv := Invariant{Name: "The events of the trace keep the rules of calls", Got: report.Events, Want: report.Events}
	switch _, broken := errors.AsType[*check.Violation](err); {
	case broken:
		inv.Got, inv.Broken = inv.Got-1, err.Error()
	case r.result.Interrupted && report.Events == 0:
		return nil
	case err != nil:
		return fmt.Errorf("check the trace: %w", err)
	case report.Events == 0:
		return fmt.Errorf("the trace %s is empty: give its path to the engine too", r.Trace)
	}
	return r.result.note(inv)
}

// announce shows an event, and posts it to the application. An error ends the run.
func (r *run) announce(ctx context.Context, e Event) {
	if e.At.IsZero() {
		e.At = time.Now()
	}
	for _, m := range r.of(e.Nodes) {
		e.Processes = append(e.Processes, m.Name)
	}
	r.log.Printf("%-12s failure %d, %s of %v: %s", "--- chaos", len(r.result.Failures)+1, e.Kind, e.Nodes, e.Phase)
	defer r.Show(e)
	if r.Events == "" {
		return
	}
	body, err := json.Marshal(e)
	if err == nil {
		_, err = request(ctx, http.MethodPost, r.Events, body)
	}
	if err != nil {
		r.fail(fmt.Errorf("post an event, which needs a process that is spared: %w", err))
	}
}

// loadAverage returns that of the last minute, or 0 if the system is not Linux.
func loadAverage() (load float64) {
	b, _ := os.ReadFile("/proc/loadavg")
	_, _ = fmt.Sscan(string(b), &load)
	return load
}
