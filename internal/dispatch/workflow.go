package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
)

// The code of a workflow's run begins again from its top after each long wait (suspend.go). So the engine records each
// operation of the run under a name, and no operation is repeated. This file assigns these names, and records tells and
// reads. Waits are in await.go. Package spec/workflow explores the rules.

// workflowRun is the state of an attempt of a run. Component.mu guards it.
type workflowRun struct {
	uses  map[useKey]*use
	names int                // counts the uses, apart from those of delegates
	calls map[engine.ID]*use // the calls whose outcomes the code has not got yet

	// reached lists the actions and calls that the attempt has come to, and that had not ended when its last wait ended.
	// sealed lists those that had failed by then. No retry renews their refusals.
	reached, sealed []engine.ID

	delegations
	idleness
}

type useKey struct{ what, name string }

// use is the present use of a name.
type use struct {
	count int
	open  bool
	// lost is a question that has lost a wait for any. The next use of the name continues it.
	lost *Question
}

// prepareRun makes an attempt that of a run, if its request is one.
func (attempt *Attempt) prepareRun() {
	c, r := attempt.c, attempt.req
	if !r.IsRun() || attempt.m.Name != engine.WorkflowMethod || r.ID != c.session.Origin().RunID(r.Actor) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	attempt.progressing().run = &workflowRun{uses: map[useKey]*use{}}
}

// run returns the state of the attempt's run, or nil for an ordinary method.
func (attempt *Attempt) run() *workflowRun {
	if g := attempt.progress.Load(); g != nil {
		return g.run
	}
	return nil
}

// InWorkflow reports whether the attempt is that of a workflow's run.
func (attempt *Attempt) InWorkflow() bool { return attempt.run() != nil }

// asStart makes a request for a workflow the start of its run, whose key is the id of the actor.
func (c *Component) asStart(call *Call) error {
	if s, ok := c.session.(engine.WorkflowLacker); ok && s.LacksWorkflows() {
		return &engine.Error{Code: engine.ErrBadMethod, Err: errors.New("a workflow needs a newer release of Pawl at the server: upgrade it first")}
	}
	call.Key, call.Once, call.keyID = engine.WorkflowMethod, "", c.session.Origin().RunID(call.To)
	return nil
}

// startRun runs a request for a workflow whose id is not that of the run, such as the firing of a reminder or an undo.
func (attempt *Attempt) startRun() Result {
	r := attempt.req
	var err error
	switch {
	case r.Delegation != nil:
		err = attempt.errorf(engine.ErrKeyReused, "the workflow has a run with this id already, and a delegate has to start its own: "+
			"give it another id, or start the run and wait for its result")
	case r.Kind != engine.KindTell:
		err = attempt.errorf(engine.ErrBadMethod, "a tail call cannot lead to a workflow, and neither can a call of an older release: start it, or delegate to it")
	default:
		_, err = attempt.Tell(attempt, Call{To: r.Actor, Method: engine.WorkflowMethod, Payload: r.Payload})
	}
	if err != nil {
		return Result{Failure: failureOf(err)}
	}
	return Result{}
}

// beginUse returns the name under which this use of a name is recorded: "remind", and then "remind#2". The caller must
// call endUse. Outside of runs it returns the name itself.
func (attempt *Attempt) beginUse(what, name string) (_ *use, unique string, _ error) {
	r := attempt.run()
	if r == nil {
		return nil, name, nil
	}
	if err := attempt.Check(); err != nil {
		return nil, "", err
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	u := r.uses[useKey{what, name}]
	switch {
	case u == nil:
		u = &use{}
		r.uses[useKey{what, name}] = u
	case u.open:
		return nil, "", attempt.errorf(engine.ErrKeyReused, "the workflow has two of the %s %q open at the same time, and could not tell them apart "+
			"when it runs again: give each its own name, such as one with the id of its item. For a race, use Pawl's any and not that of the language", what, name)
	}
	if what != "delegate" {
		if r.names++; r.names > engine.ProgressLimit {
			return nil, "", attempt.errorf(engine.ErrTooLarge, "the run has %d actions, calls, tells and waits, which is the limit: "+
				"continue with a tail call to the same workflow", engine.ProgressLimit)
		}
	}
	attempt.stir()
	u.open = true
	if u.count++; u.count == 1 {
		return u, name, nil
	}
	for ; ; u.count++ { // the code may have used such a name itself
		if key := (useKey{what, name + "#" + strconv.Itoa(u.count)}); r.uses[key] == nil {
			r.uses[key] = &use{count: 1}
			return u, key.name, nil
		}
	}
}

// endUse lets the name of a use, which may be nil, come again.
func (attempt *Attempt) endUse(u *use) {
	if u != nil {
		attempt.c.mu.Lock()
		defer attempt.c.mu.Unlock()
		u.open = false
		attempt.stir()
	}
}

// idOf returns the id of something of a run that is neither an action nor a question.
func (attempt *Attempt) idOf(what, unique string) engine.ID {
	return engine.Derive(what, attempt.req.Scope().String(), strconv.Itoa(int(attempt.req.Step)), unique)
}

// note is a use of a name whose result is an engine.Note.
type note struct {
	engine.Made
	name string
	use  *use
}

// beginNote begins a use of a name, and returns what earlier attempts have recorded for it.
func (attempt *Attempt) beginNote(what, name string) (n note, err error) {
	if n.use, n.name, err = attempt.beginUse(what, name); err != nil {
		return n, err
	}
	if n.Made, err = attempt.name(what, what, engine.Made{ID: attempt.idOf(what, n.name)}); err != nil {
		attempt.endUse(n.use)
	}
	return n, err
}

// keep records the result of a note. With an engine elsewhere it does not wait: the attempt's next record repeats the result.
func (attempt *Attempt) keep(r engine.Result) error {
	c, g := attempt.c, attempt.progress.Load()
	c.mu.Lock()
	g.size += len(r.Outcome.Value)
	size := g.size
	c.mu.Unlock()
	if err := cmp.Or(attempt.Check(), engine.CheckSize("the list of the run's results", size, c.cfg.OutcomeLimit)); err != nil {
		return err
	}
	if c.poster != nil {
		attempt.sendLazily([]engine.Result{r})
	} else if err := attempt.note(engine.Progress{Results: []engine.Result{r}}); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.poster != nil {
		g.unsure = append(g.unsure, r)
	}
	attempt.noted(&r)
	return nil
}

// noted adds the result of a note to the history. Component.mu is held.
func (attempt *Attempt) noted(r *engine.Result) {
	m := engine.Made{ID: r.ID, Note: r.Note, Next: r.Next}
	if r.Next.IsZero() {
		m.Result = &r.Outcome
	}
	attempt.e.history.note(m)
}

// sendOnce records effects of a run at once, unless an earlier attempt has. It returns the value that was noted with them.
func (attempt *Attempt) sendOnce(what, name string, value []byte, effects engine.Effects) ([]byte, error) {
	n, err := attempt.beginNote(what, name)
	if err != nil {
		return nil, err
	}
	attempt.endUse(n.use)
	if n.Result != nil && !mutant.Is(mutant.TellRepeated) {
		return n.Result.Value, nil
	}
	return value, attempt.sendNoted(effects, engine.Progress{Results: []engine.Result{
		{ID: n.ID, Name: what + " " + n.name, Note: engine.NoteSent, Outcome: engine.Outcome{Value: value}},
	}})
}

// sendNoted records effects together with the note that stands for them, which is the only result of g.
func (attempt *Attempt) sendNoted(effects engine.Effects, g engine.Progress) error {
	defer attempt.work()()
	err := attempt.c.insist(func() error {
		e := effects
		e.Progress = new(g)
		_, err := attempt.record(&e)
		return err
	})
	if err == nil {
		attempt.c.mu.Lock()
		defer attempt.c.mu.Unlock()
		attempt.noted(&g.Results[0])
	}
	return err
}

// tellOnce is Tell in a run. Name is empty unless the code has named the tell.
func (attempt *Attempt) tellOnce(name string, r *engine.Request) (engine.ID, error) {
	id, err := attempt.sendOnce("tell", cmp.Or(name, nameOf(r.Actor, r.Method)), []byte(r.ID.String()), engine.Effects{Requests: []*engine.Request{r}})
	if err != nil {
		return engine.ID{}, about(err, r)
	}
	return engine.ParseID(string(id))
}

// nameOf returns the name that a call or a tell gets by itself. The argument is no part of it, since that may differ from
// attempt to attempt, as the time of day does.
func nameOf(to engine.Actor, method string) string { return to.String() + "." + method }

// beginCall makes a call of a run one that is made once.
func (attempt *Attempt) beginCall(call *Call) (u *use, err error) {
	switch {
	case call.Method == engine.WorkflowMethod:
		return nil, attempt.errorf(engine.ErrBadMethod, "a workflow cannot call the workflow %v, which may wait for months: delegate to it, and wait for the delegate", call.To)
	case call.Key != "" || call.Detached:
		return nil, attempt.errorf(engine.ErrBadMethod, "the calls of a workflow happen once by themselves, and cannot have a key or be detached: leave that out, or use a tell")
	}
	u, call.Once, err = attempt.beginUse("call", cmp.Or(call.Once, nameOf(call.To, call.Method)))
	return u, err
}

// called notes that a call of a run is on its way. Component.mu is held.
func (r *workflowRun) called(id engine.ID, u *use) {
	if r.calls == nil {
		r.calls = map[engine.ID]*use{}
	}
	r.calls[id], r.reached = u, append(r.reached, id)
}

// endCall lets the name of a call come again, if the attempt is that of a run.
func (attempt *Attempt) endCall(id engine.ID) {
	if r := attempt.run(); r != nil {
		attempt.c.mu.Lock()
		u := r.calls[id]
		delete(r.calls, id)
		attempt.c.mu.Unlock()
		attempt.endUse(u)
	}
}

// Read returns the function that calls a read-only method. A run records the result, and names the call now.
func (attempt *Attempt) Read(call Call) func(context.Context) (*engine.Outcome, error) {
	read := func(ctx context.Context) (*engine.Outcome, error) { return attempt.c.Read(ctx, call) }
	if !attempt.InWorkflow() {
		return read
	}
	n, err := attempt.beginNote("call", cmp.Or(call.Once, nameOf(call.To, call.Method)))
	return func(ctx context.Context) (*engine.Outcome, error) {
		if err != nil {
			return nil, err
		}
		defer attempt.endUse(n.use)
		return attempt.learn(ctx, n, read)
	}
}

// Observe returns what read returns. In a run it records that, and later attempts get the same. The name must have all
// arguments of read.
func (attempt *Attempt) Observe(ctx context.Context, name string, read func(context.Context) (*engine.Outcome, error)) (*engine.Outcome, error) {
	if !attempt.InWorkflow() {
		return read(ctx)
	}
	n, err := attempt.beginNote("read", name)
	if err != nil {
		return nil, err
	}
	attempt.endUse(n.use)
	return attempt.learn(ctx, n, read)
}

// learn returns the recorded result of a note, after calling read if there is none. An error of read is not recorded.
func (attempt *Attempt) learn(ctx context.Context, n note, read func(context.Context) (*engine.Outcome, error)) (*engine.Outcome, error) {
	if n.Result != nil && !mutant.Is(mutant.ReadRepeated) {
		return n.Result, nil
	}
	defer attempt.work()()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if attempt.Canceled() == nil { // a read that cleans up may go on
		go func() {
			select {
			case <-attempt.progress.Load().canceled:
				stop()
			case <-ctx.Done():
			}
		}()
	}
	o, err := read(ctx)
	switch {
	case err != nil && ctx.Err() != nil:
		return nil, cmp.Or(attempt.Check(), attempt.Canceled(), err)
	case err != nil || o == nil || o.Failure != nil && o.Failure.Temporary():
		return o, err
	}
	return o, attempt.keep(engine.Result{ID: n.ID, Name: n.name, Note: engine.NoteRead, Outcome: *o})
}

// sealRefusals is called when a wait of a run has ended. Component.mu is held.
func (attempt *Attempt) sealRefusals() {
	r, named := attempt.run(), attempt.progress.Load().named
	r.reached = slices.DeleteFunc(r.reached, func(id engine.ID) (ended bool) {
		m := attempt.e.history.find(id)
		if m != nil && m.Failed {
			r.sealed = append(r.sealed, m.ID)
			return true
		}
		if isAction := named[id]; isAction {
			return m != nil && m.Result != nil
		}
		return r.calls[id] == nil
	})
}

// sealedRefusals returns the failed actions and calls of a run after which a wait has ended. Component.mu is held.
func (attempt *Attempt) sealedRefusals() []engine.ID {
	if r := attempt.run(); r != nil {
		return slices.Clone(r.sealed)
	}
	return nil
}

// checkTailOfRun returns an error unless a tail call continues the run.
func (attempt *Attempt) checkTailOfRun(t *Tail) error {
	if t.To == attempt.req.Actor && t.Method == engine.WorkflowMethod && t.After.IsZero() && t.Join == nil {
		return nil
	}
	return attempt.errorf(engine.ErrTailMisuse, "a workflow can only make a tail call to itself: wait in its code, and return the result of a call")
}

// GiveUp records that an action of a run has ended without an answer, and returns its outcome. Otherwise the next
// attempt would run the action again, and might take another way.
func (a *Action) GiveUp(cause *engine.Failure) (*engine.Outcome, error) {
	a.doubt = true
	o := &engine.Outcome{Failure: cause}
	return o, a.end(o, uint32(a.Try()))
}

// Sleep begins a sleep of a run, unless an earlier attempt has. The run waits for its end with Await or Question.Wait.
func (attempt *Attempt) Sleep(name string, until time.Time) (*Question, error) {
	if !attempt.InWorkflow() {
		return nil, attempt.onlyInWorkflows(fmt.Sprintf("sleep (%q)", name), "continue with a delayed tell")
	}
	if name == "" {
		return nil, attempt.errorf(engine.ErrBadMethod, "the sleep has no name")
	}
	if err := engine.CheckName("name of the sleep", name, engine.KeyLimit); err != nil {
		return nil, err
	}
	n, err := attempt.beginNote("sleep", name)
	if err != nil {
		return nil, err
	}
	if n.Note == 0 {
		defer attempt.work()()
		now := time.Now()
		until = now.Add(min(max(until.Sub(now), 0), longestWait)).Round(0)
		if err := attempt.keep(engine.Result{ID: n.ID, Name: n.name, Note: engine.NoteSleep, Next: until}); err != nil {
			attempt.endUse(n.use)
			return nil, err
		}
	}
	return &Question{attempt: attempt, ask: engine.Ask{ID: n.ID, Name: name}, inRun: inRun{use: n.use, unique: n.name, sleep: true}}, nil
}

// longestWait bounds a sleep, a delay and a deadline, so that their times can be recorded.
const longestWait = 100 * 365 * 24 * time.Hour

func (attempt *Attempt) onlyInWorkflows(what, instead string) error {
	return attempt.errorf(engine.ErrBadMethod, "only a workflow can %s, since a method would hold its actor meanwhile: write a workflow, or %s", what, instead)
}
