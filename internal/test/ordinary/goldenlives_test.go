//go:build packages

package ordinary_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/ordinary/lives"
)

// leftLives is the content of lives.json in golden data.
type leftLives struct {
	Lives  []*lives.Life
	Worlds map[string]*lives.World
}

// TestGoldenLives gives the last release of their programs to the runs that each release of Pawl has left in
// lives/testdata/LANGUAGE. They are parked, failed, redone, patched, between retries, or in a clean-up. Most archives also have
// patient actions, settlements, late steps, skipped sleeps and places.
//
//	data/        the directory of a killed player
//	lives.json   the programs and their worlds
func TestGoldenLives(t *testing.T) {
	eachLanguage(t, lifePlayers, func(t *testing.T, language string, player []string) {
		rig.EachGolden(t, "lives/testdata/"+language, *golden,
			func(dir string) { leaveLives(t, dir, player) },
			func(t *testing.T, dir string) { finishLives(t, dir, player) })
	})
}

// lasting keeps replies, waiting cancels and held results for a century, since golden data stay as they are.
const lasting = "?offers=876000h&keys=876000h"

func (left leftLives) operator(t *testing.T, dir string, player []string) *operator {
	r := rollout{versions: rising, parameters: lasting}
	return &operator{site: newSite(t, r, newOutside(t, left.Lives, left.Worlds), dir, player)}
}

func leaveLives(t *testing.T, dir string, player []string) {
	unfinished, left := lives.Leave(), leftLives{Worlds: map[string]*lives.World{}}
	for _, u := range unfinished {
		left.Lives = append(left.Lives, u.Life)
	}
	o := left.operator(t, dir, player)
	for release := range lives.Releases - 1 {
		o.live(release)
	}
	for _, u := range unfinished {
		if outcome := o.outcome(t.Context(), u.Life); outcome.Status != u.Status {
			t.Fatalf("%s is not %s: %+v\n%s", u.Name, u.Status, outcome, o.story(u.Life))
		}
	}
	o.kill(o.release)
	writeJSON(t, filepath.Join(dir, "lives.json"), left)
	rig.RemoveLocks(t, filepath.Join(dir, "data"))
}

func finishLives(t *testing.T, dir string, player []string) {
	var left leftLives
	text, err := os.ReadFile(filepath.Join(dir, "lives.json"))
	succeeds(t, err)
	succeeds(t, json.Unmarshal(text, &left))
	o := left.operator(t, dir, player)
	o.live(lives.Releases - 1)
	o.judge()
}
