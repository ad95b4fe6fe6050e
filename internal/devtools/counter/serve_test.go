//go:build systems

package counter_test

import (
	"os"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/devtools/counter"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestMain(m *testing.M) {
	code := m.Run()
	rig.Clean()
	os.Exit(code)
}

func TestServeSmoke(t *testing.T) {
	dir, err := os.MkdirTemp("", "pawl") //nolint:usetesting // a socket's path is short
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	r, err := counter.Serve(t.Context(), counter.ServeOptions{
		Pawl: rig.Pawl(t), Dir: dir, Rounds: 1, Duration: 50 * time.Millisecond, Clients: []int{1, 4}, Keys: []int{8},
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(r.Figures) != 2*3*2 || len(r.Ratios) != 2*3 {
		t.Errorf("%+v", r)
	}
	for _, f := range r.Figures {
		if f.OpsPerS <= 0 || (f.System == "pawl serve") != (len(f.CPUParts) == 3) {
			t.Errorf("%+v", f)
		}
	}
	r.Print(t.Output())
}
