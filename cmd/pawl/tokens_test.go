package main

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
)

// The steps of docs/operating.md, on three hosts that are not restarted for them.
func TestTokenIsReplacedWhileHostsRun(t *testing.T) {
	t.Parallel()
	dir, old, fresh := t.TempDir(), strings.Repeat("o", 32), strings.Repeat("n", 32)
	write := func(name, text string) string {
		os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600)
		return filepath.Join(dir, name)
	}
	h := newTrio(t, "?token_file="+write("token", old), "--token-file", filepath.Join(dir, "token"), "--also-tokens", filepath.Join(dir, "also"))
	admits := func(token string, want bool) {
		t.Helper()
		url := "pawl://" + strings.Join(h.addrs, ",") + "?token_file=" + write("client", token)
		eventually(t, func() error {
			out, exit := command(t, "ps", "--engine", url)
			e, err := engine.Open(t.Context(), url, engine.Options{App: "orders", NoWait: true, Logger: slog.New(slog.DiscardHandler)})
			if err == nil {
				e.Close()
			}
			if (exit == v1.ExitDone) != want || (err == nil) != want {
				return fmt.Errorf("token %s: over HTTP: %s; as a component: %s", token, out, fmt.Sprint(err))
			}
			return nil
		})
	}
	h.start(0, 1, 2)
	leader := h.leader(2)
	admits(fresh, false)
	write("also", old+"\n"+fresh+"\n")
	admits(fresh, true)
	admits(old, true)
	write("token", fresh)
	write("also", "")
	admits(old, false)
	h.hosts[leader].Kill() // it comes back with the new token only
	h.start(leader)
	h.leader(2)
}
