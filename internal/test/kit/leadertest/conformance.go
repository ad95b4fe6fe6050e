// Package leadertest has the tests that every system below a leader must pass: the conformance suite of engines
// ([Conformance]), and the failures of processes ([BadDays]). A [Site] is an application of several real
// processes, to which the tests of a system do the failures of its servers.
package leadertest

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/engine/encryption"
	"github.com/pawl-go/pawl/internal/engine/leader"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/internal/engine/tape"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
)

// App is the name of the application in all tests.
const App = "test"

// System returns the system that a URL names.
func System(t *testing.T, rawURL string) leader.System {
	t.Helper()
	sys, _, err := leader.Resolve(t.Context(), parse(t, rawURL), engine.Options{App: App, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	return sys
}

// Examine returns the findings of pawl doctor for a URL, by their checks.
func Examine(t *testing.T, rawURL string) map[string]engine.Finding {
	t.Helper()
	found := map[string]engine.Finding{}
	for _, f := range leader.Examine(t.Context(), parse(t, rawURL), engine.Options{App: App}) {
		found[f.Check] = f
	}
	return found
}

// Finds requires that pawl doctor has a finding of a level that contains a text.
func Finds(t *testing.T, rawURL, check string, level engine.Level, text string) {
	t.Helper()
	found := Examine(t, rawURL)
	if f, ok := found[check]; !ok || f.Level != level || !strings.Contains(f.Says, text) {
		t.Errorf("check %q is to have level %d and to say %q: %+v", check, level, text, found)
	}
}

// Rejects requires that opening a URL fails with an error that contains a text.
func Rejects(t *testing.T, rawURL, text string) {
	t.Helper()
	e, err := engine.Open(t.Context(), rawURL, engine.Options{App: App, NoWait: true, Logger: slog.New(slog.DiscardHandler)})
	if err == nil {
		defer e.Close()
	}
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("open %s: %v, want an error with %q", rawURL, err, text)
	}
}

func parse(t *testing.T, rawURL string) *url.URL {
	t.Helper()
	u, err := engine.ParseURL(rawURL)
	if err != nil {
		t.Fatal(err)
	}
	return u
}

// Conformance runs package enginetest, each test on an empty system.
func Conformance(t *testing.T, empty func(*testing.T) leader.System) {
	t.Run("Shelf", func(t *testing.T) { checkShelf(t, empty(t)) })
	enginetest.Run(t, func(t *testing.T) enginetest.Harness { return &harness{sys: empty(t)} })
}

// EncryptedConformance is Conformance with encryption. Each opening of an engine has to unwrap the data key again.
func EncryptedConformance(t *testing.T, empty func(*testing.T) leader.System) {
	keyFile := KeyFile(t)
	enginetest.Run(t, func(t *testing.T) enginetest.Harness { return &harness{sys: empty(t), keyFile: keyFile} })
}

// KeyFile returns a new file with an encryption key.
func KeyFile(t *testing.T) string {
	file, key := filepath.Join(t.TempDir(), "key"), make([]byte, 32)
	rand.Read(key) // never fails
	if err := os.WriteFile(file, hex.AppendEncode(nil, key), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// harness implements enginetest.Harness.
type harness struct {
	sys     leader.System
	keyFile string // empty without encryption
	options engine.Options
	eng     *local.Shared
	log     *tape.Log
}

func (h *harness) Open(t *testing.T, o engine.Options) engine.Engine {
	t.Helper()
	keys, err := encryption.Load(h.keyFile)
	if err != nil {
		t.Fatal(err)
	}
	eng, log, err := leader.Seize(t.Context(), h.sys, leader.Config{
		Keys:   keys,
		Log:    tape.Config{CycleBytes: 1 << 20, Sign: 50 * time.Millisecond, Lease: 300 * time.Millisecond},
		Engine: url.Values{"checkpoint": {"64KiB"}},
	}, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = eng.Close() }) // it may have been deposed
	h.options, h.eng, h.log = o, eng, log
	return eng
}

func (h *harness) Fail(t *testing.T, s engine.Session) {
	t.Helper()
	if err := h.eng.Fail(s); err != nil {
		t.Fatalf("fail session: %v", err)
	}
}

// Crash ends the log of the leader without a resignation. The suite expects that records made before the crash
// remain, so they are on the tape by then.
func (h *harness) Crash(t *testing.T) engine.Engine {
	t.Helper()
	h.eng.Die(func() {
		if err := errors.Join(h.log.WaitDurable(t.Context(), h.log.Last()), h.log.Close()); err != nil {
			t.Error(err)
		}
		if life, ok := h.options.Trace.(*trace.Life); ok {
			h.options.Trace = life.Kill(func() {})
		}
	})
	return h.Open(t, h.options)
}
