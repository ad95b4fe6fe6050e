package program

import (
	"fmt"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// invocation is what the world has seen of an invocation, over all its steps, attempts and lives.
// world.mu guards it.
type invocation struct {
	id string
	// name is the same for all repetitions of a call made once, and in the twin of a run. The names
	// of the invocation's actions begin with it.
	name     string
	above    *invocation // the caller, or the step that has delegated it; nil for none
	script   int         // of its first step
	origin   *invocation // is above, and stays after a resume
	nested   bool        // above is its caller
	placed   bool        // the fields from its request are set
	once     uint64      // the same for all repetitions of a call made once; 0 for other invocations
	cleansUp bool        // it is an undo or a deferred method, or is below one
	deadline time.Time   // zero for none

	began      bool        // code of it has run
	step       uint32      // the step of its newest attempt
	lateStep   uint32      // the step that has arrived between a drain and the close of its worker
	late       bool        // such a step has counted as begun
	yields     bool        // it may give its actor up, for a retry or since it is parked
	retries    bool        // its last attempt has asked for another one, which has not begun
	canceled   bool        // a cancel of it has returned
	dropped    bool        // that cancel has found it before its first attempt or between two
	overruled  bool        // an operator has cancelled it
	forced     bool        // and by force
	cut        bool        // a worker has failed that held it
	returnedAt time.Time   // when its newest attempt has returned an outcome; zero if it has not
	tails      bool        // the script of that attempt ends with a tail call
	undone     bool        // the bank has received the undo of this call or delegate
	parked     bool        // it was given up once
	doubted    bool        // an attempt of an action of it has ended without an answer
	open       []string    // the keys of such attempts that have had no answer since
	failures   map[int]int // counts the failed attempts of each script

	isRun   bool              // of a workflow
	way     map[string]*sight // the results that the attempts of a run have received, by place
	hurried int               // counts the times that an operator has ended a wait of it
	woken   int               // counts its sleeps that have ended early
	sentAt  string            // the place at which a run has sent it, or empty
	wasCall bool              // it has begun as a nested call
	hasUndo bool              // it is a delegate with an undo
	repeats []string          // the steps that an operator has chosen to repeat

	build int     // of its newest attempt
	host  *worker // likewise
	edited

	shielded    bool              // it has begun in a scope for clean-up
	join        engine.ID         // of its newest attempt, if it is a delegate
	delegatedAt map[string]uint32 // the step of each of its delegates
	dropsAt     uint32            // the last step that has come to a DropUndos
	declared    []string          // the charges and delegates that it had received by then
}

// calledBy reports whether v is above, or is nested in it.
func (v *invocation) calledBy(above *invocation) bool {
	return v == above || v.nested && v.above != nil && v.above.calledBy(above)
}

// isForced reports whether an operator has canceled v by force, or a caller in which v is nested.
func (v *invocation) isForced() bool {
	return v.forced || v.nested && v.above != nil && v.above.isForced()
}

// within reports whether v is above, or a callee or delegate below it.
func (v *invocation) within(above *invocation) bool {
	return v == above || v.above != nil && v.above.within(above)
}

// below is within for any repetition of above.
func (v *invocation) below(above *invocation) bool {
	return v == above || v.once != 0 && v.once == above.once || v.origin != nil && v.origin.below(above)
}

// stopped returns why no action may begin in v now, or "", and the invocation for which that holds.
func (v *invocation) stopped() (why string, _ *invocation) { return v.stoppedAt(time.Now()) }

// isCanceled reports whether the engine treats v as canceled. That includes the instant of a deadline, in which an action may still begin.
func (v *invocation) isCanceled() bool {
	why, _ := v.stoppedAt(time.Now().Add(time.Nanosecond))
	return why != ""
}

func (v *invocation) stoppedAt(now time.Time) (why string, _ *invocation) {
	for x := v; x != nil; x = x.above {
		switch {
		case x.canceled:
			return "the cancel of " + x.name + " has returned", x
		case !x.deadline.IsZero() && now.After(x.deadline):
			return "the deadline of " + x.name + " has passed", x
		case x.shielded:
			return "", nil
		}
	}
	return "", nil
}

// invocation finds or makes the entry of an id. mu is held.
func (w *world) invocation(id engine.ID) *invocation {
	v := w.invocations[id.String()]
	if v == nil {
		v = &invocation{id: id.String(), failures: map[int]int{}, way: map[string]*sight{}, delegatedAt: map[string]uint32{}}
		v.passed, v.waived = map[string]time.Time{}, map[string]bool{}
		w.invocations[v.id] = v
	}
	return v
}

// place returns the entry of a request's invocation, with its place in the tree. mu is held.
func (w *world) place(req *engine.Request) *invocation {
	v := w.invocation(req.ID)
	if v.placed {
		return v
	}
	v.placed, v.cut = true, v.cut || !w.recoversAt.IsZero() && req.Created.Before(w.recoversAt)
	switch {
	case req.Undo != nil:
	case req.Caller != nil:
		v.above, v.nested = w.invocation(req.Caller.ID), true
	case req.Delegation != nil:
		v.above = w.invocation(req.Delegation.For)
		v.hasUndo, v.join = req.Delegation.Undo != nil, req.Delegation.Join
	}
	v.cleansUp, v.deadline = req.Undo != nil || v.above != nil && v.above.cleansUp, req.Deadline()
	v.shielded = req.Shielded
	if v.origin = v.above; v.nested && req.Once {
		v.once = req.ID.Hi
	}
	return v
}

// earlierRepetition returns the newest repetition of a call made once that has begun before v, if v begins behind its first
// step. Otherwise it returns nil. mu is held.
func (w *world) earlierRepetition(v *invocation, req *engine.Request) (earlier *invocation) {
	if v.once == 0 || req.Step == 1 {
		return nil
	}
	for _, x := range w.invocations {
		if x.once == v.once && x.name != "" && (earlier == nil || x.id > earlier.id) {
			earlier = x
		}
	}
	return earlier
}

// meet returns the entry of the invocation whose attempt begins. mu is held.
func (w *world) meet(attempt *dispatch.Attempt, script int) *invocation {
	req := attempt.Request()
	v := w.place(req)
	w.noteRenewal(v, req)
	if v.above != nil && req.Caller == nil && req.Delegation == nil { // it has answered that it is parked, and continues without an operator: see resumeOrSkip
		v.parked, v.above = true, nil
	}
	if req.Caller != nil && req.Undo == nil { // a parked call may have rejoined another repetition of its caller
		v.above = w.invocation(req.Caller.ID)
	}
	if v.returnedAt = (time.Time{}); v.name != "" {
		return v
	}
	v.deadline = req.Deadline() // a crash may have lost the request that place has seen
	v.script, v.isRun, v.wasCall = script, attempt.Run() != nil, v.nested
	if earlier := w.earlierRepetition(v, req); earlier != nil { // it continues at the last link of that repetition
		v.name, v.script, v.sentAt = earlier.name, earlier.script, earlier.sentAt
		return v
	}
	_, cause, _ := parsePayload(req.Payload)
	if cause != "" && w.p.Bank && !v.isRun && req.Method != engine.UndoMethod {
		v.sentAt = fmt.Sprintf("for script %d from %s", script, cause)
	}
	if _, round, _ := strings.Cut(cause, "#"); v.nested && req.Once {
		v.name = fmt.Sprintf("%s/%d", v.above.name, script) + when(round != "", "#%s", round)
		return v
	}
	w.runs[script]++
	v.name = fmt.Sprintf("%d#%d", script, w.runs[script])
	return v
}
