package mesh

import (
	"fmt"
	"net"

	"github.com/pawl-go/pawl/internal/sys/socket"
)

// beginDirect reports whether a frame may be written at once; if so, the caller must
// call writeDirect. s.mu is held.
func (s *stream) beginDirect(frame *buffer) bool {
	if s.direct == nil || s.flushing || !s.queue.Empty() || isLarge(frame.b) {
		return false
	}
	s.flushing = true
	s.users.Add(1)
	return true
}

// writeDirect writes a frame. It starts a goroutine for the bytes that did not fit,
// and for frames queued meanwhile.
func (s *stream) writeDirect(conn net.Conn, d *socket.Direct, frame []byte) {
	n, err := d.Try(frame)
	s.writes.Add(1)
	if err != nil {
		s.users.Done()
		s.link.streamLost(s, conn, fmt.Errorf("write: %w", err))
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.users.Done()
	if s.conn != conn {
		return // flushing is the next connection's
	}
	if n < len(frame) {
		s.rest = append(s.rest[:0], frame[n:]...)
	}
	if n < len(frame) || !s.queue.Empty() {
		s.users.Add(1)
		go s.flush(conn)
		return
	}
	s.flushed()
}

// asksAlone reports whether a single call waits for its reply on a socket.
func (s *stream) asksAlone() bool {
	if s.asking.Load() != 1 {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.direct != nil
}
