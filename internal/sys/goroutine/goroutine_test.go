package goroutine

import (
	"runtime"
	"sync"
	"testing"
)

func TestLivingGoroutinesHaveTheirOwnLastingIDs(t *testing.T) {
	for name, current := range map[string]func() ID{"Current": Current, "fromTrace": fromTrace} {
		var seen sync.Map
		var identified, ended sync.WaitGroup
		identified.Add(100)
		for range 100 {
			ended.Go(func() {
				id := current()
				if _, taken := seen.LoadOrStore(id, true); taken || id == 0 {
					t.Errorf("%s returns %d, which is 0 or the ID of another goroutine", name, id)
				}
				identified.Done()
				identified.Wait()
				if later := atDepth(1000, current); later != id {
					t.Errorf("%s returns %d, and %d on a stack that has grown", name, id, later)
				}
			})
		}
		ended.Wait()
	}
}

func atDepth(n int, current func() ID) ID {
	if n == 0 {
		runtime.Gosched()
		return current()
	}
	return atDepth(n-1, current)
}
