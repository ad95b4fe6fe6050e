package pawltest

import (
	"fmt"
	"os"
	"testing"

	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/server/webhook"
	"github.com/pawl-go/pawl/internal/worker/testengine"
)

// productionVariables lead to the systems of a real deployment, or only fit its engine.
var productionVariables = []string{"PAWL_OUTBOX", "PAWL_TOKEN", webhook.Variable, encryption.Variable}

// Main gives the tests of a package their own engine. Without it, pawl.Open fails in a test unless the engine is in a
// temporary directory, because the test could take real work and run it against its mocks.
//
//	func TestMain(m *testing.M) { pawltest.Main(m) }
//
// pawl.Open then ignores its URL and opens an engine in a temporary directory. All tests of the package share that
// engine, on real time. The exceptions are the engines of [Run] and [Explore], and those in a directory that a test
// made with TempDir.
//
// For child processes, Main sets PAWL_ENGINE to its engine, and removes PAWL_OUTBOX, PAWL_TOKEN, PAWL_WEBHOOK and
// PAWL_ENCRYPTION_KEY. It does not replace your application's own database.
//
// Main removes the directory at the end, and returns the result of m.Run.
func Main(m *testing.M) int {
	dir, err := os.MkdirTemp("", "pawltest")
	if err == nil {
		defer func() { _ = os.RemoveAll(dir) }() // a leftover temporary directory must not fail the tests
		err = os.Setenv("PAWL_ENGINE", testengine.Isolate(dir, os.Getenv("PAWL_ENGINE")))
	}
	if err != nil {
		panic(fmt.Errorf("give the tests their own engine: %w", err)) // TestMain may ignore the result
	}
	for _, name := range productionVariables {
		_ = os.Unsetenv(name) // Setenv has worked
	}
	return m.Run()
}
