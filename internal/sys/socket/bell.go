package socket

import (
	"encoding/binary"
	"os"
	"sync/atomic"
	"syscall"
	"time"
)

// Bell passes the answer to a lone request from the reader of a socket to the goroutine that
// waits for it, without waking a second thread.
//
// A goroutine that waits on a channel is made runnable by the sender, and Go then wakes another
// thread to look for it. That costs more than a round trip over loopback. Await waits in Go's
// network poller instead, where the reader's thread finds it as soon as the reader blocks. The
// answer still travels by the channel, so a ring that is missing costs only time.
//
// The methods are safe for concurrent use. Those of a nil Bell do nothing.
type Bell[T any] struct {
	file    *os.File
	raw     syscall.RawConn
	awaited atomic.Pointer[chan T] // nil while no goroutine waits
	until   time.Time              // deadline of file; used by the goroutine that waits
	arrived func(fd uintptr) bool  // made once
}

// bellPatience bounds Await. A busy process seldom asks its poller, and Await ignores contexts.
const bellPatience = 2 * time.Millisecond

// NewBell returns nil if the system has no bells, or no file descriptor is left.
func NewBell[T any]() *Bell[T] {
	file := newBellFile()
	if file == nil {
		return nil
	}
	raw, err := file.SyscallConn()
	if err != nil {
		_ = file.Close() // never used
		return nil
	}
	b := &Bell[T]{file: file, raw: raw}
	b.arrived = func(uintptr) bool { return len(*b.awaited.Load()) > 0 }
	return b
}

// Await returns when a buffered channel has a value, and within two milliseconds in any case. The
// caller then receives as usual. Await returns at once if another goroutine waits, or if the
// caller's deadline is near; zero means that it has none.
func (b *Bell[T]) Await(ch *chan T, deadline time.Time) {
	if b == nil {
		return
	}
	now := time.Now()
	if !deadline.IsZero() && deadline.Sub(now) < 50*bellPatience || !b.awaited.CompareAndSwap(nil, ch) {
		return
	}
	defer b.awaited.Store(nil)
	if b.until.Sub(now) < bellPatience/2 { // not for each wait, since setting a timer wakes a thread too
		b.until = now.Add(bellPatience)
		if b.file.SetReadDeadline(b.until) != nil {
			return
		}
	}
	_ = b.raw.Read(b.arrived) // it fails at the deadline, or when the bell is closed
}

// Ring ends Await if its channel has a value. Call it after sending.
func (b *Bell[T]) Ring() {
	if b == nil {
		return
	}
	if ch := b.awaited.Load(); ch != nil && len(*ch) > 0 {
		_ = b.raw.Control(ring) // it fails when the bell is closed
	}
}

var one = binary.NativeEndian.AppendUint64(nil, 1)

// ring adds to the counter of the file. It is never read: the poller reports each write.
func ring(fd uintptr) { _, _ = writeNow(fd, one) }

// Close ends all waits.
func (b *Bell[T]) Close() {
	if b != nil {
		_ = b.file.Close() // it has no data to lose
	}
}
