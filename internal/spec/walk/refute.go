package walk

import (
	"slices"

	"github.com/pawl-go/pawl/internal/spec"
	"github.com/pawl-go/pawl/internal/spec/program"
)

// Refute looks for a program that detects a mutant: first without failures, then with
// one and two, within the limits of cfg. It returns the report of the first one that
// does, or, if none does, of the last one walked.
func Refute(m spec.Mutants, cfg Config) Report {
	var r Report
	programs := slices.DeleteFunc(program.All(), func(p *program.Program) bool { return !p.Detects.Has(m) })
	if len(programs) == 0 {
		programs = program.All()
	}
	for k := range 3 {
		for _, p := range programs {
			if p.Refuted != "" || k > p.Failures {
				continue
			}
			cfg.Program, cfg.Failures, cfg.Mutants = p, k, m
			if r = Walk(cfg); r.Verdict == Refuted {
				return r
			}
		}
	}
	return r
}

// Expected reports whether a walk has the expected verdict: a correct program holds; a
// wrong one, and one with a mutant, does not.
func (r *Report) Expected() bool {
	p, ok := program.Find(r.Program)
	switch {
	case !ok:
		return false
	case r.Mutant != "" || p.Refuted != "":
		return r.Verdict == Refuted || r.Verdict == Endless
	}
	return r.Verdict == Holds
}
