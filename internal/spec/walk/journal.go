package walk

import (
	"github.com/pawl-go/pawl/internal/spec"
	"github.com/pawl-go/pawl/internal/spec/journal"
	"github.com/pawl-go/pawl/internal/spec/program"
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
	return append(all, early(cfg)...)
}

// early returns the walks in which some actors touch the outside world only in actions.
func early(cfg Config) []Config {
	var all []Config
	for _, x := range []struct {
		program              string
		failures             int
		actionsOnly, outside []spec.Actor
	}{
		{"nested-chain", 1, []spec.Actor{"a"}, nil},
		{"nested-chain", 2, []spec.Actor{"a", "b", "c"}, nil},
		{"counter-state", 2, []spec.Actor{"a"}, nil},
		{"counter-state", 1, []spec.Actor{"a"}, []spec.Actor{"a"}},
		{"action-nested", 1, []spec.Actor{"a", "b"}, nil},
		{"action-nested", 1, []spec.Actor{"a"}, []spec.Actor{"a"}},
		{"saga", 1, []spec.Actor{"a"}, nil},
		{"question-token", 1, []spec.Actor{"a"}, nil},
		{"reentered", 1, []spec.Actor{"a"}, nil},
		{"once", 1, []spec.Actor{"a"}, nil},
		{"tells-last", 1, []spec.Actor{"a"}, nil},
	} {
		cfg.Program, _ = program.Find(x.program)
		cfg.Failures, cfg.Journal = x.failures, &Journal{ActionsOnly: x.actionsOnly, Outside: x.outside}
		all = append(all, cfg)
	}
	return all
}

// RefuteJournal looks for a program with which the second machine detects a mutant. It
// allows two failures, since a crash may have to follow a failure.
func RefuteJournal(m journal.Mutants, cfg Config) Report {
	var r Report
	walks := Journaled(cfg)
	if m >= journal.CalleeOfEarly {
		walks = early(cfg)
	}
	for _, c := range walks {
		c.Failures, c.Journal.Mutants = 2, m
		if r = Walk(c); r.Verdict == Refuted {
			return r
		}
	}
	return r
}
