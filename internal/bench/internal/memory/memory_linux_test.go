package memory

import (
	"os"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
)

func TestMain(m *testing.M) {
	spawn.Main(spawn.Roles{"wait": func([]string) error {
		_, _ = os.Stdout.WriteString("ready\n")
		_, err := os.Stdin.Read(make([]byte, 1))
		return err
	}})
	m.Run()
}

func TestChildrenCount(t *testing.T) {
	child, err := spawn.StartChild(spawn.Command(t.Context(), "wait"))
	if err != nil {
		t.Fatal(err)
	}
	defer child.Kill()
	child.Next()
	// The kernel counts pages approximately, so a later look may find a little less.
	own, ofChild := PeakMiB(), PeakMiBOf(child.PID())
	if sum := PeakMiBWithChildren(os.Getpid()); ofChild == 0 || sum < own+ofChild/2 {
		t.Errorf("%v MiB for a process of %v MiB with a child of %v MiB", sum, own, ofChild)
	}
}
