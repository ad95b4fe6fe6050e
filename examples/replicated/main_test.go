package main

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestMasterIsKilled(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), rig.Build(t, "./examples/replicated")).CombinedOutput()
	for _, want := range []string{"kill -9 of the master", "has taken over", "PASSED"} {
		if err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("%v, want %q in:\n%s", err, want, out)
		}
	}
}
