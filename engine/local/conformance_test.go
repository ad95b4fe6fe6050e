package local_test

import (
	"testing"

	"github.com/pawl-go/pawl/engine/enginetest"
	"github.com/pawl-go/pawl/engine/local/localtest"
)

// TestConformance holds the local engine to the suite that every engine must
// pass, in both durabilities.
func TestConformance(t *testing.T) {
	for _, durability := range []string{"process", "disk"} {
		t.Run(durability, func(t *testing.T) {
			enginetest.Run(t, func(*testing.T) enginetest.Harness { return localtest.New(durability) })
		})
	}
}

// TestConformanceWithBacklog runs the suite with every tell and timer on disk that may be there.
func TestConformanceWithBacklog(t *testing.T) {
	enginetest.Run(t, func(*testing.T) enginetest.Harness { return localtest.New("process&in_memory=1") })
}

func TestFlushesOfActions(t *testing.T) { enginetest.Flushes(t, localtest.New("disk")) }
