//go:build mutants

package unattended

import (
	"testing"

	"github.com/pawl-go/pawl/internal/sys/mutant"
)

func TestMutantsOfSettlements(t *testing.T) {
	mutant.Set(mutant.SettledUnexamined)
	defer mutant.Set(mutant.None)
	for seed := range uint64(50) {
		if _, err := settled.judge(t, seed+1); err != nil {
			return
		}
	}
	t.Error("no program shows that a mistyped settlement has counted")
}

func TestMutantsOfPatience(t *testing.T) {
	mutant.Set(mutant.ActionsImpatient)
	defer mutant.Set(mutant.None)
	unattended.shows(t, errStopped)
}
