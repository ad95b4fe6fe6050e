package main

import (
	"fmt"
	"io"
	"strings"
)

// seedRange is the nth of some equal ranges of a part's seeds, counted from 1.
type seedRange struct{ nth, of int }

func (s seedRange) String() string { return fmt.Sprintf("%d/%d", s.nth, s.of) }

// within returns the share of a part for a range such as "2/4". The Go tests have no range, so they belong to the first.
func (p part) within(seeds string) (part, error) {
	if !p.seeded {
		return p, fmt.Errorf("the part %s has no ranges of seeds", p.name)
	}
	_, err := fmt.Sscanf(seeds, "%d/%d", &p.seeds.nth, &p.seeds.of)
	if err != nil || p.seeds.String() != seeds || p.seeds.nth < 1 || p.seeds.nth > p.seeds.of {
		return p, fmt.Errorf("%q is no range of seeds: write %s:2/4 for the second of four", seeds, p.name)
	}
	if p.seeds.nth > 1 {
		p.tests = nil
	}
	var ranged []string
	for _, arguments := range p.make {
		ranged = append(ranged, arguments+" RANGE="+seeds)
	}
	p.make = ranged
	return p, nil
}

// label returns the name of the part with its range, as the command line has it.
func (p part) label() string {
	if p.seeds.of == 0 {
		return p.name
	}
	return p.name + ":" + p.seeds.String()
}

// record adds the result of a part. The result of a range also decides the whole part, if that range has failed, or if all ranges have
// passed at its commit. Otherwise record prints the ranges that remain.
func (r *results) record(w io.Writer, p part, x result) error {
	if err := r.add(x); err != nil || p.seeds.of == 0 {
		return err
	}
	whole := result{Part: p.name, Commit: x.Commit, Passed: x.Passed}
	var remaining []string
	for p.seeds.nth = 1; p.seeds.nth <= p.seeds.of; p.seeds.nth++ {
		one := r.newest[partAtCommit{p.label(), x.Commit}]
		whole.Took += one.Took
		if !one.Passed {
			remaining = append(remaining, p.label())
		}
	}
	if x.Passed && remaining != nil {
		fmt.Fprintf(w, "%s has passed. The part %s still needs %s\n", x.Part, p.name, strings.Join(remaining, " "))
		return nil
	}
	return r.add(whole)
}
