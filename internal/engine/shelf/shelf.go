// Package shelf is the seam to a system that keeps the state of an engine: its checkpoints, as files that are
// only ever appended to. The log has everything that is newer, so a shelf may fall back to what it held at an
// earlier moment, as Redis does when it fails over. It must never mix two moments.
//
// One tenure at a time writes. Each of its writes needs the one before it, so that a write that was lost is
// found by the next one, and a process that has lost its tenure writes nothing.
package shelf

import (
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Shelf keeps files. All methods may be called concurrently, but for Take and Write, which are called one at
// a time. After an error that matches ErrAway or ErrFull a call can be repeated: it takes effect once.
type Shelf interface {
	// Take makes a tenure the only one that writes, and returns the files. The error matches ErrTaken if a
	// higher tenure has done so.
	Take(ctx context.Context, tenure uint64) ([]File, error)
	// Files returns the files, and takes nothing.
	Files(ctx context.Context) ([]File, error)
	// Read reads from a place of a file; less than asked for at its end.
	Read(ctx context.Context, id string, off int64, n int) ([]byte, error)
	// Write makes changes, all or none. The error matches ErrTaken, ErrFellBack or ErrFull. After a
	// success the caller reuses the data.
	Write(ctx context.Context, changes []Change) error
	// ShowsFields reports whether the shelf keeps a copy of the state that its users can read. Only then does
	// Write get changes with Fields.
	ShowsFields() bool
	// IsAsSafeAsLog reports whether the shelf loses a write only together with all later frames of the log. It then has the only copy
	// of the large values, in files that end with PackExt.
	IsAsSafeAsLog() bool
	// Room returns the bytes that large values may still take, or math.MaxInt64 if the shelf knows of no limit.
	Room(ctx context.Context) int64
	Close() error
}

// PackExt ends the name of a file with the chunks of large values.
const PackExt = ".pack"

// Overdrawn is a Shelf whose limit is a setting that a write can exceed.
type Overdrawn interface {
	// Overdraw is Write without ErrFull. It may follow a Write of the same changes that has failed.
	Overdraw(ctx context.Context, changes []Change) error
}

// File is a file with a name. Its id is never used for another file.
type File struct {
	Name, ID string
	Size     int64
}

// Change gives a file a name no later than its data, since a shelf may free the data of a file without a name.
// It is one of: data at the end of a file, which is made if it is new (Data); a name for a file, in the
// place of the one that had it (Name and ID); the end of a name (Name alone); the end of a file (ID alone);
// an update of the readable state (Fields), of which a Write has at most one.
type Change struct {
	Name, ID string
	Data     []byte
	Fields   *Fields
	// IsOfPack is true for data that need not be flushed before the next frame of the log: see Shelf.IsAsSafeAsLog.
	IsOfPack bool
}

// Fields updates the readable copy of the state, which the engine never reads. The deletions come first.
type Fields struct {
	Deleted []Range
	Set     []Field
	AsOf    time.Time // if not zero: the copy now has every write that was recorded before this time
}

// Range is the keys from Begin to before End, in the order of their bytes.
type Range struct{ Begin, End []byte }

// Field is a value of an actor's state.
type Field struct {
	Key   []byte // unique among the durable fields of all actors
	Actor engine.Actor
	Name  engine.Key
	Value []byte
}

var (
	// ErrTaken is matched when another process writes the shelf now.
	ErrTaken = errors.New("another process writes the saved state now")
	// ErrFellBack is matched when the shelf has lost writes that it had acknowledged.
	ErrFellBack = errors.New("the saved state has fallen back to an earlier moment")
	// ErrHole is matched when the shelf lacks a part in the middle of a file.
	ErrHole = errors.New("a part of the file is missing")
	// ErrAway is matched when the system does not answer now.
	ErrAway = errors.New("the saved state cannot be reached")
	// ErrFull is matched when there is no room.
	ErrFull = errors.New("there is no room for the saved state")
)
