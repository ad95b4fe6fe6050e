package shelffs

import (
	"path"

	"github.com/pawl-go/pawl/engine/shelf"
)

// One compaction may free hundreds of files. A deletion costs PostgreSQL as much as the write did, so one statement for all of them
// would stall the commits of the journal, or never end within its time limit. So each write of the shelf takes a few files along.
// The store deletes the files that a tenure leaves when it is opened again.

// trash has the files that are removed here, and not yet on the shelf. FS.mu guards it.
type trash struct {
	files []shelf.File
	bytes int64
}

// A write deletes a share of the trash, within these bounds and at least one file. The least is more than a write adds.
const (
	trashShare            = 64
	leastTrash, mostTrash = 2 * chunk, 32 * chunk
)

// isNumbered reports whether a file is a table or a blob file of the store, whose names are never used again.
func isNumbered(name string) bool { return path.Ext(name) == ".sst" || path.Ext(name) == ".blob" }

// accept adds a file, unless it has to be removed in its turn.
func (t *trash) accept(name string, f *file) bool {
	if !isNumbered(name) || f.saved == 0 || f.unsaved > 0 {
		return false
	}
	t.files, t.bytes = append(t.files, shelf.File{Name: name, ID: f.id, Size: f.saved}), t.bytes+f.saved
	return true
}

// take returns the changes with which the next write deletes its share.
func (t *trash) take() (steps []step) {
	for room := min(max(t.bytes/trashShare, leastTrash), mostTrash); room > 0 && len(t.files) > 0; t.files = t.files[1:] {
		f := t.files[0]
		steps = append(steps, step{Change: shelf.Change{Name: f.Name}}, step{Change: shelf.Change{ID: f.ID}})
		room, t.bytes = room-f.Size, t.bytes-f.Size
	}
	return steps
}
