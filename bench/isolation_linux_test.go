//go:build systems

package bench

import (
	"os/exec"
	"strings"
	"testing"
)

func TestIsolatedProgramHasOnlyLoopback(t *testing.T) {
	command, err := withoutNetwork(t.Context(), "ip", "-oneline", "link", "show", "up")
	if err != nil {
		t.Skip(err)
	}
	out, err := exec.CommandContext(t.Context(), command[0], command[1:]...).Output()
	if err != nil || !strings.HasPrefix(string(out), "1: lo:") || strings.Count(string(out), "\n") != 1 {
		t.Errorf("%v; the links are\n%s", err, out)
	}
}
