package local_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/trace"
	"github.com/pawl-go/pawl/internal/test/kit/enginetest"
	"github.com/pawl-go/pawl/internal/test/kit/localtest"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// everything lets a dispatcher do all that has an event of its own.
func everything(w *enginetest.World) {
	w.On("Main.main", func(s *enginetest.Scene) dispatch.Result {
		attempt := s.Inv()
		if attempt.Number() == 1 {
			return enginetest.Retry(0)
		}
		s.Set("a", "1")
		s.Sync()
		if _, _, err := attempt.Lookup(attempt, engine.Key{Field: "a"}); err != nil {
			s.Say("lookup: %v", err)
		}
		if _, err := attempt.Scan(attempt, "m", "", 10); err != nil {
			s.Say("scan: %v", err)
		}
		p, err := attempt.Go(attempt, enginetest.Call("Task/t", "task", ""))
		if err != nil {
			s.Say("go: %v", err)
			return enginetest.Value("")
		}
		ctx, cancel := context.WithCancel(attempt)
		cancel()
		_, err = p.Outcome(ctx)
		s.Say("left %s", engine.CodeOf(err))
		got := s.Call("Task/u", "quick", "")
		return enginetest.Value(got) // and joins task
	})
	w.On("Task.task", stops)
	w.On("Task.quick", func(*enginetest.Scene) dispatch.Result { return enginetest.Value("q") })
	w.On("Zombie.run", stops)
	n, z := w.Node("Main", "Task"), w.Node("Zombie")
	p := n.Start("Main/m", "main", "")
	w.Hear("left pawl: outcome_unknown", "at task")
	n.Tell("Zombie/z", "run", "")
	w.Hear("at run")
	z.Kill() // the gate gives way, and what it returns is refused
	w.Until(func() bool {
		return slices.ContainsFunc(w.Trace(), func(e trace.Event) bool { return e.Kind == trace.Refuse })
	})
	if err := n.Session().Operator().Pause(w.Context(), engine.Actor{Type: "Zombie", ID: "z"}); err != nil {
		w.Error(err)
	}
	w.Until(func() bool { // main joins the task only if that has not ended
		return slices.ContainsFunc(w.Trace(), func(e trace.Event) bool { return e.Kind == trace.Wait && e.Callee == "" })
	})
	w.Open("task")
	w.Wait(p)
}

// TestTracedByTheDispatcher: all that the dispatcher does is in the trace.
func TestTracedByTheDispatcher(t *testing.T) {
	var w *enginetest.World
	t.Run("run", func(t *testing.T) {
		w = enginetest.NewWorld(t, localtest.New("disk"))
		everything(w)
	})
	w.Allowed()
	seen := map[string]bool{}
	for _, e := range w.Trace() {
		name := string(e.Kind)
		switch {
		case e.Kind.Record():
			continue
		case e.Kind == trace.Refuse || e.Kind == trace.Release:
			name += " " + e.Op
		case e.Kind == trace.Wait && e.Callee == "":
			name = "join"
		case e.Kind == trace.Read:
			name += " " + strings.Join(slices.Collect(func(yield func(string) bool) {
				for _, c := range e.Fields {
					if !yield(c.Field) {
						return
					}
				}
			}), ",")
		case e.Kind == trace.Begin && e.Fresh:
			name = "begin fresh"
		}
		seen[name] = true
	}
	for _, name := range []string{
		"open", "commit", "begin fresh", "load", "read a", "read ", "wait", "join", "return", "goon", "retry", "gone",
		"refuse finish", "release ack", "release answer", "release sync", "release operator",
	} {
		if !seen[name] {
			t.Errorf("nothing says %q:\n%s", name, lines(w.Trace()))
		}
	}
}

// TestTraceIsAskedForOnce: an engine has one trace; a second Open without a trace joins it.
func TestTraceIsAskedForOnce(t *testing.T) {
	url := "local:" + t.TempDir() + "/data?durability=process"
	open := func(parameters string, r trace.Recorder) (engine.Engine, error) {
		return engine.Open(t.Context(), url+parameters, engine.Options{App: "a", Trace: r})
	}
	m := &trace.Memory{}
	e, err := open("", m)
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	if trace.Of(e) != trace.Recorder(m) {
		t.Errorf("the engine records into %v", trace.Of(e))
	}
	for want, ask := range map[string]func() (engine.Engine, error){
		"another trace":    func() (engine.Engine, error) { return open("", &trace.Memory{}) },
		"or none":          func() (engine.Engine, error) { return open("&trace="+t.TempDir()+"/t", nil) },
		"asked for twice":  func() (engine.Engine, error) { return open("&trace=t", m) },
		"no file is named": func() (engine.Engine, error) { return open("&trace=", nil) },
	} {
		if _, err := ask(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want an error that says %q", err, want)
		}
	}
	again, err := open("", nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := again.Close(); err != nil {
		t.Error(err)
	}
}
