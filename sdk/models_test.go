//go:build packages

package sdk

import (
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestPydantic runs the tests of models, which TestPython skips on a Python without pydantic.
func TestPydantic(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(rig.Root(t), "sdk", "python")
	env := append(sources(t), rig.PIP(t, dir)+string(filepath.ListSeparator)+dir)
	run(t, "python", env, rig.Python(t), "-c", "import pydantic")
	run(t, "python", env, rig.Python(t), "-m", "unittest", "discover", "--buffer", "--start-directory", "tests", "--pattern", "test_models.py")
}
