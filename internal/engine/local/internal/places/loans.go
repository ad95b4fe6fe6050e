package places

import (
	"container/list"
	"time"

	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/permits"
	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// A run does not count towards its limit while a descendant has a place there. So the first child takes no further place: it *borrows* that
// of its parent. A second child needs a free place, or waits until the loan is back. Here the three runs with a star count:
//
//	order ── parcel 1 ── label *
//	      └─ parcel 2 *
//	order *
//
// The rule holds separately for the whole limit and for each share, so a child of another tenant needs room in its own share. A ticket
// records only its possible lenders. The counts follow from the tickets, and the end of a ticket never raises a count.

// loans is the part of an entry that lends and borrows.
type loans struct {
	lenders []*Entry        // may be gone
	asks    []*list.Element // of a waiting entry: its element in the queue of each lender

	borrowers, borrowersInShare int // count the descendants that have places

	queues  list.List                // has a list of the waiting descendants for each of their shares
	queueOf map[string]*list.Element // by share
	offer   *list.Element            // in line.offers
}

func (e *Entry) lending() *loans {
	if e.loans == nil {
		e.loans = &loans{}
	}
	return e.loans
}

func (e *Entry) lenders() []*Entry {
	if e.loans == nil {
		return nil
	}
	return e.loans.lenders
}

func (e *Entry) isGone() bool { return e.State == ledger.TicketGone }

func (e *Entry) hasLent() bool { return e.loans != nil && e.loans.borrowers > 0 }

// findLenders links a new entry to the lenders that still have their places. Their numbers are lower, so they are loaded first.
func (t *Table) findLenders(e *Entry) {
	for _, number := range e.Lenders {
		if t.HasPlace(number) {
			lender := t.entries[number]
			lender.lending()
			e.lending().lenders = append(e.lenders(), lender)
		}
	}
}

// canLend reports whether a lender counts towards the bound on all runs, and towards the bound on its share.
func (l *line) canLend(lender *Entry) (inAll, inShare bool) {
	if lender.isGone() || mutant.Is(mutant.LentToAll) {
		return !lender.isGone(), !lender.isGone()
	}
	limit := l.Limit()
	return limit.AtOnce > 0 && lender.loans.borrowers == 0, limit.Each > 0 && lender.loans.borrowersInShare == 0
}

// mayBorrow reports whether an entry can get a loan under one bound, and a loan or a free place under the other bound.
func (l *line) mayBorrow(e *Entry) bool {
	var lentInAll, lentInShare bool
	for _, lender := range e.lenders() {
		inAll, inShare := l.canLend(lender)
		lentInAll, lentInShare = lentInAll || inAll, lentInShare || inShare && lender.Share == e.Share
	}
	if !lentInAll && !lentInShare || l.IsPaused() {
		return false
	}
	inAll, inShare := l.Running(e.Share)
	return (lentInAll || hasRoom(inAll, l.Limit().AtOnce)) && (lentInShare || hasRoom(inShare, l.Limit().Each))
}

// askLenders puts a waiting entry into the queues of its lenders.
func (l *line) askLenders(e *Entry) {
	for _, lender := range e.lenders() {
		x := lender.loans
		if x.queueOf == nil {
			x.queueOf = map[string]*list.Element{}
		}
		if x.queueOf[e.Share] == nil {
			x.queueOf[e.Share] = x.queues.PushBack(list.New())
		}
		e.loans.asks = append(e.loans.asks, x.queueOf[e.Share].Value.(*list.List).PushBack(e))
		l.reviewOffer(lender)
	}
}

// stopAsking undoes askLenders, if the entry has asked.
func (l *line) stopAsking(e *Entry) {
	if e.loans == nil {
		return
	}
	for i, ask := range e.loans.asks {
		lender := e.loans.lenders[i]
		inQueues := lender.loans.queueOf[e.Share]
		queue := inQueues.Value.(*list.List)
		if queue.Remove(ask); queue.Len() == 0 {
			lender.loans.queues.Remove(inQueues)
			delete(lender.loans.queueOf, e.Share)
		}
		l.reviewOffer(lender)
	}
	e.loans.asks = nil
}

// countBorrower tells the lenders of an entry that the entry has received a place (by = 1), or gives its place up (by = -1).
func (l *line) countBorrower(e *Entry, by int) {
	for _, lender := range e.lenders() {
		if lender.isGone() {
			continue
		}
		inShare := lender.loans.borrowersInShare
		if lender.Share == e.Share {
			inShare += by
		}
		l.setBorrowers(lender, lender.loans.borrowers+by, inShare)
	}
}

// setBorrowers lets a lender count only where it has no borrower.
func (l *line) setBorrowers(lender *Entry, inAll, inShare int) {
	x := lender.loans
	l.Count(&lender.inLine, min(x.borrowers, 1)-min(inAll, 1), min(x.borrowersInShare, 1)-min(inShare, 1))
	if x.borrowers, x.borrowersInShare = inAll, inShare; inAll > 0 || !mutant.Is(mutant.LentOnce) {
		l.reviewOffer(lender)
	}
}

// endLoans is called before an entry that is gone leaves its line.
func (l *line) endLoans(e *Entry) {
	if e.loans == nil {
		return
	}
	if l.stopAsking(e); e.inAll != nil {
		l.countBorrower(e, -1)
		l.setBorrowers(e, 0, 0)
	}
	e.loans.lenders = nil
}

// reviewOffer keeps a lender in the offers for as long as it has a place to lend, and a descendant waits for that place.
func (l *line) reviewOffer(lender *Entry) {
	x := lender.loans
	inAll, inShare := l.canLend(lender)
	switch isWanted := inAll && x.queues.Len() > 0 || inShare && x.queueOf[lender.Share] != nil; {
	case isWanted && x.offer == nil:
		x.offer = l.offers.PushBack(lender)
	case !isWanted && x.offer != nil:
		l.offers.Remove(x.offer)
		x.offer = nil
	}
}

// reviewOffers follows a change of the limit.
func (l *line) reviewOffers() {
	for x := l.taken.Front(); x != nil; x = x.Next() {
		if e := x.Value.(*Entry); e.loans != nil {
			l.reviewOffer(e)
		}
	}
}

// nextBorrower returns a waiting entry that may borrow, or nil. It passes over an offer only if a tree spans several shares under a limit
// with both bounds, and AtOnce bounds the number of such trees.
func (l *line) nextBorrower() *Entry {
	for x := l.offers.Front(); x != nil && !l.IsPaused(); x = x.Next() {
		if e := l.borrowerOf(x.Value.(*Entry)); e != nil {
			return e
		}
	}
	return nil
}

// borrowerOf is nextBorrower for one lender. The lender's own share is first, and in each share the oldest entry.
func (l *line) borrowerOf(lender *Entry) *Entry {
	oldest := func(queue *list.Element) *Entry { return queue.Value.(*list.List).Front().Value.(*Entry) }
	if own := lender.loans.queueOf[lender.Share]; own != nil && l.mayBorrow(oldest(own)) {
		return oldest(own)
	}
	toAnyShare, _ := l.canLend(lender)
	for queue := lender.loans.queues.Front(); queue != nil && toAnyShare; queue = queue.Next() {
		if l.mayBorrow(oldest(queue)) {
			return oldest(queue)
		}
	}
	return nil
}

// grantNext is Line.Next, but loans go first.
func (l *line) grantNext(now time.Time) *permits.Ticket {
	e := l.nextBorrower()
	if e == nil {
		return l.Next(now)
	}
	l.Remove(&e.inLine)
	e.permit.Held = true
	l.Add(&e.inLine, now)
	return &e.inLine
}
