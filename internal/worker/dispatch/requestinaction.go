package dispatch

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The code of an action may make requests. While one of them is open, the action is in doubt. A cancel withdraws them, and so does an
// error that sends undos. Both wait for the requests that were received, so that no undo overtakes its effect.

// requesting is the part of an Action for its requests.
type requesting struct {
	awaits  *exchange // for whose outcome the action is a waiter; Worker.mu guards it
	settles bool      // the action continues after a cancel, until its requests have ended

	sending   sync.Mutex // is held while a request leaves, and guards the remaining fields
	open      []*exchange
	metParked bool // see MetParkedRun
	settled   bool // no further request may leave
}

// SendRequest is Worker.SendRequest for the code of the action. After a cancel, the returned function withdraws the request, and
// returns the outcome that follows. It is safe for concurrent use.
func (a *Action) SendRequest(ctx context.Context, o Offer) (reply func(context.Context) (*engine.Outcome, error), err error) {
	hasKey := o.Key != ""
	if o.Kind = engine.OfferRequest; !hasKey {
		o.Key = a.attempt.c.session.NewID().String()
	}
	a.sending.Lock()
	defer a.sending.Unlock()
	if a.settled {
		return nil, a.attempt.Canceled()
	}
	x, err := a.noteRequest(ctx, o)
	if err != nil {
		return nil, err
	}
	p, err := x.send()
	if err != nil {
		return nil, err
	}
	a.open = append(a.open, x)
	return func(ctx context.Context) (*engine.Outcome, error) {
		outcome, err := a.awaitOwnRequest(ctx, x, p)
		if err != nil {
			return nil, unknownReply(&o, err)
		}
		if outcome, err = a.attempt.c.replyFor(ctx, &o, outcome); err != nil {
			return nil, err
		}
		a.sending.Lock()
		defer a.sending.Unlock()
		if isOfParkedRun(outcome) {
			a.metParked = hasKey // another attempt would make a second request
		} else if outcome.Failure == nil || !outcome.Failure.Is(engine.ErrNoReply) {
			a.open = slices.DeleteFunc(a.open, func(other *exchange) bool { return other.To == x.To && other.Name == x.Name && other.Key == x.Key })
		}
		return outcome, nil
	}, nil
}

func (a *Action) awaitOwnRequest(ctx context.Context, x *exchange, p *Wait) (*engine.Outcome, error) {
	attempt := a.attempt
	defer p.c.dropWait(p)
	var canceled <-chan struct{}
	if !a.shielded {
		canceled = attempt.progress.Load().canceled
	}
	select {
	case <-p.ready:
		return p.resp.Outcome, p.c.commit(attempt, p.resp.At)
	case <-canceled:
	case <-attempt.Done():
	case <-ctx.Done():
	}
	if a.Canceled() == nil {
		return nil, errors.Join(context.Cause(ctx), attempt.Check(), attempt.overruled())
	}
	withdrawal := &exchange{SentRequest: x.SentRequest, attempt: attempt}
	withdrawal.withdraw()
	patience, stop := context.WithTimeout(attempt, undoPatience) // the action can wait longer, on disk
	defer stop()
	return withdrawal.ask(patience.Done())
}

// MetParkedRun reports, once, whether a request of the present attempt has found its run parked. A workflow then tries the action again
// if its code passes that error on, since the request stays open.
func (a *Action) MetParkedRun() bool {
	a.sending.Lock()
	defer a.sending.Unlock()
	met := a.metParked && a.attempt.run != nil
	a.metParked = false
	return met
}

// hasOpenRequest reports whether a request of the action may still have an effect, or may have had one without a reply.
func (a *Action) hasOpenRequest() bool {
	a.sending.Lock()
	defer a.sending.Unlock()
	return len(a.open) > 0
}

// settleRequests withdraws the requests of an action that a cancel has left in doubt, and returns when they have ended.
func (a *Action) settleRequests() error {
	attempt, c := a.attempt, a.attempt.c
	a.sending.Lock()
	again, open := a.settled, slices.Clone(a.open)
	a.settled = true
	a.sending.Unlock()
	c.mu.Lock()
	requests := attempt.notedRequests(a.id)
	for _, x := range open {
		if x.note.IsZero() {
			requests = append(requests, &exchange{SentRequest: x.SentRequest, attempt: attempt})
		}
	}
	if again || requests == nil || c.rehearsal != nil || a.step != nil && a.step.HasRecordedEnd() {
		c.mu.Unlock()
		return nil
	}
	isClosed := a.closed // the action has not begun in this attempt
	if isClosed {
		a.closed = false
		attempt.progress.Load().live++
	}
	c.mu.Unlock()
	if a.free(); isClosed {
		defer a.release()
	}
	return attempt.withdrawAll(requests, a)
}

// withdrawAll withdraws some requests, and returns when they have ended. The waiter may be nil. An engine that cannot withdraw a request
// leaves it open.
func (attempt *Attempt) withdrawAll(requests []*exchange, waiter *Action) error {
	for _, x := range requests {
		x.waiter = waiter
		x.withdraw()
	}
	for _, x := range requests[1:] { // none of them is to be received during the wait for an earlier one
		if p, err := x.send(); err == nil {
			p.c.dropWait(p)
		}
	}
	for _, x := range requests {
		if _, err := x.end(nil); err != nil && (attempt.Check() != nil || engine.CodeOf(err) == engine.ErrFenced) {
			return err
		}
	}
	return nil
}

// settleBeforeUndos is called before an error ends the invocation. If that sends undos, it withdraws the requests of the actions in
// doubt, and waits for their ends. Without undos they stay open, for a caller that asks again.
func (attempt *Attempt) settleBeforeUndos() error {
	c, g := attempt.c, attempt.progress.Load()
	if g == nil {
		return nil
	}
	var requests []*exchange
	c.mu.Lock()
	for _, m := range attempt.e.history {
		if q := engine.SentRequestIn(m.Result); q != nil && m.Note == engine.NoteRead && attempt.e.d.Undos && attempt.isInDoubt(q.Action) {
			requests = append(requests, &exchange{SentRequest: *q, attempt: attempt, note: m.ID})
		}
	}
	c.mu.Unlock()
	if requests == nil {
		return nil
	}
	slices.SortFunc(requests, func(x, y *exchange) int { return x.note.Compare(y.note) })
	var err error
	attempt.noteProgress()
	c.idly(attempt.e.actor, func() { err = attempt.withdrawAll(requests, nil) })
	return err
}

// isInDoubt reports whether an action may have happened without an answer. Worker.mu is held.
func (attempt *Attempt) isInDoubt(action engine.ID) bool {
	_, open := attempt.progress.Load().open[action]
	m := attempt.e.history.find(action)
	return open || m != nil && m.ID == action && m.Doubt
}
