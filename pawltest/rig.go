package pawltest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
	"github.com/pawl-go/pawl/internal/worker/probe"
)

// rig is the engine and the session of an actor whose methods a test calls
// directly. It delivers no requests, and answers calls with stubs.
type rig struct {
	engine.Session // nil: methods that are not implemented here are never called
	t              testing.TB
	types          []engine.Type
	handler        engine.Handler
	begun          chan *dispatch.Attempt
	left           chan struct{} // closed when the app leaves
	over           chan struct{} // closed when the test has ended
	keyPrefix      string
	ids            atomic.Uint64
	chunks         sync.Map // the frames of large values, by large.ID

	mu    sync.Mutex
	stubs map[target]func(*engine.Request) *engine.Outcome
	undos []*engine.Request
	asks  []*engine.Ask
}

// target is a method of a type, or of any type if typ is "".
type target struct{ typ, method string }

func (r *rig) target(m any) target {
	r.t.Helper()
	name, err := probe.MethodName(m)
	if err != nil {
		r.t.Fatalf("name the method: %v", err)
	}
	return target{probe.TypeName(m), name}
}

func (t target) fits(r *engine.Request) bool {
	return t.method == r.Method && (t.typ == "" || t.typ == r.Actor.Type)
}

func (r *rig) stub(t target, answer func(*engine.Request) *engine.Outcome) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stubs == nil {
		r.stubs = map[target]func(*engine.Request) *engine.Outcome{}
	}
	r.stubs[t] = answer
}

// answer returns the outcome of a call from its stub.
func (r *rig) answer(req *engine.Request) *engine.Outcome {
	r.mu.Lock()
	answer := r.stubs[target{req.Actor.Type, req.Method}]
	if answer == nil {
		answer = r.stubs[target{"", req.Method}]
	}
	r.mu.Unlock()
	if answer != nil {
		return answer(req)
	}
	r.t.Errorf("%s was called, and has no stub: answer it with pawltest.Stub", nameOf(req))
	return &engine.Outcome{Failure: engine.Fail(engine.ErrNoMethod, "the call has no stub")}
}

// Join implements engine.Engine.
func (r *rig) Join(_ context.Context, c engine.Worker, h engine.Handler) (engine.Session, error) {
	r.types, r.handler, r.left = c.Types, h, make(chan struct{})
	return r, nil
}

// Close implements engine.Engine.
func (r *rig) Close() error { return nil }

// Number implements engine.Session.
func (r *rig) Number() uint64 { return 1 }

// NewID implements engine.Session.
func (r *rig) NewID() engine.ID { return engine.ID{Hi: 2, Lo: r.ids.Add(1)} }

// Origin implements engine.Session.
func (r *rig) Origin() engine.Origin { return 1 }

// Send implements engine.Session: it keeps undos and questions, and answers calls.
func (r *rig) Send(_ engine.Attempt, e *engine.Effects) (engine.Position, error) {
	if e.Progress != nil {
		if err := r.note(e.Progress); err != nil {
			return 0, err
		}
	}
	for _, req := range e.Requests {
		go func() { r.handler.Respond(engine.Response{ID: req.ID, Outcome: r.ended(req.ID, r.answer(req))}) }()
	}
	return 0, nil
}

// Acquire implements engine.Session: a method that is called directly waits for no limit.
func (r *rig) Acquire(*engine.Permit, func(engine.Grant)) engine.Grant { return engine.GrantOnce }

// Free implements engine.Session.
func (r *rig) Free(*engine.Permit) {}

// Read implements engine.Session: read-only methods are stubs too.
func (r *rig) Read(_ context.Context, req *engine.Request) (*engine.Outcome, engine.Position, error) {
	return r.answer(req), 0, nil
}

// Finish implements engine.Session. No outcomes are recorded.
func (r *rig) Finish(engine.Attempt, *engine.Effects, *engine.Outcome) (engine.Position, error) {
	return 0, engine.ErrFenced
}

// Park implements engine.Session: the actor could not be made.
func (r *rig) Park(_ engine.Attempt, f *engine.Failure) (engine.Position, error) {
	select {
	case <-r.over: // the clean-up has ended the method, which after an effect may hold its actor before the worker stops
	default:
		r.t.Errorf("Context: %s", f.Message)
		close(r.begun)
	}
	return 0, nil
}

// Committed implements engine.Session.
func (r *rig) Committed(engine.Position) bool { return true }

// Wait implements engine.Session.
func (r *rig) Wait(context.Context, engine.Position) error { return nil }

// Last implements engine.Session.
func (r *rig) Last() engine.Position { return 0 }

// Preview implements engine.Session. It drops the text, since the rig has no readers.
func (r *rig) Preview(*engine.Preview) {}

// Ask implements engine.Session: there are no workers.
func (r *rig) Ask(context.Context, *engine.Question) ([]byte, error) { return nil, engine.ErrNotFound }

// Members implements engine.Session.
func (r *rig) Members() *engine.Members { return &engine.Members{} }

// Release implements engine.Session.
func (r *rig) Release(...engine.Actor) {}

// Detach implements engine.Session.
func (r *rig) Detach(engine.ID) {}

// Fenced implements engine.Session.
func (r *rig) Fenced() <-chan struct{} { return r.left }

// Leave implements engine.Session.
func (r *rig) Leave(context.Context) error {
	close(r.left)
	return nil
}

// note keeps the undo or the wait of a record.
func (r *rig) note(g *engine.Progress) error {
	for _, res := range g.Results {
		if res.Next.IsZero() {
			r.ended(res.ID, &res.Outcome)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case g.Undo != nil:
		r.undos = append(r.undos, g.Undo)
	case slices.Contains(r.asks, g.Ask):
		return fmt.Errorf("pawltest: the wait for the answer to %q needs a world: use pawltest.Run", g.Ask.Name)
	case g.Ask != nil:
		r.asks = append(r.asks, g.Ask)
	}
	return nil
}

// PutChunk implements large.Place, as do the two methods that follow.
func (r *rig) PutChunk(_ context.Context, id large.ID, frame []byte) error {
	r.chunks.Store(id, frame)
	return nil
}

func (r *rig) Chunk(_ context.Context, id large.ID) ([]byte, error) {
	if frame, ok := r.chunks.Load(id); ok {
		return frame.([]byte), nil
	}
	return nil, engine.ErrNotFound
}

func (r *rig) KeepChunks(context.Context, []large.ID) error { return nil }

func (r *rig) decodeInput(req *engine.Request, in any) error {
	payload, err := large.Fetch(background, r, req.Payload)
	if err != nil {
		return err
	}
	return decode(payload, in)
}

// ended drops the undo of an action or call whose outcome o is an error, and returns o.
func (r *rig) ended(id engine.ID, o *engine.Outcome) *engine.Outcome {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.undos = slices.DeleteFunc(r.undos, func(u *engine.Request) bool { return o.Failure != nil && u.Undo.Of == id })
	return o
}

// Load implements engine.Session. No state is recorded: all writes stay with the one method.
func (r *rig) Load(context.Context, engine.Actor) ([]engine.Field, error) { return nil, nil }

// Lookup implements engine.Session.
func (r *rig) Lookup(context.Context, engine.Actor, engine.Key) ([]byte, bool, error) {
	return nil, false, nil
}

// Scan implements engine.Session.
func (r *rig) Scan(context.Context, engine.Actor, string, string, int) ([]engine.Field, error) {
	return nil, nil
}

// Reminders implements engine.Session.
func (r *rig) Reminders(context.Context, engine.Actor) ([]engine.Reminder, error) { return nil, nil }

// Operator implements engine.Session.
func (r *rig) Operator() engine.Operator {
	panic(fmt.Sprintf("pawltest: %s: an operator, Find or Count needs a world: use pawltest.Run", r.t.Name()))
}

// Changes implements engine.Session. The rig has no runs, and so no log of one.
func (r *rig) Changes(context.Context, *engine.Seen) (*engine.Present, error) {
	return &engine.Present{}, nil
}
