package lines

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

const oneSlot = `{"op":"hello","v":2,"runs":1,"types":{"A":{"methods":["m","other","r"],"readonly":["r"]}}}`

func (a *app) says(run *Message, fields string) {
	fmt.Fprintf(a, `{"run":%d,"n":1,%s}`+"\n", run.Run, fields)
}

// getsNothing fails if the application has a message.
func (a *app) getsNothing() {
	a.Helper()
	synctest.Wait()
	io.WriteString(a, `{"op":"attach","n":9,"inv":"?"}`+"\n")
	if m := a.gets("done"); m.N != 9 {
		a.Fatalf("%+v", m)
	}
}

func (w *world) why(p *dispatch.Wait) string {
	in, err := w.client.Session().Operator().Invocation(w.Context(), p.ID())
	if err != nil {
		w.Fatal(err)
	}
	return in.Why
}

func TestWaitForATryHoldsNoSlot(t *testing.T) {
	inWorld(t, func(w *world) {
		p, a := w.call("a", "m", ""), w.connect(0, oneSlot)
		failing := a.gets("run")
		a.says(failing, `"op":"act","name":"x"`)
		a.gets("done")
		a.says(failing, `"op":"acted","name":"x","retry":true,"after":60,"error":{"message":"503","stack":"at x"}`)
		w.call("b", "m", "")
		began := time.Now() //nolint:forbidigo // virtual time
		second := a.gets("run")
		synctest.Wait()
		if why := w.why(p); time.Since(began) > time.Second || !strings.HasSuffix(why, `"x": 503`) { //nolint:forbidigo // virtual time
			t.Errorf("after %v: %s", time.Since(began), why) //nolint:forbidigo // virtual time
		}
		time.Sleep(2 * time.Minute) //nolint:forbidigo // virtual time
		a.getsNothing()             // the next attempt needs the slot
		a.ends(second)
		if m := a.gets("done"); m.Key == "" {
			t.Errorf("%+v", m)
		}
	})
}

func TestRetryOfAMethodIsNoPanic(t *testing.T) {
	inWorld(t, func(w *world) {
		p, a := w.call("a", "m", ""), w.connect(0, hello)
		a.says(a.gets("run"), `"op":"end","retry":true,"after":60,"error":{"message":"503","stack":"at x"}`)
		synctest.Wait()
		if why := w.why(p); strings.Contains(why, "panic") || !strings.HasSuffix(why, ": 503") {
			t.Error(why)
		}
	})
}

func TestFullSlotsAreShownAndStopNoOtherMethod(t *testing.T) {
	inWorld(t, func(w *world) {
		op := w.client.Session().Operator()
		waits := func() report.Waits {
			time.Sleep(2 * time.Second) //nolint:forbidigo // virtual time
			got, err := engine.Inquire[report.Waits](w.Context(), op, engine.Inquiry{Subject: engine.SubjectWaits})
			if err != nil {
				t.Fatal(err)
			}
			return got
		}
		w.call("a", "m", "")
		a := w.connect(0, oneSlot)
		hanging := a.gets("run")
		next, canceled := w.call("b", "m", ""), w.call("c", "m", "")
		if got := waits(); got.Waiting != 2 || !strings.HasPrefix(got.Holders[0].Limit, "slots of ") {
			t.Errorf("%+v", got)
		}
		if why := w.why(next); !strings.Contains(why, "slots of ") || !strings.Contains(why, "1 of 1 run, 2 queued") {
			t.Error(why)
		}
		op.Cancel(w.Context(), canceled.ID(), "", true)
		w.call("d", "other", "")
		a.ends(a.gets("run"))
		for range 2 { // side by side
			go w.client.Read(w.Context(), dispatch.Call{To: engine.Actor{Type: "A", ID: "a"}, Method: "r"})
			defer a.ends(a.gets("run"))
		}
		a.ends(hanging)
		if m := a.gets("run"); m.To[1] != "b" || waits().Waiting != 0 {
			t.Errorf("%+v, %+v", m, waits())
		}
	})
}
