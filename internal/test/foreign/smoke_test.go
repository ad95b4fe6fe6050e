//go:build packages

package foreign

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/spawn"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func TestMain(m *testing.M) {
	defer rig.Clean()
	m.Run()
}

// program returns the path of a command. Under Wine there is no Go, so make has built it into PAWL_TEST_PROGRAMS.
func program(t *testing.T, pkg string) string {
	t.Helper()
	if dir := os.Getenv("PAWL_TEST_PROGRAMS"); dir != "" {
		return filepath.Join(rig.Root(t), dir, spawn.Program(pkg))
	}
	return rig.Build(t, pkg)
}

func python(t *testing.T) string {
	t.Helper()
	if name := os.Getenv("PAWL_TEST_PYTHON"); name != "" {
		return name
	}
	return rig.Python(t)
}

// noSocketUnderWine matches the one warning that Wine causes. Its error is WSAEAFNOSUPPORT, in Wine's words.
var noSocketUnderWine = regexp.MustCompile(`(?m)^.*WARN.* no control socket: .* socket: (winapi error #10047|Address family not supported).*\n`)

// run runs a command in a directory, and returns all that it has printed.
func run(t *testing.T, dir string, command ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 3*rig.Patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir, cmd.WaitDelay = dir, rig.Patience
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", strings.Join(command, " "), err, out)
	}
	if platform.IsWine() {
		out = noSocketUnderWine.ReplaceAll(out, nil)
	}
	return strings.ReplaceAll(string(out), "\r\n", "\n")
}

func TestHelloCountsAndDoesNotWarn(t *testing.T) {
	t.Parallel()
	hello, dir := program(t, "./examples/hello"), t.TempDir()
	for n := 1; n <= 3; n++ {
		if got, want := run(t, dir, hello, "Ada"), fmt.Sprintf("Hello Ada, for time number %d.\n", n); got != want {
			t.Errorf("hello prints\n%swant\n%s", got, want)
		}
	}
}

// The airline checks its books and its trace, and fails unless both are exact.
func TestDemoSurvivesKills(t *testing.T) {
	t.Parallel()
	for _, durability := range []string{"process", "disk"} {
		out := run(t, t.TempDir(), program(t, "./examples/flights/cmd/airline"), "--flights", "1000", "--rate", "200", "--kills", "5", "--durability", durability)
		if !strings.Contains(out, "\n5 times kill -9, in ") || !strings.Contains(out, "Verdict: none lost, none doubled.") {
			t.Errorf("with the durability %s, the demo prints\n%s", durability, out)
		}
	}
}

// serve starts an engine with the bank of examples/python, and returns the engine's URL.
func serve(t *testing.T, pawl, data string) (url string) {
	t.Helper()
	server := rig.Start(t, "pawl serve", nil, pawl, "serve", "--data", data, "--listen", "127.0.0.1:0")
	_, address, _ := strings.Cut(server.Line("msg=serving"), "tcp=")
	url = "http://" + address
	root := rig.Root(t)
	rig.Start(t, "the bank", []string{"PAWL_ENGINE=" + url, spawn.PythonPath(root)}, python(t), filepath.Join(root, "examples", "python", "bank.py"))
	return url
}

func TestBackupIsRestored(t *testing.T) {
	t.Parallel()
	pawl, dir := program(t, "./cmd/pawl"), t.TempDir()
	deposit := func(url, amount, want string) {
		t.Helper()
		out := run(t, dir, pawl, "call", "--engine", url, "Account/ann", "deposit", amount)
		if !strings.HasSuffix("\n"+out, "\n"+want+"\n") { // a note that the bank has not joined yet may come first
			t.Fatalf("pawl call prints %q, want the balance %s", out, want)
		}
	}
	url := serve(t, pawl, filepath.Join(dir, "first"))
	deposit(url, "100", "100")
	run(t, dir, pawl, "backup", "copies", "--engine", url)
	deposit(url, "20", "120")
	run(t, dir, pawl, "backup", "copies", "--engine", url, "--keep", "1")
	deposit(url, "3", "123")
	run(t, dir, pawl, "backup", "copies", "--verify")
	run(t, dir, pawl, "restore", "copies", "--to", "local:./second")
	deposit(serve(t, pawl, filepath.Join(dir, "second")), "4", "124")
}

// pythonTests are modules of sdk/python/tests that run against a real engine, and need no package, no fork and no Unix socket.
const pythonTests = "test_engine test_workflows test_events test_windows"

func TestPythonSDK(t *testing.T) {
	t.Setenv("PAWL_BIN", program(t, "./cmd/pawl"))
	sdk := filepath.Join(rig.Root(t), "sdk", "python")
	t.Setenv("PYTHONPATH", sdk+string(os.PathListSeparator)+filepath.Join(sdk, "tests"))
	for _, methods := range []string{"plain", "async"} {
		run(t, sdk, program(t, "./sdk/conform"), python(t), "tests/suite.py", methods)
	}
	run(t, sdk, append([]string{python(t), "-m", "unittest", "--buffer"}, strings.Fields(pythonTests)...)...)
}
