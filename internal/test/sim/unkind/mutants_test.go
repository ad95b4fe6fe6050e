//go:build mutants

package unkind

import (
	"testing"

	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// TestMutants shows that the partners notice each fault at the end of an attempt.
func TestMutants(t *testing.T) {
	for fault, want := range map[mutant.Fault]error{
		mutant.UndoOvertakes:    errOvertaken,
		mutant.OvertakesUnseen:  errUnknown,
		mutant.LateValueDropped: errSentTwice,
		mutant.LosersOverlap:    errOverlap,
		mutant.RepeatsReported:  errNeedlessReport,
	} {
		t.Run(fault.String(), func(t *testing.T) {
			mutant.Set(fault)
			defer mutant.Set(mutant.None)
			slow.shows(t, want)
		})
	}
}
