package workflow

import (
	"testing"

	core "github.com/pawl-go/pawl/internal/rules/replay"
)

func TestRedo(t *testing.T) {
	t.Parallel()
	withInput := func(debt string) step { return step{kind: core.ActionWithInput, name: "pay", debt: debt, shown: true} }
	branches := func(pay func(string) step) program {
		return func(a *attempt, _ bool) {
			a.sequence(nothing, nap("nap"), pay("a"))
			a.sequence(nothing, nap("nap"), pay("b"))
		}
	}
	for name, c := range map[string]struct {
		program
		refutes operator
		mayPark bool // another branch may come first to the name of an action in doubt
	}{
		"calls": {program: calls("abc", "abc"), refutes: operator{leavesEffects: true}},
		"a loop of closures": {refutes: operator{dropsDoubt: true}, program: func(a *attempt, _ bool) {
			a.sequence(nothing, closure("a"), nap("nap"), closure("b"), closure("c"))
		}},
		"branches with closures": {program: branches(closure), refutes: operator{trustsClosures: true}},
		"branches with inputs":   {program: branches(withInput), refutes: operator{dropsDoubt: true}, mayPark: true},
	} {
		holds(t, name, c.program, setting{operator: &operator{}}, c.mayPark)
		if _, _, err := (setting{operator: &c.refutes}).explore(c.program); err == nil {
			t.Errorf("%s: the fault %+v is not refuted", name, c.refutes)
		}
	}
}
