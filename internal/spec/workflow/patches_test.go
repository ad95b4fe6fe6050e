package workflow

import (
	"strconv"
	"testing"

	core "github.com/pawl-go/pawl/internal/rules/replay"
)

// changesBank has two rounds, each of which reserves and later charges. A release moves both steps to another bank under one patch.
func changesBank(a *attempt, later bool) {
	pay := func(place string, round int) step {
		s := step{kind: core.ActionWithInput, name: "old " + place, debt: place + strconv.Itoa(round), shown: true}
		if later && a.stoppedBy == nil && a.run.Patched("bank", place, false) {
			s.name = "new " + place
		}
		return s
	}
	var play func(round int)
	play = func(round int) {
		if round > 2 {
			return
		}
		reserve := pay("reserve", round)
		a.sequence(func() {
			charge := pay("charge", round)
			a.require(a.stoppedBy != nil || reserve.name[:3] == charge.name[:3], "one bank has reserved, and another one charges")
			a.sequence(func() { play(round + 1) }, charge)
		}, reserve, nap("ship"))
	}
	play(1)
}

func TestTwoPlacesAgreeOnAPatch(t *testing.T) {
	t.Parallel()
	holds(t, "a patch", changesBank, setting{}, false)
	if _, _, err := (setting{mutant: core.PatchTurnsAnywhere}).explore(changesBank); err == nil {
		t.Error("a patch that turns at any place is not refuted")
	}
}
