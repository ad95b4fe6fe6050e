//go:build systems

package postgres_test

import (
	"log/slog"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// A process that starts while the schema is away creates no tables, and the others continue when the schema is back.
func schemaGone(t *testing.T, p *servers.Postgres) {
	url, sql := p.URL()+"?schema=vanishing", psql(t, p)
	s := leadertest.Open(t, url, 1)
	s.Counts("a", 1)
	s.Pause()
	sql("ALTER SCHEMA vanishing RENAME TO vanished")
	s.Logs("bring the tables back")
	leadertest.Rejects(t, url, "running processes have worked with them")
	leadertest.Finds(t, url, "servers", engine.Unsafe, "are gone")
	sql("ALTER SCHEMA vanished RENAME TO vanishing")
	s.Counts("a", 2)
}

// With all processes stopped, a renamed schema may be a mistake, or an operator's way to begin anew.
func schemaPutAside(t *testing.T, p *servers.Postgres) {
	url, sql := p.URL()+"?schema=renewed", psql(t, p)
	run := func() {
		eng, err := engine.Open(t.Context(), url, engine.Options{App: leadertest.App, Logger: slog.New(slog.DiscardHandler)})
		if err == nil {
			err = eng.Close()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	run()
	sql("ALTER SCHEMA renewed RENAME TO aside")
	leadertest.Rejects(t, url, `ALTER SCHEMA aside RENAME TO "renewed"`)
	sql("CREATE SCHEMA renewed")
	run()
}

// pg_restore brings the tables back under a process that waits for them. Its three sections run one by one here.
func schemaRestored(t *testing.T, p *servers.Postgres) {
	url, sql, dump := p.URL()+"?schema=restored", psql(t, p), filepath.Join(t.TempDir(), "dump")
	tool := func(name string, args ...string) {
		t.Helper()
		if out, err := exec.CommandContext(t.Context(), name, append(args, "--dbname", p.URL())...).CombinedOutput(); err != nil {
			t.Fatalf("%s %v: %v\n%s", name, args, err, out)
		}
	}
	s := leadertest.Open(t, url, 1)
	s.Counts("a", 1)
	s.Pause()
	tool("pg_dump", "--format=custom", "--schema=restored", "--file", dump)
	sql("DROP SCHEMA restored CASCADE")
	s.Logs("bring the tables back")
	for _, section := range []string{"pre-data", "data"} {
		tool("pg_restore", "--section", section, dump)
		leadertest.Rejects(t, url, "as during pg_restore")
		leadertest.Finds(t, url, "servers", engine.Unsafe, "as during pg_restore")
	}
	tool("pg_restore", "--section=post-data", dump)
	s.Counts("a", 2)
}
