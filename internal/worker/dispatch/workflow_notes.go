package dispatch

import (
	"cmp"
	"context"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A run records its tells, reads and sleeps as notes (engine.Note), so that no later attempt repeats them.

// idOf returns the id of something of a run that is neither an action nor a question.
func (r *Run) idOf(what, unique string) engine.ID {
	return replay.NoteID(r.attempt.req, what, unique)
}

// note is a step whose result is an engine.Note.
type note struct {
	engine.Made
	step *replay.Step
}

// beginNote begins a step, and returns what earlier attempts have recorded for it.
func (r *Run) beginNote(kind replay.Kind, name string, in func() replay.Input) (n note, err error) {
	if n.step, name, err = r.begin(kind, name, in); err == nil {
		what := kind.String()
		n.Made, err = r.attempt.name(what, what, engine.Made{ID: r.idOf(what, name)})
	}
	return n, err
}

// keep records the result of a note. With an engine elsewhere it leaves that to the attempt's next record, before which
// nothing outside depends on the result. A large result does not wait, since its value stays in memory until that record.
func (r *Run) keep(result engine.Result) error {
	g, waits := r.attempt.progress.Load(), r.c.poster != nil && !large.Is(result.Outcome.Value)
	r.c.mu.Lock()
	g.size += len(result.Outcome.Value)
	err := cmp.Or(r.attempt.Check(), engine.CheckSize("the list of the run's results", g.size, r.c.cfg.OutcomeLimit))
	if err == nil && waits {
		r.keepLater(&result)
	}
	r.c.mu.Unlock()
	if err != nil || waits {
		return err
	}
	return r.sendNoted(engine.Effects{}, engine.Progress{Results: []engine.Result{result}})
}

// keepRead is keep for what a step has read, which the dispatcher does not look into. It returns the outcome of the record.
func (r *Run) keepRead(n note, o *engine.Outcome) (*engine.Outcome, error) {
	recorded, err := r.attempt.storeNoted(n.ID, o)
	if err != nil {
		return nil, err
	}
	return recorded, r.keep(engine.Result{ID: n.ID, Name: n.step.Unique, Note: engine.NoteRead, Outcome: *recorded})
}

// keepLater lets the attempt's next record have a result. Worker.mu is held.
func (r *Run) keepLater(result *engine.Result) {
	g := r.attempt.progress.Load()
	g.unsure = append(g.unsure, *result)
	r.noted(result)
}

// noted adds the result of a note to the history. Worker.mu is held.
func (r *Run) noted(result *engine.Result) {
	m := engine.Made{ID: result.ID, Note: result.Note, Next: result.Next, When: result.Ended}
	if result.Next.IsZero() {
		m.Result = new(result.Outcome)
	}
	r.attempt.e.history.note(m)
}

// sendOnce records effects at once, unless an earlier attempt has.
func (r *Run) sendOnce(kind replay.Kind, name string, in func() replay.Input, d Declaration, effects engine.Effects) error {
	r.noteGoroutine()
	n, err := r.beginNote(kind, name, in)
	if err == nil {
		r.declare(context.Background(), n.step, d) // these steps take nothing back, so they are no clean-ups
		_, err = r.sendWith(n, nil, effects)
	}
	return err
}

// sendWith is the part of sendOnce for a step that has begun. It returns the value that was noted with the effects.
func (r *Run) sendWith(n note, value []byte, effects engine.Effects) ([]byte, error) {
	if n.Result != nil && !mutant.Is(mutant.TellRepeated) {
		return n.Result.Value, nil
	}
	return value, r.sendNoted(effects, engine.Progress{Results: []engine.Result{
		{ID: n.ID, Name: n.step.Kind.String() + " " + n.step.Unique, Note: engine.NoteSent, Outcome: engine.Outcome{Value: value}},
	}})
}

// sendNoted records effects together with the note that stands for them, which is the only result of g.
func (r *Run) sendNoted(effects engine.Effects, g engine.Progress) error {
	err := r.c.insist(func() error {
		e := effects
		e.Progress = new(g)
		_, err := r.attempt.record(&e)
		return err
	})
	if err == nil {
		r.c.mu.Lock()
		defer r.c.mu.Unlock()
		r.noted(&g.Results[0])
	}
	return err
}

// tell is Attempt.Tell in a run. The effects send the request.
func (r *Run) tell(ctx context.Context, call *Call, req *engine.Request, effects engine.Effects) (engine.ID, error) {
	r.noteGoroutine()
	n, err := r.beginNote(replay.Tell, call.stepName(), inputOf(call))
	var id []byte
	if err == nil {
		r.declare(ctx, n.step, call.Declared)
		if r.noteStart(n, call, req); n.Result == nil && r.passOver(ctx, n.step) {
			return req.ID, nil
		}
		id, err = r.sendWith(n, []byte(req.ID.String()), effects)
	}
	if err != nil {
		return engine.ID{}, about(err, req)
	}
	return engine.ParseID(string(id))
}

// stepName returns the name of a call or a tell in a run.
func (call *Call) stepName() string { return cmp.Or(call.Once, nameOf(call.To, call.Method)) }

func nameOf(to engine.Actor, method string) string { return to.String() + "." + method }

// Remember returns the value that an earlier attempt has recorded under a name. Otherwise it records the result of get, which
// must not wait for long. Outside of runs, with a nil r, it only calls get.
func (r *Run) Remember(name string, get func() ([]byte, error)) ([]byte, error) {
	if r == nil {
		return get()
	}
	n, err := r.beginNote(replay.Read, name, nil)
	if err != nil {
		return nil, err
	}
	if n.Result != nil {
		return r.attempt.Fetch(n.Result.Value)
	}
	value, err := get()
	if err != nil {
		return nil, err
	}
	_, err = r.keepRead(n, &engine.Outcome{Value: value})
	return value, err
}

// RememberForSDK is Remember for a value that the application's code does not show. An exact replay need not reach its record.
func (r *Run) RememberForSDK(name string, get func() ([]byte, error)) ([]byte, error) {
	return r.Remember(replay.NotePrefix+name, get)
}
