//go:build packages

package console_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/bench/viewers"
)

var speed = flag.Bool("speed", false, "measure the console, on an idle Linux machine")

// stopwatch returns a function that returns the time since this call.
func stopwatch() func() time.Duration {
	began := time.Now()                                      //nolint:forbidigo // a measurement
	return func() time.Duration { return time.Since(began) } //nolint:forbidigo // a measurement
}

// load returns the percentage of a core that the server uses during a time.
func (s *shop) load(d time.Duration) float64 {
	used := func() (all time.Duration) {
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", s.server.PID()))
		for _, name := range threads {
			var ns time.Duration
			b, _ := os.ReadFile(name)
			fmt.Sscan(string(b), &ns)
			all += ns
		}
		return all
	}
	before := used()
	<-time.After(d)
	return 100 * (used() - before).Seconds() / d.Seconds()
}

// TestSpeedOfViewers measures 20 viewers of an application with 10,000 waiting calls and 100,000 actors.
func TestSpeedOfViewers(t *testing.T) {
	if !*speed {
		t.Skip("needs -speed")
	}
	s := served(t, false)
	var all sync.WaitGroup
	for i := range 100 {
		all.Go(func() {
			for k := range 1000 {
				if _, err := pawl.Call(s.ctx, pawl.Actor[*Mailbox](fmt.Sprint(i, "-", k)), (*Mailbox).Send, "hello"); err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
	s.park("ines", bounce, 20)
	s.set("Bank/nordic", "outage", outage)
	stuck := s.tell("Cart/goro", "Checkout", Purchase{Bank: "nordic"})
	s.checkouts(0, 2500)
	s.until("waits", `"waiting":10003,`)
	s.load(2 * time.Second)
	alone := s.load(10 * time.Second)

	var mu sync.Mutex
	var times []time.Duration
	slowest := map[string]time.Duration{}
	crowd := viewers.Crowd{URL: s.url, Type: "Mailbox", Actor: "Bank/nordic", Invocation: stuck, Took: func(path string, d time.Duration) {
		mu.Lock()
		defer mu.Unlock()
		times, slowest[path] = append(times, d), max(slowest[path], d)
	}}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- crowd.Watch(ctx) }()
	arriving, watched := s.load(2*time.Second), s.load(25*time.Second)
	stop()
	s.must(<-ended)
	slices.Sort(times)
	n := len(times)
	t.Logf("server: %.2f %% of a core alone, %.2f %% while the viewers arrive, %.2f %% with them", alone, arriving, watched)
	t.Logf("%d answers: median %v, p99 %v, slowest %v: %v", n, times[n/2], times[n*99/100], times[n-1], slowest)
	if watched == 0 || watched-alone >= 2 || times[n-1] >= 100*time.Millisecond {
		t.Error("want under 2 % of a core for the viewers, and each answer within 100 ms")
	}
}

// TestSpeedOfThePage measures the time until a stuck call is named, and from a key to the next frame.
func TestSpeedOfThePage(t *testing.T) {
	if !*speed {
		t.Skip("needs -speed")
	}
	s := embedded(t)
	p := s.open("waits")
	p.Shows(".say", "No call is held up.") // just after a poll, which is the worst moment
	s.set("Bank/nordic", "outage", outage)
	elapsed := stopwatch()
	s.checkouts(0, 1)
	p.Shows(".say", "Bank/nordic holds up 3 calls.")
	named := elapsed()
	s.checkouts(1, 1251)
	p.Shows(".say", "5,003 calls")
	var keys []time.Duration
	each := map[string][]int64{}
	for range 10 {
		for _, key := range []string{"j", "?", "Escape", "g", "i", "j", "x", "g", "w"} {
			elapsed := stopwatch()
			p.Press(key)
			p.Eval(`new Promise(done => requestAnimationFrame(() => setTimeout(done)))`, nil)
			keys, each[key] = append(keys, elapsed()), append(each[key], elapsed().Milliseconds())
			p.Shows("main .row", "")
			work(100)
		}
	}
	slices.Sort(keys)
	t.Logf("named after %v; %d keys: median %v, slowest %v; in ms: %v", named, len(keys), keys[len(keys)/2], slices.Max(keys), each)
	if named > 3*time.Second || slices.Max(keys) > 100*time.Millisecond {
		t.Error("want 3 s and 100 ms")
	}
}
