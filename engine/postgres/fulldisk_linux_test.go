//go:build systems

package postgres_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/test/kit/leadertest"
	"github.com/pawl-go/pawl/internal/test/kit/rig"
)

func smallDisk(t *testing.T, size string) string {
	disk := openDir(t)
	if err := syscall.Mount("tmpfs", disk, "tmpfs", 0, "size="+size); err != nil {
		t.Skipf("mount a small disk: %v", err)
	}
	t.Cleanup(func() { syscall.Unmount(disk, syscall.MNT_DETACH) })
	return disk
}

// The server writes its temporary files to another disk than that of the tables.
func TestTablespaceFull(t *testing.T) {
	t.Parallel()
	disk := smallDisk(t, "4m")
	p := rig.Postgres(t, "")
	if err := exec.CommandContext(t.Context(), "chown", "postgres", disk).Run(); err != nil {
		t.Fatal(err)
	}
	sql, url := psql(t, p), "postgres://shop@"+p.Addr()+"/postgres?schema=pawl"
	sql(`CREATE TABLESPACE small LOCATION '` + disk + `'`)
	sql(`CREATE ROLE shop LOGIN; CREATE SCHEMA pawl AUTHORIZATION shop; GRANT CREATE ON TABLESPACE small TO shop; ALTER ROLE shop SET default_tablespace = small`)
	leadertest.System(t, url)
	leadertest.Finds(t, url, "space", engine.Fine, "the tables take")
	if os.WriteFile(filepath.Join(disk, "filler"), make([]byte, 4<<20), 0o600) == nil {
		t.Fatal("the disk is not full")
	}
	leadertest.Finds(t, url, "space", engine.Warning, "is full in the tablespace small")
	sql(`REVOKE CREATE ON TABLESPACE small FROM shop`)
	leadertest.Finds(t, url, "space", engine.Fine, "GRANT CREATE ON TABLESPACE small")
}

func TestDiskFull(t *testing.T) {
	disk := smallDisk(t, "96m")
	p := rig.Postgres(t, disk)
	url := emptyURL(p.Addr())
	s := leadertest.Open(t, url, 2)
	filler := filepath.Join(disk, "filler")
	if os.WriteFile(filler, make([]byte, 96<<20), 0o600) == nil {
		t.Fatal("the disk is not full")
	}
	s.Logs("free space on the disk")
	if found := leadertest.Examine(t, url); !strings.Contains(found["space"].Says, "PostgreSQL is full") {
		t.Errorf("the doctor finds %+v", found)
	}
	s.Must(os.Remove(filler))
	s.Check()
}
