package dispatch

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// This file keeps the answer to a question from being used for something else than the run has asked about.

// checkAnswer parks a run, which may be nil, if a late step has given the code a new result since a question was asked. After an
// acceptance the stop comes only before the answer is used, since a run that does nothing further with it is right.
func (r *Run) checkAnswer(question *replay.Step) error {
	if r == nil || !r.hasRecord {
		return nil
	}
	r.c.mu.Lock()
	late, asksAgain := r.replay.LateResults(question, r.storedResult), question.IsToBeAskedAgain()
	r.c.mu.Unlock()
	if asksAgain {
		return r.replaceQuestion(question)
	}
	for i := range late {
		if err := late[i].Fetch(r.attempt.Fetch); err != nil {
			return err
		}
	}
	x := replay.NewResult(late, r.attempt.e.actor.typ.Codec)
	if x == nil || !r.c.rehearsal.ChecksAnswers() {
		return nil
	}
	r.c.mu.Lock()
	err := r.replay.RefuseAnswer(question, x)
	if errors.Is(err, replay.ErrAsksAgain) {
		r.c.mu.Unlock()
		return r.replaceQuestion(question)
	}
	if c, _ := errors.AsType[*replay.Conflict](err); c.FollowsAcceptance() {
		r.doubtedAnswer = cmp.Or(r.doubtedAnswer, c)
	} else {
		r.halt(err)
	}
	r.c.mu.Unlock()
	return r.attempt.Check()
}

// stopBeforeEffect parks the run before a step of a kind, if that step could use a doubted answer.
func (r *Run) stopBeforeEffect(kind replay.Kind) error {
	if !r.hasRecord || !kind.HasEffect() {
		return nil
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if r.doubtedAnswer == nil {
		return nil
	}
	r.halt(r.doubtedAnswer)
	return r.attempt.Check()
}

// passesOnDoubtedAnswer reports whether the run ends with a value that may rest on a doubted answer, and that other code of the
// application will use. Worker.mu is held.
func (r *Run) passesOnDoubtedAnswer(end ending) bool {
	req := r.attempt.req
	isAwaited := req.Caller != nil || req.Delegation != nil || req.Starter != nil
	isUsed := end.Failure == nil && (isAwaited || end.Tail != nil)
	return r.doubtedAnswer != nil && isUsed
}

// storedResult returns nil unless the history has the outcome of a step. Worker.mu is held.
func (r *Run) storedResult(s *replay.Step) *engine.Outcome {
	if m := r.attempt.e.history.find(s.FirstID(r.c.session.Origin(), r.attempt.req)); m != nil {
		return m.Result
	}
	return nil
}

// replaceQuestion ends the attempt, so that the next replay asks a question again. An event that was sent for the old question must not
// answer the new one, so the old question takes that event first, and its answer counts as received.
func (r *Run) replaceQuestion(s *replay.Step) (err error) {
	r.c.mu.Lock()
	id := r.newestAttempt(s.FirstID(r.c.session.Origin(), r.attempt.req))
	isOpen := r.storedResult(s) == nil && r.c.rehearsal == nil
	r.c.mu.Unlock()
	if isOpen {
		err = r.answerOrClose(id)
	}
	r.c.mu.Lock()
	if err == nil { // otherwise the next attempt begins with the same work
		r.replay.SetReceived(id, true)
		r.replay.AskAgain(s)
	}
	r.halt(replay.ErrAgain)
	r.c.mu.Unlock()
	return r.attempt.Check()
}

// pollPatience bounds the wait for the answer to a poll, since a server that has taken over does not know of that poll.
const pollPatience = 10 * time.Second

// answerOrClose lets an open question take the event that waits for it, and closes the question if there is none.
func (r *Run) answerOrClose(question engine.ID) error {
	c := r.c
	answer, poll := &Wait{c: c, id: question, ready: make(chan struct{})}, &Wait{c: c, id: c.session.NewID(), ready: make(chan struct{})}
	c.mu.Lock()
	c.addWait(answer.id, answer)
	c.addWait(poll.id, poll)
	c.mu.Unlock()
	ctx, stop := context.WithTimeout(context.Background(), pollPatience)
	defer stop()
	err := r.attempt.note(engine.Progress{Awaits: []engine.ID{question}, Poll: poll.id})
	if err == nil {
		err = pause(ctx, r.attempt, poll.ready, true)
	}
	c.dropWait(poll)
	if c.dropWait(answer); answer.settled.Load() {
		c.mu.Lock()
		defer c.mu.Unlock()
		r.attempt.noteAnswer(answer.resp, false)
		return nil
	}
	r.attempt.Session().Detach(question)
	if err = cmp.Or(err, r.attempt.Check()); err == nil {
		err = r.attempt.note(engine.Progress{Close: question})
	}
	if err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		r.attempt.e.history.note(engine.Made{ID: question, Result: &engine.ClosedQuestion, Failed: true, When: time.Now()})
	}
	return err
}
