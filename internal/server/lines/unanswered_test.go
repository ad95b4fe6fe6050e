package lines

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// beginsAction asks for the first attempt of an action, and returns the answer.
func (a *app) beginsAction(run *Message, name string) *Message {
	a.Helper()
	fmt.Fprintf(a, `{"op":"act","n":1,"run":%d,"name":%q}`+"\n", run.Run, name)
	return a.gets("done")
}

func (a *app) reportsValue(run *Message, name, value string) {
	fmt.Fprintf(a, `{"op":"acted","run":%d,"name":%q,"value":%q}`+"\n", run.Run, name, value)
}

// distantEngine is an engine in another process at its worst: no lazy message arrives before the session ends.
type distantEngine struct{ engine.Engine }

func (e distantEngine) Join(ctx context.Context, c engine.Worker, h engine.Handler) (engine.Session, error) {
	s, err := e.Engine.Join(ctx, c, h)
	return distantSession{s, s.(dispatch.Mortal)}, err
}

type distantSession struct {
	engine.Session
	dispatch.Mortal
}

func (distantSession) Posts() bool           { return true }
func (distantSession) Recalled(engine.Actor) {}

func (distantSession) Draft(engine.Attempt, engine.Actor, *engine.Effects, *engine.Outcome) engine.Draft {
	return nil
}

func (s distantSession) Send(by engine.Attempt, e *engine.Effects) (engine.Position, error) {
	if e.Progress != nil && e.Progress.Lazy {
		return 0, nil
	}
	return s.Session.Send(by, e)
}

func TestQuietValueSurvivesDeathInNextLine(t *testing.T) {
	inWorld(t, func(w *world) {
		for i := range 50 { // the end of the connection races with the record
			if i == 25 {
				w.eng = distantEngine{w.eng}
			}
			w.call(fmt.Sprint(i), "m", "")
			a := w.connect(0, hello)
			run := a.gets("run")
			if attempt := a.beginsAction(run, "charge"); !attempt.Quiet {
				t.Fatalf("the try %+v is not quiet", attempt)
			}
			a.reportsValue(run, "charge", "paid")
			a.die()

			a = w.connect(0, hello)
			run = a.gets("run")
			if kept := a.beginsAction(run, "charge"); kept.Key != "" || string(kept.Value) != `"paid"` {
				t.Fatalf("the second attempt gets %+v, want the recorded value", kept)
			}
			a.ends(run)
			a.Write([]byte(`{"op":"leave"}` + "\n"))
			for a.in.Scan() {
			}
			a.die()
		}
	})
}

func TestNoActionBeginsAfterRefusedQuietValue(t *testing.T) {
	inWorld(t, func(w *world) {
		w.payloadLimit = 1000
		p := w.call("a", "m", "")
		a := w.connect(0, hello)
		run := a.gets("run")
		a.beginsAction(run, "charge")
		a.reportsValue(run, "charge", strings.Repeat("x", w.payloadLimit))
		if next := a.beginsAction(run, "ship"); next.Error == nil || next.Error.Code != string(engine.ErrTooLarge) {
			t.Errorf("the next action gets %+v, want %s", next, engine.ErrTooLarge)
		}
		a.ends(run)
		w.fails(p, engine.ErrOutcomeUnknown) // it is held, since a type without a list of fields may have some
	})
}
