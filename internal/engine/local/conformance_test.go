package local_test

import (
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/test/kit/localtest"
)

// TestConformance holds the local engine to the suite that every engine must
// pass.
func TestConformance(t *testing.T) {
	enginetest.Run(t, func(*testing.T) enginetest.Harness { return localtest.New("disk") })
}

func TestConformanceWithoutFlushes(t *testing.T) {
	if testing.Short() {
		t.Skip("a further variant of the engine suite")
	}
	enginetest.Run(t, func(*testing.T) enginetest.Harness { return localtest.New("process") })
}

// TestConformanceWithBacklog runs the suite with every tell and timer on disk that may be there.
func TestConformanceWithBacklog(t *testing.T) {
	if testing.Short() {
		t.Skip("a further variant of the engine suite")
	}
	enginetest.Run(t, func(*testing.T) enginetest.Harness { return localtest.New("process&in_memory=1") })
}

func TestFlushesOfActions(t *testing.T) { enginetest.Flushes(t, localtest.New("disk")) }
