// Package socket listens on Unix sockets and dials them: open to their owner only, with paths of any length, and in
// place of the socket that a dead process has left. [Direct] writes to any kind of socket without waiting,
// and [Bell] passes an answer from its reader to the goroutine that waits for it.
package socket

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"syscall"

	"github.com/pawl-go/pawl/internal/sys/system"
)

// limit is the longest path that is passed to the system. The smallest sun_path among the
// systems of Go holds 104 bytes, including the terminator.
const limit = 103

// Listen opens a socket at path, for its owner only. It replaces the socket that a
// dead process left behind; one that is answered, and a file that is no socket,
// is an error. Closing the listener removes the socket.
func Listen(ctx context.Context, path string) (net.Listener, error) {
	if err := replaceable(ctx, path); err != nil {
		return nil, fmt.Errorf("listen on %s: %w", path, err)
	}
	short, release, err := shorten(path)
	if err != nil {
		return nil, fmt.Errorf("listen on %s: %w", path, err)
	}
	defer release()
	// The mode is set before the socket has a name, so that nobody else can
	// ever connect, and after, where a system does not heed that.
	lc := net.ListenConfig{Control: func(_, _ string, c syscall.RawConn) error {
		return c.Control(system.Private)
	}}
	l, err := lc.Listen(ctx, "unix", short)
	if err != nil {
		return nil, fmt.Errorf("listen on %s: %w", path, err)
	}
	ul := l.(*net.UnixListener)
	ul.SetUnlinkOnClose(false) // by its short path, which is gone by then
	if err := os.Chmod(path, 0o600); err != nil {
		_ = ul.Close()
		return nil, fmt.Errorf("listen on %s: %w", path, err)
	}
	return &listener{UnixListener: ul, path: path}, nil
}

// listener removes its socket when it is closed.
type listener struct {
	*net.UnixListener
	path string
}

func (l *listener) Close() error {
	err := l.UnixListener.Close()
	if !errors.Is(err, net.ErrClosed) {
		_ = os.Remove(l.path) // a stale socket does no harm
	}
	return err
}

// replaceable removes the socket that a dead process left at path.
func replaceable(ctx context.Context, path string) error {
	switch fi, err := os.Lstat(path); {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case fi.Mode().Type() != fs.ModeSocket:
		return errors.New("there is a file of that name that is not a socket; move it away")
	}
	c, err := Dial(ctx, path)
	if err == nil {
		_ = c.Close()
		return errors.New("another process answers there; stop it, or use another data directory")
	}
	if !system.Refused(err) {
		return fmt.Errorf("check for a running server: %w", err)
	}
	return os.Remove(path)
}

// Dial connects to the socket at path.
func Dial(ctx context.Context, path string) (net.Conn, error) {
	short, release, err := shorten(path)
	if err != nil {
		return nil, fmt.Errorf("dial %s: %w", path, err)
	}
	defer release()
	var d net.Dialer
	return d.DialContext(ctx, "unix", short)
}

// shorten gives a path by which the system can bind or reach a socket: the path itself, one through a link, or a relative one.
func shorten(path string) (short string, release func(), err error) {
	if len(path) <= limit {
		return path, func() {}, nil
	}
	if short, release, err = throughLink(path); err == nil {
		return short, release, nil
	}
	// On Windows a link needs a privilege. A relative path is the last choice, since the working directory may change meanwhile.
	here, _ := os.Getwd() // Rel fails without it
	if near, bad := filepath.Rel(here, path); bad == nil && len(near) <= limit {
		return near, func() {}, nil
	}
	return "", nil, err
}

// throughLink gives a path through a symbolic link in the temporary directory, which
// is needed only until the socket is bound or reached.
func throughLink(path string) (short string, release func(), err error) {
	full, err := filepath.Abs(filepath.Dir(path))
	if err != nil {
		return "", nil, err
	}
	tmp, err := os.MkdirTemp("", "pawl")
	if err != nil {
		return "", nil, fmt.Errorf("the path has %d bytes, a socket's may have %d, and a shorter way to it cannot be made: %w",
			len(path), limit, err)
	}
	release = func() { _ = os.RemoveAll(tmp) }
	link := filepath.Join(tmp, "d")
	if err := os.Symlink(full, link); err != nil {
		release()
		return "", nil, fmt.Errorf("the path has %d bytes, a socket's may have %d, and a shorter way to it cannot be made: %w",
			len(path), limit, err)
	}
	short = filepath.Join(link, filepath.Base(path))
	if len(short) > limit {
		release()
		return "", nil, fmt.Errorf("the path has %d bytes, a socket's may have %d, and the temporary directory (TMPDIR) is no shorter way: use a shorter data directory",
			len(path), limit)
	}
	return short, release, nil
}

// The sockets of a server in its data directory. Either socket names the server.
const (
	APIName    = "pawl.sock"   // for the HTTP API
	EngineName = "engine.sock" // for the workers in Go
)

// Beside returns the path of the socket with a name, and true, if path is that of either socket of a server.
func Beside(path, name string) (string, bool) {
	dir, base := filepath.Split(path)
	if base == APIName || base == EngineName {
		return dir + name, true
	}
	return path, false
}

// QuickListener returns a listener whose connections are [Quick]. Below TLS it is the only way to get such connections.
func QuickListener(l net.Listener) net.Listener { return quickListener{l} }

type quickListener struct{ net.Listener }

// Accept implements net.Listener.
func (l quickListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return Quick(c), nil
}
