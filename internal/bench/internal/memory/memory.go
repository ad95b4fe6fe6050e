// Package memory measures the memory of a benchmark's processes.
package memory

import (
	"fmt"
	"os"
	"strconv"
	"strings"
)

// PeakMiB returns the most resident memory that this process has had. It returns 0 if the system is not Linux.
func PeakMiB() float64 { return PeakMiBOf(os.Getpid()) }

// PeakMiBOf is PeakMiB for any process.
func PeakMiBOf(pid int) float64 { return float64(status(pid, "VmHWM")) / 1024 }

// PeakMiBWithChildren returns the sum of the peaks of a process and of its running children.
func PeakMiBWithChildren(pid int) float64 {
	sum := PeakMiBOf(pid)
	entries, _ := os.ReadDir("/proc") // none if the system is not Linux
	for _, entry := range entries {
		if other, err := strconv.Atoi(entry.Name()); err == nil && status(other, "PPid") == pid {
			sum += PeakMiBOf(other)
		}
	}
	return sum
}

// status returns a number of /proc/PID/status, or 0 if there is no such process.
func status(pid int, name string) (n int) {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, rest, _ := strings.Cut(string(text), "\n"+name+":")
	_, _ = fmt.Sscan(rest, &n)
	return n
}
