//go:build mutants

package remote_test

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/mutant"
)

var (
	mutantFlag = flag.Int("mutant", 0, "for TestMutants: play -scene with this mutant")
	sceneFlag  = flag.Int("scene", 0, "see -mutant")
)

// TestMutants: each deliberate fault of the sessions makes its scenes fail. They are played
// in other processes, since a test cannot expect its own failure.
func TestMutants(t *testing.T) {
	if *mutantFlag != 0 {
		mutant.Set(mutant.Fault(*mutantFlag))
		perform(t, "killed", scenes[*sceneFlag].play)
		return
	}
	complaint := regexp.MustCompile(`--- FAIL: .*\n\s+\w+\.go:\d+: (.*)`)
	for _, f := range mutant.OfSessions() {
		t.Run(f.String(), func(t *testing.T) {
			played := false
			for i, sc := range scenes {
				if !slices.Contains(sc.refutes, f) {
					continue
				}
				played = true
				out, _ := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestMutants$", "-test.timeout=1m",
					fmt.Sprint("-mutant=", int(f)), fmt.Sprint("-scene=", i)).CombinedOutput()
				found := complaint.FindSubmatch(out)
				if found == nil {
					t.Fatalf("the scene %q does not refute it:\n%s", sc.name, out)
				}
				t.Logf("%s: %s", sc.name, found[1])
			}
			if !played {
				t.Error("no scene refutes it")
			}
		})
	}
}
