package flow

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// Runs wake only as fast as the workers take them up. A woken run is *starting* until its attempt records something. While
// a type has a full window of starting runs, the sweep leaves its due sleeps and retries on disk. An answer, an expiry and a cancel are
// always recorded at once. If there is no room for their run, the engine *puts it back*: the run is suspended again, and due at once.

const (
	// startingPerHost is the window of each worker. A run with an event waits behind that many.
	startingPerHost = 128
	// startingBytes bounds the arguments in the window of a type.
	startingBytes = 32 << 20
	// StartingFor is the time after which an attempt that has begun leaves the window, though it has recorded nothing.
	StartingFor = time.Second
	// mostLimited is the number of woken runs of a type up to which those that wait for a limit leave the window. Other
	// runs may have other keys of that limit.
	mostLimited = 10_000
)

// Woken tracks the runs in the flow that have been suspended. None of it is recorded.
type Woken struct {
	// Bytes is the size of their arguments. The limits on pending work leave these runs out, since they were admitted before.
	Bytes int
	// Surplus lists the runs that have woken or started without room, and were not delivered.
	Surplus []*Pending

	runs    map[*Pending]*wokenRun
	windows map[string]*window
}

type wokenRun struct {
	p        *Pending
	window   *window
	bytes    int
	starting bool
}

// window has the woken runs of one type.
type window struct {
	room[*wokenRun] // has the starting runs
	woken           int
	bytes           int // of the starting runs
}

func (r *wokenRun) isInRoom() bool { return r.starting }

// room has the runs of one workflow that wait for their workers. R is the entry of a run.
type room[R interface{ isInRoom() bool }] struct {
	count  int
	order  []R  // has all these runs, and may have others
	wanted bool // the sweep waits for room
}

func (x *room[R]) enter(r R) {
	if len(x.order) > 2*x.count {
		x.order = slices.DeleteFunc(x.order, func(r R) bool { return !r.isInRoom() })
	}
	x.count, x.order = x.count+1, append(x.order, r)
}

// leave counts a run out. If the sweep waits for room, the clock gets an alarm when only some runs are left.
func (x *room[R]) leave(f *Flow, alarmAt int) {
	if x.count--; x.wanted && x.count <= alarmAt {
		x.wanted = false
		f.Alarm()
	}
}

// review calls remove for the runs that no longer wait. It looks at a part of a large room, and at the next part in the next call.
func (x *room[R]) review(waits func(R) bool, remove func(R)) {
	for left := min(len(x.order), PerHold); left > 0 && len(x.order) > 0; left-- {
		r := x.order[0]
		if x.order = x.order[1:]; r.isInRoom() && waits(r) {
			x.order = append(x.order, r)
		} else if r.isInRoom() {
			remove(r)
		}
	}
}

// Len returns the number of woken runs in the flow.
func (w *Woken) Len() int { return len(w.runs) }

// add notes a run that enters the flow.
func (w *Woken) add(p *Pending) {
	if w.runs == nil {
		w.runs, w.windows = map[*Pending]*wokenRun{}, map[string]*window{}
	}
	x := w.windows[p.Request.Actor.Type]
	if x == nil {
		x = &window{}
		w.windows[p.Request.Actor.Type] = x
	}
	r := &wokenRun{p: p, window: x, bytes: len(p.Request.Payload), starting: true}
	w.runs[p], w.Bytes = r, w.Bytes+r.bytes
	x.woken, x.bytes = x.woken+1, x.bytes+r.bytes
	x.enter(r)
}

// forgetWoken notes that p leaves the flow, or ends its step.
func (f *Flow) forgetWoken(p *Pending) {
	if r := f.Woken.runs[p]; r != nil {
		f.started(r)
		r.window.woken--
		f.Woken.Bytes -= r.bytes
		delete(f.Woken.runs, p)
	}
}

// started takes a run, which may be nil, out of its window.
func (f *Flow) started(r *wokenRun) {
	if r == nil || !r.starting {
		return
	}
	x, size := r.window, f.windowSize(r.p.Request.Actor.Type)
	r.starting, r.p, x.bytes = false, nil, x.bytes-r.bytes
	x.leave(f, size/2)
}

func (f *Flow) windowSize(typ string) int {
	return min(f.Pages.Limit, startingPerHost*max(1, len(f.Placement.Hosts[typ])))
}

// HasRoomToWake reports whether the sweep may wake another run of a type. If not, the clock gets an alarm when half of the window is free.
func (f *Flow) HasRoomToWake(typ string) bool {
	x := f.Woken.windows[typ]
	if x == nil {
		return true
	}
	x.wanted = x.count >= f.windowSize(typ) || x.bytes >= startingBytes
	return !x.wanted && (x.count == 0 || f.hasMemoryFor(typ)) // the window empties within StartingFor, so memory delays no run for long
}

// ReviewWindow takes the runs out of the window of a type that wait for something else than their worker.
func (f *Flow) ReviewWindow(typ string, now time.Time) {
	if x := f.Woken.windows[typ]; x != nil && len(f.Placement.Hosts[typ]) > 0 {
		x.review(func(r *wokenRun) bool { return f.awaitsWorker(r, now) }, f.started)
	}
}

func (f *Flow) awaitsWorker(r *wokenRun, now time.Time) bool {
	p := r.p
	switch {
	case f.waitsForOthers(p):
		return false
	case f.Limits.Limiter.Awaited(p.Request.ID) != "":
		return r.window.woken > mostLimited
	case p.Begun || p.Retrying:
		return now.Sub(time.Unix(0, p.Timing.Entered)).Abs() < StartingFor
	}
	return true
}

// waitsForOthers reports whether p waits for another invocation, or for an operator.
func (f *Flow) waitsForOthers(p *Pending) bool {
	root, _ := p.Actor.Line.Root()
	return root != p || p.Actor.holder != nil || p.Child != nil || f.still(p.Request.Actor)
}

// isSurplus reports whether there is no room for p, which has just woken. A run that an event or a person has woken passes
// those that their time has woken, if its type has a host.
func (f *Flow) isSurplus(p *Pending, byTime bool) bool {
	r, typ := f.Woken.runs[p], p.Request.Actor.Type
	if r == nil || !f.Live {
		return false
	}
	most, bytes := f.windowSize(typ), startingBytes
	if !byTime && len(f.Placement.Hosts[typ]) > 0 {
		most, bytes = most+f.Pages.Limit, 2*bytes
	}
	isFull := r.window.count > most || r.window.bytes-r.bytes >= bytes
	return isFull || r.window.count > 1 && !f.hasMemoryFor(typ)
}

// wakesByTime reports whether an op that wakes p is the end of a sleep, of a question's time or of the deadline.
func (p *Pending) wakesByTime(x *record.ProgressOp) bool {
	switch {
	case x.Op == record.OpReply:
		return x.Out.Failure != nil && x.Out.Failure.Code == engine.ClosedQuestion.Failure.Code
	case p.CancelMark != nil:
		return p.Request.Within != 0 && !p.Request.Deadline().After(x.When)
	}
	return p.Ending == nil && !p.WakesAt().IsZero() && !p.WakesAt().After(x.When)
}

// PutBackOp returns the op that puts back a run of Woken.Surplus, or nil if the run has to stay in the flow.
func (f *Flow) PutBackOp(p *Pending) *record.ProgressOp {
	woken, started := f.Woken.runs[p] != nil && p.idle == engine.Suspends, p.admission == toBeHeld && p.mayBeHeld()
	if !woken && !started || p.Worker != nil || p.Ending != nil || p.StaysInMemory() || p.Actor.Line.Len() > 1 || f.Purging[p.Request.Actor] > 0 {
		return nil
	}
	return &record.ProgressOp{Invocation: p.Request.ID, When: f.Now(), Workflow: record.PutsBack}
}

// IsPutBack reports whether p is a suspended run that only waits for room, or for a place.
func (p *Pending) IsPutBack() bool {
	return p.Suspended() && len(p.owed.suspension.awaits) == 0 && (!p.WakesAt().IsZero() || p.WaitingTicket() != nil)
}
