package queue

import (
	"fmt"
	"log/slog"
	"math"
	"time"
)

// Durability selects the failures that an appended entry survives, and from when on.
type Durability int

const (
	// EveryAppend, the default: Append, AppendBatch and Commit return only when the
	// entry has been flushed, so it survives a power cut. Concurrent calls share a
	// flush, and so do the entries of a batch.
	EveryAppend Durability = iota
	// Disk: Append returns as under Process; the caller waits with WaitDurable
	// before it relies on the entry, and concurrent waiters share one flush.
	Disk
	// Process is the fastest: when Append returns, the entry survives the death of the
	// process, because the pages belong to the operating system. A power cut can cost the
	// entries since the last flush in the background, which runs every
	// Config.FlushEvery. WaitDurable still works, for the few entries that need
	// it.
	Process
)

// String returns the name used in configuration files and reports.
func (d Durability) String() string {
	switch d {
	case Process:
		return "process"
	case Disk:
		return "disk"
	case EveryAppend:
		return "every-append"
	}
	return fmt.Sprintf("Durability(%d)", int(d))
}

// Limits and defaults of Config, all in bytes except the last.
const (
	// DefaultCycleBytes is the size of a cycle file when Config leaves it zero.
	DefaultCycleBytes = 64 << 20
	// MinCycleBytes and MaxCycleBytes bound Config.CycleBytes.
	MinCycleBytes = 8 << 10
	MaxCycleBytes = 4 << 30
	// DefaultFlushEvery is the time between flushes in the background.
	DefaultFlushEvery = time.Second
)

// Config holds the settings of a queue. The zero value is ready for use.
type Config struct {
	// CycleBytes is the size to which each cycle file is preallocated, a multiple
	// of 4096; 0 means DefaultCycleBytes. It bounds the largest entry (see
	// MaxEntry). A queue may be reopened with another size, which applies from
	// the next cycle on.
	CycleBytes int64
	// Durability is EveryAppend by default. It applies to this appender, not to the
	// files: it may differ from one Open to the next.
	Durability Durability
	// FlushEvery is the time between flushes in the background. It bounds the
	// loss of a power cut under Process, and the time for which the last entries
	// of an idle Disk queue stay unflushed. 0 means DefaultFlushEvery; a negative
	// value is an error.
	FlushEvery time.Duration
	// Logger receives reports of background work: recovery, failed seals, a cycle
	// that could not be prepared. nil means slog.Default.
	Logger *slog.Logger
	// FS is the file system; nil means the operating system's. Tests use failing and crashing ones.
	FS FS
	// AnyFileSystem permits file systems on which a mapping may differ from the file as other
	// hosts see it, mainly network file systems; without it Open returns a *FileSystemError
	// there. Only one host at a time may use a queue on such a file system, which also decides
	// what flushes and locks guarantee.
	AnyFileSystem bool
	// NeededFrom is the first entry that the caller needs; it has already applied
	// those before. If the file of an earlier cycle is missing, as in a copy that
	// was made while retention deleted old cycles, Open deletes the cycles in
	// front of the gap. Otherwise a missing file is damage.
	NeededFrom Index
	// Copy allows package replica to open copies of replicated queues for
	// appending. Without it Open returns ErrCopy for them.
	Copy bool
	// Uncommitted makes OpenReader and OpenReadOnly show all entries in the copy of a
	// replicated queue. Without it they show the committed ones, which only a take-over by
	// force takes back. It has no effect on other queues.
	Uncommitted bool
	// Now returns the time by which cycles are dated, rolled and retained; nil
	// means time.Now. Waiting between two calls of it uses package time.
	Now func() time.Time
	// RollEvery begins a new cycle when a period of this length ends, in UTC: 24
	// hours roll at midnight, an hour on the hour, a week on Monday. It must be
	// at least a second; 0 means that cycles roll by size only, which they do in
	// any case. A cycle without an entry does not roll. The roll happens a moment
	// after the hour, so a cycle may end with entries of that moment.
	RollEvery time.Duration
	// Retain selects the sealed cycles to delete. The zero value keeps all.
	Retain Retention
	// OnRoll, if set, is called for each cycle once it is closed, flushed and
	// trimmed. It runs on a goroutine of the queue, one call at a time and in order,
	// and must be short: no further cycle is sealed meanwhile. It
	// must not call Close. For cycles that Close seals it runs inside Close.
	OnRoll func(sealed CycleInfo)
	// OnFile, if set, is called when this process creates, releases or deletes a
	// cycle file. It runs on a goroutine of its own, one call at a time and in
	// order. It may use the queue but not close it; Close returns after the last
	// call.
	OnFile func(FileEvent)
}

// validate fills in the defaults and returns an error for the first invalid setting.
func (c *Config) validate() error {
	if c.CycleBytes == 0 {
		c.CycleBytes = DefaultCycleBytes
	}
	if c.FlushEvery == 0 {
		c.FlushEvery = DefaultFlushEvery
	}
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.FS == nil {
		c.FS = OS()
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	for _, l := range []struct {
		name     string
		v        int64
		min, max int64
	}{
		{"CycleBytes", c.CycleBytes, MinCycleBytes, MaxCycleBytes},
		{"FlushEvery", int64(c.FlushEvery), 1, math.MaxInt64},
		{"Durability", int64(c.Durability), int64(EveryAppend), int64(Process)},
		{"RollEvery", int64(c.RollEvery), 0, math.MaxInt64},
		{"Retain.Age", int64(c.Retain.Age), 0, math.MaxInt64},
		{"Retain.Bytes", c.Retain.Bytes, 0, math.MaxInt64},
		{"Retain.Entries", c.Retain.Entries, 0, math.MaxInt64},
	} {
		if l.v < l.min || l.v > l.max {
			return fmt.Errorf("check config: %s is %d, want %d to %d", l.name, l.v, l.min, l.max)
		}
	}
	if c.RollEvery > 0 && c.RollEvery < time.Second {
		return fmt.Errorf("check config: RollEvery is %v, want at least a second, or 0 for no rolling by time", c.RollEvery)
	}
	if c.CycleBytes%pageSize != 0 {
		return fmt.Errorf("check config: CycleBytes is %d, want a multiple of %d", c.CycleBytes, pageSize)
	}
	return nil
}

// MaxEntry returns the size in bytes of the largest entry that a cycle of the
// given size can hold. The largest batch is the same, if 16 bytes are added for
// each of its entries but the first and each entry is rounded up to 8 bytes.
func MaxEntry(cycleBytes int64) int {
	return int(min(cycleBytes-dataStart-2*entryHeader, maxLength))
}
