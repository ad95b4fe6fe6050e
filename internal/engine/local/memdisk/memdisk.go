// Package memdisk is a disk in memory for a local engine: one that crashes, as the process
// does that uses it or as its host does. Simulations of the engine, and tests of code that
// uses it, run on this disk.
//
//	d := memdisk.New(seed)
//	eng, err := d.Open(queue.Disk, engine.Options{App: "bank"})
//	...
//	next := d.Crash()              // eng is dead; its later writes are discarded
//	eng2, err := next.Open(queue.Disk, engine.Options{App: "bank"})
//
// The journal lies in queue/memfs, the store and the index files in pebble's
// own file system in memory. Everything is small (cycles, buffers, checkpoints),
// so that short runs roll, write and drop files too.
package memdisk

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/engine/local"
	"github.com/pawl-go/pawl/queue"
	"github.com/pawl-go/pawl/queue/memfs"
)

// Disk is a disk as one life of a process finds it. All methods are safe for
// concurrent use.
type Disk struct {
	seed    uint64
	journal *memfs.FS
	files   *vfs.MemFS
	full    atomic.Bool
	large   bool // the cycles have their default size

	sweepDelay   time.Duration // guarded by mu
	isUnreadable func() bool
	roomForRuns  func() int64  // guarded by mu
	flushDelay   time.Duration // likewise
	misses       func() uint64 // likewise

	draws struct { // the source of ids
		sync.Mutex
		rand *rand.Rand
	}

	mu struct {
		sync.Mutex
		eng        mortal // open on it; nil if none
		durability queue.Durability
		life       *trace.Life // the engine's trace, if that ends with the process
	}
}

// mortal is the optional interface by which a local engine dies.
type mortal interface {
	engine.Engine
	Die(snapshot func())
}

// New makes an empty disk. The seed decides which data its crashes lose, and the ids that are
// drawn.
func New(seed uint64) *Disk {
	d := newDisk(seed)
	d.journal, d.files = memfs.New(), vfs.NewCrashableMem()
	return d
}

// NewLarge is New for tests of applications: its journal takes records as large as one on a real disk.
func NewLarge(seed uint64) *Disk {
	d := New(seed)
	d.journal, d.large = memfs.NewSparse(), true
	return d
}

func newDisk(seed uint64) *Disk {
	d := &Disk{seed: seed}
	d.draws.rand = rand.New(rand.NewPCG(seed, 1))
	return d
}

func (d *Disk) random() uint64 {
	d.draws.Lock()
	defer d.draws.Unlock()
	return d.draws.rand.Uint64()
}

const (
	cycleBytes      = 32 << 10
	checkpointBytes = 8 << 10
	bufferBytes     = 64 << 10
	cacheBytes      = 64 << 10
	ballastBytes    = 4 << 10
)

// Open opens the engine whose data are on the disk. One can be open on a disk at a time;
// the caller closes it, also after a crash. Only the durabilities Process and Disk are
// those of an engine. The settings are further parameters of its URL, such as "in_memory=1".
//
// If o.Trace is a *trace.Life it ends with the crash of the disk, and an engine
// opened with one on a later disk records into the life that follows.
func (d *Disk) Open(durability queue.Durability, o engine.Options, settings ...string) (engine.Engine, error) {
	query := url.Values{"durability": {fmt.Sprint(durability)}, "cycle": {strconv.Itoa(cycleBytes)}, "checkpoint": {strconv.Itoa(checkpointBytes)}}
	if d.large {
		query.Del("cycle")
	}
	for _, s := range settings {
		name, value, _ := strings.Cut(s, "=")
		query.Set(name, value)
	}
	u := &url.URL{Scheme: "local", Path: "/data", RawQuery: query.Encode()}
	d.mu.Lock()
	defer d.mu.Unlock()
	if life, ok := o.Trace.(*trace.Life); ok {
		if d.mu.life == nil {
			d.mu.life = life
		}
		o.Trace = d.mu.life
	}
	if o.Random == nil {
		o.Random = d.random
	}
	eng, err := local.OpenOn(local.Disk{
		Journal: d.journalFS(), Files: roomy{d.files},
		Buffer: bufferBytes, Cache: cacheBytes, Ballast: ballastBytes,
		Admit: d.admit, Steady: o.Now == nil, SweepDelay: d.sweepDelay, Misses: d.misses, SplitRowsFrom: splitRowsFrom,
		LargeValuesFrom: largeValuesFrom, IsUnreadable: d.isUnreadable, RoomForRuns: d.roomForRuns,
	}, u, o)
	if err != nil {
		return nil, err
	}
	d.mu.eng, d.mu.durability = eng.(mortal), durability
	return eng, nil
}

// splitRowsFrom stores a run in parts from about its second step on.
const splitRowsFrom = 160

// largeValuesFrom compresses each result that is longer than a short number, and puts the records of all runs into the value log.
const largeValuesFrom = 4

// DelaySweeps sets local.Disk.SweepDelay for the engine that is opened next.
func (d *Disk) DelaySweeps(by time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.sweepDelay = by
}

// BoundRuns sets local.Disk.RoomForRuns for the engine that is opened next.
func (d *Disk) BoundRuns(bytes int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.roomForRuns = func() int64 { return bytes }
}

// DamageSweeps lets each nth piece of the sweep's work meet damage, in the engine that is opened next. The damage is gone at the next attempt.
func (d *Disk) DamageSweeps(n uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	pieces := d.seed
	d.isUnreadable = func() bool {
		pieces++
		return pieces%n == 0
	}
}

// ReadAhead makes the engine that is opened next read ahead at every chance, as if all reads were slow.
func (d *Disk) ReadAhead() {
	d.mu.Lock()
	defer d.mu.Unlock()
	var n atomic.Uint64
	d.misses = func() uint64 { return n.Add(100) }
}

// SetFull makes the disk one that has no room for a further record, or gives it room again:
// whatever the engine would record fails as on a full disk. The disk that a crash returns
// has room.
func (d *Disk) SetFull(full bool) { d.full.Store(full) }

// Flushes returns the number of flushes of the journal so far.
func (d *Disk) Flushes() int { return d.journal.Syncs() }

func (d *Disk) admit() error {
	if d.full.Load() {
		return &queue.FullError{Path: "journal", Err: syscall.ENOSPC}
	}
	return nil
}

// Crash gives the disk as the next life finds it. Under queue.Process that is after the
// death of the process: whatever it handed over is there. Under queue.Disk it is, three
// times of four, after a power cut: unflushed data may be lost, block by block.
//
// The engine that is open on d is dead from this moment on: it records nothing, its
// sessions are fenced, its later writes are discarded. Its helpers should be at rest (as
// after synctest.Wait): the copy is of one moment for the records, not for a checkpoint
// that drops cycles meanwhile.
func (d *Disk) Crash() *Disk {
	return d.end(func(r *rand.Rand) bool { return d.mu.durability == queue.Disk && r.IntN(4) > 0 })
}

// Kill is Crash, but the death of the process whatever the durability.
func (d *Disk) Kill() *Disk {
	return d.end(func(*rand.Rand) bool { return false })
}

func (d *Disk) end(powerCut func(*rand.Rand) bool) *Disk {
	d.mu.Lock()
	defer d.mu.Unlock()
	r := rand.New(rand.NewPCG(d.seed, 0))
	next := newDisk(r.Uint64())
	next.large = d.large
	take := func() { d.take(next, r, powerCut(r)) }
	if life := d.mu.life; life != nil {
		inner := take
		take = func() { next.mu.life = life.Kill(inner) }
	}
	if d.mu.eng == nil {
		take()
	} else {
		d.mu.eng.Die(take)
	}
	d.journal.FailSync(func(string) error { return errDied })
	return next
}

var errDied = errors.New("the disk is that of a life that has ended")

// take copies the data that survive a crash. The store comes first: it is never ahead of
// the journal.
func (d *Disk) take(next *Disk, r *rand.Rand, powerCut bool) {
	unsynced := vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: r}
	if !powerCut {
		next.files, next.journal = d.files.CrashClone(unsynced), d.journal.Kill()
		return
	}
	unsynced.UnsyncedDataPercent = r.IntN(101)
	journal := rand.New(rand.NewPCG(r.Uint64(), 0)) // its losses do not depend on the store
	next.files, next.journal = d.files.CrashClone(unsynced), d.journal.Crash(journal)
}

// roomy is a file system that knows how much room there is: enough.
type roomy struct{ vfs.FS }

func (roomy) GetDiskUsage(string) (vfs.DiskUsage, error) {
	const enough = 1 << 40
	return vfs.DiskUsage{AvailBytes: enough, TotalBytes: enough}, nil
}
