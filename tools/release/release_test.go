//go:build packages

package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"
)

const version = "v0.0.1-test"

// makeRelease builds a release with this machine's binary, and with a key of the test.
func makeRelease(t *testing.T, key string) string {
	t.Helper()
	r := release{version: version, root: "../..", out: filepath.Join(t.TempDir(), "dist"), key: key,
		targets: []target{{runtime.GOOS, runtime.GOARCH}}}
	if err := r.make(); err != nil {
		t.Fatal(err)
	}
	return r.out
}

// shell runs commands in a directory, as typed by a person.
type shell struct {
	t   *testing.T
	dir string
	env []string
}

func (s *shell) command(line string) *exec.Cmd {
	cmd := exec.CommandContext(s.t.Context(), "sh", "-c", "exec "+line)
	cmd.Dir, cmd.Env = s.dir, append(os.Environ(), s.env...)
	cmd.WaitDelay = time.Second
	return cmd
}

func (s *shell) run(line string) string {
	s.t.Helper()
	out, err := s.command(line).CombinedOutput()
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", line, err, out)
	}
	return string(out)
}

// start starts a program in the background, and returns a function that kills it with
// -9.
func (s *shell) start(line string) (kill func()) {
	s.t.Helper()
	cmd := s.command(line)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	kill = func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}
	s.t.Cleanup(func() {
		kill()
		if s.t.Failed() {
			s.t.Logf("%s:\n%s", line, &out)
		}
	})
	return kill
}

// until repeats a command until its output contains a text.
func (s *shell) until(line, want string) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), 5*time.Minute)
	defer cancel()
	for {
		out, _ := s.command(line).CombinedOutput()
		if strings.Contains(string(out), want) {
			return
		}
		select {
		case <-ctx.Done():
			s.t.Fatalf("%s: want %q, the last output is:\n%s", line, want, out)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// TestRelease builds a release, and uses it with its files only.
func TestRelease(t *testing.T) {
	key := filepath.Join(t.TempDir(), "key.pem")
	out := makeRelease(t, key)
	t.Run("the same files again", func(t *testing.T) {
		sums := func(dir string) string {
			b, err := os.ReadFile(filepath.Join(dir, "checksums.txt"))
			if err != nil {
				t.Fatal(err)
			}
			return string(b)
		}
		if a, b := sums(out), sums(makeRelease(t, key)); a != b {
			t.Errorf("the same commit produced\n%s\nand then\n%s", a, b)
		}
		s := &shell{t: t, dir: out}
		s.run("sha256sum --strict -c checksums.txt")
		s.run("openssl pkeyutl -verify -pubin -inkey release.pub -rawin -in checksums.txt -sigfile checksums.txt.sig")
	})
	t.Run("a program", func(t *testing.T) { program(t, out) })
	t.Run("a server", func(t *testing.T) { server(t, out) })
	t.Run("the package for Debian", func(t *testing.T) { debian(t, out) })
}

// program builds the program of the README in an empty directory, and kills it.
func program(t *testing.T, out string) {
	s := &shell{t: t, dir: t.TempDir()}
	known := strings.Fields(s.run("go env GOMODCACHE GOPROXY"))
	// With the flags of the release, the program reuses its compiled packages.
	s.env = []string{"GONOSUMDB=" + modulePath, "CGO_ENABLED=0", "GOFLAGS=-trimpath -modcacherw", "GOMODCACHE=" + filepath.Join(t.TempDir(), "modules"),
		"GOPROXY=file://" + out + "/go,file://" + known[0] + "/cache/download," + known[1]}
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	s.run("cp " + root + "/examples/hello/main.go .")
	s.run("go mod init hello")
	s.run("go get " + modulePath + "@" + version)
	said := s.run("go run . Ada")
	if !strings.Contains(said, "time number 1.") {
		t.Errorf("the first run printed %q", said)
	}
	s.run("go build -o hello .")
	last := 1
	for i := range 20 { // killed at some time of its life, or after it
		var said bytes.Buffer
		cmd := s.command("./hello Ada")
		cmd.Stdout = &said
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(time.Duration(i)*3*time.Millisecond, func() { _ = cmd.Process.Signal(syscall.SIGKILL) })
		_ = cmd.Wait()
		if said.Len() > 0 {
			last = number(t, said.String(), last)
		}
	}
	number(t, s.run("./hello Ada"), last)
}

// number parses the output of the program, whose number must have increased.
func number(t *testing.T, said string, last int) int {
	t.Helper()
	var n int
	if _, err := fmt.Sscanf(said, "Hello Ada, for time number %d.", &n); err != nil || n <= last {
		t.Errorf("after number %d it printed %q, %v", last, said, err)
	}
	return n
}

// server starts the server and the application from the archive, and kills the server.
func server(t *testing.T, out string) {
	s := &shell{t: t, dir: t.TempDir()}
	archive, err := filepath.Glob(out + "/*.tar.gz")
	if err != nil || len(archive) != 1 {
		t.Fatal(archive, err)
	}
	s.run("tar -xzf " + archive[0])
	serve := "./pawl serve --app bank --listen ''"
	kill := s.start(serve)
	s.start("env PAWL_ENGINE=unix:data/pawl.sock python3 example/bank.py")
	s.until("./pawl types --engine ./data", "Account")
	if got := s.run("./pawl call Account/ann deposit 10"); !strings.Contains(got, "10") {
		t.Errorf("the balance is %s", got)
	}
	kill()
	s.start(serve)
	s.until("./pawl call Account/ann deposit 5", "15")
}

// debian installs the package in a separate directory, uses it, and removes it.
func debian(t *testing.T, out string) {
	if _, err := exec.LookPath("dpkg"); err != nil {
		t.Skip("needs dpkg")
	}
	s := &shell{t: t, dir: t.TempDir()}
	if err := os.MkdirAll(s.dir+"/var/lib/dpkg/info", 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(s.dir+"/var/lib/dpkg/updates", 0o755); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"status", "available"} {
		if err := os.WriteFile(s.dir+"/var/lib/dpkg/"+name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	dpkg := "dpkg --root=" + s.dir + " --force-not-root --force-script-chrootless "
	s.run(dpkg + "-i " + out + "/*.deb")
	if got := s.run("usr/bin/pawl version"); !strings.Contains(got, version) {
		t.Errorf("the version is %s", got)
	}
	if got := s.run("grep -c '^.SS pawl' usr/share/man/man1/pawl.1"); got == "0\n" {
		t.Error("the manual has no commands")
	}
	s.run(dpkg + "-r pawl")
	if _, err := os.Stat(s.dir + "/usr/bin/pawl"); !os.IsNotExist(err) {
		t.Errorf("the file still exists after the removal: %v", err)
	}
}
