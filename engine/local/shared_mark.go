package local

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/engine/local/chronicle"
	"github.com/pawl-go/pawl/engine/shelf"
)

// markName is the file with the mark of the newest checkpoint.
const markName = "/mark"

// ReadMark returns the mark of the newest checkpoint on a shelf; nil if there is none yet.
func ReadMark(ctx context.Context, s shelf.Shelf) ([]byte, error) {
	var short shelf.File // that a checkpoint has replaced while it was read
	for {
		files, err := s.Files(ctx)
		i := slices.IndexFunc(files, func(f shelf.File) bool { return f.Name == markName })
		if err != nil || i < 0 {
			return nil, err
		}
		if files[i] == short {
			return nil, fmt.Errorf("file %s of the saved state is missing: put back a complete copy of the state", short.ID)
		}
		mark, err := s.Read(ctx, files[i].ID, 0, int(files[i].Size))
		if err != nil || len(mark) > 0 {
			return mark, err
		}
		short = files[i]
	}
}

// saveMark writes the mark from which the journal has to be read on top of a checkpoint that is safe.
func (e *Engine) saveMark(mark []byte) error {
	fs := e.set.disk.Files
	f, err := fs.Create(markName+".new", vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.Write(mark)
	if err = errors.Join(err, f.Sync()); err == nil {
		err = fs.Rename(markName+".new", markName)
	}
	return errors.Join(err, f.Sync(), f.Close())
}

// ShelfSizes returns the bytes on a shelf: those of the state, and those of the index of ended invocations, in
// which idempotency keys are looked up. It also returns the bytes of the history, which may be elsewhere.
func ShelfSizes(files []shelf.File) (state, index, history int64) {
	for _, f := range files {
		if s, ok := chronicle.ParseName(filepath.Base(f.Name)); ok {
			history += s.Bytes
		} else if strings.HasSuffix(f.Name, ".idx") {
			index += f.Size
		} else {
			state += f.Size
		}
	}
	return state, index, history
}
