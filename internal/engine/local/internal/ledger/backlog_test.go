package ledger

import (
	"fmt"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Some of 2,000 long lines share both of their counts in the sketch.
func TestLongLinesAreNeverCountedTooLong(t *testing.T) {
	t.Parallel()
	b, shared := &New(func(string, string, []byte) {}, nil, func() {}).Backlog, 0
	for i := range 2000 * 50 {
		b.countQueued(&engine.Request{Frame: engine.Frame{Actor: engine.Actor{Type: "A", ID: fmt.Sprint(i % 2000)}}}, 1)
	}
	for i := range 2000 {
		a := engine.Actor{Type: "A", ID: fmt.Sprint(i)}
		if n := b.AtLeast(a); n > 50 || n < 40 {
			t.Errorf("%v has 50 tells, and %d are counted", a, n)
		}
		if b.AtMost(a) > 50 {
			shared++
		}
	}
	if shared == 0 {
		t.Error("the sketch is exact for all of them")
	}
}
