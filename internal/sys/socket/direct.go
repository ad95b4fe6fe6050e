package socket

import (
	"io"
	"net"
	"syscall"
)

// Outlet is a writer that can also write without waiting.
type Outlet interface {
	io.Writer
	// Try is that of Direct.
	Try(b []byte) (n int, err error)
}

// Direct writes to a connection without waiting, on the goroutine of the sender: waking another one for a frame that
// is alone costs more than the write. One goroutine may use it at a time.
type Direct struct {
	raw   syscall.RawConn
	write func(fd uintptr) bool // made once
	b     []byte                // to be written
	n     int                   // bytes of it that are written
	err   error
}

// NewDirect returns nil for a connection that is no socket itself: TLS, or a simulated one.
func NewDirect(conn net.Conn) *Direct {
	c, ok := conn.(syscall.Conn)
	if !ok {
		return nil
	}
	raw, err := c.SyscallConn()
	if err != nil {
		return nil // closed already: its reader reports it
	}
	d := &Direct{raw: raw}
	d.write = func(fd uintptr) bool {
		d.n, d.err = writeNow(fd, d.b)
		return true // do not wait until more can be written
	}
	return d
}

// Try writes as much of b as fits into the socket's buffer, possibly nothing, and returns the number of bytes.
func (d *Direct) Try(b []byte) (n int, err error) {
	d.b, d.n, d.err = b, 0, nil
	err = d.raw.Write(d.write)
	d.b = nil
	if err == nil {
		err = d.err
	}
	return d.n, err
}
