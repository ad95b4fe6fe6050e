//go:build packages

package database_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

func TestMain(m *testing.M) {
	spawn.Main(spawn.Roles{"writer": hostWriter})
	code := m.Run()
	rig.Clean()
	os.Exit(code)
}

// The number of a row counts the runs of its statement, since a rollback leaves a sequence as it is. The commit of a
// row with the name gated waits for the advisory lock 1, and that of a row with the name tenant checks its settings.
const tables = `
CREATE SEQUENCE runs;
CREATE TABLE entries (n int PRIMARY KEY DEFAULT nextval('runs'), name text CHECK (name <> 'forbidden'));
CREATE TABLE taken_back (n int);
CREATE TABLE counter AS SELECT 0 AS n;
CREATE FUNCTION take_back(m int) RETURNS int LANGUAGE sql AS 'DELETE FROM entries WHERE n = m; INSERT INTO taken_back VALUES (m) RETURNING n';
CREATE FUNCTION conflict() RETURNS bool LANGUAGE plpgsql AS 'BEGIN RAISE serialization_failure; END';
CREATE FUNCTION fail(state text) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RAISE USING ERRCODE = state; END';
CREATE FUNCTION as_tenant() RETURNS trigger LANGUAGE plpgsql AS
	$$BEGIN ASSERT (current_setting('role'), current_setting('search_path')) = ('pg_monitor', 'tenant'); RETURN NULL; END$$;
CREATE CONSTRAINT TRIGGER tenant AFTER INSERT ON entries INITIALLY DEFERRED FOR EACH ROW WHEN (NEW.name = 'tenant') EXECUTE FUNCTION as_tenant();
CREATE FUNCTION notice() RETURNS bool LANGUAGE plpgsql AS 'BEGIN RAISE NOTICE ''a notice''; RETURN true; END';
CREATE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NULL; END';
CREATE CONSTRAINT TRIGGER gate AFTER INSERT ON entries INITIALLY DEFERRED FOR EACH ROW WHEN (NEW.name = 'gated') EXECUTE FUNCTION gate()`

// drivers are the programs that host Writer.
var drivers = []string{
	"go sql", "go pgx", "node pg", "node drizzle", "node kysely", "node prisma", "java jdbc",
	"python psycopg plain", "python psycopg async", "python sqlalchemy plain", "python sqlalchemy async", "python django plain",
}

// interpreter returns the command that runs the programs of a language in a directory, and its environment.
func interpreter(t *testing.T, language, dir string) (command, env []string) {
	env = []string{"PAWL_BIN=" + rig.Pawl(t)}
	switch language {
	case "node":
		rig.Node(t)
		sdk, err := spawn.TypeScript(t.Context(), dir)
		if err == nil {
			err = os.Symlink(filepath.Join(sdk, "node_modules", "pg"), filepath.Join(dir, "node_modules", "pg"))
		}
		if err != nil && !errors.Is(err, fs.ErrExist) {
			t.Fatal(err)
		}
		return []string{"node"}, env
	case "python":
		sdk := filepath.Join(rig.Root(t), "sdk", "python")
		return []string{rig.Python(t)}, append(env, rig.PIP(t, sdk)+string(os.PathListSeparator)+sdk)
	case "java":
		return rig.Java(t, dir, rig.Maven(t, "../examples/database")), env
	}
	return nil, env
}

// site is a database of its own, a data directory, and the program of one driver.
type site struct {
	*testing.T
	*installation
}

type installation struct {
	owner        *testing.T // its processes outlive the subtests
	language     string
	command, env []string
	url, data    string
	db           *sql.DB
	proxy        *proxy
	app          *client.Client
}

var databases atomic.Int32

func startPostgres(t *testing.T) *servers.Postgres {
	return rig.Postgres(t, "", "fsync=off", "max_connections=300")
}

// newDatabase returns a site with Pawl's tables, and without a program.
func newDatabase(t *testing.T, server *servers.Postgres) site {
	s := site{t, &installation{owner: t, data: t.TempDir()}}
	name := fmt.Sprint("site", databases.Add(1))
	s.url = server.URL()
	s.open()
	s.exec("CREATE DATABASE " + name)
	s.url = strings.TrimSuffix(server.URL(), "postgres") + name + "?sslmode=disable"
	s.open()
	s.pawl("database", "create", s.url)
	return s
}

func newSite(t *testing.T, server *servers.Postgres, driver string) site {
	s, words := newDatabase(t, server), strings.Fields(driver)
	s.exec(tables)
	s.proxy, s.language = newProxy(t, server.Addr()), words[0]
	s.command, s.env = interpreter(t, s.language, "testdata")
	if s.language == "node" && words[1] != "pg" {
		installORMs(t)
	}
	s.command = append(s.command, map[string][]string{
		"go": spawn.Command(t.Context(), "writer", words[1]).Args, "node": {"testdata/writer.mjs", words[1]},
		"python": append([]string{"testdata/writer.py"}, words[1:]...), "java": {"Writer"},
	}[s.language]...)
	s.env = append(s.env, "PAWL_APP=main", "DATABASE="+strings.Replace(s.url, server.Addr(), s.proxy.addr, 1))
	var err error
	s.app, err = client.Open(s.data)
	s.must(err)
	t.Cleanup(s.app.Close)
	return s
}

func (s site) open() {
	db, err := sql.Open("pgx", s.url)
	s.must(err)
	s.Cleanup(func() { _ = db.Close() })
	s.db = db
}

func (s site) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// pawl runs the command, and returns its output.
func (s site) pawl(args ...string) string {
	s.Helper()
	out, err := exec.CommandContext(s.Context(), rig.Pawl(s), args...).CombinedOutput()
	if err != nil {
		s.Fatalf("pawl %v: %v\n%s", args, err, out)
	}
	return string(out)
}

// serve starts a server that relays the outbox.
func (s site) serve() *rig.Process { return s.serveWith(rig.Pawl(s)) }

func (s site) serveWith(pawl string) *rig.Process {
	p := rig.Start(s.owner, "server", nil, pawl, "serve", "--data", s.data, "--listen=", "--durability=process", "--resume-timeout=50ms",
		"--heartbeat-timeout=1m", "--outbox", s.url)
	p.Line("serving")
	return p
}

// host starts the program as a worker of the server.
func (s site) host() *rig.Process {
	if s.language == "go" {
		return s.start("ENGINE=pawl:" + s.data)
	}
	return s.start("ENGINE=unix:" + filepath.Join(s.data, "pawl.sock"))
}

func (s site) start(env ...string) *rig.Process {
	p := rig.Start(s.owner, "program", append(env, s.env...), s.command[0], s.command[1:]...)
	p.Line("ready")
	return p
}

func (s site) exec(query string, args ...any) {
	s.Helper()
	_, err := s.db.ExecContext(s.Context(), query, args...)
	s.must(err)
}

// expect compares the text of a value in SQL.
func (s site) expect(value, want string) {
	s.Helper()
	var got sql.NullString
	s.must(s.db.QueryRowContext(s.Context(), "SELECT ("+value+")::text").Scan(&got))
	if got.String != want {
		s.Errorf("%s is %q, want %q", value, got.String, want)
	}
}

// until waits for a condition in SQL.
func (s site) until(condition string) {
	s.Helper()
	s.eventually(condition, func() (holds bool) {
		return s.db.QueryRowContext(s.Context(), "SELECT "+condition).Scan(&holds) == nil && holds
	})
}

func (s site) eventually(condition string, holds func() bool) {
	s.Helper()
	late := time.After(rig.Patience)
	for pause := 10 * time.Millisecond; !holds(); pause += pause / 8 {
		select {
		case <-time.After(pause):
		case <-late:
			s.Fatalf("%s does not become true", condition)
		}
	}
}

func (s site) reset() {
	s.exec("DELETE FROM entries; DELETE FROM taken_back; DELETE FROM pawl_transactions; SELECT setval('runs', 1, false)")
}

// settle waits until no invocation of Writer is pending, and requires that none is parked.
func (s site) settle() {
	s.Helper()
	ctx, cancel := context.WithTimeout(s.Context(), rig.Patience)
	defer cancel()
	for ; ; <-time.After(10 * time.Millisecond) {
		pending := false
		for in, err := range s.app.Invocations(s.Context(), client.Filter{Type: "Writer", Status: "queued,running,waiting,retrying,parked"}, 1) {
			s.must(err)
			if pending = true; in.Status == engine.StatusParked || ctx.Err() != nil {
				s.Fatalf("%s is %s: %s", in.Method, in.Status, in.LastError)
			}
		}
		if !pending {
			return
		}
	}
}

// method returns the name of a method in the program's language.
func (s site) method(name string) string {
	if s.language == "go" {
		return strings.ToUpper(name[:1]) + name[1:]
	}
	return name
}

// begin calls a method of a Writer, and returns the id of the invocation.
func (s site) begin(actor, method string, job Job) string {
	s.Helper()
	input, err := json.Marshal(job)
	s.must(err)
	target := client.Target{Type: "Writer", ID: actor, Method: s.method(method)}
	r, err := s.app.Call(s.Context(), target, input, "", 0)
	if r.ID == "" {
		s.must(err)
	}
	return r.ID
}

func (s site) outcome(id string) (n int, _ error) {
	r, err := s.app.Wait(s.Context(), id, rig.Patience)
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(string(r.Value))
}

// insert returns a statement that inserts one row, after it has evaluated a condition that is true.
func insert(name, condition string) string {
	return fmt.Sprintf("INSERT INTO entries SELECT run, '%s' FROM nextval('runs') AS run WHERE %s RETURNING n", name, condition)
}
