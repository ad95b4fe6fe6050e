package relay

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/engine/bus"
)

const (
	// window bounds the bytes of one direction that are on the bus or unread. A writer waits from twice as many on.
	window = 512 << 10
	// shortWrite is the size up to which a write may exceed that bound by shortRoom. The farewell of TLS is such a write, and
	// Close must not wait for a bus that is away.
	shortWrite, shortRoom = 256, 16 << 10
	// farewellTime is how long a closed stream waits for a silent peer to acknowledge the rest.
	farewellTime = 5 * time.Second
	// A stream that has heard nothing for quietTime asks for an answer, and fails without one, as TCP's keep-alive does. Otherwise a
	// read without a deadline would hold the node's connection for a peer that is gone.
	quietTime, quietAnswerTime = 30 * time.Second, 30 * time.Second
)

// Stream is a connection through the bus. It implements net.Conn.
//
// A deadline that is two seconds or more away bounds the silence of the peer: it moves while bytes flow, and does not pass while
// the bus is away.
type Stream struct {
	node *Node
	id   id
	peer string // the address of the other node
	keys keys

	// Guarded by Node.mu.
	end
	changed           sync.Cond
	numbered, heard   uint64 // of the newest packet that was sent, and taken
	reading, writing  deadline
	farewell          deadline  // of a closed stream
	quiet             deadline  // of the answer to a quiet stream
	heardAt           time.Time // of the newest packet
	alarm             time.Time // of the timer that wakes the calls; zero: there is none
	failure           error     // nil while the stream works
	dialing           *dialing  // nil once the door has answered
	refuses, attached bool      // this end refuses the dialer; the node has the stream
}

// Read implements net.Conn.
func (s *Stream) Read(b []byte) (int, error) {
	s.node.mu.Lock()
	defer s.node.mu.Unlock()
	if err := s.await(&s.reading, func() bool { return s.unread.Len() > 0 || s.ended }); err != nil {
		return 0, err
	}
	if s.unread.Len() == 0 {
		return 0, io.EOF
	}
	n := s.read(b)
	if s.owes {
		s.node.nudge()
	}
	return n, nil
}

// Write implements net.Conn. It writes all of b or nothing.
func (s *Stream) Write(b []byte) (int, error) {
	s.node.mu.Lock()
	defer s.node.mu.Unlock()
	room := 2 * window
	if len(b) <= shortWrite {
		room += shortRoom
	}
	switch err := s.await(&s.writing, func() bool { return s.unacked.Len() < room || s.ended }); {
	case err != nil:
		return 0, err
	case s.ended && s.unread.Len() == 0:
		return 0, io.ErrClosedPipe
	case !s.ended: // else the caller must not close the stream before it has read the peer's last words
		s.unacked.Write(b)
		s.node.nudge()
	}
	return len(b), nil
}

// await waits until ready reports true. Node.mu is held.
func (s *Stream) await(d *deadline, ready func() bool) error {
	for {
		now, left := time.Now(), time.Duration(0)
		if !d.at.IsZero() {
			left = d.left(now, &s.node.health)
		}
		switch {
		case s.closed:
			return net.ErrClosed
		case s.failure != nil:
			return s.failure
		case !d.at.IsZero() && left <= 0:
			return os.ErrDeadlineExceeded
		case ready():
			return nil
		case left > 0 && (s.alarm.IsZero() || s.alarm.After(now.Add(left))): // a deadline that keeps moving costs one timer in each period
			s.alarm = now.Add(left)
			time.AfterFunc(left, func() { s.change(func() { s.alarm = time.Time{} }) })
		}
		s.changed.Wait()
	}
}

func (s *Stream) change(f func()) {
	s.node.mu.Lock()
	defer s.node.mu.Unlock()
	f()
	s.changed.Broadcast()
}

// arrive takes a packet with the right MAC. Node.mu is held.
func (s *Stream) arrive(now time.Time, p *packet) {
	if p.number <= s.heard {
		return
	}
	s.heardAt, s.quiet = now, deadline{}
	if s.heard, s.dialing = p.number, nil; p.refused {
		s.fail(ErrRefused)
		return
	}
	arrived, freed := s.take(p.segment)
	if arrived {
		s.reading.renew(now)
	}
	if freed {
		s.writing.renew(now)
		s.farewell.renew(now)
	}
	s.changed.Broadcast()
	if s.owes || s.finished || freed && s.sent < s.acked+uint64(s.unacked.Len()) {
		s.node.nudge()
	}
}

// fail ends the stream without a word to the peer. Node.mu is held.
func (s *Stream) fail(err error) {
	if s.failure == nil {
		s.failure = err
	}
	s.node.detach(s)
	s.changed.Broadcast()
}

// Close implements net.Conn. The bytes that were written are still delivered.
func (s *Stream) Close() error {
	s.change(s.hangUp)
	return nil
}

// hangUp is Close with Node.mu held.
func (s *Stream) hangUp() {
	if now := time.Now(); !s.closed {
		s.close()
		s.farewell = newDeadline(now, now.Add(farewellTime))
		s.node.nudge()
	}
}

var errAbandoned = errors.New("the relayed connection gives way to a direct one")

// Abandon ends the stream, and does not tell the peer. A server gives a worker that has hung up only a moment to come back, and
// a silent one some seconds.
func (s *Stream) Abandon() { s.change(func() { s.fail(errAbandoned) }) }

// Works reports whether the stream has neither ended nor failed.
func (s *Stream) Works() bool {
	s.node.mu.Lock()
	defer s.node.mu.Unlock()
	return s.attached && !s.closed
}

// SetDeadline implements net.Conn.
func (s *Stream) SetDeadline(t time.Time) error {
	return errors.Join(s.SetReadDeadline(t), s.SetWriteDeadline(t))
}

// SetReadDeadline implements net.Conn.
func (s *Stream) SetReadDeadline(t time.Time) error { return s.limit(&s.reading, t) }

// SetWriteDeadline implements net.Conn.
func (s *Stream) SetWriteDeadline(t time.Time) error { return s.limit(&s.writing, t) }

func (s *Stream) limit(d *deadline, t time.Time) error {
	s.node.mu.Lock()
	defer s.node.mu.Unlock()
	// The usual new deadline is behind the alarm, which then wakes a waiting call in time.
	if *d = newDeadline(time.Now(), t); s.alarm.IsZero() || t.Before(s.alarm) {
		s.changed.Broadcast()
	}
	return nil
}

// LocalAddr implements net.Conn.
func (s *Stream) LocalAddr() net.Addr { return bus.Addr(s.node.id.channel()) }

// RemoteAddr implements net.Conn.
func (s *Stream) RemoteAddr() net.Addr { return bus.Addr(s.peer) }
