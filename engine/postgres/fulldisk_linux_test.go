//go:build systems

package postgres_test

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/pawl-go/pawl/engine/keeper/keepertest"
	"github.com/pawl-go/pawl/internal/testkit/rig"
)

func TestDiskFull(t *testing.T) {
	disk := openDir(t)
	if err := syscall.Mount("tmpfs", disk, "tmpfs", 0, "size=96m"); err != nil {
		t.Skipf("mount a small disk: %v", err)
	}
	t.Cleanup(func() { syscall.Unmount(disk, syscall.MNT_DETACH) })
	p := rig.Postgres(t, disk)
	url := emptyURL(p.Addr())
	s := keepertest.Open(t, url, 2)
	filler := filepath.Join(disk, "filler")
	if os.WriteFile(filler, make([]byte, 96<<20), 0o600) == nil {
		t.Fatal("the disk is not full")
	}
	s.Logs("free space on the disk")
	if found := keepertest.Examine(t, url); !strings.Contains(found["space"].Says, "PostgreSQL is full") {
		t.Errorf("the doctor finds %+v", found)
	}
	s.Must(os.Remove(filler))
	s.Check()
}
