//go:build packages

package sdk

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// Each message between a package and its engine wakes the other process, so their number decides the time of an order.
// It takes 13, in 5 round trips. The least is 10, if run and the answers to acted carried the keys of the next actions.
// A feature that adds a message has to change this test.
func TestMessagesOfAnOrder(t *testing.T) {
	t.Parallel()
	env := sources(t)
	want := map[string]int{
		"call": 1, "run": 1, "act": 3, "acted": 3, "end": 1,
		"done": 4, // the answers to call and act
	}
	for language, command := range map[string][]string{"TypeScript": {"node", "order.mjs"}, "Python": {rig.Python(t), "order.py"}} {
		t.Run(language, func(t *testing.T) {
			dir := t.TempDir()
			out := run(t, "testdata", slices.Concat(env, recording(t, dir)), command...)
			if out != "reservechargeship\n" {
				t.Fatalf("the order prints %q", out)
			}
			if got := opsOfCall(t, filepath.Join(dir, "lines")); !maps.Equal(got, want) {
				t.Errorf("an order takes the messages %v, want %v", got, want)
			}
		})
	}
}

// recording returns the environment for an engine on dir/data, whose messages are appended to dir/lines.
func recording(t *testing.T, dir string) []string {
	return []string{
		"PAWL_BIN=" + filepath.Join(rig.Root(t), "sdk", "testdata", "recorder.mjs"), "PAWL_ENGINE=" + filepath.Join(dir, "data"),
		"RECORDER_ENGINE=" + rig.Pawl(t), "RECORDER_FILE=" + filepath.Join(dir, "lines"),
	}
}

// A replay of 480 requests waits for the engine a few times. Code that takes a wrong answer on that way still gets the right sum.
func TestRoundTripsOfAReplay(t *testing.T) {
	t.Parallel()
	env := sources(t)
	for language, command := range map[string][]string{
		"TypeScript": {"node", "rounds.mjs"}, "Java": append(rig.Java(t, "testdata"), "Rounds"),
		"Python": {rig.Python(t), "rounds.py"}, "plain Python": {rig.Python(t), "rounds.py", "plain"},
	} {
		t.Run(language, func(t *testing.T) {
			dir := t.TempDir()
			own := slices.Concat(env, []string{"PAWL_ENGINE=" + filepath.Join(dir, "data")})
			sums := run(t, "testdata", own, command...) + run(t, "testdata", slices.Concat(env, recording(t, dir)), command...)
			ops := opsOfCall(t, filepath.Join(dir, "lines"))
			if t.Log(ops); ops["done"] > 20 || ops["idle"] > 40 || ops["took"] < 450 {
				t.Error("want at most 20 round trips")
			}
			if sums += run(t, "testdata", own, append(command, "swapped")...); sums != strings.Repeat("72040\n", 3) {
				t.Errorf("the run, its replay and a replay with swapped actions print %q", sums)
			}
		})
	}
}

// A package does not wait for an answer to the value of an action, but it has sent the value when the method continues.
func TestActionIsNotRepeatedAfterDeathInNextLine(t *testing.T) {
	t.Parallel()
	env := sources(t)
	for language, command := range map[string][]string{"TypeScript": {"node", "dies.mjs"}, "Python": {rig.Python(t), "dies.py"}} {
		t.Run(language, func(t *testing.T) {
			own := slices.Concat(env, []string{"PAWL_ENGINE=" + t.TempDir()})
			if out := run(t, "testdata", own, append(command, "die")...) + run(t, "testdata", own, command...); out != "charged\n" {
				t.Errorf("the two processes print %q, want one charge", out)
			}
		})
	}
}

// opsOfCall counts the messages in a file from the first call to the application's leave, without those of the heartbeat.
func opsOfCall(t *testing.T, file string) map[string]int {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	ops := map[string]int{}
	for line := range strings.Lines(string(text)) {
		var m struct{ Op string }
		if err := json.Unmarshal([]byte(line), &m); err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		if m.Op == "leave" {
			break
		}
		if (m.Op == "call" || len(ops) > 0) && m.Op != "ping" && m.Op != "pong" {
			ops[m.Op]++
		}
	}
	return ops
}
