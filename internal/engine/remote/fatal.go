package remote

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/bug"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// A call is fatal if a panic during it has ended the engine. The next server has the same bug, so it must not get that call (decision 215).
// The server names the call in its last frame to the worker. The next step depends on the sender:
//
//   - A client or an operator gets an error, and the session continues without the call.
//   - Later frames may depend on the call of an attempt, and any worker would make it again. So the next server gets the earlier
//     frames and a pause of the actor, and then the session ends as in a crash. The worker joins again.

// fatal returns nil unless a panic has ended the engine.
func (s *Server) fatal() (f *bug.Fatal) {
	if eng, ok := s.eng.(interface{ Err() error }); ok {
		f, _ = errors.AsType[*bug.Fatal](eng.Err())
	}
	return f
}

// awaitCommit is stream.ready. Its error closes the connection, so after a panic it waits until the worker has its last frame.
func (a *agent) awaitCommit(ctx context.Context, p engine.Position) error {
	err := a.session.Wait(ctx, p)
	if _, isPanic := errors.AsType[*bug.Panic](err); isPanic || err != nil && ctx.Err() == nil && a.s.fatal() != nil {
		select {
		case <-a.told:
		case <-ctx.Done():
		}
	}
	return err
}

// awaitHangUp lets the worker close the connection. A worker whose write fails reads no more, and would miss the last frame.
func (a *agent) awaitHangUp() {
	select {
	case a.serving <- struct{}{}:
		<-a.serving
	case <-time.After(time.Second):
	}
}

// fatalCall is the error of a connection whose last frame has named a call.
type fatalCall struct {
	n   uint64
	bug string
}

func (f *fatalCall) Error() string { return f.bug }
func (*fatalCall) Unwrap() error   { return errAway }

var errFatalAttempt = errors.New("a request of one of its methods stopped the last engine")

// takeBack keeps a fatal call from the next server.
func (s *session) takeBack(f *fatalCall) {
	s.c.log.Error("remote engine: a request of this process is not sent again", "cause", f.bug)
	k, c := s.out.find(f.n), &wire.Call{Effects: &engine.Effects{}}
	_ = wire.Decode(k.body, c) // the server has read the same body
	if c.N = f.n; !c.By.ID.IsZero() {
		s.fatalAttempt = c
		return
	}
	s.c.fatal.add(c.Effects, f.bug)
	s.out.fail(f.n, &engine.Error{Code: engine.ErrOutcomeUnknown, Err: f})
	if k.isPaced {
		s.pacer.answered(f.n)
	}
}

// pauseFatalActor replaces the fatal call of an attempt, if there is one.
func (s *session) pauseFatalActor(listed []engine.ListedActor) {
	c := s.fatalAttempt
	if c == nil {
		return
	}
	for i := range listed { // a posted outcome has its actor already
		if slices.ContainsFunc(listed[i].Requests, func(r engine.ListedRequest) bool { return r.ID == c.By.ID }) {
			c.Actor = listed[i].Actor
		}
	}
	last := &wire.Call{Op: wire.OpCommit} // the attempt has been revoked
	if c.Actor != (engine.Actor{}) {
		last = &wire.Call{Op: wire.OpPause, Actor: c.Actor, Person: "Pawl, after a bug"}
		s.c.log.Error("remote engine: an actor is paused, because its request stopped the engine: unpause it when the bug in Pawl is fixed", "actor", c.Actor.String())
	}
	encoded, _ := s.encode(last) // it has only names
	s.out.endWith(&kept{n: c.N, kind: wire.KindCall, op: last.Op, body: encoded})
}

// awaitPause is session.take after the fatal call of an attempt. The dispatcher hears nothing more, as if the network were cut.
func (s *session) awaitPause(f wire.Frame) error {
	var r wire.Reply
	if f.Kind == wire.KindReply && wire.Decode(f.Body, &r) == nil && r.N == s.fatalAttempt.N {
		return errFatalAttempt
	}
	return nil
}

// refuseFatalFor is the time for which a client refuses the repetition of a fatal request. Applications repeat a request whose outcome is
// unknown. The refusal ends, since the server may get a corrected release while the client lives on.
const refuseFatalFor = 10 * time.Minute

// fatalRequests has the fatal requests that a client has sent from outside of methods.
type fatalRequests struct {
	hasAny   atomic.Bool
	byDigest sync.Map // of fatalRequest
}

type fatalRequest struct {
	until time.Time
	bug   string
}

func (f *fatalRequests) add(ef *engine.Effects, bug string) {
	if !ef.Empty() {
		f.byDigest.Store(digestOf(ef), fatalRequest{time.Now().Add(refuseFatalFor), bug})
		f.hasAny.Store(true)
	}
}

func (f *fatalRequests) refuse(c *wire.Call) error {
	if !f.hasAny.Load() || !c.By.ID.IsZero() {
		return nil
	}
	found, _ := f.byDigest.Load(digestOf(c.Effects))
	if r, is := found.(fatalRequest); is && time.Now().Before(r.until) {
		return unavailable("this request is not sent again before %s, since %s", r.until.Format(time.RFC3339), r.bug)
	}
	return nil
}

// digestOf leaves out the ids and times, which differ in a repetition.
func digestOf(ef *engine.Effects) engine.ID {
	var parts []string
	for _, r := range ef.Requests {
		parts = append(parts, r.Actor.String(), r.Method, string(r.Payload))
	}
	for i := range ef.Offers {
		parts = append(parts, ef.Offers[i].Actor.String(), ef.Offers[i].Name, string(ef.Offers[i].Value))
	}
	for i := range ef.Reminders {
		parts = append(parts, ef.Reminders[i].Actor.String(), ef.Reminders[i].Name, string(ef.Reminders[i].Payload))
	}
	for _, x := range ef.Stops {
		parts = append(parts, x.ID.String())
	}
	return engine.Derive("fatal", parts...)
}
