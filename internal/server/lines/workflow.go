package lines

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// workflowRun is the run of a workflow. Its messages begin their steps in the order of their lines, and each answer that
// lets its code continue leaves in its turn (dispatch.Handover).
type workflowRun struct {
	*run
	steps *dispatch.Run
	// describes is Message.Describes.
	describes bool
	// waits has the requests that the application may abandon. Only functions of inOrder use it.
	waits map[int64]abandonable
	// starts has the starts of other runs, by the numbers of their requests. Only functions of inOrder use it.
	starts map[int64]*dispatch.Start
	// held has the requests that a dry pass holds. Only functions of inOrder use it.
	held  []int64
	ahead ahead
	// receiving is the newest question whose record is left to its wait, or nil. Only functions of inOrder use it.
	receiving *dispatch.Question
}

type abandonable struct {
	*dispatch.Handover
	stop context.CancelFunc
}

// later is the part of a request that may wait. It is nil for none.
type later func()

// newWorkflowRun adds the clock and the seed to first, the message that begins the run.
func newWorkflowRun(r *run, first *Message) *workflowRun {
	w := &workflowRun{run: r, steps: r.attempt.Run(), waits: map[int64]abandonable{}}
	w.steps.SetHost(&dispatch.Host{AskIdle: w.askIdle, HasDefaults: r.l.hasDefaults})
	w.describeReplay(first)
	first.UniqueID = r.attempt.Request().UniqueID()
	w.stamp(first)
	first.Seed = w.steps.Seed()
	first.Waived, first.Accepts = w.steps.Waivers()
	return w
}

func (w *workflowRun) stamp(m *Message) {
	now, replays := w.steps.Now()
	m.Now, m.Replays = now.UnixMilli(), replays
}

// take handles a message on the goroutine of the reader. It returns false for an op that is the same as in a method.
func (w *workflowRun) take(m *Message) bool {
	switch m.Op {
	case "idle", "abandon", "park", "delegate", "tell", "offer", "publish", "schedule", "unschedule", "subscribe", "unsubscribe":
	case "ask", "close", "reply", "sleep", "patched", "note", "answer", "find", "holders", "stop", "select", "count", "status":
	case "label", "operate", "took", "agent_run", "waive", "uses_placeholder", "needs_result", "event", "members":
	case "refuse", "reject":
	case "append", "preview":
		if m.Key != "" || m.Op == "preview" { // the code of an action sends it, so it is no step
			w.writeLogInAction(m)
			return true
		}
	case "end":
		if w.ahead.isOpen() {
			w.recordInOrder(func() error { w.closeAhead(); return nil })
		}
		return false
	case "call", "start", "attach", "began", "wait", "await", "drop_undos", "request":
		w.release()
	case "progress":
		if m.N == 0 { // the code of an action sends it, so it is no step
			return false
		}
	case "act", "acted":
		if m.Under != nil {
			w.release()
		}
	default:
		return false
	}
	w.inOrder(func(ctx context.Context, refused error) (later, error) {
		if w.ahead.wrong {
			return nil, nil
		}
		if m.Op != "idle" && (m.Op != "acted" || m.N == 0) {
			w.steps.Busy()
		}
		w.recordQuestionBefore(m)
		if w.describes {
			w.steps.Describe(m.Defaults)
		}
		if m.N == 0 {
			err := w.takeUnanswered(m)
			if w.steps.TakeHeld() {
				w.steps.PassesHeld()
				return nil, nil
			}
			return nil, err
		}
		rest, err := w.beginRequest(ctx, m, refused)
		if err != nil {
			rest = w.prompt(done(m.N, nil, err))
		} else if h := w.waits[m.N].Handover; h != nil && w.ahead.isOpen() && h.Replayed() {
			rest = w.ahead.postpone(m.N, h, rest)
		}
		return rest, nil
	})
	return true
}

func (w *workflowRun) takeUnanswered(m *Message) error {
	switch m.Op {
	case "idle":
		w.closeAhead()
		if w.steps.Idle(m.Stay, m.Threads); m.Stay && w.steps.AwaitsTimer() {
			w.l.send(&Message{Op: "skip", Run: w.number})
		}
	case "took":
		if w.ahead.wrong = !w.tookRightly(m.Of); w.ahead.wrong {
			w.steps.TookWrongEnd()
		}
	case "abandon":
		if slices.Contains(w.held, m.Of) {
			w.steps.PassesHeld()
		}
		if wait, open := w.waits[m.Of]; open {
			delete(w.waits, m.Of)
			wait.Abandon()
			wait.stop()
		}
	case "append":
		return w.attempt.AppendToLog(m.labelled(w.attempt), m.Value)
	case "label":
		return w.steps.SetLabel(m.Name, m.Text)
	case "uses_placeholder":
		w.steps.UsesPlaceholder(m.Used)
	case "needs_result":
		w.steps.NeedsResult()
	case "event":
		return w.noteEventUse(m)
	case "reject":
		w.reject(m)
	case "members":
		w.noteDecoded(m)
	case "waive":
		w.steps.Waive(m.Name)
	case "park":
		w.steps.Park(errors.New(cmp.Or(m.Error, &Problem{Message: "the application has parked the run"}).Message))
	case "note":
		_, err := w.note(m)
		return err
	case "acted":
		return w.keepValue(m)
	default:
		return w.hold(m)
	}
	return nil
}

// beginRequest begins the step of a request. Refused is the error of an earlier message without an answer.
func (w *workflowRun) beginRequest(ctx context.Context, m *Message, refused error) (later, error) {
	if m.Op == "acted" {
		return w.beginActed(ctx, m), nil
	}
	if refused != nil {
		return nil, refused
	}
	switch c := w.attempt.Worker(); m.Op {
	case "act":
		return w.beginAct(ctx, m)
	case "call", "start":
		return w.beginCall(ctx, m)
	case "request":
		return w.beginRequestStep(ctx, m)
	case "wait", "await":
		return w.beginWait(ctx, m)
	case "attach":
		return w.beginRead(ctx, m, w.outcomeOf(m))
	case "began":
		return w.beginBegan(ctx, m)
	case "select", "count":
		return w.beginRead(ctx, m, search(c, m))
	case "operate":
		if m.actsOnSchedule() {
			return nil, errorf(engine.ErrBadMethod, "%w", dispatch.ErrScheduleInWorkflow)
		}
		if m.erases() {
			return nil, errEraseInWorkflow
		}
		return w.beginRead(ctx, m, operate(c, m))
	case "status":
		return w.beginRead(ctx, m, status(c, m))
	}
	return w.prompt(w.answerAtOnce(ctx, m)), nil
}

// answerAtOnce returns the answer to a request that waits for nothing but the engine.
func (w *workflowRun) answerAtOnce(ctx context.Context, m *Message) *Message {
	var o *engine.Outcome
	var err error
	switch m.Op {
	case "ask":
		return w.ask(ctx, m)
	case "close", "reply":
		err = w.onQuestion(m)
	case "refuse":
		err = w.attempt.RefuseRequests(m.Name)
	case "sleep":
		return w.sleep(m)
	case "drop_undos":
		err = w.steps.DropUndos()
	case "agent_run":
		o, err = w.beginAgentRun(m)
	case "patched":
		o = valued(w.steps.Patched(m.Name, m.Stack))
	case "note":
		o, err = w.note(m)
	case "answer":
		err = answerQuestion(ctx, w.attempt.Worker(), m)
	case "progress":
		err = w.saveProgress(ctx, m)
	case "find":
		o, err = w.l.failingAlone(m, findQuestion(w.attempt.Worker(), m))(ctx)
	case "holders", "stop":
		o, err = w.l.failingAlone(m, cancelRequest(w.attempt.Worker(), w.attempt, m))(ctx)
	default:
		err = w.takeUnanswered(m)
	}
	return done(m.N, o, err)
}

// prompt returns the function that sends an answer in its turn. A held step gets no answer.
func (w *workflowRun) prompt(reply *Message) later {
	if w.steps.TakeHeld() {
		w.held = append(w.held, reply.N)
		return nil
	}
	h := w.steps.Prompt()
	return w.ahead.postpone(reply.N, h, func() {
		_ = h.Take() // the attempt has ended, and so has the order of its answers
		w.deliver(h, reply)
	})
}

// deliver sends the answer of a wait.
func (w *workflowRun) deliver(h *dispatch.Handover, reply *Message) {
	if w.attempt.Resting() && !reply.Finishes { // the error of its wait must not overtake the cancel, or the workflow's code would handle it
		return
	}
	if w.ahead.checks(h) {
		w.stamp(reply)
		h.Delivered()
		w.ahead.checked <- reply
		return
	}
	if reply.Key != "" || !h.Handed() {
		w.l.send(reply)
		return
	}
	if w.stamp(reply); reply.Replays && !w.l.cfg.Stepwise {
		w.lookAhead()
	}
	w.l.send(reply)
	h.Delivered()
}

// abandonableContext returns the context of a wait, which ends if the application abandons the request.
func (w *workflowRun) abandonableContext(ctx context.Context, m *Message, h *dispatch.Handover) context.Context {
	ctx, stop := context.WithCancel(ctx)
	w.waits[m.N] = abandonable{h, stop}
	return m.labelled(ctx)
}
