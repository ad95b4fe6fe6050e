package workflow

import (
	"testing"

	core "github.com/pawl-go/pawl/internal/rules/replay"
)

func named(debt string) step { return step{kind: core.Action, name: debt, debt: debt} }

// As a control, each program must show its guess under rules that allow late steps.
func TestAnExactReplayNeverGuesses(t *testing.T) {
	t.Parallel()
	for name, p := range map[string]program{
		"a step is added at the top": func(a *attempt, later bool) {
			post := func() { a.sequence(nothing, named("published"), nap("end")) }
			if a.sequence(nothing, nap("beside")); !later {
				post()
				return
			}
			isLate := a.isPaid("published") && !a.isPaid("queued")
			a.do(named("queued"), func() {
				a.require(!isLate, "a step runs late")
				post()
			})
		},
		"an open wait is passed over": func(a *attempt, later bool) {
			if !later {
				a.sequence(nothing, nap("approval"), named("bill"))
				return
			}
			a.do(named("bill"), func() { a.require(a.ended["approval"], "a wait is passed over") })
		},
	} {
		if _, parked, err := (setting{}).explore(p); err != nil || parked == 0 {
			t.Errorf("%s: %d parked, %v", name, parked, err)
		}
		if _, _, err := (setting{allowsLateSteps: true}).explore(p); err == nil {
			t.Errorf("%s: the program shows no guess", name)
		}
	}
}

func TestABranchGoesOnAtItsOwnFrontier(t *testing.T) {
	t.Parallel()
	holds(t, "a release adds steps at the end of a branch", func(a *attempt, later bool) {
		steps := []step{nap("a")}
		if later {
			steps = append(steps, named("x"), named("y"))
		}
		a.sequence(nothing, steps...)
		a.sequence(nothing, nap("b"), named("b2"), nap("end"))
	}, setting{}, false)
}
