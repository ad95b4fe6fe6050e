package main

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var seededTier = []part{{name: "sim", seeded: true, tests: in("p"), make: []string{"a", "b TESTS=X"}}, {name: "core", tests: in(".")}}

func TestRangesDivideAPart(t *testing.T) {
	parts, err := choose(seededTier, []string{"sim:1/2", "sim:2/2", "sim"})
	succeeds(t, err)
	for i, want := range []struct {
		label, make string
		selections  int
	}{{"sim:1/2", "a RANGE=1/2, b TESTS=X RANGE=1/2", 1}, {"sim:2/2", "a RANGE=2/2, b TESTS=X RANGE=2/2", 0}, {"sim", "a, b TESTS=X", 1}} {
		if p := parts[i]; p.label() != want.label || strings.Join(p.make, ", ") != want.make || len(p.tests) != want.selections {
			t.Errorf("the part is %+v, want %+v", p, want)
		}
	}
	for _, name := range []string{"core:1/2", "sim:", "sim:2", "sim:0/2", "sim:3/2", "sim:1/2x"} {
		if _, err := choose(seededTier, []string{name}); err == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

func TestAPartPassesWithAllItsRanges(t *testing.T) {
	r := &results{file: filepath.Join(t.TempDir(), "results"), newest: map[partAtCommit]result{}}
	for _, c := range []struct {
		name, commit       string
		passes, partPasses bool
	}{
		{"sim:2/2", "a", true, false},
		{"sim:1/3", "a", true, false},
		{"sim:1/2", "b", true, false},
		{"sim:1/2", "a", false, false},
		{"sim:1/2", "a", true, true},
		{"sim:2/2", "a", false, false},
	} {
		parts, err := choose(seededTier, []string{c.name})
		succeeds(t, err)
		succeeds(t, r.record(t.Output(), parts[0], result{Part: c.name, Commit: c.commit, Passed: c.passes}))
		if r.hasPassed("sim", c.commit) != c.partPasses {
			t.Errorf("after %+v the results are %v", c, r.newest)
		}
	}
}

// In place of go, echo prints the flags that each target gives its tests.
func TestMakeTakesTheRanges(t *testing.T) {
	if testing.Short() {
		t.Skip("runs make, whose inputs the cache of test results does not see")
	}
	const ten = " PROGRAMS=10 TWINS=10 REPAIRS=10 CARELESS=10 UNKIND=10 WALLETS=10 EVOLUTIONS=10"
	for seeds, want := range map[string]string{"1/1": " -programs 10 -from 1", "1/3": " -programs 3 -from 1", "2/3": " -programs 3 -from 4", "3/3": " -programs 4 -from 7"} {
		parts, err := choose(release, []string{"sim:" + seeds})
		succeeds(t, err)
		for _, arguments := range parts[0].make {
			out, err := exec.CommandContext(t.Context(), "make", strings.Fields("-s --no-print-directory -C ../../.. GO=echo "+arguments+ten)...).Output()
			succeeds(t, err)
			lacksRange := func(line string) bool { return !strings.Contains(line+" ", want+" ") }
			if slices.ContainsFunc(strings.Split(strings.TrimSpace(string(out)), "\n"), lacksRange) {
				t.Errorf("make %s runs\n%swant%s", arguments, out, want)
			}
		}
	}
}
