package dispatch

import (
	"sync/atomic"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// actor is an actor that is placed on this worker: an instance, or requests, or both.
// Guarded by Worker.mu, except inst, which belongs to the attempt that has the turn.
// There may be a million: it is kept small, in 96 bytes.
type actor struct {
	typ   *hosted
	id    string
	inst  Instance // nil until activated; see Attempt.runOn
	box   *mailbox // nil while there are no requests
	token uint64   // of the newest placement

	used       int64  // coarse time at which it became idle, Unix ns
	prev, succ *actor // in its type's list of the idle, oldest first
	behind     *actor // the table's

	// stale: the instance must go before the next begin, or when it is quiet.
	stale  atomic.Bool
	size   sizeClass // of the instance in memory: see idleroom.go
	paused bool      // by an operator
	// misplaced: this worker lacks the method that is next, or the engine wants the actor elsewhere (move.go). No
	// further request begins, and the actor is given back.
	misplaced bool
	// leaving: it is being let go, since it is misplaced or its worker has ended.
	leaving bool
}

// Actor is its name.
func (a *actor) Actor() engine.Actor { return engine.Actor{Type: a.typ.Name, ID: a.id} }

// Behind makes an actor an entry of an actors.Table.
func (a *actor) Behind() **actor { return &a.behind }

// hosted is a hosted type with its idle actors, oldest first.
type hosted struct {
	*Type
	oldest, newest *actor
	idle           int
	idleRoom       *idleRoom // is shared by the types of a worker
	idleBytes      int64
	waiting        []*entry // requests that could not begin on arrival; see busy.go

	rooms     map[*Method]*waitingRoom // see waiting.go
	fullRooms atomic.Int32

	warnedOfGoroutines bool
}

// method finds the method of a request; nil if this worker lacks it.
func (k *hosted) method(r *engine.Request) *Method {
	if m := k.Method(r.Method); m != nil {
		return m
	}
	if k.converts(r.Method) {
		return convertMethod
	}
	return k.Any
}

// isIdle reports whether a is in the list of its type.
func (a *actor) isIdle() bool { return a.prev != nil || a.typ.oldest == a }

func (k *hosted) addIdle(a *actor) {
	a.prev, a.succ = k.newest, nil
	if k.newest == nil {
		k.oldest = a
	} else {
		k.newest.succ = a
	}
	k.newest = a
	k.countIdle(a, 1)
}

func (k *hosted) removeIdle(a *actor) {
	if !a.isIdle() {
		return
	}
	if a.prev == nil {
		k.oldest = a.succ
	} else {
		a.prev.succ = a.succ
	}
	if a.succ == nil {
		k.newest = a.prev
	} else {
		a.succ.prev = a.prev
	}
	a.prev, a.succ = nil, nil
	k.countIdle(a, -1)
}
