package engine

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Member is a living worker.
type Member struct {
	Worker
	Session uint64
	Joined  time.Time
}

// Members are the living workers at one moment. A value never changes; a change
// makes a new one. The zero value is empty. All methods are safe for concurrent use.
type Members struct {
	list    []Member // by name
	changed chan struct{}
	index   sync.Once
	hosting map[string][]*Type
}

// All returns the members by name. The slice is shared and must not be changed.
func (m *Members) All() []Member { return m.list }

// Hosting returns the descriptions of a type by all members that host it. The slice is
// shared and must not be changed.
func (m *Members) Hosting(typ string) []*Type {
	m.index.Do(func() {
		m.hosting = map[string][]*Type{}
		for i := range m.list {
			types := m.list[i].Types
			for j := range types {
				m.hosting[types[j].Name] = append(m.hosting[types[j].Name], &types[j])
			}
		}
	})
	return m.hosting[typ]
}

// Changed returns a channel that is closed when a worker joins or ends, and when an operator chooses or bars a release.
func (m *Members) Changed() <-chan struct{} { return m.changed }

// Since returns the members that are not in before, and the sessions of before that
// have ended.
func (m *Members) Since(before *Members) (joined []Member, ended []uint64) {
	old := map[uint64]bool{}
	for i := range before.list {
		old[before.list[i].Session] = true
	}
	for i := range m.list {
		if !old[m.list[i].Session] {
			joined = append(joined, m.list[i])
		}
		delete(old, m.list[i].Session)
	}
	for session := range old {
		ended = append(ended, session)
	}
	return joined, ended
}

// Roster holds the newest Members of an engine, which implements [Session.Members] with
// it. The zero value is empty. Members may be called concurrently; calls of Change must
// not overlap.
type Roster struct{ newest atomic.Pointer[Members] }

// Members returns the newest members.
func (r *Roster) Members() *Members {
	if m := r.newest.Load(); m != nil {
		return m
	}
	r.newest.CompareAndSwap(nil, &Members{changed: make(chan struct{})})
	return r.newest.Load()
}

// Change adds members and removes those of ended sessions.
func (r *Roster) Change(joined []Member, ended ...uint64) {
	before := r.Members()
	next := &Members{changed: make(chan struct{})}
	for _, m := range before.list {
		if !slices.Contains(ended, m.Session) {
			next.list = append(next.list, m)
		}
	}
	next.list = append(next.list, joined...)
	slices.SortFunc(next.list, func(a, b Member) int {
		return cmp.Or(strings.Compare(a.Name, b.Name), cmp.Compare(a.Session, b.Session))
	})
	r.newest.Store(next)
	close(before.changed)
}
