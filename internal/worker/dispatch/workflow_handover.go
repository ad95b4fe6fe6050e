package dispatch

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// The code of a run gets the ends of its steps one at a time, each when the code is idle (package replay, rule 1). Code in
// this process is idle when all its goroutines wait in a Handover (workflow_branches.go). Code elsewhere is asked (Host).

// handovers is the part of a Run that knows whether its code is idle.
type handovers struct {
	returned bool          // the workflow's function has returned
	gone     chan struct{} // is closed then; nil until a goroutine waits

	branches
	active int // counts the goroutines that have the turn: 0 or 1

	host        *Host // nil for code in this process
	hostCode    replay.Code
	undelivered int  // counts the ends that the host has not sent yet
	asking      bool // the host owes a call of Idle
	outdated    bool // the code has received an end since the host was asked
}

// Host is a binding whose code runs in another process.
type Host struct {
	// AskIdle asks for a call of Run.Idle, once the code is idle and its steps so far have begun. It is called with locks
	// held: it must not block, or call the worker.
	AskIdle func()
	// HasDefaults is true if the host can call Run.Describe.
	HasDefaults bool
}

// SetHost is called before the code begins.
func (r *Run) SetHost(h *Host) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.host = h
}

// Idle answers Host.AskIdle. With timers the code may continue by itself. With threads it may not be idle at all.
func (r *Run) Idle(timers, threads bool) {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if threads {
		r.replay.SetUnordered()
	}
	if r.asking && !r.outdated {
		if r.hostCode = replay.Idle; timers || threads {
			r.hostCode = replay.IdleForNow
		}
	}
	r.asking = false
	r.advance()
}

// AwaitsTimer reports whether the replay can only continue when a timer of the host's code abandons a wait, as in an earlier attempt.
func (r *Run) AwaitsTimer() bool {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	return r.hostCode == replay.IdleForNow && r.check() == nil && r.replay.AwaitsAbandon()
}

// Busy says that the host's code has sent something, so that its last answer no longer holds.
func (r *Run) Busy() {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.hostCode = replay.Busy
}

// Returned ends the waits of a run, which may be nil, whose function has returned.
func (r *Run) Returned() {
	if r == nil {
		return
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if !r.returned && r.gone != nil {
		close(r.gone)
	}
	r.returned = true
	r.replay.ReturnRenewed()
	r.advance()
}

// check is Attempt.Check, and also fails once the function has returned. Worker.mu is held, as for the four functions that follow.
func (r *Run) check() error {
	if err := r.attempt.Check(); err != nil || !r.returned {
		return err
	}
	return r.attempt.errorf(engine.ErrEnded, "the workflow has returned: do not keep its context, or leave concurrent work running, after it returns")
}

// whenReturned returns a channel that Returned closes.
func (r *Run) whenReturned() <-chan struct{} {
	if r.gone == nil {
		if r.gone = make(chan struct{}); r.returned {
			close(r.gone)
		}
	}
	return r.gone
}

func (r *Run) code() replay.Code {
	if r.host == nil && r.active == 0 {
		return replay.Idle
	}
	return r.hostCode
}

// advance is called after each change of a run, which may be nil. It wakes each wait whose turn has come.
func (r *Run) advance() {
	if r == nil {
		return
	}
	for !r.returned && !r.attempt.over.Load() {
		w, err := r.replay.Next(r.code(), time.Now)
		switch {
		case err != nil:
			r.halt(err)
		case w != nil:
			w.Owner.(*Handover).goOn()
		case r.c.rehearsal.Watch():
		default:
			if r.host != nil && r.replay.NeedsIdle() {
				r.askIdle()
			}
			r.watchIdleness()
			return
		}
	}
	r.stopWatching()
	r.dismissBranch()
}

func (r *Run) askIdle() {
	if r.hostCode == replay.Busy && !r.asking && r.undelivered == 0 {
		r.asking, r.outdated = true, false
		r.host.AskIdle()
	}
}

// Handover is the wait of a run's code for one end. It is nil outside of runs.
type Handover struct {
	wait   replay.Wait
	run    *Run
	wake   chan struct{} // nil until a goroutine waits
	taken  bool          // its goroutine has called take
	handed bool          // the code has received the end
	owed   bool          // it counts in undelivered
	// ended, if set, is called with Worker.mu held when the code gets the end, and when it abandons the wait.
	ended func(got bool)
}

// open begins the wait for a step of a run, which may be nil. The calling goroutine gives up its turn.
func (r *Run) open(s *replay.Step, ended func(got bool)) *Handover {
	if r == nil {
		return nil
	}
	h, foreign := r.newHandover(), r.onForeignGoroutine()
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	h.ended = ended
	h.yield(foreign)
	r.replay.Open(&h.wait, s)
	if s == nil {
		r.replay.End(&h.wait, replay.End{})
	}
	r.advance()
	return h
}

func (r *Run) newHandover() *Handover {
	h := &Handover{run: r}
	h.wait.Owner, h.wait.Abandons = h, r.host != nil
	return h
}

// Prompt is for a host's answer that is the same in each attempt, and does not have to wait. Such answers go first, in
// the order of the calls. The host sends the answer when Take has returned.
func (r *Run) Prompt() *Handover { return r.open(nil, nil) }

// Take returns when the code may get the answer of Prompt.
func (h *Handover) Take() error { return h.take(replay.End{}) }

// goOn wakes the goroutine of a wait that replay.Run.Next has returned. Worker.mu is held.
func (h *Handover) goOn() {
	r := h.run
	if h.wait.Stage() == replay.Over {
		if h.handed = true; r.host != nil {
			h.owed, r.hostCode, r.outdated = true, replay.Busy, true
			r.undelivered++
		} else {
			h.resume()
		}
		if h.ended != nil {
			h.ended(true)
		}
	}
	h.signal()
}

func (h *Handover) signal() {
	if h.wake != nil && len(h.wake) == 0 {
		h.wake <- struct{}{}
	}
}

// await returns when the wait has left a stage, or with the end of the attempt. Worker.mu is held, and is released meanwhile.
func (h *Handover) await(stage replay.Stage) error {
	r := h.run
	for h.wait.Stage() == stage {
		if err := r.check(); err != nil {
			return err
		}
		if h.wake == nil {
			h.wake = make(chan struct{}, 1)
		}
		gone := r.whenReturned()
		r.c.mu.Unlock()
		select {
		case <-h.wake:
		case <-gone:
		case <-r.attempt.Done():
		}
		r.c.mu.Lock()
	}
	if h.wait.Stage() == replay.Over && !h.handed {
		return r.attempt.errorf(engine.ErrEnded, "the code has abandoned the wait")
	}
	return nil
}

// admit returns when the step of a wait may continue, with the end that an earlier attempt has recorded, or nil. Looks is true
// if the caller will have the end, or call move, without waiting.
func (h *Handover) admit(looks bool) (*replay.End, error) {
	if h == nil {
		return nil, nil
	}
	h.run.c.mu.Lock()
	defer h.run.c.mu.Unlock()
	err := h.await(replay.Held)
	if !looks {
		h.move(replay.Working)
	}
	return h.wait.Recorded(), err
}

// move is called with Worker.mu held.
func (h *Handover) move(to replay.Stage) {
	h.run.replay.Move(&h.wait, to)
	h.run.advance()
}

// take returns when the code may continue with an end. After an error it has not got that end.
func (h *Handover) take(end replay.End) error {
	if h == nil || h.taken {
		return nil
	}
	r := h.run
	h.taken = true
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.replayAfterStep(end)
	r.replay.End(&h.wait, end)
	r.advance()
	err := h.await(replay.Ready)
	if err != nil {
		h.awaitDismissal()
	}
	return err
}

// takeIfBroken is deferred. A goroutine that panics or ends in a wait needs the turn for its deferred functions.
func (h *Handover) takeIfBroken() { _ = h.take(replay.End{How: replay.Unrecorded}) }

// do runs the work of a wait between admit and take. In a replay the recorded end decides whether ctx has ended the wait.
func (h *Handover) do(ctx context.Context, looks bool, work func(context.Context) (replay.End, error)) error {
	defer h.takeIfBroken()
	var end replay.End
	recorded, err := h.admit(looks)
	switch {
	case err != nil:
	case recorded == nil:
		if end, err = work(ctx); err != nil && ctx.Err() != nil {
			end = abandonedBy(ctx)
		}
	case recorded.How == replay.Abandoned:
		return h.abandonAgain(ctx, recorded)
	case recorded.How == replay.Failed:
		err = &engine.Error{Code: engine.Code(recorded.Failure.Code), Err: errors.New(recorded.Failure.Message)}
	case h.run.host == nil:
		end, err = work(context.WithoutCancel(ctx))
	default:
		end, err = work(ctx)
	}
	return cmp.Or(h.take(end), err)
}

// abandonedBy returns the end of a wait whose context has ended.
func abandonedBy(ctx context.Context) replay.End {
	return replay.End{How: replay.Abandoned, TimedOut: errors.Is(ctx.Err(), context.DeadlineExceeded), Happened: time.Now()}
}

// abandonAgain ends a wait that a context has ended in an earlier attempt. It waits for the deadline that has ended it, since the
// code may look at ctx next. The deadline and a cancel may come in another order in a replay, so the record chooses the error.
func (h *Handover) abandonAgain(ctx context.Context, recorded *replay.End) error {
	first := context.Canceled
	if recorded.TimedOut {
		first = context.DeadlineExceeded
		own, _ := h.run.attempt.Deadline()
		if deadline, has := ctx.Deadline(); has && !deadline.Equal(own) {
			<-ctx.Done()
		}
	}
	err := h.take(replay.End{How: replay.Abandoned})
	if err == nil && ctx.Err() == nil && !recorded.TimedOut {
		err = h.waitAgain()
	}
	if err != nil || !errors.Is(ctx.Err(), first) {
		return cmp.Or(err, first)
	}
	return context.Cause(ctx)
}

// waitAgain begins the replay anew if the code no longer cancels a wait, as when a release has corrected the error of another branch.
func (h *Handover) waitAgain() error {
	r := h.run
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if r.c.rehearsal == nil && r.replay.RenewAbandoned(&h.wait) {
		r.halt(replay.ErrAgain)
	}
	return r.attempt.Check()
}

// Delivered says that the host has sent the end to its code.
func (h *Handover) Delivered() {
	r := h.run
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if h.owed {
		h.owed = false
		r.undelivered--
		r.advance()
	}
}

// Handed reports whether the code has received the end.
func (h *Handover) Handed() bool {
	h.run.c.mu.Lock()
	defer h.run.c.mu.Unlock()
	return h.handed
}

// KeepsClock reports whether the end of an action leaves the recorded clock as it is, so that Taken cannot set it. h may be nil.
func (h *Handover) KeepsClock() bool {
	if h == nil {
		return false
	}
	h.run.c.mu.Lock()
	defer h.run.c.mu.Unlock()
	return h.wait.InPlace()
}

// Taken says that the host's code has continued with a value at a time, without waiting for its turn.
func (h *Handover) Taken(at time.Time) {
	r := h.run
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.replay.Taken(&h.wait, at)
	h.handed, r.outdated = true, true
}

// Abandon says that the host's code no longer waits for the end.
func (h *Handover) Abandon() {
	r := h.run
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if r.check() != nil { // the SDK drops the code
		return
	}
	if err := r.replay.Abandon(&h.wait); err != nil {
		r.halt(err)
	}
	if h.ended != nil {
		h.ended(false)
	}
	h.signal()
	r.advance()
}

// endOf returns the end of a wait for the outcome of an action, a call, a question or a note. Worker.mu is not held.
func (r *Run) endOf(id engine.ID, o *engine.Outcome, stored bool) (end replay.End) {
	if end.Result = o; !stored {
		end.Happened = time.Now()
	} else {
		r.c.mu.Lock()
		defer r.c.mu.Unlock()
		if m := r.attempt.e.history.find(id); m != nil {
			end.Order = m.order
			if !r.lacksTrail { // a call may have ended after a sleep, while no attempt ran
				end.Happened = m.When
			}
		}
	}
	if o != nil && o.Failure != nil {
		r.sawBug.Store(isBug(o.Failure))
		if end.How, end.Refusal = replay.Refused, id; o.Failure.InDoubt() {
			end.How = replay.RefusedInDoubt
		}
	}
	return end
}
