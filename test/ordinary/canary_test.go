//go:build packages

package ordinary_test

import (
	"context"
	"testing"

	"github.com/pawl-go/pawl/internal/testkit/rig"
	"github.com/pawl-go/pawl/test/ordinary"
)

// TestCanaryOfRuns takes the golden runs of edition 2 to edition 3 and back, twice, while further runs begin under each edition.
func TestCanaryOfRuns(t *testing.T) {
	const paymentsPerRelease = 60
	eachLanguage(t, programPlayers, func(t *testing.T, language string, player commands) {
		rig.EachGolden(t, goldenFolder("testdata", language, 2), "", nil, func(t *testing.T, dir string) {
			w, _ := leftRuns(newStage(t, dir, player, 2))
			for release, edition := range []int{3, 2, 3, 2} {
				for _, name := range ordinary.Names(*seed+release, 1) {
					p, _, err := ordinary.Generate(name, *pace, true)
					succeeds(t, err)
					w.programs = append(w.programs, p)
				}
				if release > 0 {
					w.kill()
				}
				w.edition, w.command = edition, player[edition]
				w.start(w.programs)
				goal := len(w.paid) + paymentsPerRelease
				if !w.playUntil(*patience, func(ctx context.Context) bool { return w.settledWithoutLongWaits(ctx) || len(w.paid) > goal }) {
					t.Fatalf("nothing was paid for %v in edition %d", *patience, edition)
				}
			}
			w.judge(w.settledWithoutLongWaits)
		})
	})
}

// TestCanaryOfLives finishes the golden lives of edition 2, with their late steps and their repairs, in edition 3.
func TestCanaryOfLives(t *testing.T) {
	eachLanguage(t, lifePlayers, func(t *testing.T, language string, player commands) {
		rig.EachGolden(t, goldenFolder("lives/testdata", language, 2), "", nil, func(t *testing.T, dir string) { finishLives(t, dir, player, 3) })
	})
}
