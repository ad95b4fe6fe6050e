//go:build systems

package main

import (
	"log/slog"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

// An application moves from engine to engine by backup and restore, with its state and its keys.
func TestMoveBetweenEngines(t *testing.T) {
	brokers := kfake.MustCluster()
	defer brokers.Close()
	var saved string
	for i, e := range []struct{ url, doctorSays string }{
		{"local:" + t.TempDir(), "a flush takes"},
		{"kafka://" + strings.Join(brokers.ListenAddrs(), ",") + "?redis=" + rig.Redis(t).URL(), "3 of 3 copies"},
		{rig.Postgres(t, "").URL(), "synchronous_commit is on"},
		{"local:" + t.TempDir(), "a flush takes"},
	} {
		if saved != "" {
			prints(t, v1.ExitDone, "restored", "restore", saved, "--to", e.url)
		}
		app, err := pawl.Open(t.Context(), e.url, pawl.Config{App: "main", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		pawl.Register[leadertest.Counter](app)
		if err := app.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		t.Setenv("PAWL_ENGINE", strings.TrimPrefix(e.url, "local:"))
		prints(t, v1.ExitDone, "100", "call", "Counter/a", "Add", "100", "--key", "first")
		prints(t, v1.ExitDone, strconv.Itoa(101+i), "call", "Counter/a", "Add", "1")
		if out, _ := command(t, "doctor", "--data", t.TempDir()); !strings.Contains(out, e.doctorSays) {
			t.Errorf("pawl doctor does not say %q:\n%s", e.doctorSays, out)
		}
		saved = t.TempDir()
		prints(t, v1.ExitDone, "main", "backup", saved)
		if err := app.Close(); err != nil {
			t.Fatal(err)
		}
		prints(t, v1.ExitFailed, "is in use", "restore", saved, "--to", e.url)
	}
}
