package program_test

import (
	"testing"

	"github.com/pawl-go/pawl/internal/test/sim/program"
)

// TestLateKeys runs programs whose clients repeat each request after hours, with the engine's default settings.
func TestLateKeys(t *testing.T) {
	if testing.Short() {
		t.Skip("a further kind of random programs")
	}
	runAll(t, *programs/10, func(seed uint64) *program.Program { return program.WithLateKeys(program.Random(seed)) }, program.Record)
}
