//go:build packages

package ordinary_test

import (
	"context"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/ordinary"
)

var golden = flag.String("golden", "", "write the golden data of this release, such as v0.1.0")

// TestGoldenRuns finishes the runs that each release has left open in testdata/LANGUAGE:
//
//	data/             the directory of a killed player, with some runs in a checkpoint and others behind it
//	ledger            the effects so far
//	unfinished.json   the programs
func TestGoldenRuns(t *testing.T) {
	eachLanguage(t, programPlayers, func(t *testing.T, language string, player []string) {
		rig.EachGolden(t, "testdata/"+language, *golden,
			func(dir string) { leaveRuns(newStage(t, dir, player)) },
			func(t *testing.T, dir string) { newStage(t, dir, player).finishRuns(func(*world) {}) })
	})
}

// TestRenamedGoldenRuns gives those runs to code that has renamed each action. A run must park or end right, and pay nothing twice. The
// parked runs must then end right under their own code, without an operator.
func TestRenamedGoldenRuns(t *testing.T) {
	eachLanguage(t, programPlayers, func(t *testing.T, language string, player []string) {
		rig.EachGolden(t, "testdata/"+language, "", nil, func(t *testing.T, dir string) {
			newStage(t, dir, player).finishRuns(func(w *world) {
				own := w.programs
				w.programs = make([]ordinary.Program, len(own))
				for i, p := range own {
					w.programs[i] = ordinary.WithRenamedActions(p)
				}
				w.start(w.programs)
				w.judge(w.settledWithoutLongWaits)
				w.kill()
				w.programs, w.outcomes = own, nil
			})
		})
	})
}

func leaveRuns(s *stage) {
	const quiet = 15 * time.Second // after this time without a payment, the runs are at their held steps and on disk
	var left []ordinary.Unfinished
	w := &world{stage: s}
	leave := func(prefix string, verbs []ordinary.Verb) {
		for _, verb := range verbs {
			for _, u := range ordinary.Leave(prefix, verb) {
				left, w.programs, w.ignored = append(left, u), append(w.programs, u.Before), append(w.ignored, u.Held...)
			}
		}
		w.start(w.programs)
		if w.playUntil(quiet, w.settled) {
			s.t.Fatal("no run is open")
		}
		for _, p := range w.programs {
			if o, err := w.outcome(s.t.Context(), p); !slices.Contains(openStatuses, o.Status) {
				s.t.Fatalf("%s is not open: %+v, %v", p.Name, o, err)
			}
		}
	}
	waits := []ordinary.Verb{ordinary.Sleep, ordinary.Retry, ordinary.Receive, ordinary.Ask, ordinary.Bids, ordinary.Delegate, ordinary.First}
	leave("saved", waits)
	w.player.Stop()
	<-w.player.Silent()
	leave("logged", append(waits, ordinary.Charge)) // the kill cuts these charges off
	w.kill()
	writeJSON(s.t, filepath.Join(s.dir, "unfinished.json"), left)
	rig.RemoveLocks(s.t, filepath.Join(s.dir, "data"))
}

// leftRuns returns the world of the runs in golden data, and the debts at which they were held.
func leftRuns(s *stage) (w *world, held []string) {
	var left []ordinary.Unfinished
	text, err := os.ReadFile(filepath.Join(s.dir, "unfinished.json"))
	succeeds(s.t, err)
	succeeds(s.t, json.Unmarshal(text, &left))
	w = &world{stage: s}
	for _, u := range left {
		w.programs, held = append(w.programs, u.After), append(held, u.Held...)
		w.sent.Store("start "+u.After.Name, true)
	}
	return w, held
}

func (w *world) settledWithoutLongWaits(ctx context.Context) bool {
	w.endLongWaits(ctx)
	return w.settled(ctx)
}

// finishRuns calls first before the runs get their own code.
func (s *stage) finishRuns(first func(*world)) {
	before := s.entries
	w, held := leftRuns(s)
	first(w)
	w.start(w.programs)
	w.judge(func(ctx context.Context) bool {
		return w.noRunIsParked(ctx) && w.settledWithoutLongWaits(ctx) && w.noRunIsParked(ctx)
	})
	for _, e := range s.entries[len(before):] {
		if e.Kind != "attempt" && slices.Contains(before, e) && (e.Kind != "pay" || !slices.Contains(held, e.Debt)) {
			s.t.Errorf("an action whose result is recorded has run again: %v", e)
		}
	}
}

// noRunIsParked is true once the programs' runs have left that status. It accepts the recorded input of a child: the programs in the
// oldest archives have shortened the time in that input, which their releases did not compare.
func (w *world) noRunIsParked(ctx context.Context) bool {
	none := true
	for inv, err := range w.api.Invocations(ctx, client.Filter{Type: "plain", Status: "parked"}, 0) {
		if err != nil || inv.Accept == nil {
			continue
		}
		none, w.outcomes = false, nil
		if strings.Contains(inv.Why, "has a different input than the recorded one") {
			w.api.Resume(ctx, inv.ID, v1.Resume{Accept: engine.AcceptRecorded}) // it fails if the run has continued meanwhile
		}
	}
	return none
}

// endLongWaits ends the sleeps and the waits for a retry that are not about to end, as an operator does.
func (w *world) endLongWaits(ctx context.Context) {
	soon := time.Now().Add(5 * time.Second) //nolint:forbidigo // the engine is another process, on real time
	for inv, err := range w.api.Invocations(ctx, client.Filter{Status: "waiting,retrying"}, 1000) {
		if err == nil && (inv.SleepsUntil.After(soon) || inv.NextAttempt.After(soon)) {
			w.api.TryNow(ctx, inv.ID) // it fails if the run has woken meanwhile
		}
	}
}
