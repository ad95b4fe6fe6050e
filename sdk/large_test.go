//go:build packages

package sdk

import (
	"slices"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestLargestValues gives the largest size to each SDK's test of large values. The languages take turns, since each needs gigabytes.
func TestLargestValues(t *testing.T) {
	env := append(sources(t), "PAWL_TEST_LARGEST=1")
	t.Run("typescript", func(t *testing.T) {
		run(t, "typescript", env, "node", "--max-old-space-size=8192", "test/large.test.js")
	})
	t.Run("python", func(t *testing.T) {
		run(t, "python/tests", env, rig.Python(t), "-m", "unittest", "test_large")
	})
	t.Run("java", func(t *testing.T) {
		junit := []string{"-Xmx8g", "org.junit.platform.console.ConsoleLauncher", "execute", "--fail-if-no-tests", "--disable-ansi-colors", "--select-class", "LargeValuesTest"}
		run(t, "", env, slices.Concat(rig.Java(t, "java/test", rig.Maven(t, "java")), junit)...)
	})
}
