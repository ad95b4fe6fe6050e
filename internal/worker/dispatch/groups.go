package dispatch

import (
	"cmp"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// With shards a tree of invocations stays in its group (engine.Actor.Group). The rule holds also where two groups share a shard,
// so that one log shows the same mistakes as many. A step that is on record passes, since one log may have recorded it.

// ShardsVariable is the environment variable that does the work of the parameter shards=1. Tests and pawl dev need it, since they
// make their own engine.
const ShardsVariable = "PAWL_SHARDS"

// SetGroups sets Groups from the value of ShardsVariable.
func (c *Config) SetGroups(value string) error {
	if c.Groups = value == "1"; value != "" && !c.Groups {
		return fmt.Errorf("%s is %q, and can only be 1: for several shards add shards=N to the URL of the engine", ShardsVariable, value)
	}
	return nil
}

// noteShards reads what a new session says about shards.
func (c *Worker) noteShards(s engine.Session) {
	if sharded, ok := s.(engine.Sharded); ok {
		c.shards = sharded.Shards()
	}
	grouped, ok := s.(engine.Grouped)
	c.groups = c.cfg.Groups || ok && grouped.HasGroups()
}

// sessionOf returns the session that takes the records of the attempts on an actor.
func (c *Worker) sessionOf(a engine.Actor) engine.Session {
	if c.shards == nil {
		return c.session
	}
	return c.shards[a.Shard(len(c.shards))]
}

// permitRouter is implemented by a session with shards, which tells the shard of an invocation that this waits for a permit.
type permitRouter interface {
	AcquireFor(engine.Actor, *engine.Permit, func(engine.Grant)) engine.Grant
}

// acquire asks for a permit for an invocation on an actor.
func (c *Worker) acquire(a engine.Actor, p *engine.Permit, granted func(engine.Grant)) engine.Grant {
	if router, ok := c.session.(permitRouter); ok {
		return router.AcquireFor(a, p, granted)
	}
	return c.session.Acquire(p, granted)
}

// HasGroups reports whether the calls of the attempt must stay in its group.
func (attempt *Attempt) HasGroups() bool { return attempt.c.groups }

func (attempt *Attempt) leavesGroup(to engine.Actor) bool {
	return attempt.c.groups && to.Group() != attempt.req.Actor.Group()
}

// checkGroup returns ErrOtherGroup if a new step, such as a "call", would lead the tree out of its group. A run is then parked, whatever
// its code does with the error, so that it sends no undo for a mistake that the next release can correct.
func (attempt *Attempt) checkGroup(step string, to engine.Actor, method string) error {
	if !attempt.leavesGroup(to) {
		return nil
	}
	own, remedy := attempt.req.Actor.Group(), "use a start, a tell or an event"
	if step == "undo" {
		remedy = "let an undo in this group tell that actor"
	}
	err := attempt.errorf(engine.ErrOtherGroup, "the %s to %v.%s leaves the group %q, which is not possible with shards: give both ids one prefix, as in %q, or %s",
		step, to, method, own, own+":"+to.ID, remedy)
	if attempt.run != nil {
		attempt.c.mu.Lock()
		defer attempt.c.mu.Unlock()
		g := attempt.progressing()
		g.fault = cmp.Or(g.fault, failureOf(err))
	}
	return err
}

// checkCallGroup is checkGroup for a call with an id.
func (attempt *Attempt) checkCallGroup(id engine.ID, call *Call) error {
	if !attempt.leavesGroup(call.To) {
		return nil
	}
	attempt.c.mu.Lock()
	recorded := attempt.e.history.find(id) != nil
	attempt.c.mu.Unlock()
	if recorded {
		return nil
	}
	return attempt.checkGroup("call", call.To, call.Method)
}

// checkDelegateGroup is checkGroup for a delegate and its undo.
func (attempt *Attempt) checkDelegateGroup(q *Question) error {
	to, undo := q.delegate, q.delegate.Delegation.Undo
	if !attempt.c.groups || attempt.run.hasLeft(q) {
		return nil
	}
	if undo == nil || attempt.leavesGroup(to.Actor) {
		return attempt.checkGroup("delegate", to.Actor, to.Method)
	}
	return attempt.checkGroup("undo", undo.Actor, undo.Method)
}

// hasLeft reports whether an earlier attempt of the run has sent a delegate that this attempt need not send again.
func (r *Run) hasLeft(q *Question) bool {
	r.c.mu.Lock()
	defer r.c.mu.Unlock()
	return len(r.departures()[q.step.Unique]) > 0 && r.renewalOf(q.step.Unique) == nil
}
