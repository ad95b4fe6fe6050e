package program

import (
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file records the outside effects of runs that take turns, and does not read the places of the engine. A run is open at least from its
// first action to the last sign of its code, its children and their undos. turnlimits.go has the checks.

// sign is something that the world sees of a run.
type sign string

const (
	signCode   sign = "runs code" // which may be ahead of the commit of its start, and so opens no stay
	signAction sign = "begins an action"
	signReturn sign = "returns"
	signUndo   sign = "is being undone"
)

// turnWorld is the outside of the runs that take turns. Its zero value is ready. Its holder does not wait for world.mu.
type turnWorld struct {
	sync.Mutex
	tending
	runs     map[string]*turn // by key
	stays    []*stay          // in the order of their beginnings
	signs    int              // counts the signs, and is the clock of the stays
	waves    map[string]*wave // by name
	isPaused bool             // an operator has paused the limit of the claims
}

// turn is a run, over all its redos.
type turn struct {
	key    string
	actor  engine.Actor
	tenant string
	parent *turn
	stay   *stay     // the present one; nil before the first action, and when the run may have to wait again
	join   engine.ID // of a child; a renewal changes it

	rests []rest // of its tree, if it is a root

	ran, acted, returned bool
	isAlone              bool // it answers no parent, as a child that has answered that it is parked

	mustBegin   bool // its start is acknowledged, and has no deadline
	isPaused    bool // it was started during the present pause of its limit
	hasEvidence bool // an event was acknowledged before its code began

	stopped bool // somebody has tried to cancel or purge it
	forced  bool // by force, so its code may continue as a zombie
	purged  bool
	redone  bool // an operator has tried to let its tree go back
	redoing bool // and that attempt has not returned

	skipped     bool      // a client has seen that it is a skipped firing
	unbegun     bool      // a client has seen that it is skipped, or canceled without an attempt
	isReported  bool      // it was skipped behind a backfill or a redo, and a client has seen the report
	wasSkipped  bool      // before a backfill has started it
	wasCanceled bool      // likewise
	expired     bool      // the deadline of its schedule has cancelled it
	closedAt    time.Time // since when a client sees that the run and its undos have ended; zero for never
}

// stay is a time for which a run must have had a place.
type stay struct {
	*turn
	first, last     int
	firstAt, lastAt time.Time // of these signs
	shards          int       // of the engine at its beginning
	isAgain         bool      // the run has had a stay before, or a redo may have sent it to the end of the queue
	inPause         bool      // it has begun while turn.isPaused was true
	// isBound is false if the run may have begun before its limit. Such a run counts against the others until its code ends.
	isBound bool
}

func (t *turn) root() *turn {
	if t.parent == nil {
		return t
	}
	return t.parent.root()
}

func (t *turn) isBelow(ancestor *turn) bool {
	return t.parent != nil && (t.parent == ancestor || t.parent.isBelow(ancestor))
}

// ofClaim finds or makes the entry of a run. For an undo that is the run which it takes back.
func (x *turnWorld) ofClaim(a engine.Actor, in claimInput) *turn {
	x.Lock()
	defer x.Unlock()
	if in.Role == roleUndo {
		return x.runs[in.Above]
	}
	if x.runs == nil {
		x.runs = map[string]*turn{}
	}
	key := a.String() + when(in.Name != "", "(%s)", in.Name)
	if x.runs[key] == nil {
		x.runs[key] = &turn{key: key, actor: a, tenant: in.Tenant, parent: x.runs[in.Above]}
	}
	return x.runs[key]
}

// each calls change for all runs of an id.
func (x *turnWorld) each(a engine.Actor, change func(*turn)) {
	x.Lock()
	defer x.Unlock()
	for _, t := range x.runs {
		if t.actor == a {
			change(t)
		}
	}
}

// sees notes a sign of a run, which a request shows on a host.
func (w *world) sees(t *turn, s sign, r *engine.Request, host *worker) {
	x := &w.turns
	x.Lock()
	defer x.Unlock()
	if (t.purged || t.forced) && s != signUndo {
		if t.purged && t.stay != nil && r.Created.After(t.stay.firstAt) { // a backfill repeats it, and the new run's children are not of that stay
			t.stay = nil
		}
		return
	}
	x.signs++
	w.note("sign %d after %v: %s %s", x.signs, time.Since(w.began), t.key, s)
	if s != signUndo {
		if g := r.Delegation; g != nil && g.Join != t.join {
			t.join, t.stay = g.Join, nil
		}
		t.ran, t.returned, t.isAlone = true, s == signReturn, r.Delegation == nil
	}
	if s == signAction && t.stay == nil {
		t.stay = &stay{turn: t, first: x.signs, firstAt: time.Now(), shards: host.shards(), isAgain: t.acted || t.redone, inPause: t.isPaused, isBound: host.binds(r)}
		t.acted, x.stays = true, append(x.stays, t.stay)
	}
	for above := t; above != nil; above = above.parent {
		if open := above.stay; open != nil && (open.isBound || above == t && s != signUndo) {
			open.last, open.lastAt = x.signs, time.Now()
		}
		if above.purged || w.exempt(resumedAlone, above.key, above.isAlone && above.parent != nil) { // its parent no longer knows of it
			break
		}
	}
	if t.returned && t.redoing {
		t.stay = nil
	}
}

// limitOf returns the limit on open runs that the worker declares for a type, or nil.
func (c *worker) limitOf(actorType string) *engine.Limit {
	if p := c.life.w.p; !p.LateLimits || c.build > 0 {
		return p.OpenRuns[actorType]
	}
	return nil
}

// binds reports whether the limits have been in force since the start of a run that the worker hosts.
func (c *worker) binds(r *engine.Request) bool {
	return !c.life.w.p.LateLimits || c.build > 0 && r.Created.After(c.joinedAt)
}

// notePause is called with true after a pause of the limit, and with false before any change.
func (x *turnWorld) notePause(on bool) {
	x.Lock()
	defer x.Unlock()
	x.isPaused = on
	for _, t := range x.runs {
		t.isPaused = false
	}
}

func (c *worker) shards() int {
	if c.process == nil {
		return 1
	}
	return len(c.process.servers)
}

// goesBack is called before an operator redoes or resumes a run, and done afterwards. The runs of its tree that have returned may
// have given up their places. All others keep them.
func (x *turnWorld) goesBack(a engine.Actor) (done func()) {
	mark := func(redoing bool) {
		x.each(a, func(target *turn) {
			for _, t := range x.runs {
				if t.root() != target.root() {
					continue
				}
				if t.redone, t.redoing, t.closedAt = true, redoing, (time.Time{}); t.returned {
					t.stay = nil
				}
			}
		})
	}
	mark(true)
	return func() { mark(false) }
}
