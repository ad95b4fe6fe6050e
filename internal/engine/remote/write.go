package remote

import (
	"context"
	"fmt"
	"net"
	"runtime"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// An acknowledgement is sent after this many frames, or bytes.
const (
	ackEvery = 256
	ackBytes = 1 << 20
)

// window limits the bytes of frames in flight. Further messages wait unencoded, since the
// engine or the dispatcher holds their content anyway. So a worker that is slow to read
// costs no more than this, and disturbs nobody. It is more than ackBytes, or both ends
// would wait.
const window = 8 << 20

// burst is a number of frames that a single call does not cause.
const burst = 4

// write sends the queued frames, and a heartbeat when the connection is idle.
func (s *stream) write(connected context.Context, c net.Conn) error {
	commits := &commitWait{s: s, c: c, connected: connected}
	commits.renew()
	beat := time.NewTicker(s.silence / 4)
	defer beat.Stop()
	var b []byte
	for {
		if s.busy.Load() {
			runtime.Gosched() // the goroutines that the burst has woken add their messages to this write
		}
		if s.collect != nil {
			s.collect()
		}
		var err error
		if b, err = s.gather(c, commits, b[:0]); err != nil {
			return err
		}
		if len(b) == 0 && s.owes() {
			b = wire.Append(b, wire.Frame{Kind: wire.KindBeat, Ack: s.ack()})
		}
		if len(b) > 0 {
			if err := s.put(c, b); err != nil {
				return err
			}
			continue
		}
		select {
		case <-s.wake:
		case <-beat.C:
			if err := s.beat(c); err != nil {
				return err
			}
		case <-connected.Done():
			return nil
		}
	}
}

// gather appends the frames that are due to b. Before it waits for a commit, it sends the frames that need not wait.
func (s *stream) gather(c net.Conn, commits *commitWait, b []byte) ([]byte, error) {
	urgent := false // a frame in b is not lazy
	for len(b) < 64<<10 {
		m, ok := s.pick()
		if !ok {
			break
		}
		if s.ready != nil && m.after != 0 && !s.committed(m.after) {
			if urgent {
				if err := s.put(c, b); err != nil {
					return nil, err
				}
				b, urgent = b[:0], false
			}
			if err := commits.wait(m.after); err != nil {
				return nil, err
			}
		}
		var err error
		if b, err = s.frame(c, b, &m); err != nil {
			return nil, err
		}
		urgent = urgent || !m.lazy
	}
	return b, nil
}

// commitWait waits for commits, and sends heartbeats meanwhile: a session outlives a log that is away.
type commitWait struct {
	s         *stream
	c         net.Conn
	connected context.Context
	quiet     context.Context // ends when a heartbeat is due; many short waits share it
	stop      context.CancelFunc
}

func (w *commitWait) renew() { w.quiet, w.stop = context.WithTimeout(w.connected, w.s.silence/4) }

func (w *commitWait) wait(p engine.Position) error {
	for {
		err := w.s.ready(w.quiet, p)
		if err == nil || w.quiet.Err() == nil {
			return err
		}
		if w.stop(); w.connected.Err() != nil {
			return w.connected.Err()
		}
		w.renew()
		if err := w.s.beat(w.c); err != nil {
			return err
		}
	}
}

func (s *stream) beat(c net.Conn) error {
	return s.put(c, wire.Append(nil, wire.Frame{Kind: wire.KindBeat, Ack: s.ack()}))
}

func (s *stream) put(c net.Conn, b []byte) error {
	if s.writing != nil {
		s.writing <- struct{}{}
		defer func() { <-s.writing }()
	}
	if err := c.SetWriteDeadline(time.Now().Add(s.silence)); err != nil {
		return err
	}
	_, err := c.Write(b)
	return err
}

// farewellTime bounds each of the two waits of farewell.
const farewellTime = time.Second

// farewell tells the worker why its session has ended, and reports whether that was possible. It gives up behind a write that is stuck.
// A second write would wait for a mutex in TLS, which no deadline interrupts, and which stops a virtual clock.
func (s *stream) farewell(c net.Conn, why wire.Fenced) bool {
	select {
	case s.writing <- struct{}{}:
		defer func() { <-s.writing }()
	case <-time.After(farewellTime):
		return false
	}
	return c.SetWriteDeadline(time.Now().Add(farewellTime)) == nil && send(c, wire.KindFenced, why) == nil
}

// pick takes the next message that this connection has not sent, if it is due.
func (s *stream) pick() (message, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next >= len(s.queue) || s.queue[s.next].seq > s.due || s.flying >= window {
		return message{}, false
	}
	s.next++
	return s.queue[s.next-1], true
}

// frame appends the frame of m, which is sent next, to b. Of a large message it sends all parts but the last.
func (s *stream) frame(c net.Conn, b []byte, m *message) (_ []byte, err error) {
	f, size := wire.Frame{Kind: m.kind, Seq: m.seq, Ack: s.ack(), Body: m.body}, len(m.body)
	if m.probes {
		b = appendProbe(b)
	}
	start := len(b)
	if m.value != nil {
		b, size, err = s.encode(b, f, m.value)
	} else {
		b = wire.Append(b, f)
	}
	if err != nil {
		return nil, err
	}
	if s.splits && size > partBytes {
		if b, err = s.putParts(c, b[:start], f, b[len(b)-size:]); err != nil {
			return nil, err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.commits.noteSent(m)
	if len(s.queue) > 0 && s.queue[0].seq <= m.seq { // not acknowledged meanwhile
		s.queue[m.seq-s.queue[0].seq].size = size
		s.flying += size
	}
	return b, nil
}

// encode appends the frame of a value, or of its replacement. Without a replacement the session ends: each further connection would fail
// at the same message, and no later message would ever arrive.
func (s *stream) encode(b []byte, f wire.Frame, value any) (_ []byte, size int, _ error) {
	limit := wire.BodyLimit
	if s.splits {
		limit = joinedLimit
	}
	whole, size, err := wire.AppendMessage(b, f, value, limit)
	if err != nil && s.replace != nil {
		if other := s.replace(value, err); other != nil {
			whole, size, err = wire.AppendMessage(b, f, other, limit)
		}
	}
	if err != nil {
		return nil, 0, fmt.Errorf("%w: encode a %T: %w", wire.ErrMalformed, value, err)
	}
	return whole, size, nil
}

func (s *stream) ack() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.told, s.heard = s.got, 0
	return s.got
}

func (s *stream) owes() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.got-s.told >= ackEvery || s.heard >= ackBytes
}
