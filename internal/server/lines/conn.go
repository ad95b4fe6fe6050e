package lines

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Conn carries the messages of one application.
type Conn interface {
	// Receive waits for the next message. It returns io.EOF when the connection has ended,
	// and another error for a line that is not a message. One goroutine calls it.
	Receive() (*Message, error)
	// Send queues a message without blocking. It is safe for concurrent use.
	Send(m *Message)
	// Close sends the queued messages and ends the connection. It may be called again.
	Close()
}

const (
	lineLimit  = 32 << 20 // twice the default limit of an outcome
	keptBuffer = 1 << 20
	closeWait  = 2 * time.Second // for an application that does not read
)

// stream is a Conn on a stream of bytes. Messages that are ready together leave in one write, on the goroutine of the writer.
//
// While application and engine take turns with single messages, the sender writes its message itself: waking the
// writer would take longer than the write. A second message without a received one in between ends that.
type stream struct {
	rw      io.ReadWriteCloser
	outlet  outlet      // rw, if it can write without waiting; else nil
	heard   atomic.Bool // a message has been received since a sender last wrote
	in      *bufio.Scanner
	wake    chan struct{}
	written chan struct{} // closed when the writer has ended

	mu struct {
		sync.Mutex
		out    []byte
		queued int  // the messages in out
		single bool // the writer is idle, and its last write had at most one message
		closed bool
		sent   chan struct{} // closed after the next write; nil unless flush waits
	}
}

// outlet is a writer that can also write without waiting, such as a socket.Outlet.
type outlet interface {
	// Try writes as much of b as fits at once, possibly nothing.
	Try(b []byte) (n int, err error)
}

// NewConn returns a connection on rw, which it owns.
func NewConn(rw io.ReadWriteCloser) Conn {
	s := &stream{rw: rw, in: bufio.NewScanner(rw), wake: make(chan struct{}, 1), written: make(chan struct{})}
	s.outlet, _ = rw.(outlet)
	s.in.Buffer(make([]byte, 64<<10), lineLimit)
	s.in.Split(func(b []byte, _ bool) (int, []byte, error) {
		return bufio.ScanLines(b, false) // a process that is killed may leave half a line
	})
	go s.write()
	return s
}

func (s *stream) Receive() (*Message, error) {
	if s.in.Scan() {
		s.heard.Store(true)
		return Decode(s.in.Bytes())
	}
	if errors.Is(s.in.Err(), bufio.ErrTooLong) {
		return nil, fmt.Errorf("%w: a line has more than %d bytes", engine.ErrTooLarge, lineLimit)
	}
	return nil, io.EOF
}

func (s *stream) Send(m *Message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mu.closed {
		return
	}
	s.mu.out = m.Append(s.mu.out)
	if s.mu.queued == 0 && s.mu.single && s.outlet != nil && s.heard.Swap(false) {
		n, _ := s.outlet.Try(s.mu.out) // the reader notices the end
		if s.mu.out = slices.Delete(s.mu.out, 0, n); len(s.mu.out) == 0 {
			return
		}
	}
	if s.mu.queued++; s.mu.queued == 1 {
		signal(s.wake)
	}
}

// flush waits until the queued messages are written, or the connection has ended.
func (s *stream) flush() {
	s.mu.Lock()
	if s.mu.queued == 0 && s.mu.single {
		s.mu.Unlock()
		return
	}
	if s.mu.sent == nil {
		s.mu.sent = make(chan struct{})
	}
	sent := s.mu.sent
	s.mu.Unlock()
	signal(s.wake)
	select {
	case <-sent:
	case <-s.written:
	}
}

func (s *stream) write() {
	defer close(s.written)
	var batch []byte
	for closed := false; !closed; {
		<-s.wake
		runtime.Gosched() // goroutines that are ready add their messages first
		s.mu.Lock()
		batch, s.mu.out, closed = s.mu.out, batch[:0], s.mu.closed
		single, sent := s.mu.queued <= 1, s.mu.sent
		s.mu.queued, s.mu.single, s.mu.sent = 0, false, nil
		s.mu.Unlock()
		if len(batch) > 0 {
			_, _ = s.rw.Write(batch) // the reader notices the end
		}
		if cap(batch) > keptBuffer {
			batch = nil
		}
		if sent != nil {
			close(sent)
		}
		s.mu.Lock()
		s.mu.single = single
		s.mu.Unlock()
	}
}

func (s *stream) Close() {
	s.mu.Lock()
	s.mu.closed = true
	s.mu.Unlock()
	signal(s.wake)
	select {
	case <-s.written:
	case <-time.After(closeWait):
	}
	_ = s.rw.Close()
	<-s.written
}

// signal wakes the goroutine that receives from c, a channel of size 1.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
