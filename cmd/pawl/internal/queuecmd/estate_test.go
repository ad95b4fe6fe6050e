package queuecmd

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/replica/control"
	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/internal/sys/ports"
	"github.com/pawl-go/pawl/queue/replica/config"
)

// estate runs the hosts of an example configuration on loopback.
type estate struct {
	t       *testing.T
	dir     string
	text    string // of the configuration
	shared  bool   // all hosts have one working directory, as on one machine
	running map[core.HostID]*queueHost
}

var (
	connectURI = regexp.MustCompile(`connectUri: [\w.]+:\d+`)
	basePath   = regexp.MustCompile(`(base(?:Source|Sink)Path: "?)`)
	secretFile = regexp.MustCompile(`secretFile: \S+`)
)

func newEstate(t *testing.T, text string, shared bool) *estate {
	t.Helper()
	e := &estate{t: t, dir: shortDir(t), shared: shared, running: map[core.HostID]*queueHost{}}
	addresses, err := ports.Addresses(len(connectURI.FindAllString(text, -1)))
	if err != nil {
		t.Fatal(err)
	}
	text = connectURI.ReplaceAllStringFunc(text, func(string) (address string) {
		address, addresses = addresses[0], addresses[1:]
		return "connectUri: " + address
	})
	e.text = secretFile.ReplaceAllLiteralString(text, "secretFile: "+writeFile(t, filepath.Join(e.dir, "secret"), strings.Repeat("0123456789abcdef", 2), 0o600))
	t.Cleanup(e.stopAll)
	return e
}

func exampleFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("../../../..", path))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// path writes the file of a host, with its relative paths below the working directory of that host.
func (e *estate) path(id core.HostID) string {
	home := filepath.Join(e.dir, fmt.Sprint("machine", id))
	if e.shared {
		home = e.dir
	}
	text := basePath.ReplaceAllString(e.text, "${1}"+filepath.ToSlash(home)+"/")
	return writeFile(e.t, filepath.Join(e.dir, fmt.Sprintf("file%d.yaml", id)), text, 0o600)
}

func (e *estate) file(id core.HostID) *config.File {
	e.t.Helper()
	f, err := config.Load(e.path(id))
	if err != nil {
		e.t.Fatal(err)
	}
	return f
}

func (e *estate) start(ids ...core.HostID) {
	e.t.Helper()
	for _, id := range ids {
		args := []string{"-c", e.path(id), "--host", fmt.Sprint(id), "--cycle-bytes", "65536"}
		if !strings.Contains(e.text, "secretFile") {
			args = append(args, "--insecure")
		}
		e.running[id] = serveQueue(e.t, args...)
	}
}

// stop ends a host, and returns its log.
func (e *estate) stop(id core.HostID) string {
	e.t.Helper()
	h := e.running[id]
	delete(e.running, id)
	h.end(e.t)
	return h.log.String()
}

// wipe deletes the files of a stopped host.
func (e *estate) wipe(id core.HostID) {
	if err := os.RemoveAll(filepath.Join(e.dir, fmt.Sprint("machine", id))); err != nil {
		e.t.Fatal(err)
	}
}

func (e *estate) stopAll() {
	for id := range e.running {
		e.stop(id)
	}
}

// try runs `pawl queue` at a host.
func (e *estate) try(id core.HostID, in string, args ...string) (string, error) {
	return inQueue(e.t, in, append(args, "-c", e.path(id), "--host", fmt.Sprint(id))...)
}

// must runs a command that has to succeed and to print a text.
func (e *estate) must(id core.HostID, want, in string, args ...string) string {
	e.t.Helper()
	out, err := e.try(id, in, args...)
	if err != nil || !strings.Contains(out, want) {
		e.t.Fatalf("host %d: %v: %v, want %q in:\n%s", id, args, err, want, out)
	}
	return out
}

// refused runs a command that has to fail with a text.
func (e *estate) refused(id core.HostID, want, in string, args ...string) {
	e.t.Helper()
	if out, err := e.try(id, in, args...); err == nil || !strings.Contains(err.Error(), want) {
		e.t.Fatalf("host %d: %v: %v, want an error with %q\n%s", id, args, err, want, out)
	}
}

// stuckAt runs a command that cannot end, and that has to get as far as the state with the text want.
func (e *estate) stuckAt(id core.HostID, want, in string, args ...string) {
	e.t.Helper()
	awaitStuck(e.t, want, func(timeout string) (string, error) { return e.try(id, in, append(args, "--timeout", timeout)...) })
}

// awaitStuck waits until a command that cannot end has reached a state. A host names that state only when the time-out of the command
// ends, so the time-out grows for as long as the host names an earlier state. Any other ending fails the test.
func awaitStuck(t *testing.T, want string, run func(timeout string) (string, error)) {
	t.Helper()
	for timeout := 100 * time.Millisecond; ; timeout *= 2 {
		out, err := run(timeout.String())
		timedOut := err != nil && strings.Contains(err.Error(), "not done after "+timeout.String())
		if timedOut && strings.Contains(err.Error(), want) {
			return
		}
		if !timedOut || timeout > 30*time.Second {
			t.Fatalf("%v, want a time-out with %q\n%s", err, want, out)
		}
	}
}

// awaitOutput repeats a command until its output is accepted. A host tells other programs of no change.
func (e *estate) awaitOutput(id core.HostID, accept func(string) bool, args ...string) {
	e.t.Helper()
	again, late := time.NewTicker(20*time.Millisecond), time.After(time.Minute)
	defer again.Stop()
	for {
		out, err := e.try(id, "", args...)
		if err == nil && accept(out) {
			return
		}
		select {
		case <-again.C:
		case <-late:
			e.t.Fatalf("host %d: %v: %v\n%s", id, args, err, out)
		}
	}
}

// awaitSource waits until a host is the source of a queue, and its running sinks have caught up.
func (e *estate) awaitSource(name string, source core.HostID) {
	e.t.Helper()
	e.awaitOutput(source, func(out string) bool {
		var status control.Overview
		if err := json.Unmarshal([]byte(out), &status); err != nil {
			e.t.Fatal(err)
		}
		for _, q := range status.Queues {
			for _, h := range q.Hosts {
				ready := h.Trust == "whole" && h.Locked == "" && (h.Host == source || h.State == "live" && h.Applied != nil && h.Appended != nil && *h.Applied == *h.Appended)
				if q.Queue == name && (q.Source != source || e.running[h.Host] != nil && (!h.Reached || !ready)) {
					return false
				}
			}
		}
		return true
	}, "replication", "status", "-o", "json")
}

// awaitMessages waits until readers at the hosts get exactly these lines.
func (e *estate) awaitMessages(name, want string, ids ...core.HostID) {
	e.t.Helper()
	for _, id := range ids {
		e.awaitOutput(id, func(out string) bool { return out == want }, "dump", name, "--raw")
	}
}

func numberedLines(prefix string, n int) string {
	var b strings.Builder
	for k := range n {
		fmt.Fprintln(&b, prefix, k)
	}
	return b.String()
}

func without(ids []core.HostID, id core.HostID) []core.HostID {
	return slices.DeleteFunc(slices.Clone(ids), func(other core.HostID) bool { return other == id })
}
