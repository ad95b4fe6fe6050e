package gosdk

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/pawl-go/pawl"
)

// echo calls the actor "a" of type durable fields back.
type echo struct{}

func (*echo) Back(ctx context.Context, _ pawl.None) (pawl.None, error) {
	return pawl.Call(ctx, pawl.Actor[*fields]("a"), (*fields).Run, pawl.None{})
}

// A call back sees the writes of the method that waits for it. It may write only while that method has no writes, so that each of the two
// stays whole.
func TestReentry(t *testing.T) {
	var outer, inner func(ctx context.Context, c *fields) error
	depth := 0
	_, ctx := open(t, func(app *pawl.App) {
		pawl.Register[echo](app)
		pawl.RegisterFunc(app, func(string) *fields {
			return &fields{run: func(ctx context.Context, c *fields) error {
				depth++
				defer func() { depth-- }()
				if depth == 1 {
					return outer(ctx, c)
				}
				return inner(ctx, c)
			}}
		})
	})
	call := func() error {
		_, err := pawl.Call(ctx, pawl.Actor[*fields]("a"), (*fields).Run, pawl.None{})
		return err
	}
	back := func(ctx context.Context) error {
		_, err := pawl.Call(ctx, pawl.Actor[*echo]("e"), (*echo).Back, pawl.None{})
		return err
	}

	outer = func(ctx context.Context, c *fields) error {
		c.n.Set(ctx, 1)
		c.tags.Set(ctx, []string{"a", "b"})
		c.stock.Set(ctx, "tea", 1)
		c.tags.Get(ctx)[1] = "B" // of a value that is set: part of it still
		return back(ctx)
	}
	inner = func(ctx context.Context, c *fields) error {
		if n, tags := c.n.Get(ctx), c.tags.Get(ctx); n != 1 || !slices.Equal(tags, []string{"a", "B"}) {
			t.Errorf("inner: %d %v", n, tags)
		}
		if n, _, err := c.stock.Get(ctx, "tea"); n != 1 || err != nil {
			t.Errorf("inner: stock %d, %v", n, err)
		}
		return nil
	}
	must(t, call())

	inner = func(ctx context.Context, c *fields) error {
		c.tags.Get(ctx)[0] = "inner"
		c.n.Update(ctx, func(n int64) int64 { return n + 1 })
		return nil
	}
	outer = func(ctx context.Context, c *fields) error {
		c.tags.Get(ctx)
		must(t, back(ctx))
		if n, tags := c.n.Get(ctx), c.tags.Get(ctx); n != 2 || tags[0] != "inner" {
			t.Errorf("outer, after: %d %v", n, tags)
		}
		return nil
	}
	must(t, call())

	outer = func(ctx context.Context, c *fields) error {
		c.n.Set(ctx, 10)
		_ = back(ctx)
		return nil
	}
	if err := call(); !errors.Is(err, pawl.ErrBadMethod) {
		t.Fatalf("a call back that writes beside the outer method gives %v", err)
	}

	outer = func(ctx context.Context, c *fields) error {
		if n := c.n.Get(ctx); n != 2 {
			t.Errorf("a write of the failed method has stayed: %d", n)
		}
		return nil
	}
	must(t, call())
}

// lineFunc is called with each line of a log.
type lineFunc func(line string)

func (f lineFunc) Write(b []byte) (int, error) { f(string(b)); return len(b), nil }

// TestStrayCall: a method that calls its own actor without its own context waits for itself, which
// the engine cannot detect. The log names the call.
func TestStrayCall(t *testing.T) {
	var kept context.Context // ends when the log has the line
	stray, stop := context.WithCancelCause(t.Context())
	named := errors.New("named")
	cfg := pawl.Config{Logger: slog.New(slog.NewTextHandler(lineFunc(func(line string) {
		if strings.Contains(line, "without its own context") && strings.Contains(line, "actor=fields/a method=Run") {
			stop(named)
		}
	}), nil))}
	depth := 0
	app, ctx := openIn(t, t.TempDir(), cfg, func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *fields {
			return &fields{run: func(context.Context, *fields) error {
				if depth++; depth > 1 {
					return nil // the call that was given up, in its turn
				}
				_, err := pawl.Call(kept, pawl.Actor[*fields]("a"), (*fields).Run, pawl.None{})
				if !errors.Is(err, named) {
					t.Errorf("the stray call ended with %v", err)
				}
				return nil
			}}
		})
	})
	kept = app.Context(stray)
	if _, err := pawl.Call(ctx, pawl.Actor[*fields]("a"), (*fields).Run, pawl.None{}); err != nil {
		t.Error(err)
	}
}
