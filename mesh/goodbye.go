package mesh

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/mesh/internal/wire"
)

// parting is the state of a link that ends because one of its nodes leaves:
//
//	the node that leaves      the one that stays
//	fin on each lane
//	heartbeat, goodbye   ->
//	                          (has read each lane to its fin)
//	                          fin on each lane
//	                     <-   heartbeat, goodbyeok
//	(has read each lane)
//	heartbeat, parted    ->
//	                     <-   closes the link
//
// A node sends no messages on a lane after fin. The heartbeat is sent once no more
// messages can arrive, so each node learns how many of its messages arrived. A lost lane
// is dialled again until goodbye has been received or answered, since the leaving node
// may still have much to send on the others. Both nodes may leave at once.
type parting struct {
	said     bool          // this node is leaving; guarded by link.mu
	heard    bool          // the peer has sent goodbye; guarded by link.mu
	answered bool          // the answer to it has begun; guarded by link.mu
	accepted bool          // the peer has answered our goodbye; guarded by link.mu
	read     bool          // and all its messages have been read; guarded by link.mu
	done     chan struct{} // closed with read
	over     chan struct{} // closed when the leaving peer has read all our messages
}

func newParting() parting {
	return parting{done: make(chan struct{}), over: make(chan struct{})}
}

var errLeft = errors.New("the peer has left")

// isFinal reports whether a lost lane is no longer dialled again.
func (p *parting) isFinal() bool { return p.heard || p.accepted }

// isParting reports whether one of the nodes is leaving.
func (l *link) isParting() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.parting.said || l.parting.heard
}

// hasLeft reports whether the peer has sent goodbye.
func (l *link) hasLeft() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.parting.heard
}

// sayGoodbye ends the link because this node leaves; see parting.
func (l *link) sayGoodbye(ctx context.Context) error {
	l.mu.Lock()
	l.parting.said = true
	l.mu.Unlock()
	if err := l.endLanes(ctx); err != nil {
		return err
	}
	l.sayReceived(wire.Goodbye)
	if gone, err := l.await(ctx, l.parting.done); gone || err != nil {
		return err
	}
	l.awaitReaders()
	l.sayReceived(wire.Parted)
	_, err := l.await(ctx, nil) // the peer closes the link
	return err
}

// await waits for an event, the end of the link, or ctx.
func (l *link) await(ctx context.Context, event <-chan struct{}) (gone bool, err error) {
	select {
	case <-event:
		return false, nil
	case <-l.ctx.Done():
		return true, nil
	case <-ctx.Done():
		return false, ctx.Err()
	}
}

// endLanes sends fin on each lane, after its queued messages.
func (l *link) endLanes(ctx context.Context) error {
	for _, s := range l.lanes[:l.own] {
		if !s.end() {
			continue
		}
		if err := s.awaitDrained(ctx); err != nil { // fin would overtake the fragments of a large message
			return err
		}
		s.sayFin()
	}
	return nil
}

// sayFin notifies the peer that no more messages follow on the lane.
func (s *stream) sayFin() {
	b := s.link.node.takeBuffer()
	b.b = wire.AppendEmpty(b.b[:0], wire.Fin)
	s.pushAlways(b, false)
}

// end makes a lane refuse further messages. It returns false if it has been called before.
func (s *stream) end() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended {
		return false
	}
	s.ended = true
	s.waiters.wake(s.waiters.len())
	return true
}

// hasEnded reports whether a lane takes no more messages.
func (s *stream) hasEnded() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ended
}

// awaitReaders waits until the messages read from lost lanes have been counted.
func (l *link) awaitReaders() {
	for _, s := range l.lanes[:l.theirs] {
		if !s.attached() {
			s.users.Wait()
		}
	}
}

// sayReceived sends the number of messages received so far, and then an empty frame of kind k.
func (l *link) sayReceived(k wire.Kind) {
	l.sayRefusals()
	l.say(wire.AppendHeartbeat(nil, l.received()))
	l.say(wire.AppendEmpty(nil, k))
}

// goodbye handles the Goodbye of a peer that leaves.
func (l *link) goodbye() {
	l.mu.Lock()
	l.parting.heard = true
	l.mu.Unlock()
	l.checkParting()
}

// goodbyeOK handles the peer's answer to our goodbye.
func (l *link) goodbyeOK() {
	l.mu.Lock()
	l.parting.accepted = true
	l.mu.Unlock()
	l.checkParting()
}

// finished handles Fin: the peer sends no more messages on this lane.
func (s *stream) finished() {
	s.mu.Lock()
	s.fin = true
	s.mu.Unlock()
	s.link.checkParting()
}

// checkParting continues with the parting if all lanes of the peer have been read.
func (l *link) checkParting() {
	for _, s := range l.lanes[:l.theirs] {
		if !s.isRead() {
			return
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.failed {
		return
	}
	p := &l.parting
	if p.heard && !p.answered {
		p.answered = true
		l.work.Go(l.answerGoodbye)
	}
	if p.accepted && !p.read {
		p.read = true
		close(p.done)
	}
}

// isRead reports whether no more messages arrive on a lane: the peer has sent fin, or the lane is lost.
func (s *stream) isRead() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.fin || s.conn == nil
}

// answerGoodbye ends the link with a peer that leaves, which removes it from the members.
func (l *link) answerGoodbye() {
	if err := l.endLanes(l.ctx); err == nil {
		l.awaitReaders()
		l.sayReceived(wire.GoodbyeOK)
		_, _ = l.await(context.Background(), l.parting.over) // in both cases the peer has left
	}
	l.fail(errLeft)
}

// parted handles Parted: the leaving peer has read all our messages.
func (l *link) parted() {
	l.mu.Lock()
	defer l.mu.Unlock()
	select {
	case <-l.parting.over:
	default:
		close(l.parting.over)
	}
}
