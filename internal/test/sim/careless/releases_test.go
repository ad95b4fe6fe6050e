package careless

import (
	"errors"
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
	withPatches  = rollout{edit: (*author).underPatch, repairs: true}
	alone        = rollout{edit: (*author).carelessly, mayStop: true}
	besideTheOld = rollout{edit: (*author).carelessly, keepsOld: true, repairs: true}
)

// play runs one program, adds its runs to counts, and returns their guesses.
func (r rollout) play(t *testing.T, seed uint64, counts map[string]int) (guesses error) {
	pawltest.Run(t, func(w *pawltest.World) {
		l := live(w, seed, r)
		counts["runs"] += len(l.runs)
		counts["stopped"] += len(l.stopped)
		for i := range l.runs {
			if repair := l.repaired[i]; repair != "" {
				counts[repair]++
			} else if err := l.fileOf(fmt.Sprint(i)).guess(); err != nil {
				guesses = errors.Join(guesses, fmt.Errorf("the run %d: %w", i, err))
			}
		}
	}, pawltest.Seed(seed))
	return guesses
}

func (r rollout) check(t *testing.T, seed uint64, counts map[string]int) {
	if err := r.play(t, seed, counts); err != nil {
		t.Error(err)
	}
}

func (r rollout) playAll(t *testing.T) {
	t.Parallel()
	counts := map[string]int{}
	for seed := *from; seed < *from+uint64(*programs); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { r.check(t, seed, counts) })
	}
	t.Logf("%d programs: %v", *programs, counts)
}

func TestUnchangedCodeNeverStops(t *testing.T) {
	rollout{edit: func(_ *author, s step) block { return block{s} }, repairs: true}.playAll(t)
}

func TestPatchedCodeNeverStops(t *testing.T)        { withPatches.playAll(t) }
func TestOldReleasesContinueTheirRuns(t *testing.T) { besideTheOld.playAll(t) }

func TestCarelessCodeNeverGuesses(t *testing.T) {
	alone.playAll(t)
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
		t.Run(fault, func(t *testing.T) { c.check(t, c.seed, map[string]int{}) })
	}
}
