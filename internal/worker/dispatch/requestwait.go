package dispatch

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// An action sends its request as a client does, so the request may go to any shard. A note (engine.SentRequest) lets a later attempt withdraw
// the request. The engine keeps the outcome under the key, so an attempt that has missed the outcome sends the request, or its withdrawal, again.

const (
	// mostRequestNotes bounds the notes of one action.
	mostRequestNotes = 8
	// askParkedEvery is the time after which an attempt in memory asks a parked run again.
	askParkedEvery = time.Minute
	// A suspended run asks again after these times. The engine wakes the run earlier, unless the other run is in another shard.
	askAtLeastEvery                      = 24 * time.Hour
	askOtherShardAfter, askOtherShardMax = 10 * time.Second, time.Hour
)

// errInterrupted ends a wait for a request that is still open.
var errInterrupted = errors.New("the wait for the request has ended")

// exchange is an attempt's side of one request. One goroutine uses it.
type exchange struct {
	engine.SentRequest
	attempt *Attempt
	note    engine.ID // zero if the action has no room for another note
	offer   Offer     // the request, and later its withdrawal
	labels  engine.Labels
	expires time.Time // zero for never

	isRepeated bool // the request may have been sent before

	// waiter is the action that waits, and whose run may leave memory meanwhile. It is nil while other code of the action runs.
	waiter *Action
	// The waiter sets these before it waits.
	isSent, isParked bool
}

func requestNoteID(action engine.ID, n int) engine.ID {
	return engine.Derive("request", action.String(), strconv.Itoa(n))
}

// notedRequests returns the requests that an action has on record. Worker.mu is held.
func (attempt *Attempt) notedRequests(action engine.ID) (list []*exchange) {
	for n := range mostRequestNotes {
		m := attempt.e.history.find(requestNoteID(action, n))
		if m == nil {
			break
		}
		if q := engine.SentRequestIn(m.Result); q != nil { // a stored note of a method may lack its value
			list = append(list, &exchange{SentRequest: *q, attempt: attempt, note: m.ID})
		}
	}
	return list
}

// noteRequest records that the action makes a request, unless that is on record.
func (a *Action) noteRequest(ctx context.Context, o Offer) (*exchange, error) {
	attempt, c := a.attempt, a.attempt.c
	x := &exchange{SentRequest: engine.SentRequest{Action: a.id, To: o.Actor, Name: o.Name, Key: o.Key, Made: time.Now()}, attempt: attempt, offer: o, labels: LabelsOf(ctx)}
	c.mu.Lock()
	noted := attempt.notedRequests(a.id)
	c.mu.Unlock()
	for _, old := range noted {
		if old.To == x.To && old.Name == x.Name && old.Key == x.Key {
			x.note, x.Made, x.isRepeated = old.note, old.Made, true
			return x, nil
		}
	}
	if len(noted) == mostRequestNotes {
		return x, nil
	}
	x.note = requestNoteID(a.id, len(noted))
	note := engine.Result{ID: x.note, Name: "request " + a.name, Note: engine.NoteRead, Outcome: engine.Outcome{Value: x.Encode()}}
	if err := attempt.note(engine.Progress{Results: []engine.Result{note}}); err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	attempt.e.history.note(engine.Made{ID: note.ID, Note: note.Note, Result: &note.Outcome})
	return x, nil
}

// withdraw lets the exchange send the withdrawal from now on.
func (x *exchange) withdraw() {
	x.offer, x.expires, x.isSent = Offer{Offer: x.Withdrawal()}, time.Time{}, false
	if x.waiter != nil && x.attempt.run != nil {
		x.offer.Sender = x.attempt.req.ID
	}
}

func (x *exchange) isWithdrawn() bool { return x.offer.Kind == engine.OfferWithdrawal }

// send sends the offer in the attempt's own incarnation, so that the request of a lost attempt cannot follow its withdrawal.
func (x *exchange) send() (*Wait, error) {
	if err := x.attempt.Check(); err != nil {
		return nil, err
	}
	ctx := WithLabels(x.attempt, x.labels)
	if x.isRepeated {
		ctx = context.WithValue(ctx, repeatedKey{}, true)
	}
	x.isRepeated = true
	return x.attempt.c.trySendRequest(ctx, &x.offer)
}

// isOfParkedRun reports whether the response to a request says that the request stays open.
func isOfParkedRun(o *engine.Outcome) bool {
	return o.Failure != nil && (o.Failure.Is(engine.ErrParked) || o.Failure.IsRejectedStart())
}

// end returns the outcome of the request, however long its run is parked. It returns errInterrupted if the request expires, if stop is
// closed, and if a cancel reaches the waiter.
func (x *exchange) end(stop <-chan struct{}) (*engine.Outcome, error) {
	for failures := 0; ; {
		o, err := x.ask(stop)
		wait := askParkedEvery
		switch x.isParked = err == nil && isOfParkedRun(o); {
		case x.isParked:
		case engine.CodeOf(err).Retryable():
			failures++
			wait = x.attempt.c.jittered(Backoff{}.Wait(failures), upToTenth)
		default:
			return o, err
		}
		due := make(chan struct{})
		timer := time.AfterFunc(wait, func() { close(due) })
		err = x.pause(due, stop)
		if timer.Stop(); err != nil {
			return nil, err
		}
	}
}

// ask sends the offer once, and returns the response when that is committed.
func (x *exchange) ask(stop <-chan struct{}) (*engine.Outcome, error) {
	p, err := x.send()
	if x.isSent, x.isParked = err == nil, false; err != nil {
		return nil, err
	}
	defer p.c.dropWait(p)
	if err := x.pause(p.ready, stop); err != nil {
		return nil, err
	}
	return p.resp.Outcome, p.c.commit(x.attempt, p.resp.At)
}

// pause waits for a channel. Its errors are those of end.
func (x *exchange) pause(until, stop <-chan struct{}) error {
	attempt := x.attempt
	var expired <-chan time.Time
	if !x.expires.IsZero() {
		timer := time.NewTimer(time.Until(x.expires))
		defer timer.Stop()
		expired = timer.C
	}
	var canceled <-chan struct{}
	err := errInterrupted
	wait := func() {
		select {
		case <-until:
			err = nil
		case <-expired:
		case <-stop:
		case <-canceled:
		case <-attempt.Done():
		}
	}
	if a := x.waiter; a == nil {
		wait()
	} else {
		if !a.shielded && !x.isWithdrawn() {
			canceled = attempt.progress.Load().canceled
		}
		a.awaitReply(x, wait)
	}
	return cmp.Or(attempt.Check(), err)
}

// awaitReply calls wait, during which the action is among the waiters of its attempt.
func (a *Action) awaitReply(x *exchange, wait func()) {
	attempt := a.attempt
	defer a.becomeWaiter(x, !x.isSent || x.note.IsZero() || attempt.run == nil, true)()
	attempt.seat.leave()
	attempt.c.idly(attempt.e.actor, wait)
	attempt.seat.retake()
}

// asPause describes the wait. A parked run needs an operator, so its reply does not come soon.
func (x *exchange) asPause() replay.Pause {
	return replay.Pause{Until: x.expires, Answer: !x.isParked, Stays: x.waiter.stays}
}

// nextLook returns the time at which a suspended run has to ask again.
func (x *exchange) nextLook() time.Time {
	wait, shards := askAtLeastEvery, len(x.attempt.c.shards)
	if shards > 1 && x.To.Shard(shards) != x.attempt.req.Actor.Shard(shards) {
		wait = min(max(time.Since(x.Made)/10, askOtherShardAfter), askOtherShardMax)
	}
	if !x.expires.IsZero() {
		wait = min(wait, time.Until(x.expires))
	}
	return time.Now().Add(wait).Round(0)
}

// nextLookAtRequests returns engine.Progress.WakeAt. Worker.mu is held.
func (r *Run) nextLookAtRequests() (first time.Time) {
	for _, a := range r.attempt.progress.Load().waiters {
		if a.awaits == nil {
			continue
		}
		if next := a.awaits.nextLook(); first.IsZero() || next.Before(first) {
			first = next
		}
	}
	return first
}
