package live

import (
	"container/list"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/sys/memory"
)

// The sizes of a Memory in bytes, in a process with the full budget of package memory.
const (
	// ReaderBytes bounds the updates that readers have received and not finished with, including their copies (held.go). A reader has
	// finished with its updates when it asks for more, or is closed.
	ReaderBytes = 128 << 20
	// tailBytes bounds the last entries that feeds keep for their readers.
	tailBytes = 64 << 20
	// freeBytes of each claim do not count, so that stalled readers of large entries cannot stop readers of small ones.
	freeBytes = 8 << 10
)

// roomPatience is how long a reader waits for room while no other reader returns any.
const roomPatience = 5 * time.Second

// Memory is the room for updates that the hubs of an App or a server share. It is safe for concurrent use.
type Memory struct{ updates, tails *budget }

// NewMemory returns a Memory of which nothing is used.
func NewMemory() *Memory {
	b := memory.Current()
	return &Memory{newBudget(b.Scale(ReaderBytes)), newBudget(b.Scale(tailBytes))}
}

// budget is a number of bytes that claims share. Those that wait get room in their order.
type budget struct {
	size     int
	returned atomic.Uint64 // counts the returns of room

	mu      sync.Mutex
	used    int64
	waiting list.List // of *waiter
}

type waiter struct {
	bytes   int64
	granted chan struct{}
}

func newBudget(size int) *budget { return &budget{size: size} }

// try takes room if there is some now, and nobody waits.
func (b *budget) try(bytes int64) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.waiting.Len() > 0 || b.used+bytes > int64(b.size) {
		return false
	}
	b.used += bytes
	return true
}

// await takes room, and reports false if ctx ends first.
func (b *budget) await(ctx context.Context, bytes int64) bool {
	w := &waiter{bytes, make(chan struct{})}
	b.mu.Lock()
	place := b.waiting.PushBack(w)
	b.grant()
	b.mu.Unlock()
	select {
	case <-w.granted:
		return true
	case <-ctx.Done():
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	select {
	case <-w.granted:
		return true
	default:
		b.waiting.Remove(place)
		b.grant()
		return false
	}
}

func (b *budget) release(bytes int64) {
	b.returned.Add(1)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.used -= bytes
	b.grant()
}

// grant serves the first waiters, as far as there is room. mu is held.
func (b *budget) grant() {
	for first := b.waiting.Front(); first != nil; first = b.waiting.Front() {
		w := first.Value.(*waiter)
		if b.used+w.bytes > int64(b.size) {
			return
		}
		b.used += w.bytes
		b.waiting.Remove(first)
		close(w.granted)
	}
}

// claim is the part of a budget that one reader or feed holds. One goroutine at a time may grow it.
type claim struct {
	of   *budget
	held atomic.Int64
}

// cost returns the bytes of the budget that n bytes take. An entry larger than the budget takes all of it.
func (c *claim) cost(n int) int64 { return int64(min(max(n-freeBytes, 0), c.of.size)) }

// try replaces the claim by one of n bytes, or by none if there is no room now.
func (c *claim) try(n int) bool {
	c.shrink(0)
	if cost := c.cost(n); cost > 0 {
		if !c.of.try(cost) {
			return false
		}
		c.held.Add(cost)
	}
	return true
}

// take is try that waits for room. It returns ErrOverloaded if the other readers have stalled.
func (c *claim) take(ctx context.Context, n int) error {
	for !c.try(n) {
		returned := c.of.returned.Load()
		wait, cancel := context.WithTimeout(ctx, roomPatience)
		granted := c.of.await(wait, c.cost(n))
		switch cancel(); {
		case granted:
			c.held.Add(c.cost(n))
			return nil
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case c.of.returned.Load() == returned:
			return &engine.Error{Code: engine.ErrOverloaded, Err: fmt.Errorf(
				"readers that do not read hold the %d MiB that this process has for updates: continue from your cursor later", c.of.size>>20)}
		}
	}
	return nil
}

// resize is try, but always succeeds if the claim does not grow.
func (c *claim) resize(n int) bool {
	c.shrink(n)
	return c.cost(n) <= c.held.Load() || c.try(n)
}

// shrink returns what the claim holds beyond n bytes.
func (c *claim) shrink(n int) {
	if held, cost := c.held.Load(), c.cost(n); held > cost && c.held.CompareAndSwap(held, cost) {
		c.of.release(held - cost)
	}
}
