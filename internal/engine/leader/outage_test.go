package leader_test

import (
	"context"
	"crypto/rand"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/engine/shelf"
)

// outage is a shelf that can be away.
type outage struct {
	shelf.Shelf
	s *system
}

func (o outage) Read(ctx context.Context, id string, off int64, n int) ([]byte, error) {
	if o.s.away.Load() {
		o.s.missed.Add(1)
		return nil, shelf.ErrAway
	}
	return o.Shelf.Read(ctx, id, off, n)
}

func (o outage) Write(ctx context.Context, changes []shelf.Change) error {
	if o.s.away.Load() {
		return shelf.ErrAway
	}
	return o.Shelf.Write(ctx, changes)
}

// Swap stores a text, and returns the length of the one before.
func (c *Counter) Swap(ctx context.Context, text string) (int, error) {
	defer c.text.Set(ctx, text)
	return len(c.text.Get(ctx)), nil
}

// While the shelf is away an actor that is not in memory waits, and its neighbour in the same worker
// continues, until too many changes wait to be saved.
func TestShelfAway(t *testing.T) {
	s := newSystem(t)
	var large strings.Builder // more than the pages that an opening reads
	for large.Len() < 512<<10 {
		large.WriteString(rand.Text())
	}
	app := start(t, "a", "yes")
	swap := func(id, text string) (int, error) {
		return pawl.Call(app.Context(t.Context()), pawl.Actor[*Counter](id), (*Counter).Swap, text)
	}
	swap("asleep", large.String())
	swap("between", large.String())
	app.Close()
	app = start(t, "a", "yes")
	swap("busy", "")

	s.away.Store(true)
	woken := make(chan int, 1)
	go func() {
		n, _ := swap("asleep", "")
		woken <- n
	}()
	for s.missed.Load() == 0 && len(woken) == 0 {
		time.Sleep(time.Millisecond)
	}
	var calls int
	var err error
	for ; err == nil && calls < 100; calls++ {
		_, err = swap("busy", strings.Repeat("x", 512<<10+calls))
	}
	if calls < 10 || !errors.Is(err, pawl.ErrUnavailable) || !strings.Contains(err.Error(), "wait to be saved") {
		t.Errorf("call %d of the neighbour: %v", calls, err)
	}
	s.away.Store(false)
	if n := <-woken; n != large.Len() {
		t.Errorf("the actor woke with %d bytes", n)
	}
}
