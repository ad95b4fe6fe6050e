package memory

import (
	"math"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// smallMachine is the memory up to which a machine counts as a container. Platforms with micro VMs set no cgroup.
const smallMachine = 2 << 30

// detected is the limit of the cgroup, of version 1 or 2, or the memory of a small machine; 0 for neither.
var detected = sync.OnceValue(func() int64 {
	cgroup, err := memlimit.FromCgroup()
	if err != nil { // the process has no limit, or cannot read it
		cgroup = limitIn(bareLimitFile)
	}
	machine, _ := memlimit.FromSystem() // 0 if it is not known
	return lowerLimit(cgroup, machine)
})

// bareLimitFile has the limit of a dyno on Heroku, which mounts no cgroup.
const bareLimitFile = "/sys/fs/cgroup/memory/memory.limit_in_bytes"

// limitIn returns the limit in such a file, or 0 for none.
func limitIn(file string) uint64 {
	text, _ := os.ReadFile(file) // most systems lack it
	limit, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64)
	if err != nil || limit >= 1<<62 { // the kernel's word for no limit depends on the size of a page
		return 0
	}
	return limit
}

// lowerLimit chooses between the limit of a cgroup and the memory of the machine. Either may be 0.
func lowerLimit(cgroup, machine uint64) int64 {
	if machine == 0 {
		return int64(min(cgroup, math.MaxInt64))
	}
	if cgroup == 0 && machine > smallMachine {
		return 0
	}
	if cgroup == 0 {
		return int64(machine)
	}
	return int64(min(cgroup, machine))
}

var assumed atomic.Pointer[int64]

func containerLimit() int64 {
	if limit := assumed.Load(); limit != nil {
		return *limit
	}
	return detected()
}

// Assume replaces the limit of the container until restore is called; 0 stands for none. It serves tests that cannot make a cgroup.
func Assume(container int64) (restore func()) {
	earlier := assumed.Swap(&container)
	return func() { assumed.Store(earlier) }
}

// Neighbour says what shares the container with a process of Pawl's own.
type Neighbour int

const (
	// Nobody means that the process has its container to itself, as pawl serve does.
	Nobody Neighbour = iota
	// Application is the neighbour of the engine that an SDK starts, and of pawl run.
	Application
)

// LimitGo sets Go's memory limit from that of the container until restore is called, unless hasOwnLimit says that the user has set GOMEMLIMIT.
// Only Pawl's own processes call it. A Go application gets the higher limit of [Guard].
func LimitGo(n Neighbour, hasOwnLimit bool) (restore func()) {
	wasAlone, container := isAlone.Swap(n == Nobody), containerLimit()
	if hasOwnLimit || container == 0 {
		return func() { isAlone.Store(wasAlone) }
	}
	limit := container / 2
	if n == Nobody {
		limit = container / 4 * 3 // the rest is for the program's code, the mapped journal and the kernel's buffers
	}
	earlier := debug.SetMemoryLimit(limit)
	return func() {
		isAlone.Store(wasAlone)
		debug.SetMemoryLimit(earlier)
	}
}
