//go:build packages

package sdk

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestPassedOnErrors: a redo begins at the step whose exception the run has passed on, whatever the messages are.
func TestPassedOnErrors(t *testing.T) {
	t.Parallel()
	plans := map[string]string{
		"own": "replayed up to the present step", "equal": "--keep 'pay#1' or --repeat 'pay#1'", "second": "from pay#2,",
		"action": "from pay,", "group": "from pay,", "call": "from Till/t.pay,", "delegate": "from pay,", "wait": "from pay,",
	}
	for language, command := range map[string][]string{
		"Node": {"node", "testdata/cards.mjs"}, "Python": {rig.Python(t), "testdata/cards.py"}, "Java": append(rig.Java(t, "testdata"), "Cards"),
	} {
		t.Run(language, func(t *testing.T) {
			dir := t.TempDir()
			env := append(sources(t), "PAWL_ENGINE=local:"+dir+"?durability=process")
			rig.Start(t, language, env, command[0], slices.AppendSeq(command[1:], maps.Keys(plans))...).Line("all have failed")
			for how, want := range plans {
				got := run(t, "", nil, rig.Pawl(t), "--engine", dir, "runs", "redo", "cards/"+how, "--dry-run")
				if !strings.Contains(got, want) || how == "own" && strings.Contains(got, "--keep") {
					t.Errorf("the plan is\n%swant %q", got, want)
				}
			}
		})
	}
}
