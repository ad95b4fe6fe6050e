package fairmutex

import (
	"runtime"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// onOneCore runs the functions in threads that share one core.
func onOneCore(t *testing.T, fs ...func()) {
	t.Helper()
	var allowed, one unix.CPUSet
	if err := unix.SchedGetaffinity(0, &allowed); err != nil || !parallel {
		t.Skip("needs two processors and their affinity:", err)
	}
	for core := 0; one.Count() == 0; core++ {
		if allowed.IsSet(core) {
			one.Set(core)
		}
	}
	var all sync.WaitGroup
	for _, f := range fs {
		all.Go(func() {
			runtime.LockOSThread() // the thread ends with the goroutine
			if err := unix.SchedSetaffinity(0, &one); err != nil {
				t.Error(err)
			}
			f()
		})
	}
	all.Wait()
}

// The holder runs while the waiter on its core naps, and ends the nap when it unlocks.
func TestWaiterLeavesItsCoreToTheHolder(t *testing.T) {
	for range 1000 {
		var m Mutex
		napped, woken := false, false
		m.Lock()
		onOneCore(t, func() {
			for m.next.asleep.Load() == 0 && m.parked.Load() == 0 {
			}
			napped = m.parked.Load() == 0
			m.Unlock()
			woken = m.next.asleep.Load() == 0
		}, func() {
			m.Lock()
			defer m.Unlock()
		})
		if napped && woken {
			return
		}
	}
	t.Error("the waiter has never napped and been woken")
}

// Without a wake, a nap lasts its time, or until Go's scheduler interrupts it after 10 ms.
func TestNapLastsUntilItIsWoken(t *testing.T) {
	const want = 20 // a signal can end a single nap too
	woken := 0
	for attempt := 0; attempt < 10*want && woken < want; attempt++ {
		var n napper
		var slept time.Duration
		n.asleep.Store(1)
		begun := make(chan struct{})
		onOneCore(t, func() {
			<-begun
			time.Sleep(time.Millisecond) //nolint:forbidigo // a nap takes real time
			n.wake()
		}, func() {
			close(begun)
			since := time.Now() //nolint:forbidigo // as above
			n.sleep(time.Second)
			slept = time.Since(since) //nolint:forbidigo // as above
		})
		if slept > time.Millisecond/2 && slept < 8*time.Millisecond {
			woken++
		}
	}
	if woken < want {
		t.Errorf("only %d naps have ended with their wake", woken)
	}
}
