package pawltest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/pawl-go/pawl"
	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

// Context lets you unit-test the methods of an actor as plain Go functions, without an engine. It gives the actor empty
// durable fields, and returns the context to pass to its methods:
//
//	alice := new(Account)
//	ctx := pawltest.Context(t, "alice", alice)
//	balance, err := alice.Deposit(ctx, Deposit{Amount: 5})
//
// Use [Stub] to answer the method's calls to other actors. [Told], [Tailed], [Undone] and [Asked] return its tells,
// tail calls, undos and waits for events. Actions run at once.
//
// Pawl treats all calls with one context as a single method. So they see each other's writes, and their actions need
// different names. The actor must be new, and of a type that can be registered. The context ends with the test.
func Context[A any](t testing.TB, id string, actor A) context.Context {
	t.Helper()
	r := &rig{keyPrefix: dispatch.NewKeyPrefix(), t: t, over: make(chan struct{}), begun: make(chan *dispatch.Attempt, 1)}
	name := worlds.add(func(string) (engine.Engine, error) { return r, nil })
	defer worlds.remove(name)
	app, err := pawl.Open(background, "pawltest:"+name, pawl.Config{
		App: "pawltest", Component: "test", Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatalf("Context: %v", err)
	}
	pawl.RegisterFunc(app, func(string) A { return actor })
	if err := app.Start(background); err != nil {
		t.Fatalf("Context: %v", err)
	}
	t.Cleanup(func() {
		closed := make(chan error, 1)
		go func() { closed <- app.Close() }()
		<-r.left
		close(r.over)
		if err := <-closed; err != nil {
			t.Errorf("Context: %v", err)
		}
	})
	if err := r.deliver(id); err != nil {
		t.Fatalf("Context: %v", err)
	}
	attempt, ok := <-r.begun
	if !ok {
		t.FailNow() // Park has reported the reason
	}
	return attempt
}

// rigOf returns the rig of a context made by Context.
func rigOf(ctx context.Context) *rig {
	if attempt := dispatch.From(ctx); attempt != nil {
		if r, ok := attempt.Worker().Session().(*rig); ok {
			return r
		}
	}
	panic("pawltest: the context was not made by pawltest.Context")
}

// Stub answers nested calls of a method, given as a method expression, that are
// made with a context of [Context]. A second stub for a method replaces the first.
// A call without a stub fails the test.
//
//	pawltest.Stub(ctx, (*Card).Charge, func(card pawl.Ref[*Card], amount int) (string, error) {
//		return "receipt", nil
//	})
func Stub[A, In, Out any](
	ctx context.Context, m func(A, context.Context, In) (Out, error), answer func(to pawl.Ref[A], in In) (Out, error),
) {
	r := rigOf(ctx)
	r.t.Helper()
	r.stub(r.target(m), func(req *engine.Request) *engine.Outcome {
		var in In
		if err := r.decodeInput(req, &in); err != nil {
			return &engine.Outcome{Failure: probe.FailureOf(fmt.Errorf("decode argument: %w", err))}
		}
		out, err := answer(pawl.Ref[A]{Type: req.Actor.Type, ID: req.Actor.ID}, in)
		if err != nil {
			return &engine.Outcome{Failure: probe.FailureOf(err)}
		}
		value, err := encode(out)
		if err != nil {
			return &engine.Outcome{Failure: probe.FailureOf(fmt.Errorf("encode result: %w", err))}
		}
		return &engine.Outcome{Value: value}
	})
}

// Told returns the inputs of all tells of a method, to any actor, that were made
// with a context of [Context], in order.
func Told[A, In, Out any](ctx context.Context, m func(A, context.Context, In) (Out, error)) []In {
	r := rigOf(ctx)
	r.t.Helper()
	return inputs[In](r, m, dispatch.From(ctx).Held())
}

// Undone returns the inputs of the undos to method m that would run if the method under test failed now, in the order
// in which they were added. ctx must come from [Context].
func Undone[A, In, Out any](ctx context.Context, m func(A, context.Context, In) (Out, error)) []In {
	r := rigOf(ctx)
	r.t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	return inputs[In](r, m, r.undos)
}

// Asked returns the subject that the method under test passed to pawl.Ask with this name, and fails the test if there
// is none. ctx must come from [Context].
//
// A method that blocks for the event needs a [World].
func Asked[Subject any, N ~string](ctx context.Context, name N) (subject Subject) {
	r := rigOf(ctx)
	r.t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	i := slices.IndexFunc(r.asks, func(a *engine.Ask) bool { return a.Name == string(name) })
	if i < 0 {
		r.t.Fatalf("Asked: the method did not call pawl.Ask with the name %q", name)
	}
	if err := decode(r.asks[i].Subject, &subject); err != nil {
		r.t.Fatalf("Asked: decode the subject of %q: %v", name, err)
	}
	return subject
}

// inputs returns the inputs of those requests that are for a method.
func inputs[In any](r *rig, m any, requests []*engine.Request) (list []In) {
	r.t.Helper()
	to := r.target(m)
	for _, req := range requests {
		if !to.fits(req) {
			continue
		}
		var in In
		if err := r.decodeInput(req, &in); err != nil {
			r.t.Fatalf("decode argument of %s: %v", nameOf(req), err)
		}
		list = append(list, in)
	}
	return list
}

// Tailed checks that err is a tail call of method m to an actor, and returns its
// input:
//
//	_, err := transfer.Begin(ctx, order)
//	w := pawltest.Tailed(t, err, order.From, (*Account).Withdraw)
func Tailed[A, In, Out any](t testing.TB, err error, to pawl.Ref[A], m func(A, context.Context, In) (Out, error)) (in In) {
	t.Helper()
	name, nameErr := probe.MethodName(m)
	if nameErr != nil {
		t.Fatalf("Tailed: %v", nameErr)
	}
	tail, ok := err.(probe.Tail) //nolint:errorlint // a tail call is returned as it is
	if !ok {
		t.Fatalf("Tailed: the method returned the error %v, not a tail call to %v.%s", err, to, name)
	}
	actor, method, argument := tail.Made()
	if actor != (engine.Actor{Type: to.Type, ID: to.ID}) || method != name {
		t.Fatalf("Tailed: the method ended with a tail call to %v.%s, not to %v.%s", actor, method, to, name)
	}
	if err := argument(&in); err != nil {
		t.Fatalf("Tailed: decode argument of %v.%s: %v", actor, method, err)
	}
	return in
}

func decode(b []byte, v any) error {
	if _, none := v.(*pawl.None); none || len(b) == 0 {
		return nil
	}
	return exactjson.Unmarshal(b, v)
}

func encode(v any) ([]byte, error) {
	if _, none := v.(pawl.None); none {
		return nil, nil
	}
	return exactjson.Show(v)
}

// Begins implements probe.Probe. The test runs in place of the method that was
// delivered, whose goroutine waits until the test has ended.
func (r *rig) Begins(attempt *dispatch.Attempt, _ any) {
	if attempt.ReadOnly() {
		return
	}
	r.begun <- attempt
	<-r.over
	runtime.Goexit()
}

// Ended implements probe.Probe.
func (r *rig) Ended(*dispatch.Attempt, any) {}

// Acts implements probe.Probe.
func (r *rig) Acts(*dispatch.Attempt, string) {}

// Jitter implements probe.Probe.
func (r *rig) Jitter(n time.Duration) time.Duration { return n / 2 }

// Probe implements probe.Source.
func (r *rig) Probe() probe.Probe { return r }

// deliver begins the invocation in whose context the test runs.
func (r *rig) deliver(id string) error {
	typ := r.types[0]
	for _, m := range typ.Methods {
		if m.ReadOnly {
			continue
		}
		r.handler.Deliver(engine.Delivery{Request: &engine.Request{
			Frame: engine.Frame{ID: engine.ID{Hi: 1, Lo: 1}, Actor: engine.Actor{Type: typ.Name, ID: id}},
			Step:  1, Method: m.Name,
		}})
		return nil
	}
	return errors.New("the actor has no callable method that may write")
}
