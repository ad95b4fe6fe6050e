//go:build systems

package starts

import (
	"context"
	"errors"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/rig"

	_ "github.com/pawl-go/pawl/engine/kafka"
	_ "github.com/pawl-go/pawl/engine/postgres"
)

func TestMain(m *testing.M) {
	defer rig.Clean()
	m.Run()
}

func TestStartsOnServers(t *testing.T) {
	for name, urlOf := range map[string]func(*testing.T) string{
		"hosts":    func(t *testing.T) string { return rig.Hosts(t, "test") },
		"postgres": func(t *testing.T) string { return rig.Fleet(t, "postgres").URL("test") },
		"shards":   func(t *testing.T) string { return rig.Fleet(t, "postgres").URL("test") + "&shards=4" },
		"kafka":    func(t *testing.T) string { return rig.Fleet(t, "kafka").URL("test") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			playTable(siteAt(t, urlOf(t)))
		})
	}
}

func siteAt(t *testing.T, url string) *site {
	return newSite(t, func(open opener) func() {
		app, err := open(context.Background(), url)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = app.Close() }) // the table has judged all work
		return func() {
			if err := errors.Join(app.Drain(t.Context()), app.Close()); err != nil {
				t.Error(err)
			}
		}
	})
}
