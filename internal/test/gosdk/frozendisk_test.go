//go:build linux

package gosdk

import (
	"context"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/server/httpapi/v1/client"
)

// TestFrozenFileSystem freezes the file system of the data directory, as a snapshot of the disk
// does. The process continues, /v1/health/ready reports an error, and the pending requests are
// done after the thaw.
func TestFrozenFileSystem(t *testing.T) {
	dir, thaw := freezable(t)
	app, err := pawl.Open(t.Context(), "local:"+filepath.Join(dir, "data")+"?cycle=4MiB", pawl.Config{App: "hoard", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer app.Close()
	pawl.Register[hoard](app)
	if err := app.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	probe, err := client.Open(filepath.Join(dir, "data"))
	if err != nil {
		t.Fatal(err)
	}
	defer probe.Close()
	if err := probe.Ready(t.Context(), time.Minute); err != nil {
		t.Fatalf("before: %v", err)
	}
	if out, err := exec.CommandContext(t.Context(), "fsfreeze", "-f", dir).CombinedOutput(); err != nil {
		t.Skipf("freeze a file system: %v: %s", err, out)
	}
	defer thaw() // before the application is closed
	// If the process stops it cannot thaw the file system, which would fail the test.
	late := exec.CommandContext(t.Context(), "sh", "-c", "sleep 30; fsfreeze -u \"$0\"", dir)
	if err := late.Start(); err != nil {
		t.Fatal(err)
	}
	began := time.Now() //nolint:forbidigo // how long it takes is what is promised
	called := make(chan error, 1)
	go func() {
		_, err := pawl.Call(app.Context(context.WithoutCancel(t.Context())), pawl.Actor[*hoard]("one"), (*hoard).Add, "x")
		called <- err
	}()
	for probe.Ready(t.Context(), time.Minute) == nil { // an answer serves for a moment
		if time.Since(began) > 20*time.Second { //nolint:forbidigo // the same
			t.Fatal("ready on a frozen file system, or the process had stopped")
		}
	}
	for range 3 {
		if probe.Ready(t.Context(), time.Minute) == nil {
			t.Error("ready on a frozen file system")
		}
		runtime.GC() // stops the world, for which no thread may be in a page fault
	}
	if took := time.Since(began); took > 20*time.Second { //nolint:forbidigo // the same
		t.Errorf("three answers took %v", took)
	}
	_ = late.Process.Kill()
	_ = late.Wait()
	thaw()
	if err := <-called; err != nil {
		t.Errorf("the call: %v", err)
	}
	if err := probe.Ready(t.Context(), time.Minute); err != nil {
		t.Errorf("after: %v", err)
	}
}

// freezable mounts a small file system of the test's own.
func freezable(t *testing.T) (dir string, thaw func()) {
	t.Helper()
	image, dir := filepath.Join(t.TempDir(), "image"), t.TempDir()
	err := os.WriteFile(image, nil, 0o600)
	if err == nil {
		err = os.Truncate(image, 96<<20)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, command := range [][]string{{"mkfs.ext4", "-q", image}, {"mount", "-o", "loop", image, dir}} {
		if out, err := exec.CommandContext(t.Context(), command[0], command[1:]...).CombinedOutput(); err != nil {
			t.Skipf("make a file system of its own: %v: %s", err, out)
		}
	}
	thaw = func() { _ = exec.CommandContext(context.WithoutCancel(t.Context()), "fsfreeze", "-u", dir).Run() } // it may not be frozen
	t.Cleanup(func() {
		thaw()
		if out, err := exec.CommandContext(context.WithoutCancel(t.Context()), "umount", "-l", dir).CombinedOutput(); err != nil {
			t.Errorf("unmount: %v: %s", err, out)
		}
	})
	return dir, thaw
}
