//go:build packages

package test

import (
	"flag"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
)

var (
	releaseDir = flag.String("release", "", "the directory of a release; default: build one of the last commit")
	building   sync.Once
	scratch    string
)

func TestMain(m *testing.M) {
	var err error
	if scratch, err = os.MkdirTemp("", "pawl-deploy"); err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(scratch)
	m.Run()
}

// release returns the directory with the files of the release.
func release(t *testing.T) string {
	building.Do(func() {
		if *releaseDir == "" {
			*releaseDir = filepath.Join(scratch, "release")
			// With the version of the test of that tool, the compiled packages are in the cache.
			output(t, exec.Command("go", "-C", "../../tools/release", "run", ".", "--version", "v0.0.1-test",
				"--targets", "linux/"+runtime.GOARCH, "--out", *releaseDir, "--key", filepath.Join(scratch, "key.pem")))
		}
	})
	return *releaseDir
}

// output runs a command that must succeed.
func output(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %v\n%s", cmd, err, out)
	}
	return string(out)
}

func read(t *testing.T, file string) string {
	t.Helper()
	b, err := os.ReadFile(file)
	must(t, err)
	return string(b)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
