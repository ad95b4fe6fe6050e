package lines

import (
	"cmp"
	"context"
	"sync"
	"unicode/utf8"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// run is an attempt whose code runs in the application. The reader of the connection takes
// its messages, and passes those that need the actor's turn to the goroutine of the attempt.
type run struct {
	l        *link
	inst     *instance
	attempt  *dispatch.Attempt
	number   int64
	method   *dispatch.Method
	wake     chan struct{}    // the inbox has something
	calls    map[int64]waiter // unanswered nested calls, by request
	workflow *workflowRun     // nil unless the run is that of a workflow

	mistake error           // the first effect that was refused; the reader sets it
	ctx     context.Context // of helpers; the first one sets it, with mu held
	cancel  context.CancelFunc
	helpers sync.WaitGroup

	mu struct {
		sync.Mutex
		inbox      []*Message
		nudge      context.CancelFunc // interrupts the wait for a nested call
		flushed    chan *Problem      // not nil while a flush is unanswered
		ended      bool
		slot       *lane // nil without one
		waits      int   // releases of the slot that no retake has followed
		unanswered unanswered
		flow
	}
}

// Invoke implements dispatch.Instance.
func (i *instance) Invoke(attempt *dispatch.Attempt, method *dispatch.Method, payload []byte) dispatch.Result {
	l := i.l
	r := &run{l: l, inst: i, attempt: attempt, number: l.numbers.Add(1), method: method, wake: make(chan struct{}, 1)}
	if !attempt.ReadOnly() {
		var err error
		if r.mu.slot, err = i.slots().takeFirst(attempt, method); err != nil {
			return again(Refusal(err))
		}
	}
	m, err := r.first(method, payload)
	if err != nil {
		r.release()
		return failed(Refusal(err))
	}
	if attempt.Run() != nil {
		r.workflow = newWorkflowRun(r, m)
	}
	r.describeClock(m)
	l.mu.Lock()
	l.mu.runs[r.number] = r
	l.mu.Unlock()
	outer := i.top.Swap(r)
	attempt.StartTimeout()
	l.send(m)
	end := r.attend()
	r.release()
	if end == nil {
		return r.lost()
	}
	if r.cancel != nil {
		_ = r.awaitRecords() // result reports the error
		attempt.Run().Returned()
		r.cancel()
		r.helpers.Wait()
	}
	for _, a := range r.mu.actions { // they have not reported their end
		a.Close()
	}
	i.top.Store(outer)
	return r.result(end)
}

// first returns the message that begins the run.
func (r *run) first(method *dispatch.Method, payload []byte) (m *Message, err error) {
	attempt, self := r.attempt, r.attempt.Self()
	if !utf8.ValidString(self.ID) {
		return nil, errorf(engine.ErrBadPayload, "the actor id %q is not UTF-8", self.ID)
	}
	m = &Message{Op: "run", Run: r.number, Inv: attempt.ID().String(), Step: int64(attempt.Step()), Attempt: int64(attempt.Number())}
	m.To, m.Method, m.Read = [2]string{self.Type, self.ID}, method.Name, method.ReadOnly
	describeFlow(m, attempt.Request())
	describeChecks(m, attempt)
	m.Owner, m.FromNewer = r.l.owner(), attempt.FromNewer()
	if err := describeUndone(m, attempt.Request()); err != nil {
		return nil, err
	}
	if u := attempt.Request().Undo; u != nil {
		m.Progress, _ = inline("the progress", u.Progress) // an undo that does not read it must run, whatever its codec
	}
	if m.Retrying = attempt.Retrying(); r.inst.rehearsal != nil {
		m.Rehearsal = r.inst.rehearsal.number
	}
	if all, err := describeJoin(m, attempt.Request()); err != nil {
		return nil, err
	} else if all {
		payload = nil
	}
	if m.Input, err = inline("the input", args.AsValue(payload)); err != nil {
		return nil, err
	}
	if !attempt.ReadOnly() {
		m.Obj = r.inst.number
		r.inst.mu.Lock()
		r.inst.mu.known = true
		r.inst.mu.Unlock()
	}
	if m.State, err = r.inst.fresh(attempt); err != nil {
		return nil, err
	}
	if err := m.checkSize(); err != nil {
		r.inst.state = m.State // for the next run
		return nil, err
	}
	return m, nil
}

// lost ends a run whose connection has ended. It returns when no outcome can be recorded.
func (r *run) lost() dispatch.Result {
	<-r.attempt.Worker().Fenced()
	return dispatch.Result{Failure: engine.Fail(engine.ErrFenced, "the application has ended")}
}

// take handles a message of the run, on the goroutine of the reader.
func (r *run) take(m *Message) error {
	if r.workflow != nil && r.workflow.take(m) {
		return nil
	}
	switch m.Op {
	case "idle", "took", "abandon":
	case "end", "changes":
		r.inst.change(m)
		r.changed(m)
	case "activated":
		r.takeActivated(m)
	case "call", "start":
		r.release()
		r.post(m)
	case "tell", "offer", "publish", "schedule", "unschedule", "subscribe", "unsubscribe", "delegate", "put", "remove", "clear":
		r.mistake = cmp.Or(r.mistake, r.hold(m))
	case "append", "trim":
		r.mistake = cmp.Or(r.mistake, r.inst.writeLog(m))
	case "clear_state":
		r.inst.clearState(m)
	case "preview":
		r.mistake = cmp.Or(r.mistake, r.preview(m))
	case "tested":
		r.attempt.Tested(m.testedSteps())
	case "lacks":
		_ = r.attempt.RefuseLoss(m.Lacks...) // the application has that error already
	case "progress":
		r.takeProgress(m)
	case "entries":
		r.answer(m, r.readLog(m))
	case "get":
		r.answer(m, r.readEntry(m))
	case "scan":
		r.answerScan(m)
	case "attach":
		r.release()
		r.answer(m, attach(r.attempt.Worker(), m))
	case "select", "count":
		r.answer(m, search(r.attempt.Worker(), m))
	case "read":
		r.answer(m, readInAction(r.attempt.Worker(), m))
	case "read_log":
		if r.workflow != nil {
			r.l.send(done(m.N, nil, errorf(engine.ErrBadMethod, "a log can change between replays, so a workflow cannot read it directly: read it in an action")))
			break
		}
		r.answer(m, readEntries(r.attempt.Worker(), m))
	case "holders", "stop":
		r.answer(m, cancelRequest(r.attempt.Worker(), r.attempt, m))
	case "operate":
		r.answer(m, operate(r.attempt.Worker(), m))
	case "status":
		r.answer(m, status(r.attempt.Worker(), m))
	case "defer":
		r.deferMethod(m)
	case "find":
		r.answer(m, findQuestion(r.attempt.Worker(), m))
	case "close", "reply", "wait", "sleep", "patched", "drop_undos", "request", "refuse", "began":
		_, err := r.attempt.RunFor("use "+m.Op, "leave it out")
		r.l.send(done(m.N, nil, err))
	case "act", "acted", "ask", "await", "answer":
		if m.Op == "acted" && m.N == 0 && m.Error == nil {
			r.recordInOrder(func() error { return r.keepValue(m) })
			break
		}
		if m.Op == "await" || m.Under != nil {
			r.release()
		}
		r.beside(func(ctx context.Context) { r.l.send(r.endOfStep(r.step(ctx, m))) })
	default:
		return unknownOp(m)
	}
	return nil
}

// beside runs f on another goroutine. The run does not end before f has returned.
func (r *run) beside(f func(context.Context)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ctx == nil {
		r.ctx, r.cancel = context.WithCancel(r.attempt)
	}
	r.l.workers.run(&r.helpers, func() { f(r.ctx) })
}

// answer answers a request that does not need the turn.
func (r *run) answer(m *Message, wait waiter) {
	r.beside(func(ctx context.Context) {
		o, err := r.l.failingAlone(m, wait)(ctx)
		r.l.send(done(m.N, o, err))
	})
}

// result returns the end of the run for the dispatcher.
func (r *run) result(m *Message) dispatch.Result {
	refused := r.awaitRecords()
	switch {
	case m.Error != nil:
		return r.failed(m)
	case r.mistake != nil:
		return dispatch.Result{Failure: engine.FailureOf(r.mistake)}
	case refused != nil:
		return failed(Refusal(refused))
	case m.Tail != nil:
		tail, err := r.tail(m)
		if err != nil {
			return failed(Refusal(err))
		}
		return dispatch.Result{Tail: tail}
	}
	return dispatch.Result{Value: m.Value}
}

// failed returns the result for an error. A temporary error of Pawl is no outcome, as in Go.
func failed(p *Problem) dispatch.Result {
	if p.Pawl && engine.Code(p.Code).Retryable() {
		return again(p)
	}
	return dispatch.Result{Failure: p.failure()}
}

func again(p *Problem) dispatch.Result {
	return dispatch.Result{Retry: &dispatch.Retry{Cause: &dispatch.FailureError{Failure: p.setback()}, After: -1, Unasked: true}}
}
