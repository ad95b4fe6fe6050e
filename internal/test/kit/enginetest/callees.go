package enginetest

import (
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

var callees = []test{
	{"an action in doubt keeps its key when its call is made again, unless its undo has taken it back", func(w *World) {
		keys := map[string]string{}
		var calls atomic.Int32
		w.On("B.say", sayArg)
		w.On("B.pay", func(s *Scene) dispatch.Result {
			isFirst := calls.Add(1) == 1
			for _, name := range []string{"bare", "undone", "refused"} {
				var undo *dispatch.Call
				if name == "undone" {
					undo = new(parse("B/c", "say", "refund"))
				}
				a, err := s.beginLong(name, undo)
				if err != nil {
					return failure(err.Error())
				}
				w.mu.Lock()
				same := keys[name] == a.Key()
				keys[name] = a.Key()
				w.mu.Unlock()
				if same {
					s.Say("same key of %s", name)
				}
				if name == "refused" || !isFirst {
					decline(a)
				} else {
					a.Backoff.Attempts = 1
					_, _ = a.Failed(s.attempt, fate.Ending{Kind: fate.Network}, &engine.Failure{Message: "time-out"})
				}
				a.Close()
			}
			return failure("no")
		})
		w.On("A.main", func(s *Scene) dispatch.Result {
			if got := s.CallOnce("pay", "B/b", "pay", ""); s.attempt.Number() == 3 {
				return value(got)
			}
			return retry(time.Duration(2-s.attempt.Number()) * time.Hour)
		})
		n := w.Node()
		id := n.Tell("A/a", "main", "")
		w.Hear("refund")
		w.shown(n, id, func(in *engine.Info) bool { return in.LastError != nil })
		n = w.restart(n)
		w.tryNow(n, id)
		w.gives(w.Wait(n.Attach(id)), "!no")
		w.Times("same key of bare", 2)
		w.Times("same key of undone", 0)
		w.Times("same key of refused", 0)
	}},
}
