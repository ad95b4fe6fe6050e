package gosdk

import (
	"context"
	"fmt"
	"testing"
	"time"
)

// Reading a large map takes seconds here if the cost of a read depends on the entries that it
// returns, and hours if it depends on the entries that the method has changed.
func TestReadsAndWritesOfALargeMapTakeTurns(t *testing.T) {
	const n = 30_000
	limit, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	key := func(i int) string { return fmt.Sprintf("%06d", i) }
	// first gives the first key from one on.
	first := func(ctx context.Context, c *fields, from string) string {
		if limit.Err() != nil {
			t.Fatal("it takes too long")
		}
		for e, err := range c.stock.From(ctx, from) {
			if err != nil {
				t.Fatal(err)
			}
			return e.Key
		}
		return ""
	}
	count := func(ctx context.Context, c *fields, want int) {
		if got, err := c.stock.Len(ctx); got != want || err != nil {
			t.Errorf("%d entries, %v; want %d", got, err, want)
		}
	}
	// drain takes entries one by one.
	drain := func(ctx context.Context, c *fields, from, to int) {
		for i := from; i < to; i++ {
			if got := first(ctx, c, ""); got != key(i) {
				t.Fatalf("the first entry is %q, want %q", got, key(i))
			}
			c.stock.Delete(ctx, key(i))
		}
	}
	s := newScript(t)
	s.ok(func(ctx context.Context, c *fields) {
		for i := range n {
			c.stock.Set(ctx, key(i), i)
			if got := first(ctx, c, key(i)); got != key(i) {
				t.Fatalf("%q is followed by %q", key(i), got)
			}
		}
		drain(ctx, c, 0, n/4)
		count(ctx, c, n-n/4)
	})
	s.ok(func(ctx context.Context, c *fields) { drain(ctx, c, n/4, n/2) }) // of what is recorded
	for i := n / 2; i < n/2+300; i++ {
		s.ok(func(ctx context.Context, c *fields) { drain(ctx, c, i, i+1) })
	}
	s.ok(func(ctx context.Context, c *fields) { count(ctx, c, n/2-300) })
	s.ok(func(ctx context.Context, c *fields) {
		c.stock.Clear(ctx)
		c.stock.Set(ctx, "x", 1)
		count(ctx, c, 1)
	})
	s.ok(func(ctx context.Context, c *fields) { count(ctx, c, 1) })
}
