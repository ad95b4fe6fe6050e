//go:build systems

package main

import (
	"context"
	"log/slog"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func smallDisk(t *testing.T) string {
	disk := t.TempDir()
	if err := syscall.Mount("tmpfs", disk, "tmpfs", 0, "size=100m"); err != nil {
		t.Skipf("mount a small disk: %v", err)
	}
	t.Cleanup(func() { syscall.Unmount(disk, syscall.MNT_DETACH) })
	return disk
}

// fill makes calls until the engine records no more.
func fill(t *testing.T, engineURL string) {
	app, err := pawl.Open(t.Context(), engineURL, pawl.Config{App: "orders", Logger: slog.New(slog.DiscardHandler)})
	succeeds(t, err)
	defer app.Close()
	pawl.Register[Account](app)
	succeeds(t, app.Start(t.Context()))
	for i := 0; err == nil; i++ {
		ctx, cancel := context.WithTimeout(app.Context(t.Context()), 5*time.Second)
		_, err = pawl.Call(ctx, pawl.Actor[*Account](strconv.Itoa(i)), (*Account).Note, note{"k", strings.Repeat("x", 200_000)})
		cancel()
	}
}

// A backup needs no room on the disk of the engine.
func TestBackupOfAFullDisk(t *testing.T) {
	t.Parallel()
	data := filepath.Join(smallDisk(t), "data")
	url := "pawl://" + rig.Start(t, "server", nil, "pawl", "serve", "--app", "orders", "--data", data, "--listen", "127.0.0.1:0").Line(" tcp=")
	fill(t, url)
	prints(t, v1.ExitDone, "orders", "backup", t.TempDir(), "--engine", url)
	prints(t, v1.ExitFound, "no space left", "doctor", "--engine", url, "--data", data)
}
