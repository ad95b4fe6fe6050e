package remote

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/sys/backoff"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// resumeFor is how long a worker keeps its session without a server. A server that it
// cannot reach may have declared it failed, and its methods learn of that only then.
const resumeFor = 15 * time.Second

// link is a period in which a session has a connection, or has none.
type link struct {
	up   bool
	over chan struct{} // closed when the next period begins
}

func (s *session) setLink(up bool) {
	if old := s.link.Swap(&link{up, make(chan struct{})}); old != nil {
		close(old.over)
	}
}

// run serves the session over one connection after another, and at one server after
// another, until a server has ended it or none can be reached.
func (s *session) run(conn net.Conn, r *bufio.Reader) {
	defer close(s.over)
	defer s.end()
	for peer := uint64(0); ; s.setLink(true) {
		served := conn
		s.noteHome()
		stop := context.AfterFunc(s.ctx, func() { _ = served.Close() })
		err := s.out.stream.serve(conn, r, peer)
		stop()
		s.setLink(false)
		if fatal, is := errors.AsType[*fatalCall](err); is {
			s.takeBack(fatal)
		}
		broken := time.Now()
		var w *wire.Welcome
		if s.ctx.Err() == nil && (!over(err) || errors.Is(err, errAway) && s.lister != nil) {
			conn, r, w, err = s.comeBack()
		}
		switch {
		case s.ctx.Err() != nil: // it was ended here
			if conn != nil {
				_ = conn.Close()
			}
			return
		case err != nil:
			s.lost.Store(s.mayRejoin(err) || time.Since(broken) >= s.out.stream.silence)
			s.c.log.Warn("remote engine: the session has ended", "session", s.Number(), "cause", err)
			return
		case (w.Server != s.server || mutant.Is(mutant.ListingTwice)) && s.lister != nil:
			s.c.log.Info("remote engine: the session resumes at another server", "session", s.Number(), "after", time.Since(broken).Round(time.Millisecond))
			s.server, s.epoch, s.admitted = w.Server, w.Opening, false
			s.lister.List(func(actors []engine.ListedActor, waits []engine.ListedWait) {
				s.pauseFatalActor(actors)
				s.movePermits(func(held []wire.HeldPermit) {
					s.movePreviews(func() { s.out.restart(s.newStream(w), actors, waits, held) })
				})
			})
			s.sayDrain()
		}
		peer = w.Received
	}
}

func (s *session) newStream(w *wire.Welcome) *stream {
	return &stream{silence: time.Duration(w.Heartbeat), wake: make(chan struct{}, 1), take: s.take, joins: true, receipt: s.pacer.receipt, collect: func() { s.sendNotes(nil) }}
}

// mayRejoin reports whether the worker may join again after the error that has ended its
// session. It may not if its only server has declared it failed. Where the leader can move it
// always may: the fault may have been the leader's, which would else end every worker.
func (s *session) mayRejoin(err error) bool {
	switch r, isRefusal := errors.AsType[*refused](err); {
	case errors.Is(err, wire.ErrMalformed):
		return false
	case s.c.dialer != nil, s.fatalAttempt != nil:
		return true
	case isRefusal:
		return r.server != s.server || !s.admitted || !errors.Is(err, engine.ErrFenced)
	}
	return !errors.Is(err, errFencedByPeer)
}

// Rejoin implements dispatch.Rejoiner.
func (s *session) Rejoin() time.Duration {
	switch {
	case !s.lost.Load() || s.c.rejoin == 0:
		return 0
	case s.c.refusing.Load(): // also while those servers are stopped: a restarted process would join their data
		return forever
	}
	return s.c.rejoin
}

// comeBack connects to the session's server or to the next one. It tries often, since the
// next server keeps all workers waiting for this one.
func (s *session) comeBack() (net.Conn, *bufio.Reader, *wire.Welcome, error) {
	limit := s.out.stream.silence
	if s.lister != nil {
		limit = min(resumeFor, s.c.rejoin)
	}
	ctx, renew, release := s.patience(limit)
	defer release()
	hello := wire.Hello{
		Resume: true, Session: s.Number(), Secret: s.secret, Received: s.out.stream.received(), Process: s.c.process,
		Member: s.member.Worker, Joined: s.member.Joined, Server: s.server, Opening: s.epoch, Heard: s.Last(), Recorded: s.out.recorded,
	}
	waits := backoff.Doubling{Wait: 5 * time.Millisecond, Most: 20 * time.Millisecond}
	for {
		conn, r, w, err := s.c.greet(ctx, hello)
		if err == nil || errors.Is(err, engine.ErrFenced) {
			return conn, r, w, err
		}
		renew()
		if backoff.Sleep(ctx, waits.Next()) != nil {
			return nil, nil, nil, err
		}
	}
}

// SendWithin implements dispatch.Resuming.
func (s *session) SendWithin(ctx context.Context, e *engine.Effects) (engine.Position, error) {
	if err := s.awaitLink(ctx); err != nil {
		return 0, err
	}
	r, err := s.askWithin(ctx, replyWait, &wire.Call{Op: wire.OpSend, Effects: e})
	if err != nil {
		return 0, err
	}
	e.Started, e.FoundToken = r.Started, r.FoundToken
	return r.At, nil
}

// awaitLink waits until the session has a connection, or has ended.
func (s *session) awaitLink(ctx context.Context) error {
	if l := s.link.Load(); !l.up {
		select {
		case <-l.over:
		case <-s.fenced:
		case <-ctx.Done():
			return unavailable("this process looks for its server: %w", context.Cause(ctx))
		}
	}
	return nil
}

// AttachWithin implements dispatch.Resuming.
func (s *session) AttachWithin(ctx context.Context, id engine.ID) error {
	_, err := s.askWithin(ctx, replyWait, &wire.Call{Op: wire.OpAttach, ID: id})
	return err
}

// replyWait is how long a caller whose context has ended still waits for the reply of a server
// that is connected. A reply is better than ErrOutcomeUnknown, but the server's log may be away.
const replyWait = time.Second

// askWithin is ask, but after the end of ctx it waits for up to d while there is a connection. If
// it gives up, the call may be performed all the same.
func (s *session) askWithin(ctx context.Context, d time.Duration, c *wire.Call) (wire.Reply, error) {
	reply, err := s.callInTurn(ctx, c)
	if err != nil {
		return wire.Reply{}, err
	}
	select {
	case r, ok := <-reply:
		return s.replied(reply, &r, ok)
	case <-ctx.Done():
	}
	if l := s.link.Load(); l.up {
		select {
		case r, ok := <-reply:
			return s.replied(reply, &r, ok)
		case <-l.over:
		case <-time.After(d):
		}
	}
	if len(reply) > 0 || s.ctx.Err() != nil {
		r, ok := <-reply
		return s.replied(reply, &r, ok)
	}
	return wire.Reply{}, &engine.Error{Code: engine.ErrOutcomeUnknown, Err: fmt.Errorf("the server has not answered: %w", context.Cause(ctx))}
}

// leaveWait is how long a worker that leaves waits for a server. If it leaves without
// one, the next server waits for it in vain.
const leaveWait = 300 * time.Millisecond

// leaveWaitInDeployment replaces leaveWait after a drain, where the leader can move. A deployment often has a hand-over at that moment.
const leaveWaitInDeployment = 2 * time.Second

// Die ends the session as the death of its process would: the server declares it failed.
func (s *session) Die(context.Context) error {
	s.end()
	return nil
}

// Leave implements engine.Session.
func (s *session) Leave(ctx context.Context) error {
	defer s.end()
	if s.Number() == 0 { // it has not joined
		return nil
	}
	defer context.AfterFunc(ctx, s.end)()
	wait := leaveWait
	if s.drains.Load() && s.c.dialer != nil {
		wait = leaveWaitInDeployment
	}
	short, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	_, err := s.askWithin(short, 2*helloTimeout, &wire.Call{Op: wire.OpLeave})
	switch {
	case err != nil && ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.Is(err, engine.ErrOutcomeUnknown):
		return s.errEnded()
	}
	return err
}
