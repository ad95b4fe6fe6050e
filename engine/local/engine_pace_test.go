package local

import (
	"math/rand/v2"
	"runtime"
	"testing"
)

// With one processor, another goroutine gets many turns while the index of a cycle is sorted. Go's
// own time slices would give it one in 10 ms.
func TestBackgroundWorkSharesItsProcessor(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	all := make([]completed, 500_000)
	for i := range all {
		all[i].id.Hi = rand.Uint64()
	}
	sorted := make(chan struct{})
	go func() {
		defer close(sorted)
		byID(all)
	}()
	for turns := 0; ; turns++ {
		select {
		case <-sorted:
			if turns < 100 {
				t.Errorf("%d turns", turns)
			}
			return
		default:
			runtime.Gosched()
		}
	}
}
