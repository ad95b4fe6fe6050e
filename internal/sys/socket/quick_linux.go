//go:build !race

package socket

import (
	"io"
	"net"
	"sync"
	"syscall"
	"unsafe"
)

// Quick returns a connection for an exchange of small messages, or conn itself if it is no socket.
//
// In a process that was idle, an ordinary system call wakes the monitor thread of Go's runtime, in case the call
// blocks. That costs more than the call. A socket of package net never blocks, so this connection does not announce
// its calls. The monitor, which also preempts goroutines, then wakes with the next timer or other system call.
func Quick(conn net.Conn) net.Conn {
	c, ok := conn.(syscall.Conn)
	if !ok {
		return conn
	}
	raw, err := c.SyscallConn()
	if err != nil {
		return conn // closed already
	}
	q := &quick{Conn: conn}
	q.in.init(syscall.SYS_READ, raw.Read)
	q.out.init(syscall.SYS_WRITE, raw.Write)
	return q
}

type quick struct {
	net.Conn
	in, out direction
}

// Read implements net.Conn.
func (q *quick) Read(b []byte) (int, error) {
	n, done, err := q.in.try(b)
	switch {
	case !done:
		return q.Conn.Read(b)
	case n == 0 && err == nil:
		return 0, io.EOF
	}
	return n, err
}

// Write implements net.Conn.
func (q *quick) Write(b []byte) (int, error) {
	n, done, err := q.out.try(b)
	if !done {
		return q.Conn.Write(b)
	}
	return n, err
}

// A large transfer, and one in announceEvery, is an ordinary call, so that the monitor runs in a busy process.
const (
	largestQuick  = 64 << 10
	announceEvery = 64
)

// direction makes the reads, or the writes, of a socket.
type direction struct {
	trap uintptr
	run  func() error // calls transfer whenever the socket is ready, until it returns true

	mu    sync.Mutex // held during a transfer, as the socket's own lock is
	calls uint
	rest  []byte
	errno syscall.Errno
}

func (d *direction) init(trap uintptr, poll func(func(fd uintptr) bool) error) {
	transfer := d.transfer
	d.trap, d.run = trap, func() error { return poll(transfer) }
}

// try transfers b, unless that is left to an ordinary call.
func (d *direction) try(b []byte) (n int, done bool, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.calls++; d.calls%announceEvery == 0 || len(b) == 0 || len(b) > largestQuick {
		return 0, false, nil
	}
	d.rest = b
	if err = d.run(); err == nil && d.errno != 0 {
		err = d.errno
	}
	n, d.rest = len(b)-len(d.rest), nil
	return n, true, err
}

// transfer reads once, or writes everything. It returns false if the socket is not ready.
func (d *direction) transfer(fd uintptr) bool {
	for {
		var n uintptr
		n, _, d.errno = syscall.RawSyscall(d.trap, fd, uintptr(unsafe.Pointer(&d.rest[0])), uintptr(len(d.rest)))
		if d.errno == syscall.EINTR {
			continue
		}
		if d.errno != 0 {
			return d.errno != syscall.EAGAIN
		}
		if d.rest = d.rest[n:]; len(d.rest) == 0 || d.trap == syscall.SYS_READ {
			return true
		}
	}
}

// writeNow writes as many bytes as fit into the socket's buffer, possibly none. The call is not announced either.
func writeNow(fd uintptr, b []byte) (int, error) {
	switch n, _, errno := syscall.RawSyscall(syscall.SYS_WRITE, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b))); errno {
	case 0:
		return int(n), nil
	case syscall.EAGAIN, syscall.EINTR:
		return 0, nil
	default:
		return 0, errno
	}
}
