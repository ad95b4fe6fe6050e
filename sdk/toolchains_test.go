//go:build packages

package sdk

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// TestToolchains builds, serves and tests one application with the tools that the users of each language have. A ledger outside of
// the application judges the result.
//
// The application of each language is in testdata/toolchains. It listens at $PORT, and its engine is $PAWL_ENGINE. Its routes are:
//
//	POST /bookings/ID?free=MILLISECONDS   starts the run booking/ID, and answers 2xx
//	POST /bookings/ID/withdrawal          offers the run the event "withdrawal", and answers 2xx
//
// The workflow reads the clock in the way that is usual and permitted in its language, and adds the free time to get a deadline.
// It posts to $LEDGER/charges/ID, waits for the withdrawal, and reads the clock again. Before the deadline it posts to
// $LEDGER/refunds/ID, and otherwise to $LEDGER/fees/ID. Each post is an action that sends its key as Idempotency-Key.
//
// The application's own tests use Pawl's fixture, replace the ledger with mocks, and book through the routes.
func TestToolchains(t *testing.T) {
	t.Parallel()
	packages, version := buildPackages(t)
	inParallel(t, "typescript", func(t *testing.T) { testTypeScriptToolchains(t, packages) })
	inParallel(t, "python", func(t *testing.T) { testPythonToolchains(t, packages) })
	inParallel(t, "java", func(t *testing.T) { testJavaToolchains(t, packages, version) })
}

// buildPackages builds the packages of all languages for this system, and returns their directory and their version.
func buildPackages(t *testing.T) (packages, version string) {
	sources(t)
	packages, version = t.TempDir(), fmt.Sprint("0.0.", rand.Int32()) // Maven never reads a version again
	rig.Maven(t, "java/spring")
	run(t, "", []string{quickJVMs}, rig.Build(t, "./sdk/pack"), "--version", version, "--binary", rig.Pawl(t), "--out", packages)
	return packages, version
}

// copyBookings copies the application of a language into the project.
func (p *project) copyBookings(language string) {
	p.sh("rm package.json")
	if err := os.CopyFS(p.dir, os.DirFS(filepath.Join("testdata", "toolchains", language))); err != nil {
		p.Fatal(err)
	}
}

// inProduction returns the project with a new engine and a new ledger in its environment.
func (p *project) inProduction() (*project, *ledger) {
	bank := newLedger(p.T)
	dir, err := os.MkdirTemp("", "production") // a path from TempDir can be too long for a socket
	if err != nil {
		p.Fatal(err)
	}
	p.Cleanup(func() { _ = os.RemoveAll(dir) })
	env := append([]string(nil), p.env...)
	return &project{T: p.T, dir: p.dir, env: append(env, "PAWL_ENGINE="+dir, "LEDGER="+bank.url)}, bank
}

func (p *project) post(url string) {
	p.Helper()
	if got := p.request("POST", url); !strings.HasPrefix(got, "2") {
		p.Fatalf("POST %s gets the answer %s", url, got)
	}
}

// booksCorrectly kills a server between three bookings and their withdrawals. The command tests, which may be empty, runs the
// application's tests with production's environment: once while real work waits for a server, and once beside the server.
func (p *project) booksCorrectly(server, tests string) {
	// A replay on the machine's clock computes a new deadline. The free time is long enough for the withdrawal to come before that one.
	const free = 8 * time.Second
	p, bank := p.inProduction()
	runTests := func() {
		if tests != "" {
			p.sh(tests)
			p.sh("test ! -e data")
		}
	}
	stopLosing := bank.lose("charges/waiting")
	app, base := p.listen(server)
	for id, free := range map[string]time.Duration{"late": free, "early": time.Hour, "waiting": time.Hour} {
		p.post(fmt.Sprintf("%s/bookings/%s?free=%d", base, id, free.Milliseconds()))
		bank.await("charges/" + id)
	}
	deadline := time.After(free)
	app.Apply(system.KillGroup)
	app.Wait()
	stopLosing()

	runTests()
	bank.has("charges/early", "charges/late")

	<-deadline // the application's rule is about real time
	app, base = p.listen(server)
	for _, id := range []string{"late", "early", "waiting"} {
		p.post(base + "/bookings/" + id + "/withdrawal")
		bank.await("refunds/"+id, "fees/"+id)
	}
	runTests()
	bank.has("charges/early", "refunds/early", "charges/late", "fees/late", "charges/waiting", "refunds/waiting")
	p.prints(rig.Pawl(p)+" runs ls | awk 'NR > 1 {print $1}' | sort | tr '\\n' ' ' && echo end", "booking/early booking/late booking/waiting end")
	app.Apply(system.KillGroup)
	app.Wait()
}
