package replica

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"

	"github.com/pawl-go/pawl/internal/replica/core"
	"github.com/pawl-go/pawl/queue"
)

var errHostClosed = fmt.Errorf("the host has ended: %w", queue.ErrClosed)

// move is a notice about a position that is not applied yet.
type move struct {
	notice
	from *conn // nil: a service on this host
}

// addMove keeps the oldest move beside the newest, so that a copy that always lags a little still moves its hold.
func (s *sharing) addMove(key shared, m move) {
	all := s.moves[key]
	if k := slices.IndexFunc(all, func(other move) bool { return other.from == m.from }); k >= 0 {
		later := slices.DeleteFunc(all[k+1:], func(other move) bool { return other.from == m.from })
		all = all[:k+1+len(later)]
	}
	s.moves[key] = append(all, m)
}

func (s *sharing) applyMoves() {
	for key, all := range s.moves {
		if s.moves[key] = slices.DeleteFunc(all, func(m move) bool { return s.apply(key, m) }); len(s.moves[key]) == 0 {
			delete(s.moves, key)
		}
	}
}

// apply moves a position as far as this host may, and reports whether the move is over.
func (s *sharing) apply(key shared, m move) (isOver bool) {
	q, isHold := key.q, strings.HasPrefix(key.file, holdPrefix)
	local := q.inner()
	done, isFinal := q.covered(local, m.Mark)
	hasBasis, isBasisLost := s.hasBasis(m.Basis)
	if isHold && (done != m.Mark.Index || !hasBasis) {
		done, isFinal = 0, isFinal && (done != m.Mark.Index || isBasisLost) // the hold must exist meanwhile
	}
	mark, err := q.movePosition(local, m.notice, done)
	if _, isLocked := errors.AsType[*queue.LockedError](err); isLocked || errors.Is(err, queue.ErrClosed) {
		return q.over.Load()
	} else if err != nil {
		q.event(Event{Kind: core.NoticeStorage, Text: "the position " + key.file + " of a service is not moved", Err: err})
		return true
	}
	switch {
	case isHold:
	case m.from == nil:
		s.noteReceipt(key, s.h.cfg.Self, mark)
	case isFinal:
		m.from.notify(q, notice{Kind: noticeReceipt, File: key.file, Mark: mark})
	}
	return isFinal
}

// hasBasis reports whether this host has a basis, or could not start the service anyway, and whether it will never have that basis.
func (s *sharing) hasBasis(b basis) (has, isLost bool) {
	q := s.h.queues[b.Queue]
	if q == nil {
		return true, false
	}
	if done, isFinal := q.covered(q.inner(), b.Mark); done != b.Mark.Index {
		return false, isFinal
	}
	mark, _ := q.snapshotMark(b.Snapshot)
	return b.Snapshot == "" || mark.Compare(b.Mark) >= 0, false
}

// movePosition creates a position if it is missing, and moves it behind done unless it is further. It returns the mark of the position.
func (q *Queue) movePosition(local *queue.Queue, n notice, done queue.Index) (mark core.Mark, err error) {
	if n.Kind == noticeListed { // only a service changes whether its position holds back
		all, _ := local.Positions() // OpenPosition reports the error
		if k := slices.IndexFunc(all, func(p queue.PositionInfo) bool { return p.Name == n.File }); k >= 0 {
			n.HoldBack = all[k].HoldBack
		}
	}
	p, err := local.OpenPosition(n.File, queue.PositionOptions{HoldBack: n.HoldBack})
	if err != nil {
		return mark, err
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.mu.q != local {
		return mark, errors.Join(queue.ErrClosed, p.Close()) // done may name another entry by now
	}
	if done != 0 && done >= p.Index() {
		err = p.Set(done + 1)
	}
	done = max(p.Index(), 1) - 1
	return core.Mark{Epoch: q.epochAt(done), Index: done}, errors.Join(err, p.Close())
}

// epochAt returns the epoch of the last entry at or before i. mu is held.
func (q *Queue) epochAt(i queue.Index) core.Epoch {
	switch {
	case i == 0:
		return core.Epoch{}
	case len(q.mu.fresh) > 0 && i >= q.mu.fresh[0].first:
		return q.mu.core.Status().Epoch
	}
	e, _ := q.mu.core.EpochOf(i)
	return e
}

// markOf returns the mark of an entry of local, or false if entries have been set aside since local was opened.
func (q *Queue) markOf(local *queue.Queue, i queue.Index) (core.Mark, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.mu.q != local {
		return core.Mark{}, false
	}
	return core.Mark{Epoch: q.epochAt(i), Index: i}, true
}

// covered returns the last entry of this copy that is known to belong to the history that ends at a mark, or 0. Two histories are equal up to
// any entry that has the same epoch in both. isFinal reports whether the answer will stay: the copy has the mark's entry, or a later epoch.
func (q *Queue) covered(local *queue.Queue, m core.Mark) (done queue.Index, isFinal bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.mu.q != local {
		return 0, false
	}
	last := local.Last()
	done = min(m.Index, last)
	if m.Epoch.Less(q.epochAt(done)) { // a takeover by force has cut the mark's epoch short, or retention has released all of it
		done = queue.Index(sort.Search(int(done), func(i int) bool { return m.Epoch.Less(q.epochAt(queue.Index(i + 1))) }))
	}
	if q.epochAt(done) != m.Epoch {
		done = 0
	}
	return done, done == m.Index || m.Epoch.Less(q.epochAt(last))
}

func (s *sharing) noteReceipt(key shared, from HostID, mark core.Mark) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mu.receipts[key] == nil {
		s.mu.receipts[key] = map[HostID]core.Mark{}
	}
	s.mu.receipts[key][from] = mark
	close(s.mu.changed)
	s.mu.changed = make(chan struct{})
}

// awaitReceipts implements progress.Receipt. As many hosts must have the position as must have an entry, so that each takeover meets one of them.
func (s *sharing) awaitReceipts(ctx context.Context, key shared, mark core.Mark, next queue.Index) error {
	q := key.q
	for {
		q.mu.Lock()
		status, queueChanged, fail := q.mu.core.Status(), q.change(), q.mu.fail
		q.mu.Unlock()
		hosts, receiptsChanged := s.countReceipts(key, mark)
		need := status.Need
		if goesOnAlone := status.Promises == len(q.cfg.Replica.Hosts); goesOnAlone { // whenOver: flush, under which a takeover asks all hosts
			need = min(need, 1+len(q.conns()))
		}
		switch noOtherMayTakeOver := status.Single != 0; {
		case hosts >= need || next > status.Counted || noOtherMayTakeOver:
			return nil
		case fail != nil:
			return fail
		}
		select {
		case <-queueChanged:
		case <-receiptsChanged:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// countReceipts returns the number of hosts that have a position.
func (s *sharing) countReceipts(key shared, mark core.Mark) (hosts int, changed <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, has := range s.mu.receipts[key] {
		if has.Compare(mark) >= 0 {
			hosts++
		}
	}
	return hosts, s.mu.changed
}
