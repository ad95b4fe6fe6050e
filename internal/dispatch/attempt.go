package dispatch

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// Attempt is one attempt of one step of an invocation, and the context that its method gets.
// It is never used for another. It ends, as a context, when nothing its code
// does can count any more: when the attempt has ended or was fenced.
//
// The calls are for the goroutine of the method and those it starts and waits
// for; of these one waits for an outcome at a time.
type Attempt struct {
	c    *Component
	e    *entry
	req  *engine.Request
	n    uint32
	m    *Method
	inst Instance
	seat *seat
	read bool // read-only: bound to a copy

	began time.Time

	mu struct {
		sync.Mutex
		err   error
		done  chan struct{} // created on first use
		after map[*afterFunc]struct{}
		gone  chan struct{}            // of CallerGone; created on first use
		isGo  bool                     // the caller has gone
		held  []*engine.Request        // tells, which leave with the outcome
		last  map[*engine.Request]bool // those of them with Call.WithOutcome
		stops []engine.Stop            // they leave with the outcome too
		rems  []engine.ReminderChange  // recorded with the outcome, or at Sync

		extras *extras // nil for none
	}
	over       atomic.Bool              // mu.err is set
	repeats    atomic.Bool              // it has recorded something that another attempt would do again
	announcing atomic.Uint32            // see announce.go
	host       atomic.Pointer[any]      // of SetLocal
	progress   atomic.Pointer[progress] // nil before its first action or question
	open       openActions

	// Guarded by Component.mu.
	out     atomic.Int32  // nested calls without an outcome yet; changed under the lock
	joining chan struct{} // closed when out is 0
	waiting bool          // one goroutine waits

	eff engine.Effects // of the outcome; kept here to save an allocation
}

type attemptKey struct{}

// From returns the attempt that ctx belongs to, nil outside of methods.
func From(ctx context.Context) *Attempt {
	if try, ok := ctx.(*Attempt); ok {
		return try
	}
	try, _ := ctx.Value(attemptKey{}).(*Attempt)
	return try
}

// Deadline implements context.Context: it is the end of the attempt's time-out.
func (try *Attempt) Deadline() (time.Time, bool) {
	if t := try.timeout(); t != nil {
		return t.at, true
	}
	return time.Time{}, false
}

// Value implements context.Context.
func (try *Attempt) Value(key any) any {
	switch key.(type) {
	case attemptKey:
		return try
	case labelsKey:
		return &try.req.Labels
	}
	return nil
}

// Done implements context.Context.
func (try *Attempt) Done() <-chan struct{} {
	try.mu.Lock()
	defer try.mu.Unlock()
	if try.mu.done == nil {
		try.mu.done = make(chan struct{})
		if try.mu.err != nil {
			close(try.mu.done)
		}
	}
	return try.mu.done
}

// Err implements context.Context: context.Canceled once the attempt is over, unless it has timed out.
func (try *Attempt) Err() error {
	try.mu.Lock()
	defer try.mu.Unlock()
	switch err := try.mu.err; {
	case err == nil:
		return nil
	case errors.Is(err, errTimedOut):
		return context.DeadlineExceeded
	}
	return context.Canceled
}

type afterFunc struct{ f func() }

// AfterFunc makes contexts derived from an invocation cost no goroutine
// (package context looks for it).
func (try *Attempt) AfterFunc(f func()) (stop func() bool) {
	try.mu.Lock()
	defer try.mu.Unlock()
	if try.mu.err != nil {
		go f()
		return func() bool { return false }
	}
	a := &afterFunc{f}
	if try.mu.after == nil {
		try.mu.after = map[*afterFunc]struct{}{}
	}
	try.mu.after[a] = struct{}{}
	return func() bool {
		try.mu.Lock()
		defer try.mu.Unlock()
		_, ok := try.mu.after[a]
		delete(try.mu.after, a)
		return ok
	}
}

// Why an attempt is over: errors made once, since every attempt ends with one.
var (
	errEnded    error = engine.ErrEnded
	errFenced   error = engine.ErrFenced
	errCanceled error = engine.ErrCanceled
	errTimedOut       = errors.New("the attempt has timed out")
	errRests          = errors.New("the attempt rests, and the method runs again when its action may go on")
)

// close ends the attempt as a context.
func (try *Attempt) close(why error) {
	try.mu.Lock()
	defer try.mu.Unlock()
	if try.mu.err != nil {
		return
	}
	try.mu.err = why
	try.over.Store(true)
	try.endPreviews(resetBy(why))
	if try.mu.done != nil {
		close(try.mu.done)
	}
	for a := range try.mu.after {
		go a.f()
	}
	try.mu.after = nil
}

// Check returns nil while the code of the attempt may act, else ErrEnded.
func (try *Attempt) Check() error {
	if !try.over.Load() {
		return nil
	}
	try.mu.Lock()
	err := try.mu.err
	try.mu.Unlock()
	if errors.Is(err, errTimedOut) || errors.Is(err, errRests) {
		return try.errorf(engine.ErrEnded, "%w", err)
	}
	return try.errorf(engine.ErrEnded, "the attempt is over (%w): its context was kept, or one of its goroutines outlives it", err)
}

func (try *Attempt) errorf(code engine.Code, format string, args ...any) error {
	return &engine.Error{
		Code: code, Invocation: try.req.ID.String(), Actor: try.req.Actor.String(), Method: try.req.Method,
		Err: fmt.Errorf(format, args...),
	}
}

// writable returns an error if the method is read-only.
func (try *Attempt) writable(what string) error {
	if err := try.Check(); err != nil {
		return err
	}
	if try.read {
		return try.errorf(engine.ErrReadOnly, "a read-only method cannot %s", what)
	}
	return nil
}

// ID is the invocation's id, the same over its steps and attempts.
func (try *Attempt) ID() engine.ID { return try.req.ID }

// Step counts the tail calls that led here, from 1.
func (try *Attempt) Step() uint32 { return try.req.Step }

// Number counts the attempts of the step, from 1.
func (try *Attempt) Number() int { return int(try.n) }

// Self is the actor on which it runs.
func (try *Attempt) Self() engine.Actor { return try.req.Actor }

// Method is the method's name, as it was called.
func (try *Attempt) Method() string { return try.req.Method }

// Request returns the request that the attempt runs. It must not be changed.
func (try *Attempt) Request() *engine.Request { return try.req }

// Token is the actor's fence token: it rises with every placement and epoch.
func (try *Attempt) Token() uint64 { return try.e.d.Token }

// Component is where it runs.
func (try *Attempt) Component() *Component { return try.c }

// Session is the membership under which it was begun, which is the one that its
// records are of: not that of Component, once the component has joined again.
func (try *Attempt) Session() engine.Session { return try.c.session }

// Instance is the instance on which it runs.
func (try *Attempt) Instance() Instance { return try.inst }

// ReadOnly reports whether it runs on a copy, and must not write or send.
func (try *Attempt) ReadOnly() bool { return try.read }

// Local returns the value given to SetLocal.
func (try *Attempt) Local() any {
	if v := try.host.Load(); v != nil {
		return *v
	}
	return nil
}

// SetLocal keeps something of the binding for as long as the attempt runs.
func (try *Attempt) SetLocal(v any) { try.host.Store(&v) }

// CallerGone is closed when the caller has failed: the outcome will only
// serve its retry.
func (try *Attempt) CallerGone() <-chan struct{} {
	try.mu.Lock()
	defer try.mu.Unlock()
	if try.mu.gone == nil {
		try.mu.gone = make(chan struct{})
		if try.mu.isGo {
			close(try.mu.gone)
		}
	}
	return try.mu.gone
}

// callerGone is called with Component.mu held.
func (try *Attempt) callerGone() {
	try.mu.Lock()
	defer try.mu.Unlock()
	if try.mu.isGo {
		return
	}
	try.mu.isGo = true
	if try.mu.gone != nil {
		close(try.mu.gone)
	}
}

func (try *Attempt) attempt() engine.Attempt {
	return engine.Attempt{ID: try.req.ID, Step: try.req.Step, N: try.n}
}
