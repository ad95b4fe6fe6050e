// Package testengine keeps the tests of an application away from its real work. The fixture pawltest.Main calls [Isolate], and
// pawl.Open then asks [For] which engine to open. Without the fixture, [Check] refuses an engine that may have real work.
package testengine

import (
	"flag"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// kitScheme is the scheme of the engines that package pawltest has in memory.
const kitScheme = "pawltest"

// isolation is the state of the fixture in this process.
var isolation struct {
	sync.Mutex
	dir        string   // has the engines of the tests; "" without the fixture
	configured string   // the engine that the environment has named
	apps       []string // in the order of their first use
}

// Isolate makes [For] return engines in dir. The engine configured is replaced even if it is in a temporary directory.
// Isolate returns the URL of the first engine in dir.
func Isolate(dir, configured string) string {
	isolation.Lock()
	defer isolation.Unlock()
	isolation.dir, isolation.configured, isolation.apps = dir, configured, nil
	return urlOf(0)
}

// IsIsolated reports whether the fixture is in use.
func IsIsolated() bool {
	isolation.Lock()
	defer isolation.Unlock()
	return isolation.dir != ""
}

// urlOf returns the URL of the fixture's engine with an index. The mutex is held.
func urlOf(index int) string {
	path := filepath.Join(isolation.dir, strconv.Itoa(index+1))
	return "local:" + (&url.URL{Path: filepath.ToSlash(path)}).EscapedPath()
}

// For returns the engine that an application opens in place of engineURL. Without the fixture that is engineURL itself.
// Each application has its own engine, since a directory belongs to one application.
func For(app, engineURL string) string {
	isolation.Lock()
	defer isolation.Unlock()
	if isolation.dir == "" {
		return engineURL
	}
	if isChosenByTest := engineURL != isolation.configured && engineURL != urlOf(0) && !mayHoldRealWork(engineURL); isChosenByTest {
		return engineURL
	}
	if !slices.Contains(isolation.apps, app) {
		isolation.apps = append(isolation.apps, app)
	}
	return urlOf(slices.Index(isolation.apps, app))
}

// realEngineVariable is the environment variable that, with the value 1, lets a test use any engine.
const realEngineVariable = "PAWL_TEST_REAL_ENGINE"

// deployedSchemes are those of the engines that an application can open.
var deployedSchemes = []string{"local", "pawl", "pawl+unix", "postgres", "postgresql", "kafka"}

// Check returns an error if a test is about to open an engine that may have real work, and has not asked for that.
func Check(engineURL string) error {
	scheme, _, _ := strings.Cut(strings.ToLower(engineURL), ":")
	if !testing.Testing() || os.Getenv(realEngineVariable) == "1" || !slices.Contains(deployedSchemes, scheme) || !mayHoldRealWork(engineURL) {
		return nil
	}
	return fmt.Errorf("a test uses the engine %s, which may have real work. Give the tests their own engine: "+
		"func TestMain(m *testing.M) { pawltest.Main(m) }. If that engine is only for tests, set %s=1", engine.Redact(engineURL), realEngineVariable)
}

// mayHoldRealWork reports whether an engine is neither one of the test kit nor in a temporary directory. A relative path always
// may hold real work, since it is the usual engine of a project, wherever that project is.
func mayHoldRealWork(engineURL string) bool {
	u, err := engine.ParseURL(engineURL)
	if err != nil || u.Host != "" {
		return true
	}
	path := u.Path
	if u.Opaque != "" {
		path, _ = url.PathUnescape(u.Opaque) // a malformed path is empty, and so in no directory
	}
	return u.Scheme != kitScheme && !isIn(os.TempDir(), path) && !isIn(os.Getenv("GOTMPDIR"), path) // where testing.T.TempDir is
}

// IsTemporary reports whether a test opens an engine whose data need not survive a power cut. A benchmark must measure real flushes.
func IsTemporary(engineURL string) bool {
	bench := flag.Lookup("test.bench")
	isBenchmark := bench != nil && bench.Value.String() != ""
	return testing.Testing() && !isBenchmark && !mayHoldRealWork(engineURL)
}

func isIn(dir, path string) bool {
	rest, err := filepath.Rel(dir, filepath.FromSlash(path))
	return err == nil && filepath.IsAbs(dir) && !strings.HasPrefix(rest, "..")
}
