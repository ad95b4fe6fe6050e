package dispatch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
)

// Attempt is one attempt of one step of an invocation, and the context that its method gets.
// It is never used for another. It ends, as a context, when nothing its code
// does can count any more: when the attempt has ended or was fenced.
//
// The calls are for the goroutine of the method and those it starts and waits
// for; of these one waits for an outcome at a time.
type Attempt struct {
	c    *Worker
	e    *entry
	req  *engine.Request
	n    uint32
	m    *Method
	inst Instance
	seat *seat
	run  *Run // nil unless the attempt is that of a workflow
	read bool // read-only: bound to a copy

	stored *stateversion.Stored // of inst; nil for a type without versions

	began        time.Time
	isSpent      bool // its code has asked for another attempt, and the policy allows none
	hasTimedOut  bool
	outerWrites  []engine.Write // of the methods that wait below a call back: see callback.go
	returnsPlain bool           // see Result.IsPlain

	isFirstOnInstance bool
	inActivate        bool // its code has ended in the hook Activate, or is still there

	mu struct {
		sync.Mutex
		err     error
		done    chan struct{} // created on first use
		after   map[*afterFunc]struct{}
		gone    chan struct{}           // of CallerGone; created on first use
		isGo    bool                    // the caller has gone
		held    []*engine.Request       // tells, which leave with the outcome
		cancels []engine.Stop           // they leave with the outcome too
		rems    []engine.ReminderChange // recorded with the outcome, or at Sync

		extras *extras // nil for none
	}
	over       atomic.Bool              // mu.err is set
	repeats    atomic.Bool              // it has recorded something that another attempt would do again
	hasDoubts  atomic.Bool              // see doubts.go
	announcing atomic.Uint32            // see announce.go
	host       atomic.Pointer[any]      // of SetLocal
	progress   atomic.Pointer[progress] // nil before its first action or question
	open       openActions

	fetched atomic.Pointer[engine.Request] // is req with its large values; nil if it has none

	// undosNeedResults is true once the attempt has made a Finally or named an undo function. Its success then has to record its results.
	undosNeedResults atomic.Bool

	activation atomic.Pointer[unrecorded]     // what Activate has changed; nil for nothing
	spoiledBy  atomic.Pointer[engine.Failure] // the error with which a call back has ended the attempt

	// Guarded by Worker.mu.
	out     atomic.Int32  // nested calls without an outcome yet; changed under the lock
	joining chan struct{} // closed when out is 0
	waiting bool          // one goroutine waits
	awaited *Wait         // the call for which it waits
	way     []waypoint    // see refusals.go
	recall  recall

	eff *effects // of the outcome, while it is being recorded
}

type attemptKey struct{}

// From returns the attempt that ctx belongs to, nil outside of methods.
func From(ctx context.Context) *Attempt {
	if attempt, ok := ctx.(*Attempt); ok {
		return attempt
	}
	attempt, _ := ctx.Value(attemptKey{}).(*Attempt)
	return attempt
}

// Deadline implements context.Context: it is the end of the attempt's time-out.
func (attempt *Attempt) Deadline() (time.Time, bool) {
	if t := attempt.timeout(); t != nil {
		return t.at, true
	}
	return time.Time{}, false
}

// Value implements context.Context.
func (attempt *Attempt) Value(key any) any {
	switch key.(type) {
	case attemptKey:
		return attempt
	case labelsKey:
		return &attempt.req.Labels
	}
	return nil
}

// Done implements context.Context.
func (attempt *Attempt) Done() <-chan struct{} {
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	if attempt.mu.done == nil {
		attempt.mu.done = make(chan struct{})
		if attempt.mu.err != nil {
			close(attempt.mu.done)
		}
	}
	return attempt.mu.done
}

// Err implements context.Context: context.Canceled once the attempt is over, unless it has timed out.
func (attempt *Attempt) Err() error {
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	switch err := attempt.mu.err; {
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
func (attempt *Attempt) AfterFunc(f func()) (stop func() bool) {
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	if attempt.mu.err != nil {
		go f()
		return func() bool { return false }
	}
	a := &afterFunc{f}
	if attempt.mu.after == nil {
		attempt.mu.after = map[*afterFunc]struct{}{}
	}
	attempt.mu.after[a] = struct{}{}
	return func() bool {
		attempt.mu.Lock()
		defer attempt.mu.Unlock()
		_, ok := attempt.mu.after[a]
		delete(attempt.mu.after, a)
		return ok
	}
}

// Why an attempt is over: errors made once, since every attempt ends with one.
var (
	errEnded    error = engine.ErrEnded
	errFenced   error = engine.ErrFenced
	errCanceled error = engine.ErrCanceled
	errTimedOut       = errors.New("the attempt has timed out")
	errSpoiled        = errors.New("a call back has failed the method")
	errRests          = errors.New("the attempt rests, and the method runs again when its wait is over")
)

// close ends the attempt as a context.
func (attempt *Attempt) close(why error) {
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	if attempt.mu.err != nil {
		return
	}
	attempt.mu.err = why
	attempt.over.Store(true)
	attempt.endPreviews(attempt.resetBy(why))
	if attempt.mu.done != nil {
		close(attempt.mu.done)
	}
	for a := range attempt.mu.after {
		go a.f()
	}
	attempt.mu.after = nil
}

// Check returns nil while the code of the attempt may act, else ErrEnded.
func (attempt *Attempt) Check() error {
	if !attempt.over.Load() {
		return nil
	}
	attempt.mu.Lock()
	err := attempt.mu.err
	attempt.mu.Unlock()
	if errors.Is(err, errTimedOut) || errors.Is(err, errRests) || errors.Is(err, errSpoiled) {
		return attempt.errorf(engine.ErrEnded, "%w", err)
	}
	return attempt.errorf(engine.ErrEnded, "the attempt is over (%w): do not use its context, or leave concurrent work running, after the method returns", err)
}

func (attempt *Attempt) errorf(code engine.Code, format string, args ...any) error {
	return &engine.Error{
		Code: code, Invocation: attempt.req.ID.String(), Actor: attempt.req.Actor.String(), Method: attempt.req.Method,
		Err: fmt.Errorf(format, args...),
	}
}

// writable returns an error if the method is read-only.
func (attempt *Attempt) writable(what string) error {
	if err := attempt.Check(); err != nil {
		return err
	}
	if attempt.read {
		return attempt.errorf(engine.ErrReadOnly, "a read-only method cannot %s: move that into another method, or do not declare this method read-only", what)
	}
	return nil
}

// ID is the invocation's id, the same over its steps and attempts.
func (attempt *Attempt) ID() engine.ID { return attempt.req.ID }

// Step counts the tail calls that led here, from 1.
func (attempt *Attempt) Step() uint32 { return attempt.req.Step }

// Number counts the attempts of the step, from 1. A run that continues after a wait has the same number.
func (attempt *Attempt) Number() int {
	if attempt.run != nil {
		return max(1, int(attempt.n)-int(attempt.e.d.Rests))
	}
	return int(attempt.n)
}

// Self is the actor on which it runs.
func (attempt *Attempt) Self() engine.Actor { return attempt.req.Actor }

// Method is the method's name, as it was called.
func (attempt *Attempt) Method() string { return attempt.req.Method }

// Request returns the request that the attempt runs, which has its large values from Instance.Invoke on. It must not be changed.
func (attempt *Attempt) Request() *engine.Request { return cmp.Or(attempt.fetched.Load(), attempt.req) }

// Token is the actor's fence token: it rises with every placement and epoch.
func (attempt *Attempt) Token() uint64 { return attempt.e.d.Token }

// Worker is where it runs.
func (attempt *Attempt) Worker() *Worker { return attempt.c }

// Session is the membership under which it was begun, which is the one that its
// records are of: not that of Worker, once the worker has joined again.
func (attempt *Attempt) Session() engine.Session { return attempt.c.sessionOf(attempt.req.Actor) }

// Instance is the instance on which it runs.
func (attempt *Attempt) Instance() Instance { return attempt.inst }

// ReadOnly reports whether it runs on a copy, and must not write or send.
func (attempt *Attempt) ReadOnly() bool { return attempt.read }

// Local returns the value given to SetLocal.
func (attempt *Attempt) Local() any {
	if v := attempt.host.Load(); v != nil {
		return *v
	}
	return nil
}

// SetLocal keeps something of the binding for as long as the attempt runs.
func (attempt *Attempt) SetLocal(v any) { attempt.host.Store(&v) }

// CallerGone is closed when the caller has failed: the outcome will only
// serve its retry.
func (attempt *Attempt) CallerGone() <-chan struct{} {
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	if attempt.mu.gone == nil {
		attempt.mu.gone = make(chan struct{})
		if attempt.mu.isGo {
			close(attempt.mu.gone)
		}
	}
	return attempt.mu.gone
}

// callerGone is called with Worker.mu held.
func (attempt *Attempt) callerGone() {
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	if attempt.mu.isGo {
		return
	}
	attempt.mu.isGo = true
	if attempt.mu.gone != nil {
		close(attempt.mu.gone)
	}
}

// Recorded names the attempt as the engine knows it.
func (attempt *Attempt) Recorded() engine.Attempt { return attempt.ref() }

func (attempt *Attempt) ref() engine.Attempt {
	return engine.Attempt{ID: attempt.req.ID, Step: attempt.req.Step, N: attempt.n}
}
