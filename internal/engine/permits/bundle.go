package permits

import (
	"container/list"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Bundles holds the permits that wait for several limits. Such a bundle has a ticket for each line.
// It takes all at once, and holds none meanwhile, so bundles cause no deadlock.
//
// Bundles with the same limits, shares and priority form a queue. Only its first one has a ticket in
// a line, and that is a line which does not admit it. At its turn there it is granted, or moves with
// its age to another such line. So a grant costs at most one move for each queue.
type Bundles struct {
	queues  map[queueKey]*queue
	changed []*Line
}

type queueKey struct {
	lines    [engine.MostLimits]*Line
	shares   [engine.MostLimits]string
	priority engine.Priority
}

type queue struct {
	of      *Bundles
	key     queueKey
	bundles list.List
	at      *Ticket // of the first bundle: the one that waits in its line
}

type bundle struct {
	tickets []*Ticket
	queue   *queue // nil once it is granted
	place   *list.Element
}

// Enrol makes l the line of a ticket that is to become a part of a bundle.
func (l *Line) Enrol(t *Ticket) { t.line, l.enrolled = l, l.enrolled+1 }

// Add grants enrolled tickets of different lines together, or makes them wait. [Line.Next] returns
// one of them when it grants all.
func (bs *Bundles) Add(tickets []*Ticket, now time.Time) engine.Grant {
	b, key := &bundle{tickets: tickets}, queueKey{priority: tickets[0].priority()}
	for i, t := range tickets {
		t.bundle, t.since, key.lines[i], key.shares[i] = b, now, t.line, t.Share
	}
	q := bs.queues[key]
	at := slices.IndexFunc(tickets, func(t *Ticket) bool { return !t.line.admits(t, now) || t.line.candidate() != nil })
	if tickets[0].Held || q == nil && at < 0 {
		b.grant(now)
		return engine.GrantOnce
	}
	if q == nil {
		if q = (&queue{of: bs, key: key}); bs.queues == nil {
			bs.queues = map[queueKey]*queue{}
		}
		bs.queues[key] = q
	}
	if b.queue, b.place = q, q.bundles.PushBack(b); q.at == nil {
		q.stand(tickets[at])
	} else {
		q.at.weigh(q.bundles.Len())
	}
	return engine.GrantLater
}

// Remove ends the bundle of a ticket, granted or not.
func (bs *Bundles) Remove(t *Ticket) {
	b := t.bundle
	for _, t := range b.tickets {
		if t.line.enrolled--; b.queue == nil {
			t.line.Remove(t)
			bs.changed = append(bs.changed, t.line)
		}
	}
	if b.queue != nil {
		b.leaveQueue()
	}
}

// Changed returns a line that has changed by a bundle since its last Next, or nil.
func (bs *Bundles) Changed() (l *Line) {
	if n := len(bs.changed) - 1; n >= 0 {
		l, bs.changed = bs.changed[n], bs.changed[:n]
	}
	return l
}

// First returns the first ticket of t's bundle, or t if it has none.
func (t *Ticket) First() *Ticket {
	if t.bundle == nil {
		return t
	}
	return t.bundle.tickets[0]
}

// InLine returns the ticket that stands in a line for t, which waits.
func (t *Ticket) InLine() *Ticket {
	if t.bundle == nil {
		return t
	}
	return t.bundle.queue.at
}

// serve grants the bundle whose ticket has its turn, or moves it on. It reports whether it is granted.
func (b *bundle) serve(now time.Time) bool {
	q := b.queue
	if i := slices.IndexFunc(b.tickets, func(t *Ticket) bool { return t != q.at && !t.line.admits(t, now) }); i >= 0 {
		q.at.line.Remove(q.at)
		q.stand(b.tickets[i])
		return false
	}
	b.leaveQueue()
	b.grant(now)
	return true
}

func (b *bundle) grant(now time.Time) {
	for _, t := range b.tickets {
		t.share = t.line.shareOf(t)
		t.line.grant(t, now)
	}
}

// leaveQueue takes b out of its queue. If it is the first, the next one takes over in the same line.
func (b *bundle) leaveQueue() {
	q, at := b.queue, slices.Index(b.tickets, b.queue.at)
	q.bundles.Remove(b.place)
	if b.queue = nil; at < 0 {
		q.at.weigh(q.bundles.Len())
		return
	}
	if q.at.line.Remove(q.at); q.bundles.Len() == 0 {
		delete(q.of.queues, q.key)
		return
	}
	q.stand(q.bundles.Front().Value.(*bundle).tickets[at])
}

// stand puts a ticket of the first bundle into its line.
func (q *queue) stand(t *Ticket) {
	q.at, t.share = t, t.line.shareOf(t)
	t.line.enqueue(t)
	t.weigh(q.bundles.Len())
	if !slices.Contains(q.of.changed, t.line) {
		q.of.changed = append(q.of.changed, t.line)
	}
}

// weigh sets the number of permits for which a ticket waits in its line.
func (t *Ticket) weigh(n int) {
	t.line.size += n - t.weight
	t.share.waiting += n - t.weight
	t.weight = n
}

// byAge adds t to a list of tickets, behind those that are not younger. It searches from both ends.
func byAge(l *list.List, t *Ticket) *list.Element {
	younger := func(e *list.Element) bool { return e.Value.(*Ticket).since.After(t.since) }
	for front, back := l.Front(), l.Back(); back != nil; front, back = front.Next(), back.Prev() {
		if !younger(back) {
			return l.InsertAfter(t, back)
		}
		if younger(front) {
			return l.InsertBefore(t, front)
		}
	}
	return l.PushBack(t)
}
