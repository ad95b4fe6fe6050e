package pawl

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// watchedContext is the context that the code of an attempt gets. It notes whether that code may know of a timeout, and ends when the code has
// saved no progress for some time. Only code that looks at its context can notice that end, so the timer starts with the first look.
type watchedContext struct {
	context.Context
	noticed *atomic.Bool
	limit   time.Duration // the ProgressTimeout, or the default timeout; 0 for none
	began   time.Time

	mu       sync.Mutex
	timed    context.Context // nil before the first look
	cancel   context.CancelCauseFunc
	timer    *time.Timer
	isClosed bool
}

// stallError is the cause with which a watchedContext ends at its limit.
type stallError time.Duration

func (e stallError) Error() string {
	return fmt.Sprintf("the attempt neither ended nor saved progress for %v: %v", time.Duration(e), context.DeadlineExceeded)
}

func (stallError) Unwrap() error { return context.DeadlineExceeded }

func (c *watchedContext) Done() <-chan struct{} {
	c.noticed.Store(true)
	return c.look().Done()
}

func (c *watchedContext) Deadline() (time.Time, bool) {
	c.noticed.Store(true)
	return c.Context.Deadline()
}

func (c *watchedContext) Err() error {
	err := c.look().Err()
	if err != nil {
		c.noticed.Store(true)
	}
	return err
}

// Value lets package context find the cause of the end.
func (c *watchedContext) Value(key any) any {
	c.mu.Lock()
	inner := c.timed
	c.mu.Unlock()
	if inner == nil {
		inner = c.Context
	}
	return inner.Value(key)
}

// look returns the context with the limit.
func (c *watchedContext) look() context.Context {
	if c.limit == 0 {
		return c.Context
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.timed != nil {
		return c.timed
	}
	c.timed, c.cancel = context.WithCancelCause(c.Context)
	switch left := c.limit - time.Since(c.began); {
	case c.isClosed:
		c.cancel(nil)
	case left <= 0:
		c.cancel(stallError(c.limit))
	default:
		c.timer = time.AfterFunc(left, func() { c.cancel(stallError(c.limit)) })
	}
	return c.timed
}

// progressed restarts the limit, unless it has passed.
func (c *watchedContext) progressed() {
	c.look()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.timer != nil && !c.isClosed {
		c.timer.Reset(c.limit)
	}
}

// close is called when the code has returned. It returns a stallError if the code may have stopped early because of the limit.
func (c *watchedContext) close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.isClosed = true; c.timed == nil {
		return nil
	}
	if c.timer != nil {
		c.timer.Stop()
	}
	c.cancel(nil)
	if stalled, ok := errors.AsType[stallError](context.Cause(c.timed)); ok && c.noticed.Load() {
		return stalled
	}
	return nil
}
