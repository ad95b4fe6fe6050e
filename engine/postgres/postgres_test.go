//go:build systems

package postgres_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	_ "github.com/pawl-go/pawl/engine/postgres"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

func TestMain(m *testing.M) { leadertest.Main(m) }

// emptyURL names a schema that does not exist yet.
func emptyURL(addr string) string {
	return "postgres://postgres@" + addr + "/postgres?schema=s" + strings.ToLower(rand.Text())
}

// onEachTable runs a statement for a table and for all that inherit from it. The statement has %s for the table.
func onEachTable(sql func(string) string, parent, statement string) {
	sql(`DO $$ DECLARE t regclass; BEGIN FOR t IN SELECT inhrelid FROM pg_inherits WHERE inhparent = '` + parent + `'::regclass UNION SELECT '` + parent + `'::regclass
		LOOP EXECUTE format('` + statement + `', t); END LOOP; END $$`)
}

// psql returns a function that runs a statement in one session of the superuser, and returns the rows as lines.
func psql(t *testing.T, p *servers.Postgres) func(statement string) string {
	conn, err := pgx.Connect(t.Context(), p.URL())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close(context.Background()) })
	return func(statement string) string {
		t.Helper()
		results, err := conn.PgConn().Exec(t.Context(), statement).ReadAll()
		if err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
		var lines []string
		for _, row := range results[len(results)-1].Rows {
			lines = append(lines, fmt.Sprintf("%s", row))
		}
		return strings.Join(lines, "\n")
	}
}

func TestConformance(t *testing.T) {
	p := rig.Postgres(t, "")
	leadertest.Conformance(t, func(t *testing.T) leader.System { return leadertest.System(t, emptyURL(p.Addr())) })
}

// Without the rings, Trim deletes a few MiB at a time, and the server compresses large frames.
func TestTrimOfLargeFrames(t *testing.T) {
	p := rig.Postgres(t, "")
	log, err := leadertest.System(t, p.URL()).Tape(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	sql := psql(t, p)
	sql(`UPDATE pawl.rings SET enabled = false; INSERT INTO pawl.log SELECT n, convert_to(repeat('text ', 100000), 'UTF8') FROM generate_series(0, 39) n WHERE n <> 7;
		CREATE TABLE deletions (frames bigint);
		CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO deletions SELECT count(*) FROM gone; RETURN NULL; END';
		CREATE TRIGGER note AFTER DELETE ON pawl.log REFERENCING OLD TABLE AS gone EXECUTE FUNCTION note()`)
	if err := log.Trim(t.Context(), 30); err != nil {
		t.Fatal(err)
	}
	got := sql(`SELECT min(place), count(*), max(pg_column_size(frame)) < 10000, (SELECT max(frames) FROM deletions) FROM pawl.log`)
	if got != "[30 10 t 9]" {
		t.Errorf("the first place, the frames, their compression and the largest deletion are %s", got)
	}
}

// The TOAST tables have the payloads, and take the settings of their tables.
func TestTheVacuumOfNewTablesIsNotThrottled(t *testing.T) {
	p := rig.Postgres(t, "")
	leadertest.System(t, p.URL())
	got := psql(t, p)(`SELECT count(*), bool_and('autovacuum_vacuum_cost_delay=0' = ANY (coalesce(reloptions, '{}'))) FROM pg_class WHERE relkind = 'r' AND relname ~ '^(log|chunks)'`)
	if got != "[34 t]" {
		t.Errorf("the tables are %q", got)
	}
}

func TestBadDays(t *testing.T) {
	p := rig.Postgres(t, "")
	leadertest.BadDays(t, func(*testing.T) string { return emptyURL(p.Addr()) })
}

func TestEncryption(t *testing.T) {
	p := rig.Postgres(t, "")
	t.Run("Conformance", func(t *testing.T) {
		leadertest.EncryptedConformance(t, func(t *testing.T) leader.System { return leadertest.System(t, emptyURL(p.Addr())) })
	})
	t.Run("BadDays", func(t *testing.T) {
		leadertest.BadDays(t, func(t *testing.T) string { return emptyURL(p.Addr()) + "&encryption_key_file=" + leadertest.KeyFile(t) })
	})
}

// The server refuses the 30th connection.
func TestSixtyWorkers(t *testing.T) {
	p := rig.Postgres(t, "")
	psql(t, p)(fmt.Sprintf(`CREATE ROLE shop LOGIN CONNECTION LIMIT %d; CREATE SCHEMA pawl AUTHORIZATION shop`, leadertest.MostConnections))
	leadertest.Crowd(t, "postgres://shop@"+p.Addr()+"/postgres?schema=pawl", p.Addr())
}

func TestSchema(t *testing.T) {
	p := rig.Postgres(t, "")
	sql := psql(t, p)
	sql(`CREATE ROLE shop LOGIN`)
	url := "postgresql://shop@" + p.Addr() + "/postgres?schema=orders"
	leadertest.Rejects(t, url, "CREATE SCHEMA")
	leadertest.Rejects(t, url+"%22", "lower-case letters")
	leadertest.Rejects(t, url+"&durability=disk", "durability")

	sql(`CREATE SCHEMA orders AUTHORIZATION shop`)
	var together sync.WaitGroup
	for range 4 {
		together.Go(func() { leadertest.System(t, url) })
	}
	together.Wait()
	leadertest.Open(t, url, 1).Check()
	for _, f := range leadertest.Examine(t, url) {
		if f.Level != engine.Fine {
			t.Errorf("%+v", f)
		}
	}
	if _, err := engine.Open(t.Context(), url, engine.Options{App: "another"}); err == nil || !strings.Contains(err.Error(), "belongs to the application") {
		t.Errorf("the schema of another application: %v", err)
	}
	sql(`INSERT INTO orders.versions VALUES (99, now())`)
	leadertest.Rejects(t, url, "use a newer Pawl")
}

func TestDoctor(t *testing.T) {
	p := rig.Postgres(t, "", "fsync=off", "autovacuum=off", "max_connections=10")
	raw, sql := emptyURL(p.Addr()), psql(t, p)
	leadertest.Finds(t, raw, "servers", engine.Unsafe, "the first process")
	sql(`SELECT pg_create_physical_replication_slot('forgotten', true)`)
	sql(`BEGIN; SELECT txid_current()`)
	leadertest.System(t, raw)
	want := map[string]string{
		"commits": "set fsync = on", "bloat": "set autovacuum = on", "connections": "raise max_connections",
		"space": "forgotten", "transactions": "pg_terminate_backend", "clocks": "NTP",
	}
	u, _ := url.Parse(raw)
	later := func() time.Time { return time.Now().Add(time.Hour) }
	found := leader.Examine(t.Context(), u, engine.Options{App: leadertest.App, Now: later})
	for _, f := range found {
		if f.Level == engine.Warning && strings.Contains(f.Says, want[f.Check]) {
			delete(want, f.Check)
		}
	}
	if len(want) > 0 {
		t.Errorf("%v is missing in %+v", want, found)
	}
}

func TestPgBouncer(t *testing.T) {
	p := rig.Postgres(t, "")
	addrs, err := ports.Addresses(1)
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(addrs[0])
	_, behind, _ := net.SplitHostPort(p.Addr())
	file := filepath.Join(openDir(t), "pgbouncer.ini")
	os.WriteFile(file, fmt.Appendf(nil, `[databases]
session = host=127.0.0.1 port=%[1]s user=postgres dbname=postgres pool_mode=session
transaction = host=127.0.0.1 port=%[1]s user=postgres dbname=postgres pool_mode=transaction
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = %[2]s
unix_socket_dir =
auth_type = any
`, behind, port), 0o644)
	line := servers.AsPostgres("pgbouncer", file)
	rig.Start(t, "PgBouncer", nil, line[0], line[1:]...).Listening(addrs[0])

	leadertest.Rejects(t, "postgres://postgres@"+addrs[0]+"/transaction", "set pool_mode = session")
	s := leadertest.Open(t, "postgres://postgres@"+addrs[0]+"/session?schema=pawl", 2)
	s.Leader().Kill()
	s.Check()

	relayed := "?schema=relayed" + leadertest.Apart
	s = leadertest.Open(t, "postgres://postgres@"+addrs[0]+"/session"+relayed, 2)
	_, err = engine.Open(t.Context(), "postgres://postgres@"+addrs[0]+"/transaction"+relayed, engine.Options{App: leadertest.App, Guest: true, NoWait: true})
	if err == nil || !strings.Contains(err.Error(), "use the direct URL") {
		t.Errorf("a command behind a pooler in transaction mode: %v", err)
	}
	s.Leader().Kill()
	s.KeepsSessions()
	s.Check()
}

// openDir returns a directory that the user postgres may enter.
func openDir(t *testing.T) string {
	dir := t.TempDir()
	os.Chmod(filepath.Dir(dir), 0o755)
	return dir
}
