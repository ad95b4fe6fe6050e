//go:build packages

package conformance_test

import (
	"net/http"
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestPythonSDK runs every case on the published client for Python. At the end the
// application shuts the runtime down and then exits with a code of its own, which the pair
// must return.
func TestPythonSDK(t *testing.T) {
	t.Parallel()
	pythonCases(t)
}

func pythonCases(t *testing.T, flags ...string) {
	t.Helper()
	dir := filepath.Join(rig.Root(t), "internal/server/sidecar/conformance/python")
	env := []string{rig.PIP(t, dir), rig.NewWitness(t).Env()}
	p, app := startPair(t, env, t.TempDir(), append(flags, "--actors", "Person", "--service", "python",
		"--idle-after", "1h", // the actors keep names in memory
		"--", rig.Python(t), filepath.Join(dir, "app.py"))...)
	runCases(t, app)
	request(t, http.DefaultClient, http.MethodPost, app.URL()+"/shutdown", "")
	if code := p.Wait(); code != 5 {
		t.Errorf("exit code %d, want the application's", code)
	}
}
