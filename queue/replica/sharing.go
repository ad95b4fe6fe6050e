package replica

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/replica/core"
)

// retryAfter is how often a host looks whether it has the entries by now that a position or a snapshot waits for.
const retryAfter = 20 * time.Millisecond

// sharing copies the progress of services between the hosts: their positions and their snapshots. It needs no agreement, since each
// position and snapshot states a fact about entries, which a mark names in any history, and a later one includes all earlier ones.
//
// Invariants:
//
//  1. A file of this host covers only entries that this host's copy has, or has released. A notice about others waits.
//  2. A hold moves only when this host has its basis. So each host can start the service from its own files.
//  3. Only a running service moves a hold. A host that lists its holds says only that they exist.
//
// One goroutine, run, owns the fields without a mutex.
type sharing struct {
	h    *Host
	jobs jobs[func()]

	moves   map[shared][]move   // that wait for entries or for a basis: the oldest and the newest
	offers  map[shared][]offer  // snapshots of other hosts that are later than the one here
	fetches map[shared]*fetch   // at most one for each snapshot
	holds   map[shared]notice   // the last move of each service that has run here, for hosts that connect later
	lists   map[uint64]func()   // the functions to call at the ends of lists
	lastID  atomic.Uint64       // of a list
	waiting map[*Queue][]func() // calls of Refresh that wait for fetches

	files sync.Mutex // held while a snapshot's file is compared and replaced

	mu struct {
		sync.Mutex
		receipts map[shared]map[HostID]core.Mark // the positions that the hosts have, this one included
		changed  chan struct{}                   // closed and replaced when receipts changes
	}
}

// shared names a position or a snapshot.
type shared struct {
	q    *Queue
	file string
}

func newSharing(h *Host) *sharing {
	s := &sharing{
		h: h, moves: map[shared][]move{}, offers: map[shared][]offer{}, fetches: map[shared]*fetch{}, holds: map[shared]notice{},
		lists: map[uint64]func(){}, waiting: map[*Queue][]func(){},
	}
	s.jobs.init()
	s.mu.receipts, s.mu.changed = map[shared]map[HostID]core.Mark{}, make(chan struct{})
	return s
}

// do calls f on the goroutine run.
func (s *sharing) do(f func()) { s.jobs.put(f) }

func (s *sharing) run() {
	for {
		var retry <-chan time.Time
		if len(s.moves)+len(s.offers)+len(s.fetches) > 0 {
			retry = time.After(retryAfter)
		}
		select {
		case <-s.jobs.kick:
		case <-retry:
		case <-s.h.ctx.Done():
			return
		}
		for _, job := range s.jobs.all() {
			job()
		}
		s.fetchOffers()
		s.applyMoves()
		s.endRefreshes()
	}
}

// greet tells a host that has connected all that this one has.
func (s *sharing) greet(c *conn) {
	c.shared(func(q *Queue) {
		s.do(func() { s.list(c, q) })
	})
}

// list sends the snapshots and the positions of a queue.
func (s *sharing) list(c *conn, q *Queue) {
	names, _ := q.dir.List() // a disk that fails ends the replica
	for _, file := range names {
		if mark, ok := q.snapshotMark(file); ok {
			c.notify(q, notice{Kind: noticeSnapshot, File: file, Mark: mark})
		}
	}
	local := q.inner()
	positions, _ := local.Positions()
	for _, p := range positions {
		if !sharedFile.MatchString(p.Name) || p.Problem != "" {
			continue
		}
		n := notice{Kind: noticeListed, File: p.Name, HoldBack: p.HoldBack}
		if last, isMine := s.holds[shared{q, p.Name}]; isMine {
			n = last
		} else if strings.HasPrefix(p.Name, donePrefix) {
			n.Mark, _ = q.markOf(local, max(p.Next, 1)-1)
		}
		c.notify(q, n)
	}
}

// take handles a notice of another host.
func (s *sharing) take(c *conn, q *Queue, n notice) {
	key, isSnapshot := shared{q, n.File}, strings.HasPrefix(n.File, snapshotPrefix)
	switch isPosition := n.File != "" && !isSnapshot; {
	case n.Kind == noticeList:
		s.list(c, q)
		c.notify(q, notice{Kind: noticeListEnd, ID: n.ID})
	case n.Kind == noticeListEnd && s.lists[n.ID] != nil:
		s.lists[n.ID]()
		delete(s.lists, n.ID)
	case isPosition && (n.Kind == noticeMove || n.Kind == noticeListed):
		s.addMove(key, move{notice: n, from: c})
	case isPosition && n.Kind == noticeReceipt:
		s.noteReceipt(key, c.peer, n.Mark)
	case isSnapshot && n.Kind == noticeSnapshot:
		s.offers[key] = append(slices.DeleteFunc(s.offers[key], func(o offer) bool { return o.from == c }), offer{n.Mark, c})
	case isSnapshot && n.Kind == noticeFetch:
		s.h.owned.Go(func() { q.sendSnapshot(c, n.File) })
	case isSnapshot && n.Kind == noticePart:
		s.takePart(key, c, n)
	}
}

// refresh implements progress.Copy.Refresh.
func (s *sharing) refresh(ctx context.Context, q *Queue) error {
	if err := s.await(ctx, nil, func(done func()) { s.waiting[q] = append(s.waiting[q], done) }); err != nil {
		return err
	}
	for _, c := range q.conns() {
		if _, err := c.ask(ctx, q); err != nil {
			continue // the host has gone
		}
		id := s.lastID.Add(1)
		err := s.await(ctx, c.done, func(done func()) {
			s.lists[id] = done
			c.notify(q, notice{Kind: noticeList, ID: id})
		})
		s.do(func() { delete(s.lists, id) })
		if err != nil {
			return err
		}
	}
	return s.await(ctx, nil, func(done func()) { s.waiting[q] = append(s.waiting[q], done) })
}

// await calls begin on the goroutine run, and waits until its argument is called or gone is closed.
func (s *sharing) await(ctx context.Context, gone <-chan struct{}, begin func(done func())) error {
	done := make(chan struct{})
	s.do(func() { begin(func() { close(done) }) })
	select {
	case <-done:
	case <-gone:
	case <-s.h.ctx.Done():
		return errHostClosed
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	return nil
}

// endRefreshes ends the waits of the queues for which no snapshot is on its way.
func (s *sharing) endRefreshes() {
	for q, waiting := range s.waiting {
		if slices.ContainsFunc(slices.Collect(maps.Keys(s.fetches)), func(key shared) bool { return key.q == q }) {
			continue
		}
		for _, done := range waiting {
			done()
		}
		delete(s.waiting, q)
	}
}
