//go:build packages

package conformance_test

import (
	"testing"

	"github.com/pawl-go/pawl/internal/testkit/rig"
	"github.com/pawl-go/pawl/internal/testkit/servers"
	"github.com/pawl-go/pawl/spec/check"
)

// TestSDKsOnManyHosts runs every case of both clients on each engine for many hosts, and checks
// the trace. Where a component can keep the engine, the cases also run without pawl serve.
func TestSDKsOnManyHosts(t *testing.T) {
	t.Parallel()
	for _, name := range servers.FleetNames() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := rig.Fleet(t, name)
			servers, err := e.Serve(rig.Pawl(t), "conformance", t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			defer servers.Close()
			if _, err := servers.Keeper(t.Context()); err != nil {
				t.Fatal(err)
			}
			t.Run("JavaScript", func(t *testing.T) {
				rig.NPM(t, jsDir(t))
				app := (&town{t: t, w: rig.NewWitness(t), url: servers.URL}).cases()
				keeper, err := servers.Keeper(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				servers.Kill(keeper)
				if got := post(t, app, "/actor/Echo/later/call/value", `[7]`); got != (answer{200, `{"value":7}`}) {
					t.Errorf("after the death of the keeper: %+v", got)
				}
			})
			t.Run("Python", func(t *testing.T) { pythonCases(t, "--engine", servers.URL) })
			servers.Close()
			if report, err := check.File(servers.Trace, check.Options{}); err != nil || report.Records == 0 {
				t.Errorf("the trace, with %d records: %v", report.Records, err)
			}
			if e.URL != nil {
				t.Run("pawl run is the keeper", func(t *testing.T) {
					_, app := alone(t, rig.NewWitness(t), "--app", "alone", "--engine", e.URL("alone"))
					runCases(t, app)
				})
			}
		})
	}
}
