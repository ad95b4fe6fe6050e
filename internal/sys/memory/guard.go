package memory

import (
	"math"
	"os"
	"runtime/debug"
	"sync"
	"sync/atomic"
)

// outsideOfGo is the least part of a container that a guard leaves to the program's code, the mapped journal and the kernel's buffers.
const outsideOfGo = 56 << 20

var guard struct {
	mu    sync.Mutex
	users int
	limit atomic.Int64 // that Guard has set, or 0
}

// Guard sets Go's memory limit to just below that of the container, until all callers have called lift. Go otherwise lets the heap grow to
// twice its live size, so one run that needs half of the container kills the process. The limit has no effect on a process that would
// have stayed below it, and does not change the budget. Guard does nothing if the user has tuned the collector.
func Guard() (lift func()) {
	guard.mu.Lock()
	defer guard.mu.Unlock()
	guard.users++
	isTuned := os.Getenv("GOMEMLIMIT") != "" || os.Getenv("GOGC") != "" || debug.SetMemoryLimit(-1) != math.MaxInt64
	if container := containerLimit(); container > 0 && !isTuned {
		limit := max(container-max(outsideOfGo, container/5), container/2) - 1 // no user sets an odd limit
		guard.limit.Store(limit)
		debug.SetMemoryLimit(limit)
	}
	return sync.OnceFunc(liftGuard)
}

func liftGuard() {
	guard.mu.Lock()
	defer guard.mu.Unlock()
	if guard.users--; guard.users > 0 {
		return
	}
	if limit := guard.limit.Load(); limit != 0 && debug.SetMemoryLimit(-1) == limit { // else the application has set its own meanwhile
		debug.SetMemoryLimit(math.MaxInt64)
	}
	guard.limit.Store(0)
}
