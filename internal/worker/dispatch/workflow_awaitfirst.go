package dispatch

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// This file has the wait for the first of some parts, from which workflow_await.go makes all others.

// waits is the part of a Run that knows what it waits for.
type waits struct {
	awaits   int // counts the calls of BeginAwait
	blocked  map[*wait]bool
	lost     map[string][]*Question // see takeLost
	rejected []*Question            // see sendRejections
	sleeps   atomic.Bool            // the attempt has come to a sleep
	callTurn chan struct{}          // see awaitCall
}

// wait is a goroutine of a run that waits.
type wait struct {
	of        *Awaiting
	questions []engine.ID // and joins
	sleeps    []engine.ID
	until     time.Time   // the end of the first of these sleeps
	poll      engine.ID   // engine.Progress.Poll, until the engine has answered it
	begun     bool        // the engine knows of it
	forgotten atomic.Bool // another server has taken over, and does not know of it
	timer     *time.Timer
	ended     bool          // an answer has come, or the time is up
	over      chan struct{} // is closed then

	joins        []engine.ID // among the questions
	endsAtCancel bool        // a sleep is not shielded
}

// rank orders the parts of a wait that are all over when the run looks at them. The lowest is first.
type rank int

const (
	succeeded rank = iota // a delegate
	slept                 // a sleep whose end is on record
	answered              // a question, or a delegate with an error; among these and the next the time counts
	due                   // a sleep whose time is over
	withdrawn             // a delegate that has lost an earlier wait
	open
)

// outcome returns the answer to a question of a run, or nil. Worker.mu is held, as for the two functions that follow.
func (q *Question) outcome() (*engine.Outcome, rank) {
	if q.placeholder != nil {
		return q.placeholder, succeeded
	}
	if q.delegate != nil {
		return q.attempt.run.resultIn(q.join, q.step.Unique)
	}
	switch m := q.record(); {
	case m == nil || m.ID != q.ask.ID:
	case m.Result != nil && q.sleep:
		return m.Result, slept
	case m.Result != nil:
		return m.Result, answered
	case q.sleep && !m.Next.After(time.Now()) && !q.cancelHolds():
		return nil, due
	}
	return nil, open
}

func (q *Question) record() *made { return q.attempt.e.history.find(cmp.Or(q.join, q.ask.ID)) }

// readiest returns the position and the rank of the first part that is over.
func readiest(parts []*Question) (first int, best rank) {
	best = open
	var earliest *made
	for i, q := range parts {
		_, r := q.outcome()
		m, byTime := q.record(), r == best && r != open || min(r, best) == answered && max(r, best) == due
		if byTime = byTime && m != nil && earliest != nil; byTime && cmp.Or(m.happened().Compare(earliest.happened()), cmp.Compare(r, best), cmp.Compare(m.order, earliest.order)) < 0 || !byTime && r < best {
			first, best, earliest = i, r, m
		}
	}
	return first, best
}

// endOf is firstOf, and records the end of a sleep. Until then the sleep keeps its time.
func (w *Awaiting) endOf(ctx context.Context, parts []*Question) error {
	i, rank, err := w.firstOf(ctx, parts)
	if rank == due {
		err = w.run.keep(engine.Result{ID: parts[i].ID(), Name: parts[i].step.Unique, Note: engine.NoteSleep})
	}
	return err
}

// firstOf waits until one of some parts is over, and returns its position. A cancel ends a sleep at once. Questions and
// joins get their answers from the engine then, so that each attempt finds the same.
func (w *Awaiting) firstOf(ctx context.Context, parts []*Question) (int, rank, error) {
	r := w.run
	for polled := false; ; {
		r.c.mu.Lock()
		i, rank := readiest(parts)
		var blocked *wait
		if rank == open || rank == due && !polled {
			blocked = w.waitFor(parts)
		}
		if rank == due && blocked != nil && !blocked.poll.IsZero() { // an offer may have come before the end of the sleep
			rank = open
		}
		if rank != open {
			w.noteEnd(parts[i], rank)
		}
		r.c.mu.Unlock()
		switch {
		case rank != open:
			return i, rank, nil
		case blocked.questions == nil && blocked.sleeps == nil:
			return 0, open, r.attempt.Canceled()
		}
		if err := r.block(ctx, blocked); err != nil {
			return 0, open, err
		}
		r.c.mu.Lock()
		hasNews := len(w.waitFor(parts).questions) < len(blocked.questions) // the engine then lets the other questions take no offer
		r.c.mu.Unlock()
		polled = !blocked.forgotten.Load() && !hasNews
	}
}

// noteEnd makes the end of a part that of the wait, if it is the latest. Worker.mu is held, as for waitFor.
func (w *Awaiting) noteEnd(q *Question, r rank) {
	m := q.record()
	if q.placeholder != nil {
		return
	}
	if !m.happened().Before(w.end.Happened) {
		w.end.Happened, w.end.Order, w.end.Timer = m.happened(), max(w.end.Order, m.order), r == due
	}
	if m.Failed && w.end.How == replay.Refused {
		w.end.Also = append(w.end.Also, m.ID)
	} else if m.Failed {
		w.end.How, w.end.Refusal = replay.Refused, m.ID
	}
}

// waitFor returns the wait for some parts. It is empty if a cancel has ended them all.
func (w *Awaiting) waitFor(parts []*Question) *wait {
	r, x := w.run, &wait{of: w, over: make(chan struct{})}
	listed := map[engine.ID]bool{}
	for _, q := range parts {
		switch o, _ := q.outcome(); {
		case o != nil:
		case q.delegate != nil:
			if !q.join.IsZero() && !listed[q.join] {
				x.questions, x.joins, listed[q.join] = append(x.questions, q.join), append(x.joins, q.join), true
			}
		case !q.sleep:
			if x.questions = append(x.questions, q.ID()); x.poll.IsZero() && r.sleeps.Load() {
				x.poll = r.c.session.NewID()
			}
		case !q.cancelHolds():
			x.endsAtCancel = x.endsAtCancel || !q.ask.Shielded
			x.sleeps = append(x.sleeps, q.ID())
			if end := q.record().Next; x.until.IsZero() || end.Before(x.until) {
				x.until = end
			}
		}
	}
	if len(x.joins) > 0 && x.sleeps != nil && x.poll.IsZero() { // a delegate may have ended during an earlier wait
		x.poll = r.c.session.NewID()
	}
	return x
}

// block returns when a wait may be over.
func (r *Run) block(ctx context.Context, w *wait) error {
	attempt, poll := r.attempt, w.poll
	canceled := attempt.progress.Load().canceled
	if !w.endsAtCancel && attempt.Canceled() != nil {
		canceled = nil
	}
	r.sendRejections()
	defer r.listen(w)()
	if err := cmp.Or(r.beginWaitApart(w, poll), attempt.overruled()); err != nil {
		return err
	}
	r.c.mu.Lock()
	gone := r.whenReturned()
	w.begun = true
	w.settle()
	r.c.mu.Unlock()
	var err error
	attempt.seat.leave()
	r.c.idly(attempt.e.actor, func() {
		select {
		case <-w.over:
		case <-canceled:
		case <-attempt.Done():
		case <-gone:
			err = errEnded
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
	})
	attempt.seat.retake()
	if attempt.overruled() != nil { // the code of a suspended run would not see an operator's answer either
		r.c.mu.Lock()
		r.halt(replay.ErrAgain)
		r.c.mu.Unlock()
	}
	return cmp.Or(attempt.Check(), err)
}

// beginWait tells the engine of a wait. The answers that are there already have been heard when it returns.
func (r *Run) beginWait(w *wait, poll engine.ID) error {
	if w.questions == nil && !r.attempt.hasLazyResults() {
		return r.attempt.announce()
	}
	if parts := w.of.join.Parts; len(parts) == 1 && parts[0].unsent.Load() {
		return parts[0].send(engine.Progress{Waits: true, Poll: poll})
	}
	return r.attempt.note(engine.Progress{Awaits: w.questions, Poll: poll})
}

// Record records a question of AskForWait, unless its wait has done so. A host calls it before its code begins another step.
func (q *Question) Record() {
	_ = q.send(engine.Progress{}) // the wait tries again, and returns the error
}

// settle lets the time of a wait run, once the engine has said that no answer is there. Worker.mu is held, as for end.
func (w *wait) settle() {
	if !w.begun || !w.poll.IsZero() || w.ended || w.timer != nil {
		return
	}
	if c := w.of.run.c; w.sleeps != nil {
		w.timer = time.AfterFunc(time.Until(w.until), func() {
			c.mu.Lock()
			defer c.mu.Unlock()
			w.end()
		})
	}
	if w.sleeps == nil || w.until.After(time.Now()) {
		w.of.move(replay.Working)
	}
}

func (w *wait) end() {
	if !w.ended {
		w.ended = true
		close(w.over)
	}
}

// listen makes w one of the run's waits, and lets it hear of its answers, until the result is called.
func (r *Run) listen(w *wait) (stop func()) {
	c, ids := r.c, w.questions
	if !w.poll.IsZero() {
		ids = append(slices.Clip(ids), w.poll)
	}
	waits := make([]*Wait, len(ids))
	c.mu.Lock()
	defer c.mu.Unlock()
	for i, id := range ids {
		waits[i] = &Wait{c: c, id: id, ofRun: w}
		c.addWait(id, waits[i])
	}
	if r.blocked == nil {
		r.blocked = map[*wait]bool{}
	}
	r.blocked[w] = true
	var share *share
	if len(r.blocked) == 1 {
		c.mu.waitingRuns++
	}
	if r.host != nil || !w.of.wait.Foreign { // a foreign goroutine may wait for months, and must not keep other runs from beginning
		share = r.attempt.countWait(nil)
	}
	w.of.move(replay.Polling)
	c.wakeDrain()
	return func() {
		c.mu.Lock()
		if delete(r.blocked, w); len(r.blocked) == 0 {
			c.mu.waitingRuns--
		}
		if w.timer != nil {
			w.timer.Stop()
		}
		share.leave()
		w.of.move(replay.Looking)
		for _, p := range waits {
			c.removeWait(p)
		}
		waits = slices.DeleteFunc(waits[:len(w.questions)], func(p *Wait) bool { return p.settled.Load() || c.mu.waits[p.id] != nil })
		c.mu.Unlock()
		for _, p := range waits {
			w.of.run.attempt.Session().Detach(p.id) // it takes no more offers
		}
	}
}

// hear takes the answer to a question, a join or a poll. Worker.mu is held, as for the functions that follow.
func (w *wait) hear(answer engine.Response) {
	if answer.ID == w.poll {
		w.poll = engine.ID{}
		w.settle()
		return
	}
	w.of.run.attempt.noteAnswer(answer, slices.Contains(w.joins, answer.ID))
	w.end()
}

func (attempt *Attempt) noteAnswer(answer engine.Response, join bool) {
	if m := attempt.e.history.find(answer.ID); m == nil || m.Result == nil {
		attempt.progress.Load().size += len(answer.Outcome.Value)
		attempt.e.history.note(engine.Made{ID: answer.ID, Result: answer.Outcome, Failed: answer.Outcome.Failure != nil && !join, Join: join, When: answer.When})
	}
}

func (r *Run) blockedInOrder() []*wait {
	return slices.SortedFunc(maps.Keys(r.blocked), func(x, y *wait) int { return cmp.Compare(x.of.number, y.of.number) })
}
