package local

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/engine/local/chronicle"
	"github.com/pawl-go/pawl/internal/engine/local/internal/storefs"
	"github.com/pawl-go/pawl/internal/engine/shelf"
	"github.com/pawl-go/pawl/internal/sys/durable"
)

// markName is the file with the mark of the newest checkpoint.
const markName = "/mark"

// homeName is the file that says how to reach the leader.
const homeName = "/home"

// ReadHome returns the argument of the newest SaveHome on a shelf; nil if there was none.
func ReadHome(ctx context.Context, s shelf.Shelf) ([]byte, error) {
	return readShelved(ctx, s, homeName)
}

// saveHomeEvery is well below the second for which a new leader waits for the workers of the last one.
const saveHomeEvery = 200 * time.Millisecond

// SaveHome writes how to reach this leader, for processes that do not read the journal. It repeats that while the engine waits for
// workers, since only a write notices a shelf that has lost its last writes. Without the address those workers would lose their sessions.
func (s *Shared) SaveHome(home []byte) error {
	for {
		if err := replaceShelved(s.files, homeName, home); err != nil || s.gathering == nil {
			return err
		}
		select {
		case <-time.After(saveHomeEvery):
		case <-s.gathering.done:
			return nil
		case <-s.quit:
			return nil
		}
	}
}

// ReadMark returns the mark of the newest checkpoint on a shelf; nil if there is none yet.
func ReadMark(ctx context.Context, s shelf.Shelf) ([]byte, error) {
	return readShelved(ctx, s, markName)
}

// readShelved returns the content of a small file; nil if there is none.
func readShelved(ctx context.Context, s shelf.Shelf, name string) ([]byte, error) {
	var short shelf.File // that the leader has replaced while it was read
	for {
		files, err := s.Files(ctx)
		i := slices.IndexFunc(files, func(f shelf.File) bool { return f.Name == name })
		if err != nil || i < 0 {
			return nil, err
		}
		if files[i] == short {
			return nil, fmt.Errorf("file %s of the saved state is missing: put back a complete copy of the state", short.ID)
		}
		content, err := s.Read(ctx, files[i].ID, 0, int(files[i].Size))
		if err != nil || len(content) > 0 {
			return content, err
		}
		short = files[i]
	}
}

// saveMark writes the mark from which the journal has to be read on top of a checkpoint that is safe.
func (e *Engine) saveMark(mark []byte) error {
	return replaceShelved(e.set.disk.Files, markName, mark)
}

// replaceShelved replaces a small file in one step.
func replaceShelved(fs vfs.FS, path string, content []byte) error {
	name := fs.PathBase(path)
	return durable.Replace(storefs.Dir(fs, fs.PathDir(path)), name+".new", name, durable.Bytes(content))
}

// ShelfSizes returns the bytes on a shelf: those of the state, and those of the index of ended invocations, in
// which idempotency keys are looked up. It also returns the bytes of the history, which may be elsewhere.
func ShelfSizes(files []shelf.File) (state, index, history int64) {
	for _, f := range files {
		if s, ok := chronicle.ParseName(filepath.Base(f.Name)); ok {
			history += s.Bytes
		} else if strings.Contains(f.Name, ".idx") {
			index += f.Size
		} else {
			state += f.Size
		}
	}
	return state, index, history
}
