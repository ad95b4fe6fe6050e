package mesh

import (
	"maps"
	"sync"
	"sync/atomic"
)

// Reason is why a message was dropped or refused after it had been sent. Each such
// message raises the counter of one reason, on one node.
type Reason string

// The reasons for which a message is dropped on its way or in its mailbox.
const (
	ReasonReconnecting Reason = "reconnecting" // its node was being reconnected
	ReasonLost         Reason = "lost"         // it was on its way when the connection was lost
	ReasonExpired      Reason = "expired"      // a call whose caller no longer waited was not begun
	ReasonExited       Reason = "exited"       // its actor ended before it was begun
)

// The reasons for which a node refuses a message that reaches it: the codes of a
// [RemoteError].
const (
	ReasonOverloaded     = Reason(RemoteOverloaded)
	ReasonNoSuchActor    = Reason(RemoteNoSuchActor)
	ReasonNotAccepted    = Reason(RemoteNotAccepted)
	ReasonUnknownMessage = Reason(RemoteUnknownMessage)
	ReasonClosed         = Reason(RemoteClosed)
	ReasonDecode         = Reason(RemoteDecode)
)

var (
	dropReasons   = [...]Reason{ReasonReconnecting, ReasonLost, ReasonExpired, ReasonExited}
	refuseReasons = [...]Reason{
		ReasonOverloaded, ReasonNoSuchActor, ReasonNotAccepted, ReasonUnknownMessage, ReasonClosed, ReasonDecode,
	}
)

// Counters counts messages since the node was started. Over all nodes of a mesh at
// rest, Sent = Handled + the sum of Refused + the sum of Dropped. Messages to a
// node that was killed count as lost on the sender's side unless that node had
// confirmed them.
type Counters struct {
	Sent    uint64            `json:"sent"`    // casts and calls that left their sender, on this node or to another
	Handled uint64            `json:"handled"` // begun by an actor of this node
	Refused map[Reason]uint64 `json:"refused"` // by this node, when they reached it
	Dropped map[Reason]uint64 `json:"dropped"` // by this node

	// RefusedElsewhere counts casts of this node that other nodes report as
	// refused; they are in Refused there.
	RefusedElsewhere map[Reason]uint64 `json:"refused_elsewhere"`

	RepliesSent          uint64 `json:"replies_sent"`          // to other nodes, refusals included
	RepliesReceived      uint64 `json:"replies_received"`      // from other nodes, for a caller that waited
	RepliesStale         uint64 `json:"replies_stale"`         // for a caller that no longer waited
	RepliesUndeliverable uint64 `json:"replies_undeliverable"` // the connection was lost

	Malformed         uint64 `json:"malformed"`          // frames that could not be parsed
	HandshakesRefused uint64 `json:"handshakes_refused"` // by this node
	Pending           int    `json:"pending"`            // calls that wait for another node or a ReplyTo
	Waiting           int    `json:"waiting"`            // messages in the mailboxes of this node's actors
	Actors            int    `json:"actors"`
}

// counts holds the node's own counters. Actors and streams have theirs, which
// Counters adds up.
type counts struct {
	sentNowhere atomic.Uint64 // sent while there was no connection
	malformed   atomic.Uint64
	handshakes  atomic.Uint64
	dropped     tally
	refused     tally
	elsewhere   tally
	replies     struct{ sent, received, stale, undeliverable atomic.Uint64 }

	pastSent uint64 // over links that have ended; guarded by Node.mu
}

// tally counts by reason.
type tally struct {
	mu sync.Mutex
	by map[Reason]uint64
}

func (t *tally) add(r Reason, n uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.by == nil {
		t.by = map[Reason]uint64{}
	}
	t.by[r] += n
}

// all returns the counts, with a zero for each known reason.
func (t *tally) all(known []Reason) map[Reason]uint64 {
	out := map[Reason]uint64{}
	for _, r := range known {
		out[r] = 0
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.Copy(out, t.by)
	return out
}

// Counters returns the node's counters. They are read one after the other, so their
// sums agree only while the node is at rest.
func (n *Node) Counters() Counters {
	c := Counters{
		Sent:                 n.counts.sentNowhere.Load(),
		Dropped:              n.counts.dropped.all(dropReasons[:]),
		Refused:              n.counts.refused.all(refuseReasons[:]),
		RefusedElsewhere:     n.counts.elsewhere.all(refuseReasons[:]),
		RepliesSent:          n.counts.replies.sent.Load(),
		RepliesReceived:      n.counts.replies.received.Load(),
		RepliesStale:         n.counts.replies.stale.Load(),
		RepliesUndeliverable: n.counts.replies.undeliverable.Load(),
		Malformed:            n.counts.malformed.Load(),
		HandshakesRefused:    n.counts.handshakes.Load(),
		Pending:              n.calls.len(),
	}
	sent, handled, waiting, actors := n.actors.counted()
	c.Sent += sent
	c.Handled, c.Waiting, c.Actors = handled, waiting, actors
	n.mu.Lock()
	defer n.mu.Unlock()
	c.Sent += n.counts.pastSent
	for _, l := range n.links {
		c.Sent += l.sent()
	}
	return c
}

// counted returns how many messages of this node were sent to the actor, how
// many it has begun, and how many wait for it.
func (c *core) counted() (sent, handled uint64, waiting int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.local, c.taken.Load() - c.dropped, c.waiting()
}
