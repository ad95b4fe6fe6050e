package socket_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"os"
	"syscall"
	"testing"

	"github.com/pawl-go/pawl/internal/sys/socket"
)

// outletPair returns the ends of a blocking socket, as a child process inherits one.
func outletPair(t *testing.T) (socket.Outlet, *os.File) {
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	here, there := os.NewFile(uintptr(fds[0]), "here"), os.NewFile(uintptr(fds[1]), "there")
	t.Cleanup(func() { _, _ = here.Close(), there.Close() })
	return socket.NewOutlet(here), there
}

func TestOutletTriesWithoutWaitingAndWritesTheRest(t *testing.T) {
	outlet, peer := outletPair(t)
	sent := make([]byte, 8<<20)
	rand.Read(sent)
	rest := sent
	for n, err := 1, error(nil); n > 0; rest = rest[n:] { // the peer does not read yet, so this fills the socket's buffer
		if n, err = outlet.Try(rest); err != nil {
			t.Fatal(err)
		}
	}
	written := make(chan error)
	go func() { _, err := outlet.Write(rest); written <- err }()
	got := make([]byte, len(sent))
	_, err := io.ReadFull(peer, got)
	if err = errors.Join(err, <-written); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("other bytes have arrived, or %v", err)
	}
}

func TestOutletFailsWhenItsPeerCloses(t *testing.T) {
	outlet, peer := outletPair(t)
	go func() {
		_, _ = peer.Read(make([]byte, 1))
		_ = peer.Close()
	}()
	if n, err := outlet.Write(make([]byte, 8<<20)); err == nil {
		t.Errorf("%d bytes are written to a closed peer", n)
	}
}
