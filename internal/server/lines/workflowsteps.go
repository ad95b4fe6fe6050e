package lines

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file has the requests of a workflow's run. The functions are called in the order of the lines.

func (w *workflowRun) beginAct(ctx context.Context, m *Message) (later, error) {
	a, err := w.newAction(m)
	if err != nil {
		return nil, err
	}
	a.ctx = w.abandonableContext(ctx, m, a.Handover)
	return func() { w.deliver(a.Handover, w.act(a.ctx, m, a)) }, nil
}

func (w *workflowRun) beginActed(ctx context.Context, m *Message) later {
	a := w.takeAction(m)
	if a == nil {
		return w.prompt(w.acted(ctx, m, nil))
	}
	return func() { w.deliver(a.Handover, w.acted(a.ctx, m, a)) }
}

func (w *workflowRun) beginCall(ctx context.Context, m *Message) (later, error) {
	call, err := m.nestedCall()
	switch c := w.attempt.Worker(); {
	case err != nil:
		return nil, err
	case m.Op == "start":
		id, err := w.attempt.Tell(m.labelled(ctx), call)
		if w.starts == nil {
			w.starts = map[int64]*dispatch.Start{}
		}
		w.starts[m.N] = w.steps.LastStart(id)
		return w.prompt(done(m.N, valued(id.String()), err)), nil
	case readOnly(c, &call):
		reading, err := w.steps.Read(call)
		if err != nil {
			return nil, err
		}
		return w.awaitOutcome(ctx, m, reading.Await(func(ctx context.Context) (*engine.Outcome, error) { return c.Read(ctx, call) })), nil
	}
	p, err := w.attempt.Go(m.labelled(ctx), call)
	if err != nil {
		return nil, err
	}
	return w.awaitOutcome(ctx, m, w.steps.AwaitCall(p)), nil
}

// beginRead begins a request that reads something else than an actor's result.
func (w *workflowRun) beginRead(ctx context.Context, m *Message, read waiter) (later, error) {
	asked := *m
	asked.N, asked.Run, asked.Start, asked.RunToken, asked.Where, asked.Labels = 0, 0, 0, dispatch.Handle{}, "", nil
	reading, err := w.steps.Observe(string(encode(&asked)))
	if err != nil {
		return nil, err
	}
	if m.Op == "attach" {
		reading.ForgetParked()
	}
	return w.awaitOutcome(ctx, m, reading.Await(w.l.failingAlone(m, read))), nil
}

// outcomeOf is attach in a run.
func (w *workflowRun) outcomeOf(m *Message) waiter {
	id, err := engine.ParseID(m.Inv)
	if err != nil {
		return attach(w.attempt.Worker(), m) // it has the error
	}
	start := w.starts[m.Start]
	return func(ctx context.Context) (*engine.Outcome, error) { return w.steps.OutcomeOf(ctx, id, start) }
}

func (w *workflowRun) awaitOutcome(ctx context.Context, m *Message, p dispatch.Pending) later {
	ctx = w.abandonableContext(ctx, m, p.Handover)
	return func() {
		o, err := p.Outcome(ctx)
		w.deliver(p.Handover, done(m.N, o, err))
	}
}

// sleep begins a sleep. Its answer is the id for a wait.
func (w *workflowRun) sleep(m *Message) *Message {
	if m.due().IsZero() {
		return done(m.N, nil, errorf(engine.ErrBadMethod, "the sleep %q needs a duration or a time", m.Name))
	}
	q, err := w.steps.Sleep(m.labelled(w.attempt), m.Name, m.due())
	if err != nil {
		return done(m.N, nil, err)
	}
	return w.remember(m, q)
}

// recordQuestionBefore records the question of a receive before any other step than its wait, since that step may cause the answer.
func (w *workflowRun) recordQuestionBefore(m *Message) {
	q := w.receiving
	if q == nil || m.Op == "idle" || m.Op == "wait" && len(m.All) == 1 && bytes.Equal(m.All[0], valued(q.ID().String()).Value) {
		return
	}
	q.Record()
	w.receiving = nil
}

// beginWait begins a wait for all or any of some questions, sleeps and delegates, or the await of one question.
func (w *workflowRun) beginWait(ctx context.Context, m *Message) (later, error) {
	if m.Op == "await" {
		m = new(*m)
		m.All, m.Inv = []json.RawMessage{encode(m.Inv)}, ""
	}
	w.mu.Lock()
	j, err := w.join(m)
	w.mu.Unlock()
	if err != nil || j == nil {
		return nil, cmp.Or(err, errorf(engine.ErrBadMethod, "a wait has all or any"))
	}
	wait, err := w.steps.BeginAwait(j)
	if err != nil {
		return nil, err
	}
	ctx = w.abandonableContext(ctx, m, wait.Handover)
	return func() {
		answers, first, err := wait.Answers(ctx)
		reply := done(m.N, nil, err)
		switch {
		case err != nil:
		case m.Op == "await":
			reply = done(m.N, &answers[0].Outcome, nil)
		case j.All:
			reply.Answers = describeAnswersTo(j.Parts, answers)
		default:
			reply.Answers, reply.First = describeAnswersTo(j.Parts[first:], answers), &first
		}
		w.deliver(wait.Handover, reply)
	}, nil
}

// note returns the value that is recorded under a name, after recording that of m if there is none.
func (w *workflowRun) note(m *Message) (*engine.Outcome, error) {
	value, err := w.steps.RememberForSDK(m.Name, func() ([]byte, error) {
		if m.Value == nil {
			return nil, errorf(engine.ErrNotFound, "the run has not recorded %q", m.Name)
		}
		return m.Value, nil
	})
	return &engine.Outcome{Value: value}, err
}

// beginAgentRun returns the lane of the run of an agent.
func (w *workflowRun) beginAgentRun(m *Message) (*engine.Outcome, error) {
	var in struct {
		Agent, Prompt, Shown string
		Continues            bool
	}
	if err := json.Unmarshal(m.Input, &in); err != nil {
		return nil, errorf(engine.ErrBadPayload, "the input of an agent_run has the texts agent, prompt and shown: %v", err)
	}
	lane, err := w.steps.BeginAgentRun(m.Name, in.Agent, in.Prompt, in.Shown, in.Continues)
	return valued(lane), err
}

// declaration is a dispatch.Declaration as a word.
type declaration dispatch.Declaration

var declarationWords = []string{dispatch.ReadStep: "read", dispatch.RepeatStep: "repeat", dispatch.KeepStep: "keep", dispatch.CallbackStep: "callback"}

func (d declaration) MarshalText() ([]byte, error) { return []byte(declarationWords[d]), nil }

func (d *declaration) UnmarshalText(word []byte) error {
	i := slices.Index(declarationWords, string(word))
	if i < 0 {
		return fmt.Errorf("a step is declared as %q: use one of %q", word, declarationWords[1:])
	}
	*d = declaration(i)
	return nil
}
