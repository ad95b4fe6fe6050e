package dispatch

import (
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// A run with thousands of branches or children takes a large part of a small process, and grows before the engine has heard of it. So
// these *wide* runs share a room (decision 243). The widest may always grow, and does not count. The code of any other waits at its next
// branch or child while the room is full. That wait is no step, so a replay does not see it.

const (
	// branchBytes is mostly the stack of a goroutine. delegateBytes has the steps of a child and of the wait for it.
	branchBytes, delegateBytes = 12 << 10, 6 << 10
	// wideFrom is the size up to which a run never waits.
	wideFrom = 4 << 20
	// widePatience is the time without any change of a wide run after which another one may grow. The others may wait for that run, and
	// be unable to leave memory.
	widePatience = time.Minute
	// yieldAfter replaces the time for which a wide run stays in memory without an answer, while others wait for its room.
	yieldAfter = 5 * time.Second
)

// wideRoom has the wide runs of a worker. Worker.mu guards it.
type wideRoom struct {
	size    int64  // 0 for no bound
	runs    []*Run // the oldest first
	waiting int
	changed time.Time     // at which a run last grew or shrank
	freed   chan struct{} // is closed when the waiting runs should look again
}

// width is the part of a Run that is in the room.
type width struct {
	bytes        int64
	isWide       bool
	awaitsRoom   bool
	outwaitsRoom bool // its patience has ended, so it waits no more
	// helpers has an element for each goroutine of apart. It is nil until the run is wide.
	helpers atomic.Pointer[chan struct{}]
}

// fits reports whether r may grow.
func (w *wideRoom) fits(r *Run) bool {
	widest, all := w.runs[0], int64(0)
	for _, x := range w.runs {
		if all += x.bytes; x.bytes > widest.bytes {
			widest = x
		}
	}
	return r == widest || r.outwaitsRoom || all-widest.bytes < w.size
}

func (w *wideRoom) wakeWaiting() {
	if w.freed != nil {
		close(w.freed)
		w.freed = nil
	}
}

// widen adds to the size of a run, which may be nil, once there is room or its attempt has ended. Code in another process never waits,
// since one connection carries the steps of all its runs.
func (r *Run) widen(bytes int64) {
	if r == nil || r.c.mu.wide.size == 0 || r.c.rehearsal != nil { // the size never changes
		return
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	w := &r.c.mu.wide
	if r.bytes += bytes; r.bytes <= wideFrom || r.host != nil || r.returned {
		return
	}
	if !r.isWide {
		r.isWide, w.runs = true, append(w.runs, r)
		r.helpers.Store(new(make(chan struct{}, recordsAtOnce)))
	}
	for r.check() == nil && !r.awaitsRoom && !w.fits(r) {
		r.awaitRoom(w)
	}
	w.changed = time.Now()
}

// awaitRoom returns when there may be room. Worker.mu is held, and is released meanwhile.
func (r *Run) awaitRoom(w *wideRoom) {
	if w.freed == nil {
		w.freed = make(chan struct{})
	}
	if w.waiting++; w.waiting == 1 {
		for _, other := range w.runs {
			if other != r && other.timer != nil && other.onlyWaits() {
				other.timer.Reset(0)
			}
		}
	}
	r.awaitsRoom = true
	freed, patience := w.freed, time.NewTimer(widePatience-time.Since(w.changed))
	defer patience.Stop()
	r.c.mu.Unlock()
	select {
	case <-freed:
	case <-patience.C:
	case <-r.attempt.Done():
	}
	r.c.mu.Lock()
	w.waiting--
	r.awaitsRoom, r.outwaitsRoom = false, time.Since(w.changed) >= widePatience
}

// narrow notes the end of a branch. Worker.mu is held.
func (r *Run) narrow(bytes int64) {
	w := &r.c.mu.wide
	if r.bytes -= bytes; !r.isWide {
		return
	}
	if w.changed = time.Now(); (r.bytes+bytes)/wideFrom != r.bytes/wideFrom {
		w.wakeWaiting()
	}
}

// keepsOthersOut reports whether other runs wait for the room that r takes. Worker.mu is held.
func (r *Run) keepsOthersOut() bool { return r.isWide && r.c.mu.wide.waiting > 0 }

// leaveWideRoom is called when the code of a run, which may be nil, has ended.
func (r *Run) leaveWideRoom() {
	if r == nil || r.c.mu.wide.size == 0 {
		return
	}
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	if w := &r.c.mu.wide; r.isWide {
		r.isWide, w.changed = false, time.Now()
		w.runs = slices.DeleteFunc(w.runs, func(x *Run) bool { return x == r })
		w.wakeWaiting()
	}
}

// beginWaitApart is beginWait, which a wide run calls apart.
func (r *Run) beginWaitApart(w *wait, poll engine.ID) error {
	if r.helpers.Load() == nil {
		return r.beginWait(w, poll)
	}
	return r.apart(func() error { return r.beginWait(w, poll) })
}

// beginDecision is beginNote for a wait, which a wide run calls apart.
func (r *Run) beginDecision(j *Join) (note, error) {
	if r.helpers.Load() == nil {
		return r.beginNote(j.kind(), r.nameOfWait(j), nil)
	}
	var n note
	err := r.apart(func() (err error) {
		n, err = r.beginNote(j.kind(), r.nameOfWait(j), nil)
		return err
	})
	return n, err
}

// apart calls f on another goroutine, since f would double the stack of each of thousands of branches. It passes on a panic, and the
// Goexit by which package pawltest plays a crash.
func (r *Run) apart(f func() error) (err error) {
	helpers := *r.helpers.Load()
	helpers <- struct{}{}
	defer func() { <-helpers }()
	ended, hasReturned := make(chan any), false
	go func() {
		defer func() { ended <- recover() }()
		err, hasReturned = f(), true
	}()
	if panicked := <-ended; panicked != nil {
		panic(panicked)
	}
	if !hasReturned {
		runtime.Goexit()
	}
	return err
}
