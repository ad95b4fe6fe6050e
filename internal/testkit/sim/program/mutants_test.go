//go:build mutants

package program_test

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/testkit/mutant"
	"github.com/pawl-go/pawl/internal/testkit/sim/program"
)

// TestMutants: each deliberate fault is caught within 1,000 random programs. It
// wants the build tag:
//
//	go test -tags mutants ./internal/testkit/sim/program -run TestMutants
func TestMutants(t *testing.T) {
	catch(t, mutant.All(), program.Random)
}

// TestMutantsOfSessions: the programs with keepers catch the faults that need no rare moment.
// The scenes of package remote refute all.
func TestMutantsOfSessions(t *testing.T) {
	catch(t, []mutant.Fault{
		mutant.PlaceAtOnce, mutant.ListIgnored, mutant.LostNotCounted, mutant.NoAwait, mutant.AnswersFirst,
		mutant.WaitsForgotten, mutant.NotFoundAtOnce, mutant.AgainUnordered, mutant.NoNumbers,
	}, program.RandomKeepers)
}

func catch(t *testing.T, faults []mutant.Fault, random func(uint64) *program.Program) {
	const most = 1000
	for _, f := range faults {
		t.Run(f.String(), func(t *testing.T) {
			mutant.Set(f)
			defer mutant.Set(mutant.None)
			for s := range uint64(most) {
				if r := program.Run(t, random(s+1)); r.Err != nil {
					first, _, _ := strings.Cut(r.Err.Error(), "\n")
					t.Logf("caught by program %d: %s", s+1, first)
					return
				}
			}
			t.Errorf("not caught by %d programs", most)
		})
	}
}
