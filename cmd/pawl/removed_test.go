package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/system"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// serveLogged starts pawl serve in a process of its own, with its log in a buffer that is
// to be read when it has ended.
func serveLogged(t *testing.T) (s *served, log *bytes.Buffer) {
	t.Helper()
	s = &served{t: t, dir: filepath.Join(t.TempDir(), "data")}
	log = &bytes.Buffer{}
	cmd := exec.CommandContext(t.Context(), "pawl", "serve", "--data", s.dir, "--listen", "")
	cmd.Stderr = log
	s.Child = rig.StartChild(t, cmd)
	s.await()
	return s, log
}

// mostLog is more than a server writes to its log that says each thing once.
const mostLog = 20_000

// TestDataRemovedWhileClosing: a server ends although somebody removes its directory at
// that moment, and does not fill its log meanwhile.
func TestDataRemovedWhileClosing(t *testing.T) {
	for attempt := range 12 {
		s, log := serveLogged(t)
		if err := system.Terminate(s.PID()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Duration(attempt) * 3 * time.Millisecond) //nolint:forbidigo // each attempt meets another moment
		_ = os.RemoveAll(s.dir)                                   // the server may be making a file in it
		late := time.AfterFunc(time.Minute, func() { _ = s.Signal(os.Kill) })
		_ = s.Wait() // it may say that its data are gone
		if !late.Stop() {
			t.Errorf("try %d: it had not ended after a minute", attempt)
		}
		if log.Len() > mostLog {
			t.Errorf("try %d: it has logged %d bytes: %s...", attempt, log.Len(), log.Bytes()[:mostLog])
		}
	}
}

// TestDataRemovedWhileServing: a server ends by itself when its data, or a part without
// which they are of no use, are not where they were.
func TestDataRemovedWhileServing(t *testing.T) {
	for _, part := range []string{"", "journal", "state"} {
		s, log := serveLogged(t)
		part = filepath.Join(s.dir, part)
		if err := os.Rename(part, part+".old"); err != nil {
			t.Fatal(err)
		}
		if err := s.Wait(); err == nil || log.Len() > mostLog || !strings.Contains(log.String(), "deleted or moved") {
			t.Errorf("%s: %v\n%s", part, err, log)
		}
	}
}
