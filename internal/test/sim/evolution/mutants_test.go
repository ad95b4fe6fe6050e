//go:build mutants

package evolution

import (
	"errors"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// TestMutants shows that the model notices code that runs on values which it cannot read.
func TestMutants(t *testing.T) {
	mutant.Set(mutant.LossIgnored)
	defer mutant.Set(mutant.None)
	wanted := []error{errLostValue, errWrongRead}
	for seed := uint64(1); seed <= 200 && len(wanted) > 0; seed++ {
		_, err := simulate(t, seed)
		wanted = slices.DeleteFunc(wanted, func(want error) bool { return errors.Is(err, want) })
	}
	for _, want := range wanted {
		t.Errorf("no program shows that %v", want)
	}
}
