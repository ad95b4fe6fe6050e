package rig

import (
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// Fleet starts the systems of an engine for many hosts, one process of each, until the test ends.
func Fleet(t testing.TB, name string) *servers.Fleet {
	t.Helper()
	variable := "PAWL_SKIP_" + strings.ToUpper(name)
	skipIf(t, variable)
	e, err := servers.StartFleet(t.Context(), name, t.TempDir(), true)
	if err != nil {
		t.Fatalf("%v\nRun tools/needs to install the servers, or set %s=1 to leave the tests out that need them.", err, variable)
	}
	t.Cleanup(e.Close)
	return e
}

// Hosts runs pawl serve on three hosts until the test ends, and returns their URL once they have a leader.
func Hosts(t testing.TB, app string) string {
	t.Helper()
	hosts, err := Fleet(t, "hosts").Serve(Pawl(t), app, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := hosts.Close(); err != nil {
			t.Error(err)
		}
	})
	if _, err := hosts.Leader(t.Context()); err != nil {
		t.Fatal(err)
	}
	return hosts.URL
}
