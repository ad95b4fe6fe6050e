//go:build linux

package gosdk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

// hoard is an actor whose calls take room on the disk.
type hoard struct {
	n    pawl.Value[int]
	last pawl.Value[string]
}

func (h *hoard) Add(ctx context.Context, s string) (int, error) {
	h.last.Set(ctx, s)
	return h.n.Update(ctx, func(n int) int { return n + 1 }), nil
}

// TestFullDisk fills a real, small disk. Requests then fail with an error that says so, nothing
// acknowledged is lost, and work continues when there is space again.
func TestFullDisk(t *testing.T) {
	disk := t.TempDir()
	if err := syscall.Mount("tmpfs", disk, "tmpfs", 0, "size=96m"); err != nil {
		t.Skipf("mount a small disk: %v", err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(disk, syscall.MNT_DETACH); err != nil {
			t.Errorf("unmount: %v", err)
		}
	})
	filler := filepath.Join(disk, "filler")
	if err := os.WriteFile(filler, make([]byte, 24<<20), 0o600); err != nil {
		t.Fatal(err)
	}
	open := func() (*pawl.App, context.Context) {
		t.Helper()
		url := "local:" + filepath.Join(disk, "data") + "?durability=process&cycle=4MiB&checkpoint=4MiB&retain_bytes=1GiB"
		app, err := pawl.Open(t.Context(), url, pawl.Config{App: "hoard", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		pawl.Register[hoard](app)
		if err := app.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		return app, app.Context(t.Context())
	}
	app, ctx := open()
	one := pawl.Actor[*hoard]("one")
	big := strings.Repeat("x", 100<<10)
	acknowledged := 0
	var full error
	for i := range 2000 {
		n, err := bounded(ctx, one, fmt.Sprint(i, big)) // equal values would be stored once
		if err != nil {
			full = err
			break
		}
		acknowledged = n
	}
	if !errors.Is(full, pawl.ErrUnavailable) && !errors.Is(full, pawl.ErrOutcomeUnknown) {
		t.Fatalf("the disk never filled, or the error is another: %v (after %d)", full, acknowledged)
	}
	if errors.Is(full, pawl.ErrUnavailable) && !strings.Contains(full.Error(), "space") {
		t.Errorf("the error does not say what is wrong: %v", full)
	}
	probe, err := client.Open(filepath.Join(disk, "data"))
	if err != nil {
		t.Fatal(err)
	}
	defer probe.Close()
	if err := probe.Ready(t.Context(), time.Minute); err == nil || !strings.Contains(err.Error(), "space") {
		t.Errorf("ready, with a full disk: %v", err)
	}
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	for err := probe.Ready(t.Context(), time.Minute); err != nil; err = probe.Ready(t.Context(), time.Minute) {
		if t.Context().Err() != nil || !strings.Contains(err.Error(), "space") {
			t.Fatalf("not ready, with room again: %v", err)
		}
	}
	n, err := pawl.Call(ctx, one, (*hoard).Add, "small")
	if err != nil || n <= acknowledged || n > acknowledged+2 {
		t.Fatalf("with room again: %d, %v, after %d", n, err, acknowledged)
	}
	if err := app.Close(); err != nil {
		t.Fatal(err)
	}
	app, ctx = open()
	defer app.Close()
	if again, err := pawl.Call(ctx, one, (*hoard).Add, "small"); err != nil || again != n+1 {
		t.Fatalf("after reopening: %d, %v, after %d", again, err, n)
	}
}

// bounded makes a call with a time limit: on a full disk an outcome waits for space.
func bounded(ctx context.Context, to pawl.Ref[*hoard], s string) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	return pawl.Call(ctx, to, (*hoard).Add, s)
}
