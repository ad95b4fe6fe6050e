package relay

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/engine/bus"
)

const (
	// batchMessages bounds one Send. The streams take turns within it, so a heartbeat does not wait behind another stream's large value.
	batchMessages = 48
	// lookEvery is the time between two looks at the timers.
	lookEvery = 125 * time.Millisecond
	// pingEvery is the longest time without a Send. Only a Send shows whether the bus works.
	pingEvery = 500 * time.Millisecond
	// idleTime is how long a connection stays without a stream.
	idleTime = time.Second
)

var errSilent = errors.New("the server does not take the relay's messages")

// connection is one connection of a node to the bus. It belongs to the pump.
type connection struct {
	node   *Node
	wait   time.Duration // for a sign of life during a call
	conn   bus.Conn
	worked bool // a Send has succeeded

	calling atomic.Bool
	signs   atomic.Uint64 // counts the calls and the arrived messages

	sent    time.Time // of the last Send
	batch   []bus.Message
	signers []*keys // for each message of batch; nil if the message needs no MAC
}

// run connects, and serves the node until the connection fails or is not needed.
func (c *connection) run() (err error) {
	n := c.node
	n.mu.Lock()
	leaveRoom := !n.brief && !n.isNeeded(time.Now())
	n.mu.Unlock()
	c.conn, err = n.bus.Connect(n.life, n.id.channel(), leaveRoom, func(data []byte, from bus.Sender) {
		c.signs.Add(1)
		n.Receive(data, from)
	})
	if err != nil {
		return err
	}
	defer c.conn.Close()
	n.mu.Lock()
	for _, s := range n.turns {
		s.reconnected()
	}
	n.mu.Unlock()
	ctx, stop := context.WithCancelCause(n.life)
	var watching sync.WaitGroup
	defer watching.Wait()
	defer stop(nil)
	watching.Go(func() { stop(c.watch(ctx)) })
	if err = c.serve(ctx); err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	return nil
}

// watch returns errSilent when a call has lasted too long without a sign of life. A server that has vanished sends no reset.
func (c *connection) watch(ctx context.Context) error {
	look := time.NewTicker(2 * lookEvery)
	defer look.Stop()
	for last, silent := uint64(0), time.Duration(0); silent < c.wait; {
		select {
		case <-look.C:
		case <-ctx.Done():
			return nil
		}
		if signs := c.signs.Load(); signs != last || !c.calling.Load() {
			last, silent = signs, 0
		} else {
			silent += 2 * lookEvery // and not the time that has passed, since this process may have been paused
		}
	}
	return errSilent
}

func (c *connection) call(f func() error) error {
	c.signs.Add(1)
	c.calling.Store(true)
	defer c.calling.Store(false)
	return f()
}

func (c *connection) serve(ctx context.Context) error {
	look := time.NewTicker(lookEvery)
	defer look.Stop()
	for needed := time.Now(); ; {
		if err := c.checkKnocks(ctx); err != nil {
			return err
		}
		now := time.Now()
		hasStreams, flushed := c.gather(now)
		if hasStreams {
			needed = now
		}
		if len(c.batch) > 0 {
			if err := c.send(ctx); err != nil {
				return err
			}
			continue
		}
		if flushed || now.Sub(needed) >= idleTime {
			return nil
		}
		select {
		case <-c.node.wake:
		case <-look.C:
		case <-c.conn.Failed():
			return c.send(ctx) // which returns the cause
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// checkKnocks asks the server whether the senders of the opens may write, and answers those.
func (c *connection) checkKnocks(ctx context.Context) error {
	n := c.node
	n.mu.Lock()
	knocks := n.knocks[:min(len(n.knocks), batchMessages)] // they stay in the node meanwhile, so that a repetition is known
	n.mu.Unlock()
	for _, k := range knocks {
		var mayWrite bool
		err := c.call(func() (err error) {
			mayWrite, err = c.conn.MayWrite(ctx, k.from, k.door.bell)
			return err
		})
		if err != nil && !errors.Is(err, bus.ErrNoSender) {
			return err
		}
		n.mu.Lock()
		if n.knocks = n.knocks[1:]; err == nil {
			n.admit(k, mayWrite)
		}
		n.mu.Unlock()
		n.nudge() // further knocks may wait
	}
	return nil
}

// gather fills the batch, and removes the streams that are over.
func (c *connection) gather(now time.Time) (hasStreams, flushed bool) {
	n := c.node
	n.mu.Lock()
	defer n.mu.Unlock()
	c.batch, c.signers = c.batch[:0], c.signers[:0]
	for _, s := range slices.Backward(n.turns) { // backward, since a stream may be removed
		c.expire(s, now)
	}
	served := 0
	for idle := 0; idle < len(n.turns) && len(c.batch) < batchMessages; served++ {
		if idle++; c.take(n.turns[served%len(n.turns)], now) {
			idle = 0
		}
	}
	if len(c.batch) >= batchMessages { // the next batch begins with the stream whose turn it is
		next := served % len(n.turns)
		n.turns = slices.Concat(n.turns[next:], n.turns[:next])
	}
	if len(c.batch) == 0 && len(n.turns) > 0 && now.Sub(c.sent) >= pingEvery {
		c.add(n.id.channel(), nil, nil)
	}
	if len(c.batch) > 0 {
		n.health.ask(now)
	}
	return len(n.turns) > 0, n.isFlushed()
}

// expire removes a stream that is over, or whose peer does not answer. Node.mu is held.
func (c *connection) expire(s *Stream, now time.Time) {
	switch h := &c.node.health; {
	case s.over(), s.refuses && !s.owes:
		c.node.detach(s)
	case s.dialing != nil && !s.dialing.late.at.IsZero() && s.dialing.late.left(now, h) <= 0:
		s.fail(ErrNoAnswer)
	case s.closed && s.farewell.left(now, h) <= 0, !s.quiet.at.IsZero() && s.quiet.left(now, h) <= 0:
		s.fail(os.ErrDeadlineExceeded)
	case s.quiet.at.IsZero() && now.Sub(s.heardAt) >= quietTime:
		s.quiet = newDeadline(now, now.Add(quietAnswerTime))
		s.reconnected() // which the peer answers
	}
}

// take adds the next packet of a stream to the batch, and reports whether it has one. Node.mu is held.
func (c *connection) take(s *Stream, now time.Time) bool {
	if d := s.dialing; d != nil {
		if now.Before(d.next) {
			return false
		}
		if d.next = now.Add(openEvery); d.late.at.IsZero() {
			d.late = newDeadline(now, now.Add(answerTime))
		}
		c.add(s.peer, d.open, nil)
		c.add(d.bell, d.open, nil)
		return true
	}
	next, due := s.next(dataBytes)
	if due {
		s.numbered++
		c.add(s.peer, (&packet{segment: next, stream: s.id, number: s.numbered, refused: s.refuses}).encode(), &s.keys)
	}
	return due
}

func (c *connection) add(to string, data []byte, signer *keys) {
	c.batch, c.signers = append(c.batch, bus.Message{To: to, Data: data}), append(c.signers, signer)
}

func (c *connection) send(ctx context.Context) error {
	for i, k := range c.signers {
		if k != nil {
			c.batch[i].Data = k.sign(c.batch[i].Data)
		}
	}
	if err := c.call(func() error { return c.conn.Send(ctx, c.batch) }); err != nil {
		return err
	}
	c.worked, c.sent = true, time.Now()
	c.node.mu.Lock()
	defer c.node.mu.Unlock()
	c.node.health.answer(c.sent)
	return nil
}
