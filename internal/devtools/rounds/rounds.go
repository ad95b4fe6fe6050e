// Package rounds compares several ways to do a job: each [Job] has sides that run in
// turns, one round after the other, so that changes of the machine's load affect all of
// them. The result of a side is the median of its rounds; the comparison is the median
// of the ratios within a round.
package rounds

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/devtools/measure"
)

// Job is a job with all its sides. The first side is compared with the others.
type Job struct {
	Name  string
	Sides []Side
}

// Only returns the jobs with the given names; without names, all jobs.
func Only(jobs []Job, names ...string) []Job {
	return slices.DeleteFunc(jobs, func(j Job) bool { return len(names) > 0 && !slices.Contains(names, j.Name) })
}

// Side does a job in its way, once per round.
type Side struct {
	Name string
	Do   func(ctx context.Context) (Figure, error)
}

// Figure is the result of one side of a job. Measures that it does not have are zero.
type Figure struct {
	Job      string  `json:"job"`
	System   string  `json:"system"`
	Ops      int64   `json:"ops"` // total of all rounds
	OpsPerS  float64 `json:"ops_per_s,omitempty"`
	P50      float64 `json:"p50_us,omitempty"`
	P99      float64 `json:"p99_us,omitempty"`
	P999     float64 `json:"p999_us,omitempty"`
	Max      float64 `json:"max_us,omitempty"`        // maximum of all rounds
	CPUPerOp float64 `json:"cpu_us_per_op,omitempty"` // of this process and others that serve it, including kernel time
	Allocs   float64 `json:"allocs_per_op,omitempty"` // of this process
	// CPUParts holds the part of each process in CPUPerOp, by its name.
	CPUParts map[string]float64 `json:"cpu_us_per_op_of,omitempty"`
}

// Of returns the figure of a load. It omits percentiles above which there is less than
// one operation.
func Of(r *measure.Result) Figure {
	f := Figure{Ops: r.Ops, P50: measure.Micros(r.Latencies, 50), Max: measure.Micros(r.Latencies, 100)}
	if r.Ops >= 100 {
		f.P99 = measure.Micros(r.Latencies, 99)
	}
	if r.Ops >= 1000 {
		f.P999 = measure.Micros(r.Latencies, 99.9)
	}
	if r.Ops > 0 && r.Took > 0 {
		f.OpsPerS = float64(r.Ops) / r.Took.Seconds()
		f.CPUPerOp = r.CPU.Seconds() * 1e6 / float64(r.Ops)
		f.Allocs = float64(r.Mallocs) / float64(r.Ops)
		for name, cpu := range r.Parts {
			if f.CPUParts == nil {
				f.CPUParts = map[string]float64{}
			}
			f.CPUParts[name] = cpu.Seconds() * 1e6 / float64(r.Ops)
		}
	}
	return f
}

// Run runs all jobs, each with a number of rounds. It calls progress with the current
// measurement and its progress, from 0 to 1; progress may be nil.
func Run(ctx context.Context, title string, jobs []Job, rounds int, progress func(what string, done float64, ops int64)) (*Report, error) {
	if rounds < 1 {
		return nil, fmt.Errorf("run %s: %d rounds, want at least 1", title, rounds)
	}
	r := newReport(title, rounds)
	for i, job := range jobs {
		taken := make([][]Figure, len(job.Sides)) // by side, then by round
		for round := range rounds {
			for k, side := range job.Sides {
				if progress != nil {
					part := float64(round*len(job.Sides)+k) / float64(rounds*len(job.Sides))
					progress(job.Name+", "+side.Name, (float64(i)+part)/float64(len(jobs)), 0)
				}
				if ctx.Err() != nil {
					return nil, context.Cause(ctx)
				}
				f, err := side.Do(ctx)
				if err != nil {
					return nil, fmt.Errorf("%s with %s: %w", job.Name, side.Name, err)
				}
				f.Job, f.System = job.Name, side.Name
				taken[k] = append(taken[k], f)
				r.RoundFigures = append(r.RoundFigures, f)
				if k > 0 {
					r.RoundRatios = append(r.RoundRatios, ratio(taken[0][round:], taken[k][round:]))
				}
			}
		}
		for k := range taken {
			r.Figures = append(r.Figures, middle(taken[k]))
			if k > 0 {
				r.Ratios = append(r.Ratios, ratio(taken[0], taken[k]))
			}
		}
	}
	r.LoadAfter = machineLoad()
	return r, nil
}

// middle returns the medians of the rounds, for each measure separately.
func middle(rounds []Figure) Figure {
	f := rounds[0]
	f.Ops = 0
	for _, x := range rounds {
		f.Ops += x.Ops
		f.Max = max(f.Max, x.Max)
	}
	for _, m := range measures {
		all := make([]float64, len(rounds))
		for i := range rounds {
			all[i] = *m(&rounds[i])
		}
		*m(&f) = median(all)
	}
	f.CPUParts = maps.Clone(f.CPUParts)
	for name := range f.CPUParts {
		var all []float64
		for _, x := range rounds {
			all = append(all, x.CPUParts[name])
		}
		f.CPUParts[name] = median(all)
	}
	return f
}

// measures are the measures of a figure that have medians and ratios.
var measures = []func(*Figure) *float64{
	func(f *Figure) *float64 { return &f.OpsPerS },
	func(f *Figure) *float64 { return &f.P50 },
	func(f *Figure) *float64 { return &f.P99 },
	func(f *Figure) *float64 { return &f.P999 },
	func(f *Figure) *float64 { return &f.CPUPerOp },
	func(f *Figure) *float64 { return &f.Allocs },
}

// median returns the median of the values that are not zero, which means missing.
func median(all []float64) float64 {
	all = slices.DeleteFunc(all, func(v float64) bool { return v == 0 })
	n := len(all)
	if n == 0 {
		return 0
	}
	slices.Sort(all)
	return (all[(n-1)/2] + all[n/2]) / 2
}

// ratio returns the median of the ratios of two sides within a round, for each measure
// separately.
func ratio(ours, theirs []Figure) Ratio {
	quotients := make([]Figure, len(ours))
	for i := range ours {
		for _, m := range measures {
			if by := *m(&theirs[i]); by > 0 {
				*m(&quotients[i]) = *m(&ours[i]) / by
			}
		}
	}
	q := middle(quotients)
	return Ratio{
		Job: ours[0].Job, System: ours[0].System, Against: theirs[0].System,
		Ops: q.OpsPerS, P50: q.P50, P99: q.P99, P999: q.P999, CPU: q.CPUPerOp,
	}
}
