package rig

import (
	"os"
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/servers"
)

// Pawl returns the path of the command pawl: the one that the command suites has built for all packages,
// or else one that is built once for this test binary.
func Pawl(t testing.TB) string {
	t.Helper()
	skipIfShort(t)
	if shared := os.Getenv("PAWL_TEST_BIN"); shared != "" {
		return shared
	}
	return Build(t, "./cmd/pawl")
}

// skipIfShort keeps a test out of make test, whose cached results would not notice a change of a built program.
func skipIfShort(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("builds a program")
	}
}

// built is the result of building a command.
type built struct {
	name string
	err  error
}

var builds = struct {
	sync.Mutex
	dir  string
	done map[string]built
}{done: map[string]built{}}

// Build builds a command of the module, named from its root such as ./cmd/pawl,
// once for each test binary, and returns its path.
func Build(t testing.TB, pkg string) string {
	t.Helper()
	skipIfShort(t)
	builds.Lock()
	defer builds.Unlock()
	if builds.dir == "" {
		dir, err := os.MkdirTemp("", "pawl-rig") //nolint:usetesting // it outlives the test that asks first
		if err != nil {
			t.Fatal(err)
		}
		builds.dir = dir
	}
	b, done := builds.done[pkg]
	if !done {
		b.name, b.err = spawn.Build(t.Context(), builds.dir, pkg, "-ldflags=-w") // links faster
		builds.done[pkg] = b
	}
	if b.err != nil {
		t.Fatal(b.err)
	}
	return b.name
}

// Clean removes the built commands; for TestMain, after the tests.
func Clean() {
	builds.Lock()
	defer builds.Unlock()
	if builds.dir != "" {
		_ = os.RemoveAll(builds.dir) // a temporary directory
		builds.dir, builds.done = "", map[string]built{}
	}
}

// Root is the directory of go.mod.
func Root(t testing.TB) string {
	t.Helper()
	dir, err := spawn.Root()
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// NPM is spawn.NPM, for a test: it fails, or is skipped, where that fails.
func NPM(t testing.TB, dir string) {
	t.Helper()
	skipIf(t, "PAWL_SKIP_NODE")
	if err := spawn.NPM(t.Context(), dir); err != nil {
		t.Fatalf("%v\nInstall nodejs and npm, with a registry that npm reaches, or set PAWL_SKIP_NODE=1 "+
			"to leave the tests out that need them.", err)
	}
}

// Node fails the test, or skips it, where there is no node.
func Node(t testing.TB) {
	t.Helper()
	skipIf(t, "PAWL_SKIP_NODE")
	if err := spawn.Node(t.Context()); err != nil {
		t.Fatalf("%v\nInstall nodejs, or set PAWL_SKIP_NODE=1 to leave the tests out that need it.", err)
	}
}

// skipIf skips the test where the variable is set, but not in continuous integration.
func skipIf(t testing.TB, variable string) {
	t.Helper()
	if os.Getenv(variable) != "" && os.Getenv("CI") == "" {
		t.Skip(variable + " is set")
	}
}

// PIP is spawn.PIP, for a test: it fails, or is skipped, where that fails. It returns the
// variable of the environment by which Python finds the installed packages.
func PIP(t testing.TB, dir string) string {
	t.Helper()
	skipIf(t, "PAWL_SKIP_PIP")
	packages, err := spawn.PIP(t.Context(), dir)
	if err != nil {
		t.Fatalf("%v\nInstall python3 and its pip, with a registry that pip reaches, or set PAWL_SKIP_PIP=1 "+
			"to leave the tests out that need them.", err)
	}
	return "PYTHONPATH=" + packages
}

// Python returns the path of a Python 3, or fails the test.
func Python(t testing.TB) string {
	t.Helper()
	name, err := spawn.Python()
	if err != nil {
		t.Fatal(err)
	}
	return name
}

// Java is spawn.JavaCommand, for a test: it fails, or is skipped, where that fails.
func Java(t testing.TB, dir string, libraries ...string) []string {
	t.Helper()
	skipIf(t, "PAWL_SKIP_JAVA")
	command, err := spawn.JavaCommand(t.Context(), dir, libraries...)
	if err != nil {
		t.Fatalf("%v\nWithout a JDK, set PAWL_SKIP_JAVA=1 to leave the tests out that need it.", err)
	}
	return command
}

// fetching lets one Maven run at a time, since it does not lock its local repository.
var fetching sync.Mutex

// Maven is spawn.Maven, for a test: it fails, or is skipped, where that fails.
func Maven(t testing.TB, dir string) string {
	t.Helper()
	skipIf(t, "PAWL_SKIP_JAVA")
	fetching.Lock()
	defer fetching.Unlock()
	libraries, err := spawn.Maven(t.Context(), dir)
	if err != nil {
		t.Fatalf("%v\nInstall maven, with a repository that it reaches, or set PAWL_SKIP_JAVA=1 to leave the tests out that need it.", err)
	}
	return libraries
}

// Kafka starts brokers that live until the test ends. It fails, or skips the test, where there is no Java.
func Kafka(t testing.TB, brokers int, settings ...string) *servers.Kafka {
	t.Helper()
	skipIf(t, "PAWL_SKIP_KAFKA")
	k, err := servers.StartKafka(t.Context(), t.TempDir(), brokers, settings...)
	if err != nil {
		t.Fatalf("%v\nInstall a Java of version 17 or newer and maven, with a repository that it reaches, or set PAWL_SKIP_KAFKA=1 "+
			"to leave the tests out that need them.", err)
	}
	t.Cleanup(k.Close)
	return k
}

// Redis starts a Redis that lives until the test ends.
func Redis(t testing.TB, args ...string) *servers.Redis {
	t.Helper()
	skipIf(t, "PAWL_SKIP_KAFKA")
	r, err := servers.StartRedis(t.Context(), t.TempDir(), args...)
	if err != nil {
		t.Fatalf("%v\nInstall redis-server, or set PAWL_SKIP_KAFKA=1 to leave the tests out that need it.", err)
	}
	t.Cleanup(func() { r.Kill() })
	return r
}

// Postgres starts a PostgreSQL that lives until the test ends, as servers.StartPostgres does.
func Postgres(t testing.TB, parent string, settings ...string) *servers.Postgres {
	t.Helper()
	skipIf(t, "PAWL_SKIP_POSTGRES")
	p, err := servers.StartPostgres(t.Context(), parent, settings...)
	if err != nil {
		t.Fatalf("%v\nInstall PostgreSQL 15 or newer, or set PAWL_SKIP_POSTGRES=1 to leave the tests out that need it.", err)
	}
	t.Cleanup(p.Close)
	return p
}
