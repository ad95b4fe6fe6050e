// Command suites runs the tests of this checkout in named parts. Run it at the root, through the Makefile:
//
//	suites gate [PART...]     the parts that every commit must pass (gate.go); without names, all of them
//	suites release [PART...]  the parts that a release must pass (release.go); without names, those that have not passed at this commit
//	suites release sim:2/4    the second of four ranges of a part's seeds. The part has passed when all four have
//	suites status             the last result of each part of a release
//
// The gate names its tests, and fails if a named test does not run, unless that test is optional. The parts of a release divide all Go tests among
// themselves, so a new test or package needs no entry.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

// part is a unit that passes or fails as a whole.
type part struct {
	name  string
	tests []selection
	make  []string // the arguments of each run of make, which follow the tests
	// seeded says that the targets of make take the variable RANGE, so that the part can run in ranges of its seeds.
	seeded bool
	seeds  seedRange // the range that is chosen; zero for the whole part
}

func main() {
	if err := run(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	switch {
	case len(args) > 0 && args[0] == "gate":
		return runGate(ctx, args[1:])
	case len(args) > 0 && args[0] == "release":
		return runRelease(ctx, args[1:])
	case len(args) == 1 && args[0] == "status":
		r, err := openResults(ctx)
		if err != nil {
			return err
		}
		return r.print(os.Stdout, release)
	}
	return errors.New("usage: suites gate [PART...] | release [PART...] | status")
}

func runGate(ctx context.Context, names []string) error {
	parts, err := choose(gate, names)
	for _, p := range parts {
		err = errors.Join(err, p.run(ctx, gate))
	}
	return err
}

func runRelease(ctx context.Context, names []string) (failures error) {
	parts, err := choose(release, names)
	if err != nil {
		return err
	}
	r, err := openResults(ctx)
	if err != nil {
		return err
	}
	for _, p := range parts {
		commit, began := cleanCommit(ctx), time.Now()
		if len(names) == 0 && r.hasPassed(p.name, commit) {
			continue
		}
		fmt.Printf("\n==> %s\n", p.label())
		err := p.run(ctx, release)
		failures = errors.Join(failures, err)
		took := time.Since(began).Round(time.Second)
		if commit == "" || commit != cleanCommit(ctx) {
			fmt.Printf("%s took %v. Its result is not recorded, since the files are not those of one commit\n", p.label(), took)
		} else if err := r.record(os.Stdout, p, result{Part: p.label(), Commit: commit, Passed: err == nil, Took: took}); err != nil {
			return errors.Join(failures, err)
		}
	}
	return errors.Join(failures, r.print(os.Stdout, release))
}

// choose returns the parts of a tier that have these names, or all its parts if there are no names.
func choose(tier []part, names []string) (chosen []part, err error) {
	if len(names) == 0 {
		return tier, nil
	}
	var known []string
	for _, p := range tier {
		known = append(known, p.name)
	}
	for _, name := range names {
		name, seeds, inRange := strings.Cut(name, ":")
		i := slices.Index(known, name)
		if i < 0 {
			return nil, fmt.Errorf("there is no part %q: choose among %s", name, strings.Join(known, ", "))
		}
		p := tier[i]
		if inRange {
			if p, err = p.within(seeds); err != nil {
				return nil, err
			}
		}
		chosen = append(chosen, p)
	}
	return chosen, nil
}

// run continues after a failure, and returns all failures.
func (p part) run(ctx context.Context, tier []part) (failures error) {
	for _, s := range p.tests {
		failures = errors.Join(failures, s.run(ctx, tier))
	}
	for _, arguments := range p.make {
		failures = errors.Join(failures, show(exec.CommandContext(ctx, "make", strings.Fields("--no-print-directory --keep-going "+arguments)...)))
	}
	if failures != nil {
		return fmt.Errorf("the part %s has failed: %w", p.label(), failures)
	}
	return nil
}

// show runs a command with the output of this process.
func show(cmd *exec.Cmd) error {
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	return cmd.Run()
}
