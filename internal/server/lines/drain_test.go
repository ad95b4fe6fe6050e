package lines

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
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

func TestDrainMovesWhatWaitsForASlot(t *testing.T) {
	for _, method := range []string{"m", engine.WorkflowMethod} {
		inWorld(t, func(w *world) {
			greeting := fmt.Sprintf(`{"op":"hello","v":2,"runs":1,"types":{"A":{"methods":[%q]}}}`, method)
			old := w.connect(0, greeting)
			synctest.Wait()
			w.call("slow", method, "")
			slow := old.gets("run")
			w.call("waiting", method, "")
			synctest.Wait()
			next := w.connect(0, greeting)
			synctest.Wait()
			fmt.Fprintln(old, `{"op":"leave","within":60}`)
			if m := next.gets("run"); m.To[1] != "waiting" {
				t.Errorf("the successor gets %s", m.Append(nil))
			}
			old.ends(slow)
			for old.in.Scan() {
				if m, _ := Decode(old.in.Bytes()); m.Op == "run" {
					t.Errorf("the old application gets %s", old.in.Text())
				}
			}
		})
	}
}

func TestDrainMovesARetryThatWaitsForASlot(t *testing.T) {
	inWorld(t, func(w *world) {
		w.call("a", "m", "")
		old := w.connect(0, oneSlot)
		failing := old.gets("run")
		old.says(failing, `"op":"act","name":"x"`)
		old.gets("done")
		old.says(failing, `"op":"acted","name":"x","retry":true,"after":1,"error":{"message":"503"}`)
		w.call("slow", "m", "")
		slow := old.gets("run")
		time.Sleep(5 * time.Second) //nolint:forbidigo // virtual time, until the retry is due and waits for the slot
		next := w.connect(0, oneSlot)
		synctest.Wait()
		fmt.Fprintln(old, `{"op":"leave","within":30}`)
		old.in.Scan() // the answer and the cancel come in any order
		if m, err := Decode(old.in.Bytes()); err != nil || m.Op != "cancel" && (m.Op != "done" || m.Key != "") {
			t.Fatalf("the retry is not halted: %s, %v", old.in.Text(), err)
		}
		old.ends(failing)
		if m := next.gets("run"); m.To[1] != "a" {
			t.Errorf("the successor gets %s", m.Append(nil))
		}
		old.ends(slow)
	})
}
