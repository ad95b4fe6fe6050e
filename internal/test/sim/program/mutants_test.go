//go:build mutants

package program_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/mutant"
	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestMutants: each deliberate fault is caught within 1,000 random programs. It
// wants the build tag:
//
//	go test -tags mutants ./internal/test/sim/program -run TestMutants
func TestMutants(t *testing.T) {
	catch(t, mutant.All(), program.Random, program.Run)
}

// TestMutantsOfBooks: the programs with a bank catch each fault against the rules of the books. Twins catch those
// that show only as a difference. TestMutantsOfRareCases has the rest.
func TestMutantsOfBooks(t *testing.T) {
	byTwins := []mutant.Fault{mutant.ImportedUnnamed}
	catch(t, byTwins, program.RandomTwin, program.RunTwins)
	byBank := slices.DeleteFunc(mutant.OfBooks(), func(f mutant.Fault) bool { return slices.Contains(byTwins, f) || program.HasRareCase(f) })
	byHabits := []mutant.Fault{mutant.FinalRefusalRenewed, mutant.OnlySuccessSettles, mutant.DelegatesBySweep, mutant.LosersStay}
	catch(t, byHabits, inTurns(program.RandomBooks, program.RandomWorkflows), program.Run)
	catch(t, slices.DeleteFunc(byBank, func(f mutant.Fault) bool { return slices.Contains(byHabits, f) }), program.RandomBooks, program.Run)
}

// TestMutantsOfWorkflows: the programs with workflows catch each fault of workflows.
func TestMutantsOfWorkflows(t *testing.T) {
	catch(t, slices.DeleteFunc(mutant.OfWorkflows(), program.HasRareCase), program.RandomWorkflows, program.Run)
}

// TestMutantsOfPlaces: the programs whose runs take turns catch each fault of places.
func TestMutantsOfPlaces(t *testing.T) {
	catch(t, mutant.OfPlaces(), program.RandomTurns, program.Run)
}

// TestMutantsOfDrains: the programs with rolling deployments catch each fault of a drain.
func TestMutantsOfDrains(t *testing.T) {
	catch(t, mutant.OfDrains(), func(seed uint64) *program.Program { return program.WithDrains(randomBooks(seed)) }, program.Run)
}

// TestMutantsOfSessions: the programs with leaders catch the faults that need no rare moment.
// The scenes of package remote refute all.
func TestMutantsOfSessions(t *testing.T) {
	catch(t, []mutant.Fault{
		mutant.PlaceAtOnce, mutant.ListIgnored, mutant.LostNotCounted, mutant.NoAwait, mutant.AnswersFirst,
		mutant.WaitsForgotten, mutant.NotFoundAtOnce, mutant.AgainUnordered, mutant.NoNumbers,
	}, program.RandomLeaders, program.Run)
}

// TestMutantsOfShards: the programs on shards catch the faults against the order of causes. The tests of package leader refute the others.
func TestMutantsOfShards(t *testing.T) {
	catch(t, []mutant.Fault{mutant.ShownUnconfirmed, mutant.ShownUncleared}, program.RandomCauses, program.Run)
}

func catch(t *testing.T, faults []mutant.Fault, random func(uint64) *program.Program, run runner) {
	const most = 1000
	for _, f := range faults {
		t.Run(f.String(), func(t *testing.T) {
			mutant.Set(f)
			defer mutant.Set(mutant.None)
			for s := range uint64(most) {
				if r := run(t, random(s+1)); r.Err != nil {
					first, _, _ := strings.Cut(r.Err.Error(), "\n")
					t.Logf("caught by program %d: %s", s+1, first)
					return
				}
			}
			t.Errorf("not caught by %d programs", most)
		})
	}
}
