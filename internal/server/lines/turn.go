package lines

import (
	"cmp"
	"context"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// opSettled is a note of the link to itself: nested call N has its outcome.
const opSettled = "settled"

// post passes a message to the goroutine of the attempt.
func (r *run) post(m *Message) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.mu.inbox = append(r.mu.inbox, m)
	if r.mu.nudge != nil {
		r.mu.nudge()
	}
	signal(r.wake)
}

// attend makes the nested calls of the run and answers them, and returns its end, or nil if
// the connection has ended. A cancelled run keeps its actor until its code has returned.
func (r *run) attend() *Message {
	var cancelDue <-chan time.Time
	for over := r.attempt.Done(); ; {
		if len(r.calls) > 0 && r.attempt.Err() == nil {
			r.yield()
		} else {
			select {
			case <-r.wake:
			case <-over:
				over, cancelDue = nil, time.After(r.finishingTime())
			case <-cancelDue:
				cancelDue = nil
				r.sendCancel()
			case <-r.l.ctx.Done():
				return nil
			}
		}
		if cancelDue != nil && r.finishingTime() == 0 {
			cancelDue = nil
			r.sendCancel()
		}
		r.mu.Lock()
		inbox := r.mu.inbox
		r.mu.inbox = nil
		r.mu.Unlock()
		for _, m := range inbox {
			switch m.Op {
			case "end":
				return m
			case opSettled:
				r.collect(r.attempt, m.N)
			default:
				if err := r.begin(m); err != nil {
					r.l.send(done(m.N, nil, err))
				}
			}
		}
	}
}

// yield gives up the actor's turn, so that a nested call may come back to it, until the
// inbox has a message.
func (r *run) yield() {
	ctx, cancel := context.WithCancel(r.attempt)
	defer cancel()
	r.mu.Lock()
	empty := len(r.mu.inbox) == 0
	r.mu.nudge = cancel
	r.mu.Unlock()
	for n := range r.calls {
		if empty {
			r.collect(ctx, n) // any one: the others report to the inbox
		}
		return
	}
}

// collect answers nested call n, unless ctx ends first.
func (r *run) collect(ctx context.Context, n int64) {
	wait := r.calls[n]
	if wait == nil {
		return
	}
	o, err := wait(ctx)
	if err != nil && ctx.Err() != nil {
		return
	}
	delete(r.calls, n)
	m := done(n, o, err)
	if err == nil {
		if m.State, err = r.inst.fresh(r.attempt); err != nil {
			m = done(n, nil, err)
		}
	}
	r.l.send(r.endOfStep(m))
}

// begin records a request of the run. The requests so enter the flow in the order of their lines.
func (r *run) begin(m *Message) error {
	c := r.attempt.Worker()
	call, err := m.nestedCall()
	if err = cmp.Or(err, r.awaitRecords()); err != nil {
		return err
	}
	switch {
	case m.Op == "start":
		id, err := r.attempt.Start(m.labelled(r.attempt), call)
		answer := done(m.N, valued(id.String()), err)
		if err == nil && call.Method == engine.WorkflowMethod {
			answer.RunToken = r.attempt.LastHandle(id)
		}
		r.l.send(answer)
	case readOnly(c, &call):
		read := r.l.failingAlone(m, func(ctx context.Context) (*engine.Outcome, error) { return r.attempt.Read(m.labelled(ctx), call) })
		r.beside(func(ctx context.Context) {
			o, err := read(ctx)
			r.l.send(r.endOfStep(done(m.N, o, err)))
		})
	default:
		p, err := r.attempt.Go(m.labelled(r.attempt), call)
		if err != nil {
			return err
		}
		if r.calls == nil {
			r.calls = map[int64]waiter{}
		}
		r.calls[m.N] = p.Outcome
		r.beside(func(ctx context.Context) {
			select {
			case <-p.Settled():
				r.post(&Message{Op: opSettled, N: m.N})
			case <-ctx.Done():
			}
		})
	}
	return nil
}

// nestedCall returns the request of a run's call or start.
func (m *Message) nestedCall() (dispatch.Call, error) {
	call, err := m.request()
	undo, badUndo := m.undo()
	call.Once, call.Undo = m.Name, undo
	return call, cmp.Or(err, badUndo)
}

// flush asks for the changes of the run so far, and waits for them.
func (r *run) flush() error {
	flushed := make(chan *Problem, 1)
	r.mu.Lock()
	ended := r.mu.ended
	r.mu.flushed = flushed
	r.mu.Unlock()
	if ended {
		return nil
	}
	r.l.send(&Message{Op: "flush", Run: r.number})
	select {
	case p := <-flushed:
		if p != nil {
			return &dispatch.FailureError{Failure: p.failure()}
		}
		return nil
	case <-r.l.ctx.Done():
		return &dispatch.FailureError{Failure: r.lost().Failure}
	}
}

// changed answers a flush with a changes or an end.
func (r *run) changed(m *Message) {
	r.mu.Lock()
	flushed := r.mu.flushed
	r.mu.flushed, r.mu.ended = nil, m.Op == "end"
	r.mu.Unlock()
	problem := m.Error
	if m.Op == "end" {
		problem = nil
		r.post(m)
	}
	if flushed != nil {
		flushed <- problem
	}
}
