package dispatch

import (
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// entry is a request delivered here, from Deliver until its step has ended or its actor is gone.
// Worker.mu guards it, except for the atomic fields. The goroutine that has claimed it may use d and last.
type entry struct {
	actor   *actor
	d       engine.Delivery
	history history

	// inv is the attempt of which code runs or waits; nil for none.
	inv atomic.Pointer[Attempt]
	// overruling is an outcome that takes the place of that of its code.
	overruling atomic.Pointer[engine.Outcome]
	// cancelMark is the cancel that holds for the request. Read it with canceled.
	cancelMark atomic.Pointer[engine.Mark]
	// outlastsCancel is true once no cancel holds any more, and hasStanding while an effect of a method with durable fields stands: see hold.go.
	outlastsCancel, hasStanding atomic.Bool
	// deadline is the time at which a cancel holds for it, on the clock of sinceStart; 0 for none.
	deadline time.Duration

	phase phase
	last  precedent
	post  postState
	// recordsBegin is true if the engine has been told that the first attempt has not begun: see announceWaiting.
	recordsBegin bool
	// permitLapsed is true if an attempt has rested for a permit, and the next one has not used it in time.
	permitLapsed bool
	// admitted is true if the entry has waited for room, and has not begun yet: see waiting.go.
	admitted bool
	// hasSteps is true for a run whose code may have something to clean up. See noteSteps.
	hasSteps bool
	// tookWrongEnd is true after Run.TookWrongEnd.
	tookWrongEnd bool
	// wantsDefaults is true after Run.askForDefaults.
	wantsDefaults bool
	// replayedAtEnd is true once replayBeforeEnd has begun a replay. Code that adds a step in each replay would otherwise never end.
	replayedAtEnd bool
	proofs        *proofs // nil until a run has met a new step before its frontier

	await int    // counts the callees of earlier attempts that have not ended
	seat  *seat  // is set while it waits for the permit of its method, and until it begins
	delay *delay // nil for none
	since int64  // is the time at which it began to wait for its turn, in Unix ns: see busy.go

	// under is the attempt below it in the chain, whose writes are recorded before it begins.
	under *entry
	// next is the entry that takes its place: the step that it has called in place, or its own next delivery.
	next *entry
	// wake is signalled when its attempt has the turn back.
	wake chan struct{}
	// again records the outcome that it has, which the engine has refused when it was posted.
	again func() *entry
}

// phase says where an entry stands in its actor's mailbox.
//
//	behind -> waiting -> running <-> returning
//	            | ^ ^------'| | '--> parking --> left
//	            | '-postponing' '---------------> left
//	            '--> refusing ------------------> left
type phase uint8

const (
	waiting    phase = iota // it is in the line, and nobody has claimed it
	behind                  // it is the next of another entry, and has not taken that place yet
	postponing              // the engine is being asked to deliver it anew, so it must not begin
	onHold                  // it is a held call back, which keeps the methods below it waiting until the engine delivers it anew
	left                    // it is out of the line

	// A goroutine has claimed an entry in one of the following phases.

	running   // an attempt has it
	returning // that attempt waits to take the turn back
	refusing  // it is being ended with the overruling outcome, without an attempt
	parking   // the engine is being asked to park it; an operator may resume it before the answer is here
)

// precedent says what precedes the next attempt of an entry.
type precedent uint8

const (
	_        precedent = iota
	justSent           // its caller has sent it this moment, and runs it
	rested             // an attempt has rested, so the next one has begun already for a limit or a cancel
	failed             // an attempt has failed, and a cancel ends the wait for the next one
)

// postState says how an entry stands with the outcomes of its actor that are on their way: see posts.
type postState uint8

const (
	_      postState = iota
	posted           // its outcome is on its way, or was rejected and the entry is not in the line yet
	void             // its attempt has begun on an outcome that was rejected
)

func newEntry(a *actor, d *engine.Delivery) *entry {
	e := &entry{actor: a, d: *d, history: historyOf(d.Made), await: len(d.Await), recordsBegin: d.RecordsBegin}
	e.d.Made, e.d.State = nil, nil
	if e.noteSteps(); d.Retrying {
		e.last = failed
	} else if d.Resting {
		e.last = rested
	}
	e.outlastsCancel.Store(d.OutlastsCancel)
	if e.history != nil && a != nil {
		e.noteStanding()
	}
	if d.Within > 0 {
		e.deadline = sinceStart() + d.Within
	}
	return e
}

// start is the origin of sinceStart.
var start = time.Now()

// sinceStart is a monotonic clock whose readings take 8 bytes.
func sinceStart() time.Duration { return time.Since(start) }

// Link makes an entry an item of a chain.Line.
func (e *entry) Link() *engine.Frame { return &e.d.Request.Frame }

// claimed reports whether a goroutine has the entry, to run it or to end it.
func (e *entry) claimed() bool { return e.phase >= running }

// delayed reports whether a time or a permit holds the next attempt back.
func (e *entry) delayed() bool {
	return e.delay != nil && (e.delay.claim == nil || !e.delay.claim.granted)
}

// started reports whether an attempt of the entry's step has begun here or
// before, or the step has its actor from the step before.
func (e *entry) started() bool { return e.d.Attempts > 0 || e.d.Request.InPlace }
