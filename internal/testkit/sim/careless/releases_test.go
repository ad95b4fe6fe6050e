package careless

import (
	"flag"
	"fmt"
	"testing"

	"github.com/pawl-go/pawl/pawltest"
)

var (
	programs = flag.Int("programs", 12, "how many programs to run")
	from     = flag.Uint64("from", 1, "the seed of the first of them")
)

var exact = [4]int{3, 3, 3, 3}

// play runs random programs, and returns the guesses of their runs.
func (r rollout) play(t *testing.T) (guesses []string) {
	t.Parallel()
	counts := map[string]int{}
	for seed := *from; seed < *from+uint64(*programs); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			pawltest.Run(t, func(w *pawltest.World) {
				l := live(w, seed, r)
				counts["runs"] += len(l.runs)
				counts["stopped"] += len(l.stopped)
				for i := range l.runs {
					if repair := l.repaired[i]; repair != "" {
						counts[repair]++
					} else if err := l.fileOf(fmt.Sprint(i)).guess(); err != nil && r.editions == exact {
						w.Errorf("the run %d: %v", i, err)
					} else if err != nil {
						guesses = append(guesses, err.Error())
					}
				}
			}, pawltest.Seed(seed))
		})
	}
	t.Logf("%d programs: %v, %d guesses of edition 2", *programs, counts, len(guesses))
	return guesses
}

func TestUnchangedCodeNeverStops(t *testing.T) {
	rollout{edit: func(_ *author, s step) block { return block{s} }, editions: exact, repairs: true}.play(t)
}

func TestPatchedCodeNeverStops(t *testing.T) {
	rollout{edit: (*author).underPatch, editions: exact, repairs: true}.play(t)
}

func TestOldReleasesContinueTheirRuns(t *testing.T) {
	rollout{edit: (*author).carelessly, editions: exact, keepsOld: true, repairs: true}.play(t)
}

func TestCarelessCodeNeverGuesses(t *testing.T) {
	rollout{edit: (*author).carelessly, editions: exact, mayStop: true}.play(t)
}

// The guesses of edition 2 also show that the witness sees guesses.
func TestACanaryOfEdition3StrandsNoRun(t *testing.T) {
	guesses := rollout{edit: (*author).asEdition2Allows, editions: [4]int{2, 2, 3, 2}}.play(t)
	if guesses == nil && *programs > 10 {
		t.Error("no run of edition 2 has had a late step, or has passed over a record")
	}
}
