package sparing

import (
	"testing"
	"time"
)

func TestAMessageIsNewAfterAQuietMinute(t *testing.T) {
	r := newRepeats()
	for _, at := range []time.Duration{0, time.Second, forgetAfter, 3 * forgetAfter} {
		if _, due := r.note("x", time.Unix(0, 0).Add(at)); due != (at == 0 || at > 2*forgetAfter) {
			t.Errorf("after %v: due is %t", at, due)
		}
	}
}
