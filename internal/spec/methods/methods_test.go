package methods

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// The violations.
const (
	created  = "money is created"
	lost     = "money is lost"
	twice    = "an effect happens twice"
	outdated = "an outdated balance is spent"
	stops    = "a right program stops"
	forEver  = "a method never ends"
)

type refutes map[model.Mutant]string

// protected is a program without a violation, and the violation that each of some mutants causes in it.
type protected struct {
	name    string
	program *Program
	refutes refutes
}

func TestMethodsThatCouldEndHalfDone(t *testing.T) { check(t, halfDone) }

func TestRightProgramsNeverStop(t *testing.T) { check(t, rightPrograms) }

func TestRetriesRememberTheirCalls(t *testing.T) { check(t, recalls) }

func TestCallees(t *testing.T) { check(t, callees) }

func TestInterruptions(t *testing.T) { check(t, interruptions) }

func check(t *testing.T, programs []protected) {
	t.Parallel()
	for _, p := range programs {
		t.Run(p.name, func(t *testing.T) {
			states, err := Explore(p.program)
			if err != nil {
				t.Fatal(err)
			}
			t.Logf("%d states", states)
			for m, want := range p.refutes {
				violates(t, p.program, want, m)
			}
		})
	}
}

func violates(t *testing.T, p *Program, want string, mutants ...model.Mutant) {
	t.Helper()
	if _, err := Explore(p, mutants...); err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("%v: got %v, want %q", mutants, err, want)
	} else {
		t.Logf("%v: %v", mutants, err)
	}
}

func TestLimitsOfTheRules(t *testing.T) {
	t.Parallel()
	for _, p := range unprotected {
		t.Run(p.name, func(t *testing.T) { violates(t, p.program, p.violation) })
	}
}

func TestEachMutantIsRefuted(t *testing.T) {
	text, err := os.ReadFile("mutants.go")
	declared := regexp.MustCompile(`model.Mutant = "(.*?)"`).FindAllStringSubmatch(string(text), -1)
	if len(declared) == 0 {
		t.Fatalf("found no mutants: %v", err)
	}
	all := slices.Concat(halfDone, rightPrograms, recalls, callees, interruptions)
	for _, m := range declared {
		if !slices.ContainsFunc(all, func(p protected) bool { return p.refutes[model.Mutant(m[1])] != "" }) {
			t.Errorf("no program refutes %s", m[1])
		}
	}
}
