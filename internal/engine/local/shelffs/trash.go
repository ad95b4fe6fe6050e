package shelffs

import (
	"path"
	"time"

	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// One compaction may free hundreds of files. Where PostgreSQL deletes rows, that costs as much as the write did, so one statement for all of them
// would stall the commits of the journal, or never end within its time limit. So each write of the shelf takes a few files along,
// and an idle file system makes writes for the trash alone. The store deletes the files that a tenure leaves when it is opened again.

// trash has the files that are removed here, and not yet on the shelf. FS.mu guards it.
type trash struct {
	files []shelf.File
	bytes int64
	timer *time.Timer // calls FS.emptyTrash; nil while there are no files
}

// trashPause is the time without a write after which the trash gets a write of its own.
const trashPause = 100 * time.Millisecond

// A write deletes a share of the trash, within these bounds and at least one file. The least is more than a write adds.
const (
	trashShare            = 64
	leastTrash, mostTrash = 2 * chunk, 32 * chunk
)

// isNumbered reports whether a file is a pack, or a table or a blob file of the store. Their names are never used again.
func isNumbered(name string) bool {
	return path.Ext(name) == ".sst" || path.Ext(name) == ".blob" || isPack(name)
}

func isPack(name string) bool { return path.Ext(name) == shelf.PackExt }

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

// watchTrash sets the timer, unless it runs or is not needed. mu is held.
func (x *FS) watchTrash() {
	if x.trash.timer == nil && len(x.trash.files) > 0 && x.life.Err() == nil {
		x.trash.timer = time.AfterFunc(trashPause, x.emptyTrash)
	}
}

// emptyTrash deletes a share of the trash, unless other writes take the trash along.
func (x *FS) emptyTrash() {
	x.mu.Lock()
	isIdle := time.Since(x.written) >= trashPause && len(x.writing) == 0 && x.life.Err() == nil
	if isIdle {
		x.pending = append(x.pending, x.trash.take()...)
	}
	x.mu.Unlock()
	if isIdle && x.flush() != nil {
		return // Broken tells the owner
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.trash.timer = nil
	x.watchTrash()
}
