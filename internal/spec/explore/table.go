package main

import (
	"fmt"
	"io"
	"math/big"
	"runtime"
	"text/tabwriter"

	"github.com/pawl-go/pawl/internal/spec"
	"github.com/pawl-go/pawl/internal/spec/journal"
	"github.com/pawl-go/pawl/internal/spec/program"
	"github.com/pawl-go/pawl/internal/spec/walk"
)

// list prints the programs and the mutants.
func list(out io.Writer) {
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "program\tfailures\tdescription")
	for _, p := range program.All() {
		about := p.About
		if p.Refuted != "" {
			about += " (to be refuted: " + p.Refuted + ")"
		}
		fmt.Fprintf(t, "%s\t%d\t%s\n", p.Name, p.Failures, about)
	}
	fmt.Fprintln(t, "\t\t")
	fmt.Fprintln(t, "mutant\t\t")
	for _, m := range spec.AllMutants() {
		fmt.Fprintf(t, "%s\t\t\n", m)
	}
	for _, m := range journal.AllMutants() {
		fmt.Fprintf(t, "%s\t\tof the second machine\n", m)
	}
	t.Flush() //nolint:errcheck // a terminal
}

// all explores all programs and all mutants, on all processors.
func all(o *options, out, log io.Writer) bool {
	var work []func() walk.Report
	for _, p := range program.All() {
		cfg := o.config(log)
		cfg.Program, cfg.Failures = p, p.Failures
		work = append(work, func() walk.Report { return walk.Walk(cfg) })
	}
	for _, cfg := range walk.Journaled(o.config(log)) {
		work = append(work, func() walk.Report { return walk.Walk(cfg) })
	}
	for _, m := range spec.AllMutants() {
		work = append(work, func() walk.Report { return walk.Refute(m, o.config(log)) })
	}
	for _, m := range journal.AllMutants() {
		work = append(work, func() walk.Report { return walk.RefuteJournal(m, o.config(log)) })
	}
	reports := concurrently(work)
	ok := true
	for at := range reports {
		ok = ok && reports[at].Expected()
	}
	if o.output == "json" {
		printJSON(out, reports)
		return ok
	}
	printTable(out, reports)
	for _, r := range reports {
		if !r.Expected() {
			fmt.Fprintf(out, "\n%s %s: %s: %s\n%s", r.Program, r.Mutant, r.Verdict, r.Detail, walk.Format(r.Timeline))
		}
	}
	if ok {
		fmt.Fprintln(out, "\nall results are as expected: correct programs hold, wrong ones and mutants are refuted")
	} else {
		fmt.Fprintln(out, "\nsome results are NOT as expected")
	}
	return ok
}

// random explores random programs, each up to the limits.
func random(o *options, out, log io.Writer) bool {
	var work []func() walk.Report
	for at := range o.random {
		cfg := o.config(log)
		cfg.Program, cfg.Failures = program.Random(o.seed+uint64(at)), 1
		work = append(work, func() walk.Report { return walk.Walk(cfg) })
	}
	var wrong []walk.Report
	states, cut := 0, 0
	for _, r := range concurrently(work) {
		states += r.States
		switch {
		case r.Verdict == walk.TooLarge || r.Verdict == walk.TimedOut:
			cut++
		case !r.Expected():
			wrong = append(wrong, r)
		}
	}
	fmt.Fprintf(out, "%d random programs from seed %d: %d states, %d incomplete, %d wrong\n", o.random, o.seed, states, cut, len(wrong))
	for _, r := range wrong {
		show(o, r, out)
	}
	return len(wrong) == 0
}

// concurrently runs the work on all processors, and returns the reports in order.
func concurrently(work []func() walk.Report) []walk.Report {
	reports := make([]walk.Report, len(work))
	next := make(chan int)
	done := make(chan struct{})
	workers := runtime.GOMAXPROCS(0)
	for range workers {
		go func() {
			defer func() { done <- struct{}{} }()
			for at := range next {
				reports[at] = work[at]()
			}
		}()
	}
	for at := range work {
		next <- at
	}
	close(next)
	for range workers {
		<-done
	}
	return reports
}

// printTable prints one line per report.
func printTable(out io.Writer, reports []walk.Report) {
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "program\tmutant\tfailures\tstates\tpaths\tseconds\tverdict")
	for _, r := range reports {
		fmt.Fprintf(t, "%s\t%s\t%d\t%d\t%s\t%.2f\t%s\n", title(&r), orDash(r.Mutant), r.Failures, r.States, short(r.Paths), r.Seconds, verdict(&r))
	}
	t.Flush() //nolint:errcheck // a terminal
}

// title returns the program's name, with the actors in other processes on the second
// machine.
func title(r *walk.Report) string {
	switch {
	case !r.Journal:
		return r.Program
	case len(r.ActionsOnly) > 0:
		return fmt.Sprintf("%s (journal, actions only: %v, outside: %v)", r.Program, r.ActionsOnly, r.Outside)
	case len(r.Outside) == 0:
		return r.Program + " (journal)"
	}
	return fmt.Sprintf("%s (journal, outside: %v)", r.Program, r.Outside)
}

func verdict(r *walk.Report) string {
	text := string(r.Verdict)
	switch {
	case r.Verdict == walk.TooLarge || r.Verdict == walk.TimedOut:
		text += fmt.Sprintf(" (depth %d, %d states waiting)", r.Depth, r.Waiting)
	case len(r.Timeline) > 0:
		text += fmt.Sprintf(" in %d events", len(r.Timeline))
	}
	if !r.Expected() {
		text += "  <-- not expected"
	}
	return text
}

func orDash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}

// short returns a number of up to six digits unchanged, and a larger one as 1.2e+09.
func short(n string) string {
	if len(n) <= 6 {
		return orDash(n)
	}
	f, _, err := big.ParseFloat(n, 10, 64, big.ToNearestEven)
	if err != nil {
		return n
	}
	return f.Text('e', 1)
}
