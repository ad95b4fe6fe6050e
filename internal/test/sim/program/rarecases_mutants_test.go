//go:build mutants

package program

import (
	"testing"

	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// HasRareCase reports whether a fault has a program of its own.
func HasRareCase(f mutant.Fault) bool { return rareCases[f] != nil }

func TestMutantsOfRareCases(t *testing.T) {
	for fault, run := range rareCases {
		t.Run(fault.String(), func(t *testing.T) {
			mutant.Set(fault)
			defer mutant.Set(mutant.None)
			if firstError(t, run) == nil {
				t.Error("its program does not catch the fault")
			}
		})
	}
}
