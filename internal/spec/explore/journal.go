package main

import (
	"strings"

	"github.com/pawl-go/pawl/internal/spec"
	"github.com/pawl-go/pawl/internal/spec/journal"
	"github.com/pawl-go/pawl/internal/spec/walk"
)

// known reports whether a mutant belongs to package journal. It returns an error if no
// machine has it.
func known(mutant string) (ofJournal bool, err error) {
	if _, err := journal.ParseMutant(mutant); err == nil {
		return true, nil
	}
	_, err = spec.ParseMutant(mutant)
	return false, err
}

// refute looks for a program that detects a mutant of either machine.
func refute(mutant string, cfg walk.Config) walk.Report {
	if m, err := journal.ParseMutant(mutant); err == nil {
		return walk.RefuteJournal(m, cfg)
	}
	m, _ := spec.ParseMutant(mutant) // parse has checked it
	return walk.Refute(m, cfg)
}

// secondMachine returns the configuration of package journal from the flags.
func (o *options) secondMachine() *walk.Journal {
	j := &walk.Journal{}
	j.Mutants, _ = journal.ParseMutant(o.mutant) // the zero value if it is a mutant of package spec, or none
	if o.outside != "" {
		for a := range strings.SplitSeq(o.outside, ",") {
			j.Outside = append(j.Outside, spec.Actor(a))
		}
	}
	if o.actionsOnly != "" {
		for a := range strings.SplitSeq(o.actionsOnly, ",") {
			j.ActionsOnly = append(j.ActionsOnly, spec.Actor(a))
		}
	}
	return j
}
