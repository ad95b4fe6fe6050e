// Package memory measures the memory of a benchmark's process.
package memory

import (
	"fmt"
	"os"
	"strings"
)

// PeakMiB returns the most resident memory that this process has had. It returns 0 if the system is not Linux.
func PeakMiB() float64 { return PeakMiBOf(os.Getpid()) }

// PeakMiBOf is PeakMiB for any process.
func PeakMiBOf(pid int) float64 {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	var kib float64
	_, _ = fmt.Sscan(rest, &kib)
	return kib / 1024
}
