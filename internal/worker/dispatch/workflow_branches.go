package dispatch

import (
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/rules/replay"
	"github.com/pawl-go/pawl/internal/sys/goroutine"
)

// The code of a run in this process has branches: goroutines that Pawl has started, of which one has the turn at a time.
// Any other goroutine is foreign. It takes no turns, and Pawl never ends it.

type branches struct {
	running    sync.WaitGroup
	identifies bool        // the function runs on a branch too, so that any other goroutine is foreign
	branched   atomic.Bool // the function has started a branch
	dismissed  []*Handover // of the branches that wait for the turn in order to end
	panicked   *Panic      // the first panic of a branch

	// The goroutines of the living branches. Most runs have only one.
	firstBranch   atomic.Uintptr
	otherBranches sync.Map // its keys are of goroutine.ID

	foreignWaits int
	sawForeign   bool
}

// Main runs the workflow's function as a branch, and returns when all branches have ended. It passes their panics on.
func (r *Run) Main(f func()) {
	r.c.mu.Lock()
	r.identifies = true
	returned := r.whenReturned()
	r.c.mu.Unlock()
	r.spawn(func() {
		growStack(0)
		defer r.Returned()
		f()
	})
	<-returned
	r.attempt.awaitActions()
	if r.running.Wait(); r.panicked != nil {
		panic(r.panicked)
	}
}

// growStack lets the stack of a new goroutine grow to the 16 KiB that a step needs, while it has few frames to move. Growing
// three times in the middle of a step costs about an eighth of a short run.
//
//go:noinline
func growStack(i int) byte {
	var frame [10 << 10]byte
	return frame[i]
}

// Branch runs f on a new goroutine, after the branches that were started before it, when the present one waits. If the attempt
// ends before that, f gets the error.
func (r *Run) Branch(f func(error)) {
	r.branched.Store(true)
	r.widen(branchBytes)
	h := r.newHandover()
	h.Wake()
	r.spawn(func() { f(h.Take()) })
}

func (r *Run) spawn(f func()) {
	r.running.Add(1)
	go r.runBranch(f)
}

func (r *Run) runBranch(f func()) {
	defer r.running.Done()
	r.enlist()
	defer r.delist()
	defer func() {
		if v := recover(); v != nil {
			if r.Returned(); r.panicked == nil {
				r.panicked = &Panic{Value: v, Stack: debug.Stack()}
			}
		}
		r.c.mu.Lock()
		defer r.c.mu.Unlock()
		r.active--
		r.narrow(branchBytes)
		r.advance()
	}()
	f()
}

// enlist notes that the calling goroutine is a branch, until it calls delist.
func (b *branches) enlist() {
	if id := goroutine.Current(); !b.firstBranch.CompareAndSwap(0, uintptr(id)) {
		b.otherBranches.Store(id, nil)
	}
}

func (b *branches) delist() {
	if id := goroutine.Current(); !b.firstBranch.CompareAndSwap(uintptr(id), 0) {
		b.otherBranches.Delete(id)
	}
}

func (b *branches) onForeignGoroutine() bool {
	if !b.identifies {
		return false
	}
	id := goroutine.Current()
	if b.firstBranch.Load() == uintptr(id) {
		return false
	}
	_, isBranch := b.otherBranches.Load(id)
	return !isBranch
}

// LeaveIfResting ends the calling goroutine if it is a branch of a run that has left memory. An error in place of that would
// run the workflow's handling of errors at each long wait. The run may be nil.
func (r *Run) LeaveIfResting() {
	if r != nil && r.attempt.Resting() && !r.onForeignGoroutine() {
		runtime.Goexit()
	}
}

// Rendezvous lets a branch wait for another one. Call Wait on it, and Wake from the other branch.
func (r *Run) Rendezvous() *Handover { return r.newHandover() }

// Wait gives up the turn until Wake is called, or the attempt ends.
func (h *Handover) Wait() error {
	r, foreign := h.run, h.run.onForeignGoroutine()
	r.c.mu.Lock()
	h.yield(foreign)
	r.advance()
	_ = h.await(0) // Take returns the same error
	r.c.mu.Unlock()
	return h.Take()
}

// Wake lets a branch continue when its turn comes.
func (h *Handover) Wake() {
	r := h.run
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	r.replay.End(&h.wait, replay.End{})
	r.advance()
}

// noteGoroutine is called for a step without a wait.
func (r *Run) noteGoroutine() {
	if r.onForeignGoroutine() {
		r.c.mu.Lock()
		defer r.c.mu.Unlock()
		r.noteForeign()
	}
}

// noteForeign is called with Worker.mu held, like the functions that follow.
func (r *Run) noteForeign() {
	r.sawForeign = true
	r.replay.SetUnordered()
}

// yield gives up the turn of the goroutine that begins a wait.
func (h *Handover) yield(foreign bool) {
	switch r := h.run; {
	case r.host != nil:
	case foreign || r.active == 0: // the code of an action has no turn either
		h.wait.Foreign = true
		r.foreignWaits++
		r.noteForeign()
	default:
		r.active--
	}
}

// resume undoes yield.
func (h *Handover) resume() {
	if h.wait.Foreign {
		h.run.foreignWaits--
	} else {
		h.run.active++
	}
}

// awaitDismissal waits for the turn after the end of the attempt, so that the deferred functions of branches do not
// run side by side either. Worker.mu is released meanwhile.
func (h *Handover) awaitDismissal() {
	r := h.run
	if r.host != nil || h.wait.Foreign {
		return
	}
	wake := make(chan struct{}, 1)
	h.wake, r.dismissed = wake, append(r.dismissed, h)
	r.dismissBranch()
	r.c.mu.Unlock()
	<-wake
	r.c.mu.Lock()
}

func (r *Run) dismissBranch() {
	if r.active == 0 && len(r.dismissed) > 0 {
		h := r.dismissed[0]
		r.dismissed = r.dismissed[1:]
		h.resume()
		h.signal()
	}
}
