package lines

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/sqlstate"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// flow holds the actions of a run whose code runs, by actionID, and its questions, by id.
type flow struct {
	actions   map[string]*action
	questions map[string]*dispatch.Question
	delegates []*dispatch.Question // in their order
}

type action struct {
	*dispatch.Action
	ctx context.Context // of its waits, in a workflow
}

// describeFlow adds the labels and the due time of a request to its run, and whether it is an undo or an answer.
func describeFlow(m *Message, r *engine.Request) {
	if m.Due = r.NotBefore.UTC(); r.Labels != "" {
		m.Labels = maps.Collect(r.Labels.All)
	}
	if r.Undo != nil && r.Undo.When != engine.UndoDeferred {
		m.Key = r.Undo.Of.String()
		m.Committed, m.Since = dispatch.Undone(r.Undo)
	}
	if root := dispatch.KeyRoot(r); root != r.ID {
		m.Root = root.String()
	}
	m.Deferred = r.Undo != nil && r.Undo.When == engine.UndoDeferred
	if m.Answer = r.After != nil; m.Answer && r.After.Failure != nil {
		m.Error = problemOf(r.After.Failure)
	}
}

// labelled returns ctx with the labels of m, if it has its own.
func (m *Message) labelled(ctx context.Context) context.Context {
	if m.CleanUp {
		ctx = dispatch.Shield(ctx)
	}
	if m.Transaction {
		ctx = dispatch.AsTransaction(ctx)
	}
	if m.Labels == nil {
		return ctx
	}
	var labels engine.Labels
	for _, key := range slices.Sorted(maps.Keys(m.Labels)) {
		labels = labels.With(key, m.Labels[key])
	}
	return dispatch.WithLabels(ctx, labels)
}

// tail returns the tail call of an end.
func (r *run) tail(m *Message) (*dispatch.Tail, error) {
	if m.Inv != "" || m.All != nil || m.Any != nil {
		return nil, errorf(engine.ErrTailMisuse, "a tail call cannot wait for events or children: wait for them in a workflow")
	}
	c, err := m.Tail.call()
	return &dispatch.Tail{To: c.To, Method: c.Method, Payload: c.Payload, Labels: new(dispatch.LabelsOf(m.labelled(r.attempt)))}, err
}

// step returns the answer to a request about an action or a question.
func (r *run) step(ctx context.Context, m *Message) *Message {
	refused := r.awaitRecords()
	if refused != nil && (m.Op == "act" || m.Op == "ask") {
		return done(m.N, nil, refused)
	}
	switch m.Op {
	case "act":
		a, err := r.newAction(m)
		if err != nil {
			return done(m.N, nil, err)
		}
		return r.act(m.labelled(ctx), m, a)
	case "acted":
		return r.acted(ctx, m, r.takeAction(m))
	case "ask":
		return r.ask(ctx, m)
	case "answer":
		return done(m.N, nil, answerQuestion(ctx, r.attempt.Worker(), m))
	}
	r.mu.Lock()
	q := r.mu.questions[m.Inv]
	r.mu.Unlock()
	if q == nil {
		return done(m.N, nil, errorf(engine.ErrNotFound, "this attempt did not start the wait %s", m.Inv))
	}
	o, err := q.Wait(ctx)
	return done(m.N, o, err)
}

func (r *run) newAction(m *Message) (*action, error) {
	undo, err := m.undo()
	if err = cmp.Or(err, r.attempt.CheckLimits(m.limits()), r.attempt.CheckWaits(new(m.Backoff.policy()))); err != nil {
		return nil, err
	}
	if m.AtMostOnce {
		if err := r.attempt.CheckAtMostOnce(dispatch.Declaration(m.Declared)); err != nil {
			return nil, err
		}
	}
	if err := r.attempt.BeforeEffect(dispatch.Declaration(m.Declared), m.CleanUp); err != nil {
		return nil, err
	}
	if m.Stay {
		r.attempt.Stay()
	}
	a, err := r.attempt.NewAction(m.Name, m.Input, undo)
	if err == nil {
		a.Declared, a.Backoff, a.Language = dispatch.Declaration(m.Declared), m.Backoff.policy(), r.l.language
		a.AtMostOnce, a.OfTool = m.AtMostOnce, m.Tool
	}
	return &action{Action: a}, err
}

func (r *run) act(ctx context.Context, m *Message, a *action) *Message {
	limits := m.limits()
	if err := a.Begin(ctx, limits...); err != nil || a.Kept != nil {
		return done(m.N, a.Kept, err)
	}
	if a.Finding() != nil {
		return r.offerFinding(m, a)
	}
	r.interruptOnCancel(a.Action)
	reply := r.perform(m, a)
	reply.Quiet = len(limits) == 0 && !reply.Finishes && !a.Handover.KeepsClock() // after an action with limits, the method has to wait for its seat
	return reply
}

// actionID returns what tells the running actions apart: their keys, if they may have the same name.
func (r *run) actionID(name, key string) string {
	if r.workflow != nil {
		return key
	}
	return name
}

// perform returns the answer that lets the code of an action run.
func (r *run) perform(m *Message, a *action) *Message {
	saved, _ := inline("the progress", a.Saved()) // another codec would fail at the input of the run already
	permit := &Message{Op: "done", N: m.N, Turn: a.Turn(), Fence: a.NewAttemptToken().String(), Value: saved}
	if permit.Finishes = a.Finishes() && r.l.isFull; a.ClosesKey() {
		permit.ClosesUnless = sqlstate.SetupClasses
	}
	permit.DefaultTimeout = Seconds(a.DefaultTimeout().Seconds())
	permit.Key = r.awaitActed(m, a)
	return permit
}

// awaitActed adds an action to those whose code runs, and returns its key.
func (r *run) awaitActed(m *Message, a *action) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.mu.actions == nil {
		r.mu.actions = map[string]*action{}
	}
	key := a.Key()
	r.mu.actions[r.actionID(m.Name, key)] = a
	return key
}

// takeAction removes an action from those whose code runs. It returns nil for another action.
func (r *run) takeAction(m *Message) *action {
	id := r.actionID(m.Name, m.Key)
	r.mu.Lock()
	defer r.mu.Unlock()
	a := r.mu.actions[id]
	if delete(r.mu.actions, id); r.attempt.Err() != nil {
		signal(r.wake) // see finishingTime
	}
	return a
}

func notRunning(action string) error {
	return errorf(engine.ErrNotFound, "the action %q is not running", action)
}

// keepValue records the value of an acted that needs no answer.
func (r *run) keepValue(m *Message) error {
	a := r.takeAction(m)
	if a == nil {
		return notRunning(m.Name)
	}
	defer a.Close()
	if m.Now != 0 {
		a.Ended = time.UnixMilli(m.Now)
	}
	err := a.End(&engine.Outcome{Value: m.Value})
	if a.Handover != nil {
		a.Handover.Taken(time.UnixMilli(cmp.Or(m.Now, time.Now().UnixMilli())))
	}
	return err
}

// acted takes the end of an action's code.
func (r *run) acted(ctx context.Context, m *Message, a *action) (reply *Message) {
	if m.Happened && m.Error != nil {
		if err := (&dispatch.FailureError{Failure: m.Error.failure()}); a == nil { // a recorded result, whose action does not run
			_ = r.attempt.Fault(m.Name, err)
		} else {
			_ = a.LoseResult(err)
			a.Close()
		}
		return done(m.N, nil, nil)
	}
	if a == nil {
		return done(m.N, nil, notRunning(m.Name))
	}
	if a.Finding() != nil {
		return takeVerdict(m, a)
	}
	defer func() {
		if reply.Key == "" { // no further attempt
			a.Close()
		}
	}()
	if m.Error == nil {
		o := &engine.Outcome{Value: m.Value}
		if m.Unused != "" {
			a.LeaveValue(m.Unused)
		}
		return done(m.N, o, cmp.Or(a.End(o), a.Withhold(r.attempt)))
	}
	if err := a.Interrupted(); err != nil {
		reply = done(m.N, nil, err)
		reply.Unknown = true
		return reply
	}
	return r.failedAttempt(ctx, m, a)
}

func (r *run) ask(ctx context.Context, m *Message) *Message {
	expected, err := engine.Expect(m.Value, m.Shape)
	if err != nil {
		return done(m.N, nil, err)
	}
	var q *dispatch.Question
	switch {
	case m.Batch != nil:
		q, err = r.attempt.AskBatch(m.labelled(ctx), m.Name, m.Input, expected, m.Within.deadline(), m.Batch.batch())
	case m.Waits && r.workflow != nil:
		q, err = r.attempt.AskForWait(m.labelled(ctx), m.Name, m.Input, expected, m.Within.deadline())
		r.workflow.receiving = q
	default:
		q, err = r.attempt.Ask(m.labelled(ctx), m.Name, m.Input, expected, m.Within.deadline())
	}
	if err != nil {
		return done(m.N, nil, err)
	}
	return r.remember(m, q)
}

// remember keeps a question or a sleep for a later wait, and returns the answer with its id.
func (r *run) remember(m *Message, q *dispatch.Question) *Message {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.mu.questions == nil {
		r.mu.questions = map[string]*dispatch.Question{}
	}
	r.mu.questions[q.ID().String()] = q
	return done(m.N, valued(q.ID().String()), nil)
}

// answerQuestion answers a question by its id. The SDK has looked that up before (findQuestion),
// so that an answer which is sent again cannot meet a later question of the same name.
func answerQuestion(ctx context.Context, c *dispatch.Worker, m *Message) error {
	id, err := engine.ParseID(m.Inv)
	if err != nil {
		return engine.NoQuestion(m.Inv)
	}
	return engine.Answering(c.Session()).Reply(ctx, id, m.Value)
}

// findQuestion returns the waiter for the id of an actor's open question with a name, or for that of a workflow's run.
func findQuestion(c *dispatch.Worker, m *Message) waiter {
	return func(ctx context.Context) (*engine.Outcome, error) {
		if m.Method == engine.WorkflowMethod {
			return valued(c.Session().Origin().RunID(m.actor()).String()), nil
		}
		op := &finder{Operator: c.Session().Operator()}
		err := engine.ReplyByName(ctx, op, m.actor(), m.Name, nil)
		return valued(op.id.String()), err
	}
}

// finder notes the question that it is asked to answer.
type finder struct {
	engine.Operator
	id engine.ID
}

func (f *finder) Reply(_ context.Context, id engine.ID, _ []byte) error {
	f.id = id
	return nil
}
