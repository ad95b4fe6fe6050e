package enginetest

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

var suspects = []test{
	{"invocations that have often died together run one at a time", func(w *World) {
		w.Type("A", dispatch.Type{MaxAttempts: 6})
		var running atomic.Int32
		w.On("A.work", func(s *Scene) dispatch.Result {
			if s.attempt.Number() <= 3 {
				s.Pass("together")
				return value("")
			}
			defer running.Add(-1)
			n := running.Add(1)
			time.Sleep(100 * time.Millisecond) // longer than their back-offs differ
			return value(fmt.Sprint(n))
		})
		client := w.Node("None")
		x, y := client.Start("A/x", "work", ""), client.Start("A/y", "work", "")
		for range 3 {
			a := w.Node("A")
			w.Hear("at together", "at together")
			w.hush()
			a.Kill()
		}
		w.Node("A")
		if got := w.Wait(x) + w.Wait(y); got != "11" {
			w.Errorf("so many ran beside each: %q", got)
		}
	}},
}
