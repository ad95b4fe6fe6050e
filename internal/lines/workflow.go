package lines

import (
	"cmp"
	"context"
	"sync"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/dispatch"
)

// abilityWorkflows has the method engine.WorkflowMethod, keep in a type, the ops sleep, wait and idle, and rests in a cancel.
const abilityWorkflows = "workflows"

// talk counts the messages of a workflow's run, so that the run is suspended only when its code has nothing left to do.
// The engine cannot see that by itself: the application may be slow, or about to send its next request.
type talk struct {
	mu         sync.Mutex
	heard      int           // messages of the application
	unanswered int           // its requests
	idle       chan struct{} // is closed by the application's idle; nil unless the engine has asked for one
}

// hear counts a message of a workflow's run, on the goroutine of the reader.
func (t *talk) hear(m *Message) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case m.Op != "idle":
		t.heard++
	case t.idle != nil:
		close(t.idle)
		t.idle = nil
	}
	if m.N > 0 {
		t.unanswered++
	}
}

// reply answers a request of the run.
func (r *run) reply(m *Message) {
	t := r.talk
	if t == nil {
		r.l.send(m)
		return
	}
	if r.try.Resting() { // the error of its wait must not overtake the cancel, or the workflow's code would handle it
		return
	}
	t.mu.Lock()
	t.unanswered--
	r.l.send(m)
	t.mu.Unlock()
	r.try.Stir()
}

// isIdle implements dispatch.Attempt.ConfirmIdle. It asks the application to send all that it can.
func (r *run) isIdle(waits int) bool {
	t := r.talk
	t.mu.Lock()
	if t.unanswered != waits {
		t.mu.Unlock()
		return false
	}
	if t.idle != nil { // its answer may be older than the last reply
		earlier := t.idle
		t.mu.Unlock()
		return r.awaitIdle(earlier) && r.isIdle(waits)
	}
	heard, idle := t.heard, make(chan struct{})
	t.idle = idle
	r.l.send(&Message{Op: "idle", Run: r.number})
	t.mu.Unlock()
	if !r.awaitIdle(idle) {
		return false
	}
	t.mu.Lock()
	same := t.heard == heard && t.unanswered == waits
	t.mu.Unlock()
	if !same {
		r.try.Stir() // the dispatcher may know nothing of that message
	}
	return same
}

func (r *run) awaitIdle(idle <-chan struct{}) bool {
	select {
	case <-idle:
		return true
	case <-r.try.Done():
	case <-r.l.ctx.Done():
	}
	return false
}

// send takes an effect of a workflow's run, which leaves at once.
func (r *run) send(m *Message) {
	r.recordInOrder(func() error { return r.hold(m) })
}

// observe answers a request that reads something else than an actor's result. A workflow's run records the answer.
func (r *run) observe(m *Message, read waiter) {
	if r.talk == nil {
		r.answer(m, read)
		return
	}
	asked := *m
	asked.N, asked.Run, asked.Where, asked.Labels = 0, 0, "", nil
	name := string(encode(&asked))
	r.answer(m, func(ctx context.Context) (*engine.Outcome, error) { return r.try.Observe(ctx, name, read) })
}

// sleep begins a sleep. Its answer is the id for a wait.
func (r *run) sleep(m *Message) *Message {
	if m.due().IsZero() {
		return done(m.N, nil, errorf(engine.ErrBadMethod, "the sleep %q needs a duration or a time", m.Name))
	}
	q, err := r.try.Sleep(m.Name, m.due())
	if err != nil {
		return done(m.N, nil, err)
	}
	return r.remember(m, q)
}

// wait waits for all or any of some questions, sleeps and delegates. Mistake is the first refusal of an earlier delegate.
func (r *run) wait(ctx context.Context, m *Message, mistake error) *Message {
	if err := cmp.Or(mistake, r.awaitRecords()); err != nil {
		return done(m.N, nil, err)
	}
	r.mu.Lock()
	j, err := r.join(m)
	r.mu.Unlock()
	if err != nil || j == nil {
		return done(m.N, nil, cmp.Or(err, errorf(engine.ErrBadMethod, "a wait has all or any")))
	}
	answers, first, err := r.try.Await(m.labelled(ctx), j)
	if err != nil {
		return done(m.N, nil, err)
	}
	reply := &Message{Op: "done", N: m.N, Rest: Rest{Answers: describeAnswers(answers)}}
	if !j.All {
		reply.First = &first
	}
	return reply
}

// endInDoubt records an action of a workflow's run whose code has raised an unexpected error.
func endInDoubt(m *Message, a *dispatch.Action) *Message {
	o, err := a.GiveUp(m.Error.failure())
	reply := done(m.N, o, err)
	reply.Unknown = true
	return reply
}
