//go:build systems

package postgres_test

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/keeper/keepertest"
	"github.com/pawl-go/pawl/internal/testkit/servers"
)

// A process that starts while the schema is away creates no tables, and the others continue when the schema is back.
func schemaGone(t *testing.T, p *servers.Postgres) {
	url, sql := p.URL()+"?schema=vanishing", psql(t, p)
	s := keepertest.Open(t, url, 1)
	s.Counts("a", 1)
	s.Pause()
	sql("ALTER SCHEMA vanishing RENAME TO vanished")
	s.Logs("bring the tables back")
	keepertest.Rejects(t, url, "running processes have worked with them")
	keepertest.Finds(t, url, "servers", engine.Unsafe, "are gone")
	sql("ALTER SCHEMA vanished RENAME TO vanishing")
	s.Counts("a", 2)
}

// With all processes stopped, an operator may put a schema aside and begin anew.
func schemaPutAside(t *testing.T, p *servers.Postgres) {
	run := func() string {
		var log strings.Builder
		eng, err := engine.Open(t.Context(), p.URL()+"?schema=renewed", engine.Options{App: keepertest.App, Logger: slog.New(slog.NewTextHandler(&log, nil))})
		if err == nil {
			err = eng.Close()
		}
		if err != nil {
			t.Fatal(err)
		}
		return log.String()
	}
	first := run()
	psql(t, p)("ALTER SCHEMA renewed RENAME TO aside")
	if second := run(); !strings.Contains(first, "begins without data") || !strings.Contains(second, "renamed=aside") {
		t.Errorf("the first start logs:\n%s\nthe second:\n%s", first, second)
	}
}
