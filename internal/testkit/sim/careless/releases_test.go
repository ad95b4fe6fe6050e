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

var (
	exact = [4]int{3, 3, 3, 3}

	withPatches  = rollout{edit: (*author).underPatch, editions: exact, repairs: true}
	alone        = rollout{edit: (*author).carelessly, editions: exact, mayStop: true}
	besideTheOld = rollout{edit: (*author).carelessly, editions: exact, keepsOld: true, repairs: true}
)

// guessed counts the runs of edition 2 that have guessed.
const guessed = "guessed in edition 2"

// play runs one program, and adds its runs to counts.
func (r rollout) play(t *testing.T, seed uint64, counts map[string]int) {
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
				counts[guessed]++
			}
		}
	}, pawltest.Seed(seed))
}

func (r rollout) playAll(t *testing.T) map[string]int {
	t.Parallel()
	counts := map[string]int{}
	for seed := *from; seed < *from+uint64(*programs); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { r.play(t, seed, counts) })
	}
	t.Logf("%d programs: %v", *programs, counts)
	return counts
}

func TestUnchangedCodeNeverStops(t *testing.T) {
	rollout{edit: func(_ *author, s step) block { return block{s} }, editions: exact, repairs: true}.playAll(t)
}

func TestPatchedCodeNeverStops(t *testing.T)        { withPatches.playAll(t) }
func TestOldReleasesContinueTheirRuns(t *testing.T) { besideTheOld.playAll(t) }

func TestCarelessCodeNeverGuesses(t *testing.T) {
	alone.playAll(t)
}

// The guesses of edition 2 also show that the witness sees guesses.
func TestACanaryOfEdition3StrandsNoRun(t *testing.T) {
	counts := rollout{edit: (*author).asEdition2Allows, editions: [4]int{2, 2, 3, 2}}.playAll(t)
	if counts[guessed] == 0 && *programs > 10 {
		t.Error("no run of edition 2 has had a late step, or has passed over a record")
	}
}

func TestRareSeeds(t *testing.T) {
	for fault, c := range map[string]struct {
		rollout
		seed uint64
	}{
		"a step runs late before the last clean-up of a branch":  {besideTheOld, 128},
		"a step runs late before a clean-up, long after a retry": {alone, 542},
		"a child runs late there":                                {alone, 367},
		"an older release hides the question of a redone run":    {besideTheOld, 581},
		"three older releases hide that question":                {besideTheOld, 978},
		"an accepted plan goes to another release":               {besideTheOld, 201},
		"a plan lacks the new step behind a patch":               {withPatches, 201},
	} {
		t.Run(fault, func(t *testing.T) { c.play(t, c.seed, map[string]int{}) })
	}
}
