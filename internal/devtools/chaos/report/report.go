// Package report sums up the results of package chaos, and writes them as HTML, Markdown and
// JSON. The first two share their tables (tables.go) and plots (plots.go), and need no script.
package report

import (
	"cmp"
	"slices"

	"github.com/pawl-go/pawl/internal/devtools/chaos"
)

// Report is the summary of runs of one plan. Times are in milliseconds.
type Report struct {
	Name       string            `json:"name"`
	Failures   int               `json:"failures"`
	Failed     int               `json:"failed_runs"` // by a broken invariant or another error
	Seconds    int               `json:"seconds"`
	Calm       int               `json:"calm_ms"` // median latency outside of outages; 0: not known
	Groups     []Group           `json:"groups"`
	Invariants []chaos.Invariant `json:"invariants"` // the sums of all runs
	Runs       []chaos.Result    `json:"runs"`

	Beside *Reference `json:"-"` // is shown with the failures of one node, if it is set
}

// Reference is the figures of another system for failures of one node.
type Reference struct {
	Name                   string
	Count, Detection, Calm int
	Outage, Highest        Spread
}

// Group is the failures of one kind.
type Group struct {
	Kind   chaos.Kind `json:"kind"`
	All    Times      `json:"all"`
	Leader Times      `json:"with_keeper"`
	Others Times      `json:"without_keeper"`

	failures []chaos.Failure
}

// Times describes some failures.
type Times struct {
	Count     int    `json:"count"`
	Busy      int    `json:"with_requests_in_flight"`
	Outage    Spread `json:"outage_ms"`
	Detection Spread `json:"detection_ms"`
	Agreement Spread `json:"agreement_ms"`
	Recovery  Spread `json:"recovery_ms"`
	Rest      Spread `json:"after_detection_ms"`
	Highest   Spread `json:"highest_ms"`
}

// Spread describes some numbers. Median and P99 are among them.
type Spread struct {
	Min    int `json:"min"`
	Median int `json:"median"`
	Mean   int `json:"mean"`
	P99    int `json:"p99"`
	Max    int `json:"max"`
}

func spread[T any](all []T, of func(T) int) Spread {
	n, sum := len(all), 0
	if n == 0 {
		return Spread{}
	}
	v := make([]int, n)
	for i, x := range all {
		v[i] = of(x)
		sum += v[i]
	}
	slices.Sort(v)
	return Spread{v[0], v[n/2], (sum + n/2) / n, v[(99*n-1)/100], v[n-1]}
}

func where(all []chaos.Failure, match func(chaos.Failure) bool) []chaos.Failure {
	return slices.DeleteFunc(slices.Clone(all), func(f chaos.Failure) bool { return !match(f) })
}

func times(all []chaos.Failure) Times {
	return Times{
		Count:     len(all),
		Busy:      len(where(all, func(f chaos.Failure) bool { return f.InFlight > 0 })),
		Outage:    spread(all, chaos.Failure.Outage),
		Detection: spread(all, func(f chaos.Failure) int { return f.Detection }),
		Agreement: spread(all, func(f chaos.Failure) int { return f.Agreement }),
		Recovery:  spread(all, func(f chaos.Failure) int { return f.Recovery }),
		Rest:      spread(all, func(f chaos.Failure) int { return f.Agreement + f.Recovery }),
		Highest:   spread(all, func(f chaos.Failure) int { return f.Highest }),
	}
}

// Of sums up runs.
func Of(runs ...chaos.Result) *Report {
	r := &Report{Runs: runs, Calm: spread(runs, func(run chaos.Result) int { return int(run.Calm + 0.5) }).Median}
	var all []chaos.Failure
	for _, run := range runs {
		all, r.Name, r.Seconds = append(all, run.Failures...), run.Name, r.Seconds+run.Seconds
		if run.Error != "" {
			r.Failed++
		}
		for _, inv := range run.Invariants {
			r.add(inv)
		}
	}
	r.Failures = len(all)
	for _, kind := range chaos.Kinds {
		if fs := where(all, func(f chaos.Failure) bool { return f.Kind == kind }); len(fs) > 0 {
			leader, others := where(fs, func(f chaos.Failure) bool { return f.Leader }), where(fs, func(f chaos.Failure) bool { return !f.Leader })
			r.Groups = append(r.Groups, Group{kind, times(fs), times(leader), times(others), fs})
		}
	}
	return r
}

func (r *Report) add(inv chaos.Invariant) {
	if !inv.Holds() {
		inv.Broken = cmp.Or(inv.Broken, "The numbers differ.")
	} // the sums may agree
	i := slices.IndexFunc(r.Invariants, func(old chaos.Invariant) bool { return old.Name == inv.Name })
	if i < 0 {
		r.Invariants = append(r.Invariants, inv)
		return
	}
	sum := &r.Invariants[i]
	sum.Got, sum.Want, sum.Broken = sum.Got+inv.Got, sum.Want+inv.Want, cmp.Or(sum.Broken, inv.Broken)
}

// Group returns the failures of a kind, which may be none.
func (r *Report) Group(kind chaos.Kind) Group {
	for _, g := range r.Groups {
		if g.Kind == kind {
			return g
		}
	}
	return Group{Kind: kind}
}
