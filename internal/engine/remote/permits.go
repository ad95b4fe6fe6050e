package remote

import (
	"container/list"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/remote/wire"
)

// reuseFor is how long a worker uses a permit for one run after another, as far as its
// engine.Grant allows. The server counts it as running meanwhile, so the limit holds.
const reuseFor = 20 * time.Millisecond

// permits are those that a worker has asked its server for. The mutex is taken after the
// dispatcher's, and before that of the outbox.
type permits struct {
	sync.Mutex
	last    uint64
	all     map[uint64]*permit         // by number
	used    map[*engine.Permit]*permit // by the dispatcher's
	spare   map[purpose][]*permit
	waiting map[string]map[purpose]*list.List // by the name of the limit; the oldest first
}

func newPermits() permits {
	return permits{
		all: map[uint64]*permit{}, used: map[*engine.Permit]*permit{},
		spare: map[purpose][]*permit{}, waiting: map[string]map[purpose]*list.List{},
	}
}

type permit struct {
	wire.HeldPermit
	terms engine.Grant

	// While it waits:
	place   *list.Element
	user    *engine.Permit
	granted func(engine.Grant)
}

// purpose is equal for permits of which one can replace the other.
type purpose struct {
	limit    engine.Limit
	share    string
	priority engine.Priority
	several  bool // it has further limits; such a permit serves one run
}

func purposeOf(p *engine.Permit) purpose { return purpose{p.Limit, p.Share, p.Priority, p.With != nil} }

// Acquire implements engine.Session.
func (s *session) Acquire(p *engine.Permit, granted func(engine.Grant)) engine.Grant {
	ps, key := &s.permits, purposeOf(p)
	ps.Lock()
	defer ps.Unlock()
	if n := len(ps.spare[key]); n > 0 {
		ps.used[p] = ps.takeSpare(key, n-1)
		return engine.GrantOnce
	}
	ps.last++
	x := &permit{HeldPermit: wire.HeldPermit{N: ps.last, Permit: *p}, user: p, granted: granted}
	ps.all[x.N], ps.used[p] = x, x
	ps.wait(x)
	s.requestPermit(x)
	return engine.GrantLater
}

// Free implements engine.Session.
func (s *session) Free(p *engine.Permit) {
	if heir := s.free(p); heir != nil {
		heir.granted(engine.GrantOnce)
	}
}

// free returns the waiter to which the permit passes, if any. It passes only if all waiters here
// are alike: the order of shares and priorities is left to the server.
func (s *session) free(p *engine.Permit) (heir *permit) {
	ps, key := &s.permits, purposeOf(p)
	ps.Lock()
	defer ps.Unlock()
	switch x, waiting := ps.used[p], ps.waiting[p.Limit.Name]; {
	case x == nil:
	case x.terms >= engine.GrantRelay && len(waiting) == 1 && waiting[key] != nil:
		heir = waiting[key].Front().Value.(*permit)
		ps.used[heir.user] = x
		s.returnPermit(heir)
	case x.terms == engine.GrantAmple:
		ps.spare[key] = append(ps.spare[key], x)
	default:
		s.returnPermit(x)
	}
	delete(ps.used, p)
	return heir
}

func (ps *permits) wait(x *permit) {
	name, key := x.Permit.Limit.Name, purposeOf(&x.Permit)
	if ps.waiting[name] == nil {
		ps.waiting[name] = map[purpose]*list.List{}
	}
	if ps.waiting[name][key] == nil {
		ps.waiting[name][key] = list.New()
	}
	x.place = ps.waiting[name][key].PushBack(x)
}

// unwait ends the wait of x, and reports whether it has waited.
func (ps *permits) unwait(x *permit) bool {
	if x == nil || x.place == nil {
		return false
	}
	key := purposeOf(&x.Permit)
	waiting := ps.waiting[key.limit.Name]
	if waiting[key].Remove(x.place); waiting[key].Len() == 0 {
		delete(waiting, key)
	}
	if x.place = nil; len(waiting) == 0 {
		delete(ps.waiting, key.limit.Name)
	}
	return true
}

func (ps *permits) takeSpare(key purpose, i int) *permit {
	x := ps.spare[key][i]
	if ps.spare[key] = slices.Delete(ps.spare[key], i, i+1); len(ps.spare[key]) == 0 {
		delete(ps.spare, key)
	}
	return x
}

func (s *session) requestPermit(x *permit) {
	s.post(&wire.Call{Op: wire.OpAcquire, Token: x.N, Permit: &x.Permit})
}

func (s *session) returnPermit(x *permit) {
	s.permits.unwait(x)
	delete(s.permits.all, x.N)
	s.post(&wire.Call{Op: wire.OpFree, Token: x.N})
}

// granted passes the server's grant to the dispatcher, unless that no longer waits for it.
func (s *session) granted(n uint64, terms engine.Grant) {
	s.permits.Lock()
	x := s.permits.all[n]
	waited := s.permits.unwait(x)
	if waited && terms > engine.GrantOnce {
		x.terms = terms
		time.AfterFunc(reuseFor, func() { s.endReuse(x) })
	}
	s.permits.Unlock()
	if waited {
		x.granted(engine.GrantOnce)
	}
}

func (s *session) endReuse(x *permit) {
	ps, key := &s.permits, purposeOf(&x.Permit)
	ps.Lock()
	defer ps.Unlock()
	x.terms = engine.GrantOnce
	if i := slices.Index(ps.spare[key], x); i >= 0 {
		s.returnPermit(ps.takeSpare(key, i))
	}
}

// movePermits calls restart with the granted permits, for the listing to another server, and then
// asks that server for the others. It grants none before it has the listings of all workers.
func (s *session) movePermits(restart func([]wire.HeldPermit)) {
	s.permits.Lock()
	defer s.permits.Unlock()
	var held []wire.HeldPermit
	var waiting []*permit
	for _, n := range slices.Sorted(maps.Keys(s.permits.all)) {
		if x := s.permits.all[n]; x.place == nil {
			held = append(held, x.HeldPermit)
		} else {
			waiting = append(waiting, x)
		}
	}
	restart(held)
	for _, x := range waiting {
		s.requestPermit(x)
	}
}

// acquire asks the engine for the worker's permit with number n.
func (a *agent) acquire(n uint64, p *engine.Permit) error {
	if p == nil || a.permits[n] != nil || p.Check() != nil {
		return wire.ErrMalformed
	}
	a.permits[n] = p
	grant := func(g engine.Grant) { a.event(wire.Event{Op: wire.EventGrant, N: n, Grant: g}, 0) }
	if g := a.session.Acquire(p, grant); g != engine.GrantLater && !p.Held {
		grant(g)
	}
	return nil
}
