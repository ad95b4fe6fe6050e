package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/chaos"
)

// Table is rows of text. The first row is the head, and the first column names the rows.
type Table [][]string

// Markdown returns the table in that format.
func (t Table) Markdown() string {
	var b strings.Builder
	for i, row := range t {
		for _, cell := range row {
			b.WriteString("| " + strings.NewReplacer("|", `\|`, "\n", " ").Replace(cell) + " ")
		}
		b.WriteString("|\n")
		if i == 0 {
			b.WriteString("| --- |" + strings.Repeat(" ---: |", len(row)-1) + "\n")
		}
	}
	return b.String()
}

// Number returns n with commas between its thousands.
func Number(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", Number(n/1000), n%1000)
}

// Time returns milliseconds with a unit, and with three digits at most below 100 s.
func Time(ms int) string {
	switch {
	case ms < 1000:
		return fmt.Sprint(ms, " ms")
	case ms < 99_950:
		return fmt.Sprintf("%.3g s", float64(ms)/1000)
	}
	return Number((ms+500)/1000) + " s"
}

// Range returns the least and the greatest time.
func (s Spread) Range() string { return Time(s.Min) + " to " + Time(s.Max) }

func many(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return Number(n) + " " + noun + "s"
}

// Title describes the kind and the number of the failures.
func (g Group) Title() string {
	return map[chaos.Kind]string{
		chaos.One: "One node killed", chaos.Pair: "A second node killed during the recovery", chaos.All: "All nodes killed",
		chaos.Restart: "One node killed and started again", chaos.Stop: "One node stopped and woken",
	}[g.Kind] + ", " + many(g.All.Count, "time")
}

// Bad reports whether a run has failed, or an invariant is broken.
func (r *Report) Bad() bool {
	return r.Failed > 0 || slices.ContainsFunc(r.Invariants, func(i chaos.Invariant) bool { return !i.Holds() })
}

// Verdict returns the first sentences.
func (r *Report) Verdict() string {
	head := many(r.Failures, "failure") + ". "
	for _, inv := range r.Invariants {
		if !inv.Holds() {
			return head + "This does not hold: " + inv.Name + "."
		}
	}
	switch {
	case r.Failed > 0:
		return fmt.Sprintf("%s%d of %s ended with an error.", head, r.Failed, many(len(r.Runs), "run"))
	case len(r.Invariants) == 0:
		return head + "No invariants were checked."
	}
	return head + "All invariants held."
}

// Typical returns a sentence about the failures of one node, or "".
func (r *Report) Typical() string {
	g := r.Group(chaos.One)
	if g.All.Count == 0 {
		return ""
	}
	text := "The typical outage after the death of one node lasted " + Time(g.All.Outage.Median)
	if g.Leader.Count > 0 && g.Others.Count > 0 {
		text += ", and " + Time(g.Leader.Outage.Median) + " if it had the leader"
	}
	if r.Beside != nil {
		text += "; in " + r.Beside.Name + " " + Time(r.Beside.Outage.Median)
	}
	return text + "."
}

// Setting returns a line about the runs.
func (r *Report) Setting() string {
	return fmt.Sprintf("%s: %s, %v in all.", r.Name, many(len(r.Runs), "run"), time.Duration(r.Seconds)*time.Second)
}

// Phases returns the statistics of a group.
func (g Group) Phases() Table {
	t := Table{{"time", "median", "mean", "least", "p99", "most"}}
	row := func(name string, s Spread) {
		t = append(t, []string{name, Time(s.Median), Time(s.Mean), Time(s.Min), Time(s.P99), Time(s.Max)})
	}
	row("Outage", g.All.Outage)
	if g.Leader.Count > 0 && g.Others.Count > 0 {
		row(Number(g.Leader.Count)+" with the leader", g.Leader.Outage)
		row(Number(g.Others.Count)+" without", g.Others.Outage)
	}
	row("Detection", g.All.Detection)
	row("Agreement", g.All.Agreement)
	row("Recovery", g.All.Recovery)
	if g.All.Highest.Max > 0 {
		row("Highest latency", g.All.Highest)
	}
	return t
}

// Compared returns the failures of one node beside the reference, which must be set.
func (r *Report) Compared() Table {
	b, g := r.Beside, r.Group(chaos.One).All
	return Table{
		{"one node", b.Name, "Pawl"},
		{"Nodes killed", Number(b.Count), Number(g.Count)},
		{"Typical outage", Time(b.Outage.Median), Time(g.Outage.Median)},
		{"Shortest and longest", b.Outage.Range(), g.Outage.Range()},
		{"Detection", Time(b.Detection), Time(g.Detection.Median)},
		{"Agreement and recovery", Time(b.Outage.Median - b.Detection), Time(g.Rest.Median)},
		{"Highest latency, median", Time(b.Highest.Median), Time(g.Highest.Median)},
		{"Highest latency, mean", Time(b.Highest.Mean), Time(g.Highest.Mean)},
		{"Highest latency, range", b.Highest.Range(), g.Highest.Range()},
		{"Latency without failures", Time(b.Calm), Time(r.Calm)},
	}
}

// Held returns the invariants.
func (r *Report) Held() Table {
	t := Table{{"invariant", "sum of all runs"}}
	for _, inv := range r.Invariants {
		if !inv.Holds() {
			inv.Name = "BROKEN: " + inv.Name
		}
		t = append(t, []string{inv.Name, Number(inv.Got) + " of " + Number(inv.Want)})
	}
	return t
}

// Longest returns the longest outages of a kind, each with its seed and its number in that run.
func (r *Report) Longest(kind chaos.Kind) Table {
	var all []chaos.Failure
	for _, run := range r.Runs {
		for i, f := range run.Failures {
			if f.Kind == kind {
				f.Nodes = fmt.Sprintf("seed %d, no. %d: %s", run.Seed, i+1, cmp.Or(f.Nodes, "all"))
				all = append(all, f)
			}
		}
	}
	slices.SortStableFunc(all, func(x, y chaos.Failure) int { return y.Outage() - x.Outage() })
	t := Table{{"longest outages", "detection", "agreement", "recovery"}}
	for _, f := range all[:min(5, len(all))] {
		t = append(t, []string{f.Nodes, Time(f.Detection), Time(f.Agreement), Time(f.Recovery)})
	}
	return t
}

// Sittings returns a row for each run.
func (r *Report) Sittings() Table {
	t := Table{{"seed", "began (UTC)", "failures", "machine", "load", "end"}}
	for _, run := range r.Runs {
		end, load := "no error", "unknown"
		if run.Error != "" {
			end = "error"
		} else if run.Interrupted {
			end = "interrupted"
		}
		if run.Load > 0 {
			load = fmt.Sprintf("%.1f", run.Load)
		}
		t = append(t, []string{fmt.Sprint(run.Seed), run.Began.UTC().Format("2006-01-02 15:04"), Number(len(run.Failures)), run.Machine, load, end})
	}
	return t
}
