package lines

import (
	"fmt"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

const helloAhead = `{"op":"hello","v":2,"types":{"A":{"methods":["@workflow"]}}}`

// sends sends a message of a run.
func (a *app) sends(run *Message, fields string, values ...any) {
	fmt.Fprintf(a, `{"run":%d,%s}`+"\n", run.Run, fmt.Sprintf(fields, values...))
}

func (a *app) acts(run *Message, n, input int) {
	a.sends(run, `"op":"act","n":%d,"name":"pay","input":%d`, n, input)
}

// replaysFirstAction returns the engine's idle behind the result of that action.
func (a *app) replaysFirstAction(run *Message) *Message {
	a.acts(run, 1, 1)
	a.gets("idle")
	a.sends(run, `"op":"idle"`)
	a.gets("done")
	return a.gets("idle")
}

// inReplay records 40 actions whose results are their inputs, and begins their replay.
func inReplay(t *testing.T, test func(a *app, run *Message, started *dispatch.Wait)) {
	inWorld(t, func(w *world) {
		a := w.connect(0, helloAhead)
		started, run := w.call("a", engine.WorkflowMethod, ""), a.gets("run")
		for n := 1; n <= 40; n++ {
			a.acts(run, n, n)
			a.sends(run, `"op":"acted","name":"pay","key":%q,"value":%d`, a.gets("done").Key, n)
		}
		a.acts(run, 41, 41)
		a.gets("done")
		a.die()
		a = w.connect(0, helloAhead)
		run = a.gets("run")
		if n := len(a.replaysFirstAction(run).Ahead); n != 38 {
			t.Fatalf("%d answers come ahead, want all but the first and the last", n)
		}
		test(a, run, started)
	})
}

func TestAnswersTakenAheadAreNotSent(t *testing.T) {
	inReplay(t, func(a *app, run *Message, _ *dispatch.Wait) {
		for n := 2; n < 40; n++ {
			a.acts(run, n, n)
			a.sends(run, `"op":"took","of":%d`, n)
		}
		a.acts(run, 40, 40)
		a.sends(run, `"op":"idle"`)
		if m := a.gets("done"); m.N != 40 || string(m.Value) != "40" {
			t.Errorf("%+v", m)
		}
	})
}

func TestAnswerTakenAheadStillNeedsItsInput(t *testing.T) {
	inReplay(t, func(a *app, run *Message, started *dispatch.Wait) {
		a.acts(run, 2, 999)
		a.sends(run, `"op":"took","of":2`)
		a.ends(run)
		a.fails(started, engine.ErrParked)
	})
}

func TestNothingCountsBehindAWrongAnswer(t *testing.T) {
	for name, request := range map[string]string{
		"of a later input": `"op":"act","n":2,"name":"pay","input":3`,
		"of another op":    `"op":"patched","n":2,"name":"pay"`,
		"of no request":    `"op":"act","n":7,"name":"pay","input":2`,
	} {
		t.Run(name, func(t *testing.T) {
			inReplay(t, func(a *app, run *Message, _ *dispatch.Wait) {
				a.sends(run, "%s", request)
				a.sends(run, `"op":"took","of":2`)
				a.sends(run, `"op":"park"`)
				a.gets("cancel")
				a.ends(run)
				a.gets("drop")
				if m := a.replaysFirstAction(a.gets("run")); m.Ahead != nil {
					t.Error("the next attempt gets answers ahead too")
				}
			})
		})
	}
}
