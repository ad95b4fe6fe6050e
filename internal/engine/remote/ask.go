package remote

import (
	"context"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/bug"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
	"github.com/pawl-go/pawl/internal/engine/times"
)

// encode checks and encodes a call.
func (s *session) encode(c *wire.Call) ([]byte, error) {
	if c.Effects != nil {
		if err := s.c.fatal.refuse(c); err != nil {
			return nil, err
		}
		times.Bound(c.Effects, s.c.log)
	}
	if c.Op.Records() {
		return s.encodeCall(c, s.out.settled.Load())
	}
	return s.encodeCall(c, c.Settled)
}

// post sends a call that has no reply. The caller may reuse c and its slices when post returns.
func (s *session) post(c *wire.Call) {
	s.reportStarts(c)
	s.sendNotes(c)
	s.queue(c)
}

// queue is post without the messages that have to precede the call.
func (s *session) queue(c *wire.Call) {
	encoded, err := s.encode(c)
	switch {
	case err != nil:
		s.c.log.Error("remote engine: cannot send", "op", c.Op, "error", err)
	case c.Op.Unanswered():
		s.out.keep(kept{kind: wire.KindCall, op: c.Op, body: encoded})
	case c.Op == wire.OpRecalled && (!s.refusing || !s.out.recalling(c.Actor)): // the first ends the suspicion
		s.out.keep(kept{kind: wire.KindCall, op: c.Op, body: encoded, recalls: &wire.Suspect{Actor: c.Actor, Refused: s.refusing}})
	default:
		s.out.send(message{kind: wire.KindCall, body: encoded})
	}
}

// answer answers the event with number n, on a goroutine of its own.
func (s *session) answer(n uint64, with func() (*engine.Outcome, error)) {
	asker := s.out.stream
	go func() {
		o, err := s.contain(with)
		body, err := wire.Encode(&wire.Call{N: n, Op: wire.OpAnswered, Outcome: o, Error: wire.ErrorOf(err)})
		if err != nil {
			body, _ = wire.Encode(&wire.Call{N: n, Op: wire.OpAnswered, Error: wire.ErrorOf(err)}) // it is small
		}
		s.out.sendTo(asker, message{kind: wire.KindCall, body: body})
	}()
}

// contain returns the panic of a function that only reads as an error.
func (s *session) contain(read func() (*engine.Outcome, error)) (_ *engine.Outcome, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = failQuery(s.c.log, s.member.Name, bug.Of(v))
		}
	}()
	return read()
}

// call sends a call. It returns the call's number, and the channel of its reply.
func (s *session) call(c *wire.Call) (uint64, chan wire.Reply, error) {
	s.reportStarts(c)
	encoded, err := s.encode(c)
	if err != nil {
		return 0, nil, err
	}
	s.sendNotes(c)
	reply := s.replyChannel()
	return s.out.keep(kept{kind: wire.KindCall, op: c.Op, body: encoded, reply: reply}), reply, nil
}

// replyChannel returns a channel for one reply.
func (s *session) replyChannel() chan wire.Reply {
	if used, ok := s.replies.Get().(chan wire.Reply); ok {
		return used
	}
	return make(chan wire.Reply, 1)
}

// ask sends a call and waits for its reply.
func (s *session) ask(ctx context.Context, c *wire.Call) (wire.Reply, error) {
	n, reply, err := s.call(c)
	if err != nil {
		return wire.Reply{}, err
	}
	select {
	case r, ok := <-reply:
		return s.replied(reply, &r, ok)
	case <-ctx.Done():
		s.out.abandon(n)
		return wire.Reply{}, context.Cause(ctx)
	}
}

// replied returns the reply that was received from a channel, with its error. A closed channel means that the session has ended.
func (s *session) replied(from chan wire.Reply, r *wire.Reply, open bool) (wire.Reply, error) {
	if !open {
		return wire.Reply{}, s.errEnded()
	}
	s.replies.Put(from)
	return *r, r.Error.Err()
}

func (s *session) errEnded() error {
	return &engine.Error{Code: engine.ErrFenced, Err: fmt.Errorf("session %d has ended", s.Number())}
}
