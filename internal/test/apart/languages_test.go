//go:build linux && packages

package apart

import (
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestLanguages deploys a single instance of each SDK's shop anew. There the engine is a child process of the application.
func TestLanguages(t *testing.T) {
	needNamespaces(t)
	for _, n := range []network{walled, socket} {
		play(t, string(n)+"/typescript", n, shopInTypeScript, rolling)
		play(t, string(n)+"/python", n, shopInPython, rolling)
		play(t, string(n)+"/java", n, shopInJava, rolling)
	}
}

func shopInTypeScript(t *testing.T) []string {
	rig.Node(t)
	_, err := spawn.TypeScript(t.Context(), "testdata")
	must(t, err)
	return []string{"node", "testdata/shop.mjs"}
}

func shopInPython(t *testing.T) []string {
	return []string{"env", spawn.PythonPath(rig.Root(t)), rig.Python(t), "testdata/shop.py"}
}

func shopInJava(t *testing.T) []string { return append(rig.Java(t, "testdata"), "Shop") }
