package rounds

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"
)

// Report is the result of a run, with a figure for each side of each job.
type Report struct {
	Title      string   `json:"title"`
	Processors int      `json:"processors"`
	Rounds     int      `json:"rounds"`                // number of rounds, whose median is reported
	LoadBefore string   `json:"load_before,omitempty"` // load average of the last minute
	LoadAfter  string   `json:"load_after,omitempty"`
	Figures    []Figure `json:"figures"`
	Ratios     []Ratio  `json:"ratios"`
	// RoundFigures and RoundRatios hold the results of each round, of which Figures and Ratios are the medians.
	RoundFigures []Figure `json:"round_figures"`
	RoundRatios  []Ratio  `json:"round_ratios"`
}

// Ratio is the figure of the first side of a job divided by that of another one. A
// measure that one of them lacks is zero.
type Ratio struct {
	Job     string  `json:"job"`
	System  string  `json:"system"`
	Against string  `json:"against"`
	Ops     float64 `json:"ops_ratio,omitempty"` // higher is better
	P50     float64 `json:"p50_ratio,omitempty"` // lower is better, as for the fields below
	P99     float64 `json:"p99_ratio,omitempty"`
	P999    float64 `json:"p999_ratio,omitempty"`
	CPU     float64 `json:"cpu_ratio,omitempty"`
}

func newReport(title string, rounds int) *Report {
	return &Report{Title: title, Rounds: rounds, Processors: runtime.GOMAXPROCS(0), LoadBefore: machineLoad()}
}

// Add appends the results of a later run of the same jobs, with a prefix before the names of the jobs.
func (r *Report) Add(prefix string, later *Report) {
	r.Title, r.Processors, r.Rounds = later.Title, later.Processors, later.Rounds
	r.LoadBefore, r.LoadAfter = cmp.Or(r.LoadBefore, later.LoadBefore), later.LoadAfter
	for to, figures := range map[*[]Figure][]Figure{&r.Figures: later.Figures, &r.RoundFigures: later.RoundFigures} {
		for _, f := range figures {
			f.Job = prefix + f.Job
			*to = append(*to, f)
		}
	}
	for to, ratios := range map[*[]Ratio][]Ratio{&r.Ratios: later.Ratios, &r.RoundRatios: later.RoundRatios} {
		for _, x := range ratios {
			x.Job = prefix + x.Job
			*to = append(*to, x)
		}
	}
}

// Print writes the report as a table. The ratio in the row of a side is that of the
// first side to this one.
func (r *Report) Print(w io.Writer) {
	fmt.Fprintf(w, "%s: medians of %d round(s), %d processors, load %s before and %s after\n\n",
		r.Title, r.Rounds, r.Processors, r.LoadBefore, r.LoadAfter)
	width := 0
	for _, f := range r.Figures {
		width = max(width, len(f.Job))
	}
	fmt.Fprintf(w, "  %-*s %-20s %12s %10s %10s %10s %12s %12s   %s\n", width, "", "",
		"ops/s", "p50, us", "p99, us", "p99.9, us", "longest, us", "CPU/op, us", "first/this: ops, p50, p99, CPU")
	last := ""
	for _, f := range r.Figures {
		job := f.Job
		if job == last {
			job = ""
		}
		last = f.Job
		fmt.Fprintf(w, "  %-*s %-20s %12s %10s %10s %10s %12s %12s%s\n", width, job, f.System,
			number(f.OpsPerS, 0), number(f.P50, 2), number(f.P99, 2), number(f.P999, 0), number(f.Max, 0), number(f.CPUPerOp, 3), r.against(f))
		for _, name := range slices.Sorted(maps.Keys(f.CPUParts)) {
			fmt.Fprintf(w, "  %-*s %-20s %77s\n", width, "", "  of which "+name, number(f.CPUParts[name], 3))
		}
	}
}

// against returns the ratio of the first side to a figure, for its row.
func (r *Report) against(f Figure) string {
	for _, x := range r.Ratios {
		if x.Job == f.Job && x.Against == f.System {
			return fmt.Sprintf("   %6s %6s %6s %6s", number(x.Ops, 2), number(x.P50, 2), number(x.P99, 2), number(x.CPU, 2))
		}
	}
	return ""
}

func number(v float64, digits int) string {
	if v == 0 {
		return ""
	}
	return fmt.Sprintf("%.*f", digits, v)
}

// machineLoad returns the load average of the last minute, or "" if the system does not
// provide it.
func machineLoad() string {
	b, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		return ""
	}
	first, _, _ := strings.Cut(string(b), " ")
	return first
}
