//go:build mutants

package wallets

import (
	"errors"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// TestMutants shows that the judge notices each fault of a method that fails.
func TestMutants(t *testing.T) {
	for fault, wanted := range map[mutant.Fault][]error{
		mutant.CallsForgotten:      {errUnequalBooks},
		mutant.NeverHeld:           {errUnequalBooks},
		mutant.CancelAfterEffect:   {errUnequalBooks},
		mutant.CancelStopsChain:    {errPartlyDone},
		mutant.ReadsForgotten:      {errNeedlessStop},
		mutant.NoTrial:             {errNeedlessStop},
		mutant.ActivationImpatient: {errParkedByOutage},
	} {
		t.Run(fault.String(), func(t *testing.T) {
			mutant.Set(fault)
			defer mutant.Set(mutant.None)
			c := conditions{kills: fault == mutant.NoTrial} // no calm program shows that fault
			for seed := uint64(1); seed <= 200 && len(wanted) > 0; seed++ {
				err := c.simulate(t, seed, map[string]int{})
				wanted = slices.DeleteFunc(wanted, func(want error) bool { return errors.Is(err, want) })
			}
			for _, want := range wanted {
				t.Errorf("no program shows that %v", want)
			}
		})
	}
}
