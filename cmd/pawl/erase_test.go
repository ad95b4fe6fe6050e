package main

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/rogpeppe/go-internal/testscript"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// random puts a random text into a variable. Compression leaves such a text as it is, except in Zstandard.
func random(ts *testscript.TestScript, _ bool, args []string) { ts.Setenv(args[0], rand.Text()) }

// files waits until a file below a directory has a text, or with ! until none has: files data/history TEXT.
func files(ts *testscript.TestScript, negated bool, args []string) {
	var found []string
	for range 600 {
		var err error
		if found, err = filesWith(ts.MkAbs(args[0]), args[1]); err == nil && (found == nil) == negated { // else a file was deleted meanwhile
			return
		}
		time.Sleep(100 * time.Millisecond) //nolint:forbidigo // another process
	}
	ts.Fatalf("the files with the text are %q", found)
}

// filesWith returns the files below a directory that have a text.
func filesWith(dir, text string) (found []string, err error) {
	unpacker, _ := zstd.NewReader(nil)
	defer unpacker.Close()
	err = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		b, err := os.ReadFile(path)
		if plain, _ := unpacker.DecodeAll(b, nil); bytes.Contains(append(b, plain...), []byte(text)) {
			found = append(found, path)
		}
		return err
	})
	return found, err
}

// erasureOutlastsItsLeader erases an actor, and looks for its text before and after another process has
// become the leader. replaceLeader is called while the application is closed.
func erasureOutlastsItsLeader(t *testing.T, url string, replaceLeader func()) {
	open := func() *pawl.App {
		app, err := pawl.Open(t.Context(), url, pawl.Config{App: "orders", Logger: slog.New(slog.NewTextHandler(t.Output(), nil))})
		succeeds(t, err)
		pawl.Register[Invoice](app)
		succeeds(t, app.Start(t.Context()))
		return app
	}
	app, erased, kept := open(), rand.Text(), rand.Text()
	defer func() { app.Close() }()
	note := func(id, text string) error {
		_, err := pawl.Call(app.Context(t.Context()), pawl.Actor[*Invoice](id), (*Invoice).Note, text, pawl.Key("once"))
		return err
	}
	look := func(when string, texts map[string]bool) {
		t.Helper()
		backup := t.TempDir()
		prints(t, v1.ExitDone, "orders", "backup", backup, "--engine", url, "--app", "orders")
		list, _ := command(t, "invocations", "ls", "--since", "1h", "-o", "json", "--engine", url, "--app", "orders")
		for text, want := range texts {
			if found, err := filesWith(backup, text); err != nil || (found != nil) != want || strings.Contains(list, text) != want {
				t.Errorf("%s: want %s to be found: %t. It is in the files %q (%v), and the list is\n%s", when, text, want, found, err, list)
			}
		}
	}
	succeeds(t, note("ann", erased))
	succeeds(t, note("bo", kept))
	look("before the erasure", map[string]bool{erased: true})
	_, err := app.Admin().Erase(t.Context(), "Invoice", "ann")
	succeeds(t, err)
	look("after the erasure", map[string]bool{erased: false, kept: true})

	app.Close()
	replaceLeader()
	app = open()
	look("with the next keeper", map[string]bool{erased: false, kept: true})
	if err := note("ann", erased); !errors.Is(err, pawl.ErrNotFound) {
		t.Errorf("the old key gives %v", err)
	}
}

func TestErasureOnThreeHosts(t *testing.T) {
	t.Parallel()
	h := newTrio(t, "")
	h.start(0, 1, 2)
	h.leader(2)
	erasureOutlastsItsLeader(t, h.url(), func() {
		h.hosts[h.leader(2)].Kill()
		h.leader(1)
	})
}
