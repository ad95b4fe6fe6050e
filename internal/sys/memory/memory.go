// Package memory has the budget from which Pawl sizes its caches and buffers (decision 243).
//
// The budget follows the *heap* that the process can afford. That is Go's memory limit if one is set, and otherwise half of the container's
// limit, since Go lets the heap grow to twice its live size. The engines that are open in a process share a third of that heap, and none
// gets more than [Full].
//
// Each cache states the size that it has with the full budget, and passes that size to [Budget.Scale]. On PostgreSQL and Kafka these sizes add up to about Full:
//
//	the store's cache                         96 MiB
//	changes that wait for a checkpoint        40 MiB
//	the journal's newest and fetched entries  28 MiB
//
// The caches that only some applications fill, such as those of the history, of followers and of the console, shrink in the same proportion.
package memory

import (
	"fmt"
	"math"
	"runtime/debug"
	"sync"
	"sync/atomic"
)

const (
	// Full is the budget of an engine in a process without a limit, in bytes.
	Full = 160 << 20
	// least is the budget of an engine under any limit. Below it, checkpoints would be too small to keep up.
	least = Full / 16
)

// Budget is the memory of a process at one moment. The zero value has no limit.
type Budget struct {
	Container int64 // is the limit of the container in bytes; 0 for none
	GoLimit   int64 // is Go's memory limit in bytes; 0 for none
	Engines   int   // is the number of engines and shards that share the budget; 0 counts as 1
	IsAlone   bool  // the process runs no code of the application
}

var (
	engines atomic.Int32
	isAlone atomic.Bool
)

// Current returns the budget of this process. It is safe for concurrent use, and cheap enough for each request.
func Current() Budget {
	b := Budget{Container: containerLimit(), Engines: int(engines.Load()), IsAlone: isAlone.Load()}
	if limit := debug.SetMemoryLimit(-1); limit < math.MaxInt64 && limit != guard.limit.Load() {
		b.GoLimit = max(1, limit)
	}
	return b
}

// Join counts an engine among those that share the budget, until the first call of leave.
func Join() (leave func()) {
	engines.Add(1)
	return sync.OnceFunc(func() { engines.Add(-1) })
}

// WithNext returns the budget for an engine that has yet to join. That engine is one of some shards, all of which may come to this process.
func (b Budget) WithNext(shards int) Budget {
	b.Engines = max(b.Engines+1, shards)
	return b
}

// IsLimited reports whether the container or Go has a limit.
func (b Budget) IsLimited() bool { return b.Container > 0 || b.GoLimit > 0 }

// followsGo reports whether Go's limit takes effect before that of the container.
func (b Budget) followsGo() bool {
	return b.GoLimit > 0 && (b.Container == 0 || b.GoLimit <= b.Container)
}

// Heap returns the bytes of live heap that each engine can afford, with its share of the application. Without a limit it returns math.MaxInt64.
func (b Budget) Heap() int64 {
	switch n := int64(max(1, b.Engines)); {
	case b.followsGo():
		return b.GoLimit / n
	case b.Container > 0:
		return b.Container / 2 / n
	}
	return math.MaxInt64
}

// Bytes returns the budget of each engine.
func (b Budget) Bytes() int64 { return min(max(b.Heap()/3, least), Full) }

// Scale returns the size of a cache that has some bytes with the full budget.
func (b Budget) Scale(full int) int { return int(int64(full) * b.Bytes() / Full) }

// Runs returns the bytes of inputs and results that the open runs of an engine may have. The engine holds each result in plain and in
// compressed form, each checkpoint copies the result, and a worker in the same process holds further copies.
func (b Budget) Runs() int64 {
	if b.IsAlone {
		return b.Heap() / 4
	}
	return b.Heap() / 12
}

// Requests returns the number of requests that an engine may have in memory, whatever their arguments. A waiting request takes about
// 1.5 KiB in the engine and its worker, and they may have half of the heap.
func (b Budget) Requests() int { return int(min(b.Heap()/(3<<10), math.MaxInt32)) }

// wholeHeap is Heap for the worker of a process, which serves all its shards.
func (b Budget) wholeHeap() int64 {
	b.Engines = 1
	return b.Heap()
}

// IdleActors returns the bytes that the idle instances of a worker may have. They are bounded in any process.
func (b Budget) IdleActors() int64 { return min(b.wholeHeap()/8, 1<<30) }

// Running returns the number of methods and runs whose code a worker may execute at once. A run has two goroutines, and takes about 40 KiB.
func (b Budget) Running() int { return int(min(max(b.wholeHeap()/(40<<10), 256), math.MaxInt32)) }

// WideRuns returns the bytes that the branches and children of a worker's runs may have, beside those of its widest run; 0 for no bound.
func (b Budget) WideRuns() int64 {
	if !b.IsLimited() {
		return 0
	}
	return b.wholeHeap() / 8
}

// String describes the budget and its origin, for an operator.
func (b Budget) String() string {
	s := fmt.Sprintf("%d MiB for caches", b.Bytes()>>20)
	if !b.IsLimited() {
		return s + ", without a limit"
	}
	if s += fmt.Sprintf(" and %d MiB for open runs", b.Runs()>>20); b.Engines > 1 {
		s += fmt.Sprintf(" in each of %d engines or shards", b.Engines)
	}
	if b.followsGo() {
		s += fmt.Sprintf(", under Go's limit of %d MiB", b.GoLimit>>20)
	}
	if b.Container > 0 {
		s += fmt.Sprintf(", in a container of %d MiB", b.Container>>20)
	}
	return s
}
