package shell

import (
	"encoding/json"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
)

func TestAShellGetsEachOperand(t *testing.T) {
	var commands map[string]string
	if b, err := os.ReadFile("testdata/commands.json"); err != nil || json.Unmarshal(b, &commands) != nil {
		t.Fatal("read the cases:", err)
	}
	commands["a\xff"] = `pawl $'a\377' --yes`
	for operand, want := range commands {
		t.Run(operand, func(t *testing.T) {
			line := commandOn("linux", "pawl", "--yes", operand)
			if line != want {
				t.Fatalf("got %s, want %s", line, want)
			}
			sh, args := "sh", "<"+strings.ReplaceAll(operand, "\x00", `\000`)+"><--yes>"
			if strings.HasPrefix(line, "pawl $'") {
				sh = "bash"
			} else if strings.HasPrefix(operand, "-") {
				args = "<--yes><--><" + operand + ">"
			}
			if runtime.GOOS == "windows" {
				t.Skip("Windows has no POSIX shell, and that of Git reads its arguments by other rules")
			}
			if _, err := exec.LookPath(sh); err != nil {
				t.Skip(err)
			}
			got, err := exec.CommandContext(t.Context(), sh, "-c", `pawl() { printf '<%s>' "$@"; }; `+line).Output()
			if string(got) != args || err != nil {
				t.Errorf("%s reads %s as %q: %v", sh, line, got, err)
			}
		})
	}
}
