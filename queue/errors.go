package queue

import (
	"errors"
	"fmt"
	"time"
)

var (
	// ErrClosed is returned by all calls on a closed queue, tailer or slot.
	ErrClosed = errors.New("queue is closed")
	// ErrReadOnly is returned by calls that append or delete on a queue that
	// OpenReadOnly has opened.
	ErrReadOnly = errors.New("queue is open for reading only")
	// ErrFull is wrapped by the error of an append that needed a new cycle while the
	// disk had no room for it. Nothing is damaged; a later append tries again. See
	// FullError.
	ErrFull = errors.New("disk is full")
	// ErrTooLarge is wrapped if an entry or a batch can never fit into a cycle.
	ErrTooLarge = errors.New("entry too large for a cycle")
	// ErrNotFound is wrapped if an index has no entry, or none yet.
	ErrNotFound = errors.New("no such entry")
	// ErrReleased is wrapped if an index is before the first kept entry.
	ErrReleased = errors.New("entry was released")
	// ErrSetAside is wrapped if entries that a tailer has returned were removed from
	// the queue afterwards, because they are not in the history that the queue
	// follows now (see SetAside). A new tailer reads the present entries.
	ErrSetAside = errors.New("entries that were read have since been set aside")
	// ErrGone is wrapped if the files of an open queue do not exist any more.
	// Entries appended to it, and positions committed by its named tailers, would be
	// lost. The process must open the queue again.
	ErrGone = errors.New("the files, or a directory above them, were deleted or moved while they were in use")
	// ErrCopy is wrapped if code outside package replica opens a copy of a
	// replicated queue for appending, or tries to cut or repair it. An entry that
	// only one copy has is set aside later, or becomes part of the history of all
	// hosts.
	ErrCopy = errors.New("it is a copy of a replicated queue, to which only the application at the source may append; for a queue of its own, copy its *.cycle files to another directory")
	// ErrTruncated is wrapped if a file is shorter than its content requires: it was
	// truncated while it was open for reading.
	ErrTruncated = errors.New("file is truncated")
	// errNoQueue is returned for a directory without a cycle file.
	errNoQueue = fmt.Errorf("%w: the directory has no cycle files, so it is not a queue; the queue of an engine is in the directory \"journal\" of its data directory", ErrNotFound)
	// ErrBadBlock is wrapped if a block fails its checks.
	ErrBadBlock = errors.New("bad block")
	// ErrPlace is wrapped if a block or a cycle is not the next one.
	ErrPlace = errors.New("not the next one")
	// errNotBarred is returned by Apply and BeginCycle.
	errNotBarred = errors.New("the queue is not barred: it appends entries of its own")
	// errOrder is returned by Search if the entries are not sorted.
	errOrder = errors.New("entries are not sorted")
	// errSlotDone is returned by the second Commit of a slot.
	errSlotDone = errors.New("slot was committed or abandoned before")
)

// LockedError is returned by Open if another process, or another Queue of this
// process, has the queue open for appending. The fields of Holder are zero if they
// could not be read.
type LockedError struct {
	Dir    string
	Holder Holder
}

// Holder describes the process that holds the lock of a queue, as that process recorded itself.
type Holder struct {
	PID     int       `json:"pid"`
	Host    string    `json:"host"`
	Command string    `json:"command"`
	Since   time.Time `json:"since"`
}

func (e *LockedError) Error() string {
	if e.Holder.PID == 0 {
		return fmt.Sprintf("lock queue %s: held by another process, which is not known", e.Dir)
	}
	h := e.Holder
	return fmt.Sprintf("lock queue %s: held by process %d on %s (%s) since %s",
		e.Dir, h.PID, h.Host, h.Command, h.Since.Format(time.RFC3339))
}

// FlushError is the error of a failed flush. It is final: the kernel may have
// dropped the pages, so that a later flush could succeed without writing them. The
// queue takes no more entries and confirms none. Close it, check the disk, and open
// it again: recovery then finds out which entries are on the disk. It matches
// ErrGone if the files do not exist any more.
type FlushError struct {
	Path    string // the cycle file, or the directory
	Durable Index  // the last entry known to be flushed before the failure
	Err     error
}

func (e *FlushError) Error() string {
	return fmt.Sprintf("flush %s: %v (final: entries after %s may be lost; close the queue, check the disk and open it again)",
		e.Path, e.Err, e.Durable)
}

func (e *FlushError) Unwrap() error { return e.Err }

// FullError is the error of an append for which the disk had no room for a new cycle.
type FullError struct {
	Path string // the file that could not be allocated
	Need int64  // its size in bytes
	Err  error
}

func (e *FullError) Error() string {
	return fmt.Sprintf("allocate %s: %v: needs %d bytes (%v); free some space or release old cycles, then append again",
		e.Path, ErrFull, e.Need, e.Err)
}

// Unwrap matches ErrFull and the cause.
func (e *FullError) Unwrap() []error { return []error{ErrFull, e.Err} }

// LostError is returned for an entry that was damaged and that Repair has given up;
// its bytes are in a torn-* file. The entries around it are whole.
type LostError struct{ Index Index }

func (e *LostError) Error() string {
	return fmt.Sprintf("entry %s was damaged, and a repair has given it up; its bytes are in a torn-* file beside the cycles", e.Index)
}

// PositionError is returned if the file of a position cannot be decoded. The
// position is then unknown: remove it (Queue.RemovePosition, `pawl queue positions
// --remove`) and start again from a place of your choice.
type PositionError struct {
	Path string
	Err  error
}

func (e *PositionError) Error() string {
	return fmt.Sprintf("read position %s: %v; remove it with `pawl queue positions --remove`, then start again from an index of your choice",
		e.Path, e.Err)
}

func (e *PositionError) Unwrap() error { return e.Err }

// FileSystemError is returned if a queue lies on a file system on which a mapping may
// differ from the file as other hosts see it. See Config.AnyFileSystem.
type FileSystemError struct {
	Path string
	Kind string // such as "nfs"
}

func (e *FileSystemError) Error() string {
	return fmt.Sprintf("%s is on a file system (%s) that cannot be mapped safely: put the queue on a local disk, or set AnyFileSystem if only one host uses it",
		e.Path, e.Kind)
}

// BarredError is returned by appends while the queue is barred; Reason was passed to Queue.Bar.
type BarredError struct{ Reason string }

func (e *BarredError) Error() string { return "queue takes no entries: " + e.Reason }

// CorruptError is returned if a file has a bad entry, or lacks one, at a place that
// is known to have been flushed: the cause is the disk or a change of the file, not
// a crash. Nothing is changed. Restore the cycle from a copy, or skip the damage
// with Repair, which is `pawl queue repair`.
type CorruptError struct {
	Path   string
	Cycle  uint32
	Offset int64 // of the entry in the file
	Index  Index // of the entry; 0 when the header of the cycle is bad
	Reason string
	Err    error // a cause such as ErrTruncated, or nil
}

func (e *CorruptError) Error() string {
	return fmt.Sprintf("read cycle %d (%s): corrupt at offset %d, index %s: %s; "+
		"restore the file from a copy, or skip the damage with `pawl queue repair`",
		e.Cycle, e.Path, e.Offset, e.Index, e.Reason)
}

func (e *CorruptError) Unwrap() error { return e.Err }
