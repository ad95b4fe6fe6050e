//go:build mutants

package careless

import (
	"errors"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// TestMutants shows that the witness notices the guesses of a replay that need not come to its records.
func TestMutants(t *testing.T) {
	mutant.Set(mutant.StepsRunLate)
	defer mutant.Set(mutant.None)
	for want, edit := range map[error]func(*author, step) block{errLate: (*author).addRead, errPassedOver: (*author).removeSleepOrRead} {
		var err error
		for seed := uint64(1); seed <= 50 && !errors.Is(err, want); seed++ {
			err = rollout{edit: edit, mayStop: true}.play(t, seed, map[string]int{})
		}
		if !errors.Is(err, want) {
			t.Errorf("no program shows that %v", want)
		}
	}
}

// These edits have no effect, so that only the order of the steps shows the fault.

func (a *author) addRead(s step) block { return block{{verb: read, name: a.name()}, s} }

func (*author) removeSleepOrRead(s step) block {
	if s.verb == sleep || s.verb == read {
		return nil
	}
	return block{s}
}
