package keeper_test

import (
	"testing"

	"github.com/pawl-go/pawl/internal/engine/keeper"
	"github.com/pawl-go/pawl/internal/test/kit/keepertest"
)

func TestConformanceOnATape(t *testing.T) {
	if testing.Short() {
		t.Skip("a further variant of the engine suite")
	}
	keepertest.Conformance(t, func(t *testing.T) keeper.System { return process{system: newSystem(t)} })
}

func TestEncryptedConformanceOnATape(t *testing.T) {
	if testing.Short() {
		t.Skip("a further variant of the engine suite")
	}
	keepertest.EncryptedConformance(t, func(t *testing.T) keeper.System { return process{system: newSystem(t)} })
}
