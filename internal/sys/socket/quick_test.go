package socket_test

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl/internal/sys/socket"
	"github.com/pawl-go/pawl/internal/test/kit/platform"
)

func quickPair(t *testing.T) (a, b net.Conn) {
	platform.NeedUnixSockets(t)
	path := filepath.Join(t.TempDir(), "s")
	l, err := socket.Listen(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if a, err = socket.Dial(t.Context(), path); err == nil {
		b, err = l.Accept()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = a.Close(), b.Close() })
	return socket.Quick(a), socket.Quick(b)
}

func TestQuickCarriesMoreThanTheSocketHolds(t *testing.T) {
	a, b := quickPair(t)
	sent := make([]byte, 8<<20)
	rand.Read(sent)
	go func() {
		defer a.Close()
		for part := range slices.Chunk(sent, 60_001) {
			if n, err := a.Write(part); n != len(part) || err != nil {
				return
			}
		}
	}()
	var got bytes.Buffer
	if _, err := io.CopyBuffer(struct{ io.Writer }{&got}, b, make([]byte, 1000)); err != nil || !bytes.Equal(got.Bytes(), sent) {
		t.Errorf("%d of %d bytes, or others: %v", got.Len(), len(sent), err)
	}
}

func TestQuickFailsAsItsConnectionDoes(t *testing.T) {
	a, b := quickPair(t)
	buf := make([]byte, 1000)
	a.SetReadDeadline(time.Now().Add(time.Millisecond)) //nolint:forbidigo // a deadline of a real socket
	if _, err := a.Read(buf); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("read until the deadline: %v", err)
	}
	go b.Close()
	if _, err := b.Read(buf); !errors.Is(err, net.ErrClosed) {
		t.Errorf("read until Close: %v", err)
	}
	a.SetWriteDeadline(time.Now().Add(time.Minute)) //nolint:forbidigo // a deadline of a real socket
	var err error
	for err == nil {
		_, err = a.Write(buf)
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("write to a closed peer: %v", err)
	}
}
