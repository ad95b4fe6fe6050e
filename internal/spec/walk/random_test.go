package walk

import (
	"testing"

	"github.com/pawl-go/pawl/internal/spec/program"
)

// TestRandomPrograms: the properties hold for random programs, within the limits of the
// walk. "-program random-SEED" walks the program of a seed again.
func TestRandomPrograms(t *testing.T) {
	programs := 50
	if testing.Short() {
		programs = 20
	}
	held := 0
	for seed := range uint64(programs) {
		r := Walk(Config{Program: program.Random(seed), Failures: 1, MaxStates: 1500})
		switch r.Verdict {
		case Holds:
			held++
		case TooLarge: // no violation up to the limit
		default:
			t.Fatalf("seed %d: %s: %s\n%s", seed, r.Verdict, r.Detail, Format(r.Timeline))
		}
	}
	if held < programs/4 {
		t.Errorf("only %d of %d programs were walked completely", held, programs)
	}
}
