package serve

import (
	"io"
	"log/slog"
	"net"
	"os"

	"github.com/pawl-go/pawl/internal/sys/socket"
	"github.com/pawl-go/pawl/internal/sys/system"
)

// parent returns standard input and output. If they are sockets, no thread blocks on them.
func (c *commands) parent() io.ReadWriteCloser {
	p := &stdio{ReadCloser: interruptible(c.In), Writer: c.Out}
	if f := socketFile(c.Out); f != nil {
		if outlet := socket.NewOutlet(f); outlet != nil {
			return outletStdio{p.ReadCloser, outlet}
		}
	}
	if conn := socketOf(c.Out); conn != nil {
		p.Writer = conn
	}
	return p
}

type stdio struct {
	io.ReadCloser
	io.Writer
}

// outletStdio is a stdio that lines.NewConn can write to without waiting.
type outletStdio struct {
	io.ReadCloser
	socket.Outlet
}

// interruptible returns a reader whose Close interrupts a read, which that of a file does not.
func interruptible(in io.Reader) io.ReadCloser {
	if conn := socketOf(in); conn != nil {
		return conn
	}
	r, w := io.Pipe()
	go func() {
		_, err := io.Copy(w, in)
		w.CloseWithError(err)
	}()
	return r
}

// socketFile returns a standard stream if it is a socket, or else nil.
func socketFile(stream any) *os.File {
	if f, ok := stream.(*os.File); ok {
		if info, err := f.Stat(); err == nil && info.Mode()&os.ModeSocket != 0 {
			return f
		}
	}
	return nil
}

func socketOf(stream any) net.Conn {
	if f := socketFile(stream); f != nil {
		if conn, err := net.FileConn(f); err == nil {
			return socket.Quick(conn)
		}
	}
	return nil
}

// detach ends the standard streams, for whose end the parent and its own parent may wait.
func detach(parent io.Closer, logFile string, log *slog.Logger) {
	if p, ok := parent.(*stdio); ok {
		if socket, ok := p.Writer.(net.Conn); ok {
			_ = socket.Close() // all is written
		}
	}
	if err := system.Detach(logFile); err != nil {
		log.Warn("the engine continues for other processes, and cannot detach from its parent", "error", err)
	}
}
