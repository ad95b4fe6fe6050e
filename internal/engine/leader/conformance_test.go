package leader_test

import (
	"testing"

	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
)

func TestConformanceOnATape(t *testing.T) {
	if testing.Short() {
		t.Skip("a further variant of the engine suite")
	}
	leadertest.Conformance(t, func(t *testing.T) leader.System { return process{system: newSystem(t)} })
}

func TestEncryptedConformanceOnATape(t *testing.T) {
	if testing.Short() {
		t.Skip("a further variant of the engine suite")
	}
	leadertest.EncryptedConformance(t, func(t *testing.T) leader.System { return process{system: newSystem(t)} })
}
