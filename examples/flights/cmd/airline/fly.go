package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/pawl-go/pawl/internal/spec/check"
	"github.com/pawl-go/pawl/internal/test/crash"
	"github.com/pawl-go/pawl/internal/test/crash/hosts"
	"github.com/pawl-go/pawl/internal/test/examples/flightsrun"
)

// report is the result of a run.
type report struct {
	OK         bool                `json:"ok"`
	Seed       uint64              `json:"seed"`
	Durability string              `json:"durability"`
	Asked      int                 `json:"kills_asked"`
	Run        *crash.Result       `json:"run"`
	Recovery   recovery            `json:"recovery_ms"`
	Verdict    *flightsrun.Verdict `json:"verdict"`
	AuditTime  time.Duration       `json:"audit_ns"`
	Hosts      []string            `json:"hosts,omitempty"` // hosts on which the verdict was read, if there are several
	Trace      *traced             `json:"trace,omitempty"`
}

// traced is the result of the check of the trace.
type traced struct {
	*check.Report
	Error string        `json:"error,omitempty"` // the violation, if there is one
	Time  time.Duration `json:"check_ns"`
}

// recovery summarizes the times from a restart to the first new answer, in
// milliseconds.
type recovery struct {
	P50 float64 `json:"p50"`
	Max float64 `json:"max"`
}

// fly runs the airline through its kills, and audits it.
func fly(ctx context.Context, o options) (r *report, err error) {
	show := newProgress(os.Stderr, o.flights, o.kills)
	fmt.Fprintf(os.Stderr, "The console: %s\n", flightsrun.Link(o.console, ""))
	show.begin(o)
	job := crash.Job{Dir: o.dir, Durability: o.durability, Rate: o.rate, Console: o.console}
	if o.trace {
		job.Trace = filepath.Join(o.dir, "trace.jsonl")
	}
	run := crash.Run{Job: job, Kills: o.kills, Seed: o.seed, Watch: show.watch}
	books := func(_ context.Context, read func(name, engine string) error) error { return read("", job.Engine()) }
	if o.durability == "replicated" {
		var three *hosts.Hosts
		if three, err = hosts.New(ctx, o.dir); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, three.Close()) }()
		run.Next, run.Fenced = three.Next, hosts.Fenced
		books = three.Each
	}
	result, err := flightsrun.Run(ctx, run, o.flights)
	show.end()
	if err != nil {
		return nil, err
	}
	began := time.Now()
	verdict, at, err := audit(ctx, o.flights, books)
	if err != nil {
		return nil, fmt.Errorf("audit: %w", err)
	}
	all := result.Recoveries()
	r = &report{
		OK:   verdict.OK() && len(result.Kills) == o.kills,
		Seed: o.seed, Durability: o.durability, Asked: o.kills,
		Run: result, Verdict: verdict, AuditTime: time.Since(began), Hosts: at,
		Recovery: recovery{P50: milliseconds(crash.Quantile(all, 0.5)), Max: milliseconds(crash.Quantile(all, 1))},
	}
	if o.trace {
		r.check(job)
	}
	return r, nil
}

// stay flies on in this process until ctx ends: with the data of the run, or after a run on three hosts with new data.
func stay(ctx context.Context, o options) error {
	job := crash.Job{Dir: o.dir, Durability: o.durability}
	if o.durability == "replicated" {
		job = crash.Job{Dir: filepath.Join(o.dir, "stay"), Durability: "process"}
	}
	fmt.Fprintf(os.Stderr, "\nThe airline flies on, with one airport closed: %s (Ctrl-C ends it)\n", flightsrun.Link(o.console, "waits"))
	return flightsrun.Stay(ctx, job.Engine(), o.console)
}

// audit reads the data, on each host if there are several. The verdict contains the
// differences of all hosts.
func audit(ctx context.Context, units int, books func(context.Context, func(name, engine string) error) error) (verdict *flightsrun.Verdict, at []string, err error) {
	err = books(ctx, func(name, engine string) error {
		v, err := flightsrun.Audit(ctx, engine, units)
		if err != nil {
			return err
		}
		if name != "" {
			at = append(at, name)
			for i := range v.Differences {
				v.Differences[i] = "host " + name + ": " + v.Differences[i]
			}
		}
		if verdict == nil {
			verdict = v
			return nil
		}
		verdict.Differences = append(verdict.Differences, v.Differences...)
		return nil
	})
	return verdict, at, err
}

// check checks the trace against the semantics.
func (r *report) check(job crash.Job) {
	began := time.Now()
	found, err := job.CheckTrace()
	r.Trace = &traced{Report: found, Time: time.Since(began)}
	if err != nil {
		r.OK, r.Trace.Error = false, err.Error()
	}
}

func milliseconds(d time.Duration) float64 {
	return float64(d.Round(10*time.Microsecond)) / float64(time.Millisecond)
}
