//go:build systems && !race

package burst

import (
	"testing"

	_ "github.com/pawl-go/pawl/engine/postgres"
	"github.com/pawl-go/pawl/internal/testkit/rig"
)

func TestBurstOnPostgres(t *testing.T) {
	survives(t, func(t *testing.T) string { return rig.Postgres(t, "").URL() })
}
