//go:build systems

package main

import (
	"os"
	"testing"

	"github.com/pawl-go/pawl/examples/shipping/results"
	"github.com/pawl-go/pawl/internal/devtools/chaos"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestSittings runs a small sitting with every kind of failure. Kafka, whose keeper is that of
// PostgreSQL, is left to make test-all.
func TestSittings(t *testing.T) {
	for _, engine := range results.Engines {
		if engine.Name == "kafka" {
			continue
		}
		t.Run(engine.Name, func(t *testing.T) {
			t.Parallel()
			e := evaluation{site: testSite(t, engine), out: t.Output(), results: t.TempDir(), size: 1, rate: 2, commit: "c0ffee"}
			if engine.Name != single {
				e.stops = 1
			}
			if language := map[string]string{"hosts": "typescript", single: "java"}[engine.Name]; language != "" { // TestPage covers the Go depots with hosts
				rig.Node(t)
				rig.Java(t, "../../java")
				var err error
				if e.depots, err = compileDepots(t.Context(), language); err != nil {
					t.Fatal(err)
				}
			}
			if err := e.sit(t.Context(), 1); err != nil {
				t.Fatal(err)
			}
			r, err := engine.Report(os.DirFS(e.results))
			if err != nil || r.Bad() || r.Failures != 6 || len(r.Invariants) != 6 || r.Runs[0].Commit != e.commit {
				t.Fatalf("%+v, %v", r, err)
			}
			pair, all := r.Group(chaos.Pair).All, r.Group(chaos.All)
			if pair.Detection.Max == 0 || pair.Agreement.Max == 0 || pair.Highest.Min == 0 || (all.Leader.Count == 0) != (engine.Name == single) {
				t.Errorf("the output no longer has the signs of the phases or of the keeper: %+v", r.Runs[0].Failures)
			}
			e.pawl = "nowhere"
			if err := e.sit(t.Context(), 1); err != nil {
				t.Errorf("a seed with a result is not skipped: %v", err)
			}
		})
	}
}
