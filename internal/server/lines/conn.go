package lines

import (
	"bufio"
	"bytes"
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
	keptBuffer = 1 << 20
	writePiece = 1 << 20         // a longer write shows its progress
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
	in      *bufio.Reader
	wake    chan struct{}
	written chan struct{} // closed when the writer has ended

	// A ping or a pong may wait behind a long line, so the progress of that line is a sign of life.
	moved   atomic.Bool // a piece has passed since isBusy
	parsing atomic.Bool

	mu struct {
		sync.Mutex
		before [][]byte // long lines, and the messages before them
		out    []byte
		queued int  // the messages in before and out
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
	s := &stream{rw: rw, in: bufio.NewReaderSize(rw, 64<<10), wake: make(chan struct{}, 1), written: make(chan struct{})}
	s.outlet, _ = rw.(outlet)
	go s.write()
	return s
}

func (s *stream) Receive() (*Message, error) {
	var pieces [][]byte
	line, err := s.in.ReadSlice('\n')
	for size := 0; errors.Is(err, bufio.ErrBufferFull); line, err = s.in.ReadSlice('\n') {
		if size += len(line); size >= lineLimit {
			return nil, fmt.Errorf("%w: a line has more than %d bytes", engine.ErrTooLarge, lineLimit)
		}
		pieces = append(pieces, bytes.Clone(line))
		s.moved.Store(true)
	}
	if err != nil { // a process that is killed may leave half a line
		return nil, io.EOF
	}
	if s.heard.Store(true); pieces != nil {
		s.parsing.Store(true)
		defer s.parsing.Store(false)
		line = bytes.Join(append(pieces, line), nil)
	}
	return Decode(line[:len(line)-1])
}

// isBusy reports whether a long line has been under way since the last call.
func (s *stream) isBusy() bool { return s.moved.Swap(false) || s.parsing.Load() }

func (s *stream) Send(m *Message) {
	if size := m.valueBytes(); size > keptBuffer {
		s.sendLong(m.Append(make([]byte, 0, size+64<<10)))
		return
	}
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

// sendLong queues a line that was encoded without the mutex, for which other senders would wait.
func (s *stream) sendLong(line []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mu.closed {
		return
	}
	s.mu.before, s.mu.out = append(s.mu.before, s.mu.out, line), nil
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
		before, single, sent := s.mu.before, s.mu.queued <= 1, s.mu.sent
		s.mu.before, s.mu.queued, s.mu.single, s.mu.sent = nil, 0, false, nil
		s.mu.Unlock()
		for i, b := range before {
			before[i] = nil
			s.writeAll(b)
		}
		s.writeAll(batch)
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

func (s *stream) writeAll(b []byte) {
	for piece := range slices.Chunk(b, writePiece) {
		if _, err := s.rw.Write(piece); err != nil {
			return // the reader notices the end
		}
		if len(piece) == writePiece {
			s.moved.Store(true)
		}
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
