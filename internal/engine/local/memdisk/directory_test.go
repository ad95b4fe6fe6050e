package memdisk_test

import (
	"net/url"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/queue/memfs"
)

func TestANewDataDirectorySurvivesAPowerCut(t *testing.T) {
	files := vfs.NewCrashableMem()
	disk := local.Disk{Journal: memfs.New(), Files: files, Buffer: 64 << 10, Cache: 64 << 10, Ballast: 4 << 10, Admit: func() error { return nil }}
	eng, err := local.OpenOn(disk, &url.URL{Scheme: "local", Path: "/srv/data", RawQuery: "durability=disk&cycle=32KiB"}, options)
	if err != nil {
		t.Fatal(err)
	}
	defer eng.Close()
	if _, err := files.CrashClone(vfs.CrashCloneCfg{}).Stat("/srv/data"); err != nil {
		t.Error(err)
	}
}
