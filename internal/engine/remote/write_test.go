package remote

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// writing runs the writer of a stream. The result waits for the next write, and checks its number of frames, which
// have no body, and how long it took.
func writing(t *testing.T, s *stream) (expect func(frames int, after time.Duration)) {
	s.silence, s.wake = time.Hour, make(chan struct{}, 1)
	near, far := net.Pipe()
	t.Cleanup(func() { far.Close() })
	go s.write(t.Context(), near)
	synctest.Wait()
	return func(frames int, after time.Duration) {
		t.Helper()
		began := time.Now() //nolint:forbidigo // virtual time
		n, err := far.Read(make([]byte, 1024))
		n, took := n/len(wire.Append(nil, wire.Frame{})), time.Since(began) //nolint:forbidigo // virtual time
		if err != nil || n != frames || took != after {
			t.Errorf("%d frames after %v, %v; want %d after %v", n, took, err, frames, after)
		}
	}
}

func TestLazyMessagesLeaveWithTheNextOrLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &stream{}
		expect := writing(t, s)
		lazy := message{kind: wire.KindCall, lazy: true}
		for range 2 {
			s.add(lazy)
			expect(1, linger)
		}
		s.add(lazy)
		synctest.Wait()
		s.add(message{kind: wire.KindCall})
		expect(2, 0)
		s.add(lazy)
		s.hurry()
		expect(1, 0)
	})
}

func TestFramesDoNotWaitForLaterCommits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var last engine.Position
		s := &stream{committed: func(p engine.Position) bool { return p <= last }}
		s.ready = func(_ context.Context, p engine.Position) error {
			<-time.After(time.Second)
			last = p
			return nil
		}
		expect := writing(t, s)
		for _, p := range []engine.Position{1, 1, 2} {
			s.add(message{kind: wire.KindEvent, after: p})
		}
		expect(2, time.Second)
		expect(1, time.Second)
	})
}

// stuckConn is a connection whose peer reads nothing. It counts the writes that have begun.
type stuckConn struct {
	net.Conn
	writes atomic.Int32
	closed chan struct{}
}

func (*stuckConn) SetWriteDeadline(time.Time) error { return nil }

func (c *stuckConn) Write([]byte) (int, error) {
	if c.writes.Add(1) == 1 {
		<-c.closed
	}
	return 0, net.ErrClosed
}

func TestAFarewellDoesNotWriteBesideAStuckWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, c := &stream{writing: make(chan struct{}, 1)}, &stuckConn{closed: make(chan struct{})}
		defer close(c.closed)
		go func() { _ = s.beat(c) }()
		synctest.Wait()
		if s.farewell(c, wire.Fenced{}) || c.writes.Load() != 1 {
			t.Errorf("%d writes were under way at once", c.writes.Load())
		}
	})
}
