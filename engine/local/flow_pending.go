package local

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// status is where an invocation stands.
type status uint8

const (
	inFlow status = iota
	scheduled
	parked
	failed
	asleep // see flow_asleep.go
	ended
	statuses
)

// pending is an invocation that has not ended, or that is kept for an operator.
type pending struct {
	req       *engine.Request // the present step
	at        engine.Position // the record by which the present step stands in the flow
	asked     engine.Position // the record that holds the present step's request
	place     uint64          // its order in the flow
	actor     *actor
	component *member
	status    status
	paging    paging

	// begun: a beginning was recorded since the last failure or presumption.
	begun          bool
	cut            bool // an attempt of the present step was cut off before it had announced its actions
	announced      announced
	retrying       bool // the step waits for its next attempt: see engine.Delivery.Retrying
	called         bool // it has had callees: their frames point to its
	attempts, lost uint32
	rests          uint32 // see engine.Delivery.Rests
	failures       uint32 // see engine.Delivery.Failures
	finger         uint64 // fingerprint of a keyed request

	// Its place in the list: at, and its number among those that this record has changed.
	lanes      uint8       // beside the first
	idle       engine.Idle // of the newest attempt; here to save space
	namedWaits uint16      // see engine.Delivery.NamedWaits; here to save space
	nth        uint32
	near       neighbours
	far        *[lanes - 1]neighbours

	parent             *pending // the invocation that waits for it: its caller, or its Waiter
	child, older, next *pending // newest child; siblings, or neighbours in beside

	setback *setback  // the last attempt of the present step that has failed; nil: none
	keeps   []kept    // outcomes of calls made once, actions and questions of the present step
	owed    *owed     // nil if it has had no undo, no question and no key to remember
	waiter  *member   // the component that waits outside of the flow
	waiters []*member // further ones

	stop   *stop           // the mark of a cancel; see flow_stop.go
	ending *engine.Outcome // an operator's, recorded: takes the place of the outcome
	end    *record.Ending  // how it failed or why it was parked
	gone   chan struct{}   // closed when it leaves the flow; the first waiter creates it
	heap   int             // in due, plus one
	vigil  *vigil          // in expiring: the present one
	row    rowState

	timing  timing
	counted int32 // its index in the census, if it is there
}

// announced says what the component of a request has promised to record: see engine.Effects.Announces.
type announced uint8

const (
	_                announced = iota
	beginAnnounced             // no attempt has begun, and the first one will be recorded
	actionsAnnounced           // the record has every action that the running attempt has begun
)

// Link makes a pending an item of a chain.Line.
func (p *pending) Link() *engine.Frame { return &p.req.Frame }

func (p *pending) nested() bool { return p.req.Caller != nil }

// writesTo is the actor of p's writes; nil for a client, which has none.
func (p *pending) writesTo() *actor {
	if p == nil {
		return nil
	}
	return p.actor
}
