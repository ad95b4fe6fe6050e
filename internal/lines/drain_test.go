package lines

import (
	"fmt"
	"testing"
	"testing/synctest"
)

func TestDrainBeginsNoAction(t *testing.T) {
	inWorld(t, func(w *world) {
		w.call("a", "m", "")
		a := w.connect(0, hello)
		send := func(op, name string, run int64) {
			fmt.Fprintf(a, `{"op":%q,"n":1,"run":%d,"name":%q}`+"\n", op, run, name)
		}
		run := a.gets("run").Run
		send("act", "first", run)
		a.gets("done")
		fmt.Fprintln(a, `{"op":"leave","within":60}`)
		synctest.Wait()
		send("acted", "first", run)
		a.gets("done")
		send("act", "second", run)
		a.gets("bye")
		a.die()

		a = w.connect(0, hello)
		run = a.gets("run").Run
		for name, runs := range map[string]bool{"first": false, "second": true} {
			if send("act", name, run); (a.gets("done").Key != "") != runs {
				t.Errorf("the action %q runs in the next attempt: %t", name, !runs)
			}
		}
	})
}
