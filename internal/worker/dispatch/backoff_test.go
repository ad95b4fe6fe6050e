package dispatch

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"
)

func TestBackoff(t *testing.T) {
	c := &Worker{cfg: Config{Jitter: rand.N[time.Duration]}}
	for n, want := range map[int]float64{1: 0.1, 2: 0.2, 5: 1.6, 11: 60, 10_000: 60} {
		if d := c.jittered(Backoff{}.Wait(n), upToTenth).Seconds(); d > want || d < 0.9*want {
			t.Errorf("attempt %d: waits %v s, want %v", n, d, want)
		}
	}
	if d := c.jittered(Backoff{Max: math.MaxInt64}.Wait(100), upToTenth); d < math.MaxInt64/2 {
		t.Errorf("without a maximum: waits %v", d)
	}
}
