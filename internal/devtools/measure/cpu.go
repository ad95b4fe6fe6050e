package measure

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// ticksPerSecond is the kernel's unit for processor times in /proc: USER_HZ.
const ticksPerSecond = 100

// CPUOf returns the processor time of another process, with a resolution of a hundredth
// of a second. It returns 0 if the system is not Linux, or there is no such process.
func CPUOf(pid int) time.Duration { return statOf(pid).own }

// CPUWithChildren is CPUOf with the time of the running and the ended children of the process.
func CPUWithChildren(pid int) (sum time.Duration) {
	entries, _ := os.ReadDir("/proc") // none if the system is not Linux
	for _, entry := range entries {
		if other, err := strconv.Atoi(entry.Name()); err == nil {
			if s := statOf(other); other == pid || s.parent == pid {
				sum += s.own + s.endedChildren
			}
		}
	}
	return sum
}

// stat is a part of /proc/PID/stat.
type stat struct {
	parent             int
	own, endedChildren time.Duration
}

func statOf(pid int) stat {
	b, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid)) // the process may have ended
	text := string(b)
	fields := strings.Fields(text[strings.LastIndexByte(text, ')')+1:]) // after the name, which may contain any characters
	if len(fields) < 15 {
		return stat{}
	}
	field := func(i int) int {
		n, _ := strconv.Atoi(fields[i])
		return n
	}
	const tick = time.Second / ticksPerSecond
	return stat{field(1), time.Duration(field(11)+field(12)) * tick, time.Duration(field(13)+field(14)) * tick}
}
