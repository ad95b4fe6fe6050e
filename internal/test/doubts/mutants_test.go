//go:build mutants

package doubts

import (
	"errors"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// TestMutants shows that the ledger notices a forgotten doubt.
func TestMutants(t *testing.T) {
	mutant.Set(mutant.DoubtForgotten)
	defer mutant.Set(mutant.None)
	for seed := range uint64(50) {
		if errors.Is(simulate(t, seed), errNotPaidOnce) {
			return
		}
	}
	t.Error("no program pays a debt twice")
}
