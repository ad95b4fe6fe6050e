package live

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/pawl-go/pawl/engine"
)

// The memory of a hub, in bytes.
const (
	// ReaderBytes bounds the updates that readers have received and not finished with. A reader has
	// finished with its updates when it asks for more, or is closed.
	ReaderBytes = 128 << 20
	// tailBytes bounds the last entries that feeds keep for their readers.
	tailBytes = 64 << 20
	// freeBytes of each claim do not count, so that stalled readers of large entries cannot stop readers of small ones.
	freeBytes = 8 << 10
)

// roomPatience is how long a reader waits for room while no other reader returns any.
const roomPatience = 5 * time.Second

// budget is a number of bytes that claims share.
type budget struct {
	size     int
	room     *semaphore.Weighted
	returned atomic.Uint64 // counts the returns of room
}

func newBudget(size int) *budget {
	return &budget{size: size, room: semaphore.NewWeighted(int64(size))}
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
		if !c.of.room.TryAcquire(cost) {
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
		err := c.of.room.Acquire(wait, c.cost(n))
		switch cancel(); {
		case err == nil:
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

// shrink returns what the claim holds beyond n bytes.
func (c *claim) shrink(n int) {
	if held, cost := c.held.Load(), c.cost(n); held > cost && c.held.CompareAndSwap(held, cost) {
		c.of.returned.Add(1)
		c.of.room.Release(held - cost)
	}
}
