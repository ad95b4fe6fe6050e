package local

import (
	"errors"
	"io/fs"

	"github.com/pawl-go/pawl/queue"
)

// makeDirectory makes the data directory. For new data it flushes the directories above, since a power cut that loses the name
// of the directory loses all commits in it.
func makeDirectory(s *settings) error {
	files := s.disk.Files
	if err := files.MkdirAll(s.dir, 0o700); err != nil || s.shared != nil || s.durability == queue.Process {
		return err
	}
	if _, err := files.Stat(files.PathJoin(s.dir, "state")); !errors.Is(err, fs.ErrNotExist) {
		return nil // opening the store reports any error
	}
	for dir := s.dir; files.PathDir(dir) != dir; dir = files.PathDir(dir) {
		if parent, err := files.OpenDir(files.PathDir(dir)); err == nil { // one that the process may not read or flush is not new
			_, _ = parent.Sync(), parent.Close()
		}
	}
	return nil
}
