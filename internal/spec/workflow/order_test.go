package workflow

import (
	"strings"
	"testing"

	core "github.com/pawl-go/pawl/internal/rules/replay"
)

func nap(name string) step     { return step{kind: core.Sleep, name: name} }
func closure(debt string) step { return step{kind: core.Action, name: "pay", debt: debt} }
func nothing()                 {}

// calls returns a program that makes one call for each letter, and other calls in its later attempts.
func calls(first, next string) program {
	return func(a *attempt, later bool) {
		var steps []step
		for debt := range strings.SplitSeq(map[bool]string{false: first, true: next}[later], "") {
			steps = append(steps, step{kind: core.Call, name: "add", debt: debt, shown: true})
		}
		a.sequence(nothing, append(steps, nap("end"))...)
	}
}

// holds explores a program, and expects no violation.
func holds(t *testing.T, name string, p program, s setting, mayPark bool) {
	t.Helper()
	paths, parked, err := s.explore(p)
	if t.Logf("%s: %d paths, %d parked", name, paths, parked); err != nil || parked > 0 && !mayPark {
		t.Errorf("%s: %d parked, %v", name, parked, err)
	}
}

func TestOrderOfEnds(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		program
		setting
		mayPark bool // as when the release comes while a call of that name is under way
		refutes core.Mutant
	}{
		"branches share a helper": {refutes: core.EndsInAnyOrder, program: func(a *attempt, _ bool) {
			for _, debt := range []string{"a", "b", "c"} {
				a.sequence(nothing, nap("nap"), closure(debt))
			}
		}},
		"branches fill a list": {refutes: core.EndsInAnyOrder, program: func(a *attempt, _ bool) {
			var list []step
			for _, debt := range []string{"a", "b", "c"} {
				a.do(nap(debt), func() {
					if list = append(list, closure(debt)); len(list) == 3 {
						a.sequence(nothing, list...)
					}
				})
			}
		}},
		"a branch cancels another": {refutes: core.OpenStepsRunAtOnce, program: func(a *attempt, _ bool) {
			cancel := a.do(closure("ship"), nothing)
			a.do(nap("card"), func() {
				cancel()
				a.sequence(nothing, closure("sorry"), nap("end"))
			})
		}},
		"a release adds an action to a branch": {refutes: core.AddedStepsEndLate, setting: setting{allowsLateSteps: true}, program: func(a *attempt, later bool) {
			steps := []step{nap("a"), closure("a")}
			if later {
				steps = []step{nap("a"), {kind: core.Action, name: "audit", debt: "audit"}, closure("a")}
			}
			a.sequence(nothing, steps...)
			a.sequence(nothing, nap("b"), closure("b"))
		}},
		"a release adds a call":    {refutes: core.InputsIgnored, program: calls("abc", "axbc"), mayPark: true},
		"a release swaps calls":    {refutes: core.InputsIgnored, program: calls("abc", "bac"), mayPark: true},
		"a release removes a call": {refutes: core.LoansUnsettled, program: calls("abc", "bc"), mayPark: true},
		"the order of a map":       {refutes: core.LoansUnsettled, program: calls("abcd", "dcab"), mayPark: true},
	} {
		holds(t, name, c.program, c.setting, c.mayPark)
		// A wrong order may park the run before it pays, so a needless stop refutes a mutant too.
		c.mutant = c.refutes
		if _, parked, err := c.explore(c.program); err == nil && (parked == 0 || c.mayPark) {
			t.Errorf("%s: the mutant %d is not refuted", name, c.refutes)
		}
	}
}

// A release puts a closure before a recorded closure with the same name. A replay that continued would pay the recorded debt again.
func TestAddedNamesakeStops(t *testing.T) {
	t.Parallel()
	addsNamesake := func(a *attempt, _ bool) {
		steps := []step{closure("a"), nap("wait"), nap("end")}
		if len(a.ended) >= 2 { // the release comes during the last sleep
			steps = append([]step{closure("x")}, steps...)
		}
		a.sequence(nothing, steps...)
	}
	for _, s := range []setting{{}, {allowsLateSteps: true}} {
		if _, parked, err := s.explore(addsNamesake); err != nil || parked == 0 {
			t.Errorf("%+v: %d parked, %v", s, parked, err)
		}
	}
}
