//go:build systems

package main

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

func TestMain(m *testing.M) {
	spawn.Main(roles)
	code := m.Run()
	rig.Clean()
	os.Exit(code)
}

// TestKills kills each kind of process of each engine.
func TestKills(t *testing.T) {
	for _, name := range servers.FleetNames() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := plan{
				engine: rig.Fleet(t, name), pawl: rig.Pawl(t), dir: t.TempDir(), kills: 6, round: 6, systemEvery: 3,
				victims: "all", apps: "airline,bank,orders", rate: 20, seed: rand.Uint64(), verbose: true, out: t.Output(),
			}
			if err := p.run(t.Context()); err != nil {
				t.Errorf("seed %d: %v", p.seed, err)
				for _, log := range []string{"components.log", "servers.log"} {
					text, _ := os.ReadFile(filepath.Join(p.dir, "round1", log))
					t.Logf("%s:\n%s", log, text)
				}
			}
		})
	}
}
