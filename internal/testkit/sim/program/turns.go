package program

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pawl-go/pawl/engine"
)

// This file has what the world sees of runs that take turns. It never asks the engine who has a place: a run is open at least from its
// first action to the last sign of its code, its children and their undos. Each violation begins with "turns:".
//
//   - When a run begins, fewer runs than its limit allows are open in its shard, in all and for its tenant.
//   - Each acknowledged start begins, unless it is canceled or has a deadline, and receives the event that has come during its wait.
//   - A child fails with a deadlock only below a run of its own limit.
//   - The rules of schedules are in turnfirings.go, and turnprobes.go checks that no place stays taken.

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
	runs  map[string]*turn // by key
	stays []*stay          // in the order of their beginnings
	signs int              // counts the signs, and is the clock of the stays
	waves map[string]*wave // by name
}

// turn is a run, over all its redos.
type turn struct {
	key    string
	actor  engine.Actor
	tenant string
	parent *turn
	stay   *stay     // the present one; nil before the first action, and when the run may have to wait again
	join   engine.ID // of a child; a renewal changes it

	ran, acted, returned bool

	mustBegin   bool // its start is acknowledged, and has no deadline
	hasEvidence bool // an event was acknowledged before its code began

	stopped bool // somebody has tried to cancel or purge it
	forced  bool // by force, so its code may go on as a zombie
	purged  bool
	redone  bool // an operator has tried to let its tree go back
	redoing bool // and that try has not returned

	skipped  bool      // a client has seen that it is a skipped firing
	closedAt time.Time // since when a client sees that the run and its undos have ended; zero for never
}

// stay is a time for which a run must have had a place.
type stay struct {
	*turn
	first, last int
	shards      int  // of the engine at its beginning
	isAgain     bool // the run has had a stay before
}

func (t *turn) root() *turn {
	if t.parent == nil {
		return t
	}
	return t.parent.root()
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
func (w *world) sees(t *turn, s sign, r *engine.Request, host *component) {
	x := &w.turns
	x.Lock()
	defer x.Unlock()
	if t.purged || t.forced && s != signUndo {
		return
	}
	x.signs++
	w.note("sign %d after %v: %s %s", x.signs, time.Since(w.began), t.key, s)
	if s != signUndo {
		if g := r.Delegation; g != nil && g.Join != t.join {
			t.join, t.stay = g.Join, nil
		}
		t.ran, t.returned = true, s == signReturn
	}
	if s == signAction && t.stay == nil {
		t.stay = &stay{turn: t, first: x.signs, shards: host.shards(), isAgain: t.acted}
		t.acted, x.stays = true, append(x.stays, t.stay)
	}
	for above := t; above != nil && !above.purged; above = above.parent {
		if above.stay != nil {
			above.stay.last = x.signs
		}
	}
	if t.returned && t.redoing {
		t.stay = nil
	}
}

func (c *component) shards() int {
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

// meets notes that the program has had a case, so that a test can require it. The lock of the turns is held.
func (w *world) meets(thing string, holds bool) {
	if holds && !slices.Contains(w.res.TurnCases, thing) {
		w.res.TurnCases = append(w.res.TurnCases, thing)
	}
}

// checkEvidence is called with the error of a run's wait for its event, or with nil.
func (w *world) checkEvidence(t *turn, f *engine.Failure) {
	w.turns.Lock()
	isOwed := t.hasEvidence && !t.redone && !t.stopped
	w.meets("an event for a waiting run", isOwed)
	w.turns.Unlock()
	if isOwed && f != nil && f.Is(engine.ErrExpired) {
		w.fail("turns: %s misses the event that has come while it waited", t.key)
	}
}

// checkDeadlock is called for a child that has failed with a deadlock.
func (w *world) checkDeadlock(child *turn) {
	l := w.p.OpenRuns[child.actor.Type]
	for t := child.parent; t != nil; t = t.parent {
		if w.p.OpenRuns[t.actor.Type] == l && (l.AtOnce > 0 || t.tenant == child.tenant) {
			w.turns.Lock()
			defer w.turns.Unlock()
			w.meets("a deadlock", true)
			return
		}
	}
	w.fail("turns: %s fails with a deadlock, and no ancestor has a place that it needs", child.key)
}

// checkTurns is called when all runs have ended.
func (c *checker) checkTurns() {
	x := &c.turns
	x.Lock()
	defer x.Unlock()
	for i, s := range x.stays {
		open := slices.DeleteFunc(slices.Clone(x.stays[:i]), func(o *stay) bool { return o.last < s.first })
		c.checkLimit(s, open)
		c.checkFiringBegins(s, x.stays[:i])
		c.meets("a run that takes a place again", s.isAgain)
	}
	for _, t := range x.runs {
		if t.mustBegin && !t.acted && !t.stopped {
			c.wrong("turns: %s was started, and has never begun", t.key)
		}
		c.meets("a cancel of a waiting run", t.stopped && !t.ran)
		c.meets("a purge of an open run", t.purged && t.acted && !t.returned)
		c.checkFiring(t)
	}
}

// checkLimit checks the beginning of a stay against the stays that were open then.
func (c *checker) checkLimit(s *stay, open []*stay) {
	l := c.p.OpenRuns[s.actor.Type]
	if l == nil {
		return
	}
	var all, ofTenant []string
	for _, o := range open {
		if c.p.OpenRuns[o.actor.Type] != l || o.actor.Shard(s.shards) != s.actor.Shard(s.shards) {
			continue
		}
		if all = append(all, o.key); o.tenant == s.tenant {
			ofTenant = append(ofTenant, o.key)
		}
	}
	switch {
	case l.AtOnce > 0 && len(all) >= l.AtOnce:
		c.wrong("turns: more runs are open than the limit of %d allows: %s begins at sign %d beside %s", l.AtOnce, s.key, s.first, strings.Join(all, " "))
	case l.Each > 0 && len(ofTenant) >= l.Each:
		c.wrong("turns: a tenant has more than its %d open runs: %s begins at sign %d beside %s", l.Each, s.key, s.first, strings.Join(ofTenant, " "))
	}
}
