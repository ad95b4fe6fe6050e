//go:build race

package program_test

import "runtime"

// Go 1.26 runs all timers of a bubble with one context of the race detector, which crashes when two
// processors use it at once (see golang/go#78156). The detector finds races on one processor too.
func init() { runtime.GOMAXPROCS(1) }
