package gosdk

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
)

// patience is how long a test waits for an event.
const patience = 30 * time.Second

// next returns the next ring, or fails the test.
func next(t *testing.T, rung <-chan int) int {
	t.Helper()
	select {
	case n := <-rung:
		return n
	case <-time.After(patience):
		t.Error("nothing rings")
		return 0
	}
}

// The tells of a method leave with its outcome; a call with a detached context leaves at
// once.
func TestWhenTellsLeave(t *testing.T) {
	rung := make(chan int, 10)
	b := pawl.Actor[*bell]("b")
	_, ctx := open(t, func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *bell { return &bell{rung} })
		pawl.RegisterFunc(app, func(string) *shop {
			return &shop{run: func(ctx context.Context, _ *shop) (string, error) {
				for _, n := range []int{2, 3} {
					if err := pawl.Tell(ctx, b, (*bell).Ring, n); err != nil {
						t.Error(err)
					}
				}
				if err := pawl.Go(pawl.Detach(ctx), b, (*bell).Ring, 1).Err(); err != nil {
					t.Error(err)
				}
				if n := next(t, rung); n != 1 {
					t.Errorf("while the method runs, %d rings; want 1", n)
				}
				return "", nil
			}}
		})
	})
	if _, err := pawl.Call(ctx, pawl.Actor[*shop]("s"), (*shop).Run, pawl.None{}); err != nil {
		t.Fatal(err)
	}
	for want := 2; want <= 3; want++ {
		if n := next(t, rung); n != want {
			t.Errorf("with the outcome %d rings, want %d", n, want)
		}
	}
}

// The record of a method does not have its detached calls, so only a key keeps a retry from repeating one.
func TestADetachedCallRunsOnceByItsKey(t *testing.T) {
	_, run := openShop(t)
	a := pawl.Actor[*counter]("a")
	got, err := run(func(ctx context.Context, _ *shop) (string, error) {
		if _, err := pawl.Call(pawl.Detach(ctx), a, (*counter).Add, 10, pawl.Once("add")); !errors.Is(err, pawl.ErrBadMethod) {
			t.Errorf("with Once the error is %v", err)
		}
		n, err := pawl.Call(pawl.Detach(ctx), a, (*counter).Add, 1, pawl.Key(pawl.StepID(ctx)+"/add"))
		if err == nil && pawl.Attempt(ctx) < 3 {
			err = pawl.Retry(errors.New("again"))
		}
		return fmt.Sprint(n), err
	})
	if got != "1" || err != nil {
		t.Errorf("the counter has %s, with the error %v; want 1", got, err)
	}
}

// A call from outside may wait for a moment; one nested in a method may not.
func TestDelayedCalls(t *testing.T) {
	ctx, run := openShop(t)
	a := pawl.Actor[*counter]("a")
	if n, err := pawl.Go(ctx, a, (*counter).Add, 1, pawl.After(time.Millisecond)).Wait(ctx); n != 1 || err != nil {
		t.Errorf("got %d, %v", n, err)
	}
	if _, err := run(func(ctx context.Context, _ *shop) (string, error) {
		f := pawl.Go(ctx, a, (*counter).Add, 1, pawl.After(time.Millisecond))
		if !errors.Is(f.Err(), pawl.ErrBadMethod) {
			t.Errorf("a nested call that is delayed: %v", f.Err())
		}
		n, err := pawl.Go(pawl.Detach(ctx), a, (*counter).Add, 1, pawl.After(time.Millisecond)).Wait(ctx)
		if n != 2 || err != nil {
			t.Errorf("detached: %d, %v", n, err)
		}
		return "", nil
	}); err != nil {
		t.Error(err)
	}
}

// At is a moment: nothing comes before it, and a past one is now.
func TestAt(t *testing.T) {
	rung := make(chan int, 10)
	_, ctx := open(t, func(app *pawl.App) {
		pawl.RegisterFunc(app, func(string) *bell { return &bell{rung} })
	})
	b := pawl.Actor[*bell]("b")
	due := time.Now().Add(50 * time.Millisecond) //nolint:forbidigo // At is by the wall clock
	must(t, pawl.Schedule(ctx, b, "r", (*bell).Ring, 3, pawl.At(due)))
	must(t, pawl.Tell(ctx, b, (*bell).Ring, 2, pawl.At(due)))
	must(t, pawl.Tell(ctx, b, (*bell).Ring, 1, pawl.At(due.Add(-time.Hour))))
	if n := next(t, rung); n != 1 {
		t.Errorf("%d rings first", n)
	}
	if sum := next(t, rung) + next(t, rung); sum != 5 {
		t.Errorf("then those that add up to %d", sum)
	}
	if time.Now().Before(due) { //nolint:forbidigo // the same
		t.Error("they rang early")
	}
}

// An invocation that waits for another attempt lets others have its actor if the
// type says so. (That it does not otherwise is a scene of internal/test/kit/enginetest.)
func TestPassWhileRetrying(t *testing.T) {
	ctx, run := openShop(t, pawl.PassWhileRetrying())
	began := make(chan struct{})
	done := make(chan error, 1)
	go func() {
		_, err := run(func(ctx context.Context, s *shop) (string, error) {
			if pawl.Attempt(ctx) == 1 {
				close(began)
			}
			if s.total.Get(ctx) == 0 {
				return "", pawl.RetryAfter(errors.New("nothing yet"), time.Millisecond)
			}
			return "sold", nil
		})
		done <- err
	}()
	<-began
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	if _, err := pawl.Call(ctx, pawl.Actor[*shop]("s"), (*shop).Callback, 1); err != nil {
		t.Errorf("another call: %v", err)
	}
	if err := <-done; err != nil {
		t.Errorf("the one that was retried: %v", err)
	}
}

// forgetful remembers in a plain field how often it was called.
type forgetful struct {
	calls int `pawl:"cache"`
	kept  pawl.Value[int]
}

func (f *forgetful) Call(ctx context.Context, end string) (int, error) {
	f.calls++
	f.kept.Set(ctx, f.calls)
	switch end {
	case "error":
		return 0, errSold
	case "panic":
		panic("it does")
	case "retry":
		if pawl.Attempt(ctx) == 1 {
			return 0, pawl.RetryAfter(errSold, 0)
		}
	}
	return f.calls, nil
}

func (f *forgetful) Kept(ctx context.Context, _ pawl.None) (int, error) { return f.kept.Get(ctx), nil }

// An error after a write, a panic and RetryAfter each drop the instance with its plain fields.
func TestPlainFields(t *testing.T) {
	_, ctx := open(t, func(app *pawl.App) { pawl.Register[forgetful](app) })
	for end, want := range map[string]struct{ next, kept int }{
		"error": {1, 1},
		"panic": {1, 1},
		"retry": {2, 1}, // its second attempt was the first call of a new instance
	} {
		a := pawl.Actor[*forgetful](end)
		call := func(end string) int {
			n, _ := pawl.Call(ctx, a, (*forgetful).Call, end)
			return n
		}
		if n := call(""); n != 1 {
			t.Fatalf("%s: the first call is number %d", end, n)
		}
		call(end)
		kept, err := pawl.Call(ctx, a, (*forgetful).Kept, pawl.None{})
		if next := call(""); next != want.next || kept != want.kept || err != nil {
			t.Errorf("after a call that ended with %s, the next is number %d, want %d; recorded is %d, want %d; %v",
				end, next, want.next, kept, want.kept, err)
		}
	}
}
