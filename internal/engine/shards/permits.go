package shards

import (
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// All permits come from limitsShard. The shard of an invocation still has to know that it waits for one: it shows that to operators,
// and does not count the death of a process against a request that has only waited. So that shard gets a copy of the permit for the
// time of the wait (engine.Permit.Elsewhere).

// copies has the copy of each permit that waits. Its mutex is taken before those of the sessions.
type copies struct {
	sync.Mutex
	of map[*engine.Permit]*permitCopy
}

type permitCopy struct {
	engine.Permit
	at      engine.Session
	granted bool // the original, perhaps before the copy was sent
}

// Acquire gives the report of a crowd to all shards, since it names invocations of each.
func (s *session) Acquire(p *engine.Permit, granted func(engine.Grant)) engine.Grant {
	for shard, l := range s.links {
		if p.Crowd != nil && shard != limitsShard {
			l.Acquire(p, granted)
		}
	}
	return s.links[limitsShard].Acquire(p, granted)
}

// AcquireFor is Acquire for an invocation on an actor.
func (s *session) AcquireFor(a engine.Actor, p *engine.Permit, granted func(engine.Grant)) engine.Grant {
	if a.Shard(len(s.links)) == limitsShard {
		return s.Acquire(p, granted)
	}
	c := &permitCopy{Permit: engine.Permit{Limit: engine.Limit{Name: p.Limit.Name}, For: p.For, Elsewhere: true}, at: s.of(a)}
	grant := s.Acquire(p, func(g engine.Grant) {
		s.copies.withdraw(p, c)
		granted(g)
	})
	if grant == engine.GrantLater {
		s.copies.send(p, c)
	}
	return grant
}

func (s *session) Free(p *engine.Permit) {
	s.copies.withdraw(p, nil)
	for shard, l := range s.links {
		if p.Crowd != nil || shard == limitsShard {
			l.Free(p)
		}
	}
}

func (all *copies) send(p *engine.Permit, c *permitCopy) {
	all.Lock()
	defer all.Unlock()
	if c.granted {
		return
	}
	if all.of == nil {
		all.of = map[*engine.Permit]*permitCopy{}
	}
	all.of[p] = c
	c.at.Acquire(&c.Permit, func(engine.Grant) {})
}

// withdraw frees the copy of a permit, if that has one. After a grant, granted is the copy, which may not be sent yet.
func (all *copies) withdraw(p *engine.Permit, granted *permitCopy) {
	all.Lock()
	defer all.Unlock()
	if granted != nil {
		granted.granted = true
	}
	if c := all.of[p]; c != nil && (granted == nil || c == granted) {
		delete(all.of, p)
		c.at.Free(&c.Permit)
	}
}
