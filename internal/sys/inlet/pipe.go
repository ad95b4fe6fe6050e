package inlet

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"time"
)

// Dial connects to the listener through memory. Unlike a net.Pipe the connection has buffers, as a socket has: a
// writer does not wait for the reader, and what was written before Close can still be read.
func (l *Listener) Dial(ctx context.Context) (net.Conn, error) {
	up, down := newPipe(), newPipe()
	select {
	case l.conns <- &conn{addr: l.addr, in: up, out: down}:
		return &conn{addr: l.addr, in: down, out: up}, nil
	case <-l.closed:
		return nil, net.ErrClosed
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// pipeBytes is the number of unread bytes from which a writer waits.
const pipeBytes = 1 << 20

// pipe is one direction of a connection.
type pipe struct {
	mu             sync.Mutex
	changed        sync.Cond
	unread         bytes.Buffer
	reader, writer end
}

// end is the state of the reader or the writer of a pipe.
type end struct {
	closed   bool
	deadline time.Time
	alarm    time.Time // of the timer that wakes a wait; zero: there is none
}

func newPipe() *pipe {
	p := &pipe{}
	p.changed.L = &p.mu
	return p
}

func (p *pipe) change(f func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f()
	p.changed.Broadcast()
}

// await waits until ready returns true, unless e is closed or late. A deadline that keeps moving ahead costs one
// timer in each of its periods. mu is held.
func (p *pipe) await(e *end, ready func() bool) error {
	for {
		switch timed := !e.deadline.IsZero(); {
		case e.closed:
			return net.ErrClosed
		case timed && time.Until(e.deadline) <= 0:
			return os.ErrDeadlineExceeded
		case ready():
			return nil
		case timed && (e.alarm.IsZero() || e.alarm.After(e.deadline)):
			e.alarm = e.deadline
			time.AfterFunc(time.Until(e.alarm), func() { p.change(func() { e.alarm = time.Time{} }) })
		}
		p.changed.Wait()
	}
}

// conn implements net.Conn.
type conn struct {
	addr    net.Addr
	in, out *pipe
}

func (c *conn) Read(b []byte) (int, error) {
	p := c.in
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.await(&p.reader, func() bool { return p.unread.Len() > 0 || p.writer.closed }); err != nil {
		return 0, err
	}
	p.changed.Broadcast()
	return p.unread.Read(b)
}

func (c *conn) Write(b []byte) (int, error) {
	p := c.out
	p.mu.Lock()
	defer p.mu.Unlock()
	if err := p.await(&p.writer, func() bool { return p.unread.Len() < pipeBytes || p.reader.closed }); err != nil {
		return 0, err
	}
	if p.reader.closed {
		return 0, io.ErrClosedPipe
	}
	p.changed.Broadcast()
	return p.unread.Write(b)
}

func (c *conn) Close() error {
	c.in.change(func() { c.in.reader.closed = true })
	c.out.change(func() { c.out.writer.closed = true })
	return nil
}

func (c *conn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

func (c *conn) SetReadDeadline(t time.Time) error {
	c.in.change(func() { c.in.reader.deadline = t })
	return nil
}

func (c *conn) SetWriteDeadline(t time.Time) error {
	c.out.change(func() { c.out.writer.deadline = t })
	return nil
}

func (c *conn) LocalAddr() net.Addr  { return c.addr }
func (c *conn) RemoteAddr() net.Addr { return c.addr }
