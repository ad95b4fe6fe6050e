//go:build unix

package local

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/pawl-go/pawl/internal/test/kit/platform"
)

// TestFilesAreTheirOwnersAlone: whatever the umask, and whatever the mode of the data
// directory, which is told of.
func TestFilesAreTheirOwnersAlone(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0))
	top := platform.OpenTempDir(t)
	w := prepareWorld(t, "")
	w.dir = filepath.Join(top, "data")
	w.url = "local:" + w.dir + "?cycle=64KiB&trace=" + filepath.Join(top, "trace")
	for _, mode := range []os.FileMode{0, 0o755} { // made by the engine; there before
		if mode != 0 {
			if err := errors.Join(os.RemoveAll(w.dir), os.Mkdir(w.dir, mode), os.Chmod(top, 0o755)); err != nil {
				t.Fatal(err)
			}
		}
		w.open()
		if err := w.e.checkpoint(); err != nil {
			t.Error(err)
		}
		if err := w.h.Close(); err != nil {
			t.Error(err)
		}
		files := 0
		err := filepath.WalkDir(top, func(path string, d fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			fi, err := d.Info()
			if files++; err == nil && fi.Mode().Perm()&0o077 != 0 && path != top && (path != w.dir || mode == 0) {
				t.Errorf("%s has mode %v", path, fi.Mode())
			}
			return err
		})
		if err != nil || files < 10 {
			t.Errorf("%d files, %v", files, err)
		}
		if told := strings.Contains(w.logs.String(), "chmod -R go= "+w.dir); told != (mode != 0) {
			t.Errorf("with mode %v: %s", mode, w.logs)
		}
	}
}
