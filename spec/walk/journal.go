package walk

import (
	"github.com/pawl-go/pawl/spec"
	"github.com/pawl-go/pawl/spec/journal"
	"github.com/pawl-go/pawl/spec/program"
)

// Journaled returns the walks of the second machine: each program with one crash or
// failure, with all actors in the engine's process, or with one in another process.
func Journaled(cfg Config) []Config {
	var all []Config
	for _, x := range []struct {
		program string
		outside spec.Actor
	}{
		{"action-nested", ""},
		{"saga", ""},
		{"stop-caught", ""},
		{"stop-transfer", "b"},
		{"question-token", ""},
		{"counter-state", ""},
		{"counter-state", "a"},
		{"main-task", ""},
		{"main-task", "b"},
		{"chains", ""},
		{"nested-chain", "b"},
		{"reentered", ""},
		{"tells", ""},
		{"tells-last", "b"},
		{"once", ""},
		{"once-retry", ""},
		{"retry", ""},
		{"failed", ""},
		{"two-clients", "a"},
	} {
		p, ok := program.Find(x.program)
		if !ok {
			panic("walk: there is no program " + x.program)
		}
		c := cfg
		c.Program, c.Failures, c.Journal = p, 1, &Journal{}
		if x.outside != "" {
			c.Journal.Outside = []spec.Actor{x.outside}
		}
		all = append(all, c)
	}
	return all
}

// RefuteJournal looks for a program with which the second machine detects a mutant. It
// allows two failures, since a crash may have to follow a failure.
func RefuteJournal(m journal.Mutants, cfg Config) Report {
	var r Report
	for _, c := range Journaled(cfg) {
		c.Failures, c.Journal.Mutants = 2, m
		if r = Walk(c); r.Verdict == Refuted {
			return r
		}
	}
	return r
}
