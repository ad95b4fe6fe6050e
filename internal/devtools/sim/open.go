package sim

import (
	"cmp"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/engine/local/memdisk"
	"github.com/pawl-go/pawl/queue"
)

// Disk is a disk in memory, as one life of a process finds it. Its Crash returns the disk
// that the next life finds: after the death of the process under queue.Process, mostly
// after a power cut under queue.Disk, in which unflushed data may be lost block by block.
// The engine on the old disk is dead from then on.
type Disk = memdisk.Disk

// NewDisk makes an empty disk. The seed decides which data its crashes lose.
func NewDisk(seed uint64) *Disk { return memdisk.New(seed) }

// Options configure an engine.
type Options struct {
	engine.Options // App is needed
	// Durability is queue.Process (the default) or queue.Disk.
	Durability queue.Durability
	// Settings are further parameters of the engine's URL, such as "in_memory=1".
	Settings []string
}

// Open opens the engine whose data are on the disk, and lets [Fail] end its workers. The
// caller closes it, also after a crash: a goroutine that still runs then would keep a
// bubble from ending.
func Open(d *Disk, o Options) (engine.Engine, error) {
	eng, err := d.Open(cmp.Or(o.Durability, queue.Process), o.Options, o.Settings...)
	if err != nil {
		return nil, err
	}
	return &opened{Engine: eng}, nil
}

// opened hides the optional methods of an engine on a real disk, such as naming a
// directory.
type opened struct{ engine.Engine }

// failer is an engine that can declare a worker failed.
type failer interface{ Fail(s engine.Session) error }

func (o *opened) Fail(s engine.Session) error { return Fail(o.Engine, s) }

// Trace implements trace.Source.
func (o *opened) Trace() trace.Recorder { return trace.Of(o.Engine) }

// Fail declares the worker of a session failed, as if its process had died: its actors
// are placed anew, and its later records are rejected. The session is one that eng gave, or
// that an engine wrapped by [Watch] gave.
func Fail(eng engine.Engine, s engine.Session) error {
	f, ok := eng.(failer)
	if !ok {
		return fmt.Errorf("fail session %d: the engine cannot fail a worker", s.Number())
	}
	return f.Fail(s)
}

// Archive returns the side of an engine of [Open] that makes and restores backups.
func Archive(eng engine.Engine) engine.Archive { return eng.(*opened).Engine.(engine.Archive) }

// Checkpoint makes an engine of [Open] save its state, and drop the files of its journal that are past their retention.
func Checkpoint(eng engine.Engine) error {
	return eng.(*opened).Engine.(interface{ Checkpoint() error }).Checkpoint()
}

// SkipCycles moves the positions of an engine of [Open] ahead, as n files of journal would.
func SkipCycles(eng engine.Engine, n int) error {
	return eng.(*opened).Engine.(interface{ SkipCycles(int) error }).SkipCycles(n)
}

// Chunks are those of the large values of an engine.
type Chunks interface {
	CheckChunks() error
	StoredChunks() (int, error)
}

// ChunksOf takes an engine of [Open].
func ChunksOf(eng engine.Engine) Chunks { return eng.(*opened).Engine.(Chunks) }

// SkipFirstEra gives the runs of a workflow the generations that they have once an earlier run has lapsed.
func SkipFirstEra(eng engine.Engine, workflow string) error {
	return eng.(*opened).Engine.(interface{ SkipFirstEra(string) error }).SkipFirstEra(workflow)
}
