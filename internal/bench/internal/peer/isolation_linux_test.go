//go:build systems

package peer

import (
	"os/exec"
	"strings"
	"testing"
)

func TestIsolatedProgramHasOnlyLoopback(t *testing.T) {
	command, err := WithoutNetwork(t.Context(), "ip", "-oneline", "link", "show", "up")
	if err != nil {
		t.Skip(err)
	}
	out, err := exec.CommandContext(t.Context(), command[0], command[1:]...).Output()
	if err != nil || !strings.HasPrefix(string(out), "1: lo:") || strings.Count(string(out), "\n") != 1 {
		t.Errorf("%v; the links are\n%s", err, out)
	}
}
