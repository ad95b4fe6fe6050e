package local

import (
	"slices"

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
	cut            bool // an attempt of the present step has ended without a record
	called         bool // it has had callees: their frames point to its
	attempts, lost uint32
	rests          uint32 // see engine.Delivery.Rests
	finger         uint64 // fingerprint of a keyed request

	// Its place in the list: at, and its number among those that this record has changed.
	lanes uint8       // beside the first
	idle  engine.Idle // of the newest attempt; here to save space
	nth   uint32
	near  neighbours
	far   *[lanes - 1]neighbours

	parent             *pending // the invocation that waits for it: its caller, or its Waiter
	child, older, next *pending // newest child; siblings, or neighbours in beside

	setback *setback  // the last attempt of the present step that has failed; nil: none
	keeps   []kept    // outcomes of calls made once, actions and questions of the present step
	owed    *owed     // nil if it has had no undo and no question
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

// kept is the outcome of a call made once, kept while its caller is at the
// step that made it. A tell made once has no outcome.
type kept struct {
	id engine.ID
	o  *engine.Outcome
	at engine.Position
	// again: o is an error, and the step is tried again on purpose. The next call of the
	// name is another try, with an id of its own.
	again   bool
	doubt   bool // of an action: see engine.Result.Doubt
	kind    keptKind
	failing *setback // the last failed try of an action that has no other outcome
}

// keptKind says whether a kept outcome is that of a call, an action or a question.
type keptKind uint8

const (
	_ keptKind = iota // a call made once
	keptAction
	keptAnswer
)

// Link makes a pending an item of a chain.Line.
func (p *pending) Link() *engine.Frame { return &p.req.Frame }

func (p *pending) nested() bool { return p.req.Caller != nil }

// giveUpErrors has the next attempt of p make those calls anew that have failed. An action in
// doubt keeps its key. The row is touched already.
func (p *pending) giveUpErrors() {
	if p.idle = 0; p.setback != nil && p.setback.action != "" {
		p.setback = nil
	}
	for i := range p.keeps {
		switch k := &p.keeps[i]; {
		case k.doubt:
			k.o, k.failing = nil, nil
		case k.failed():
			k.again = true
		}
	}
}

// cutOff puts the actions in doubt that an attempt may have begun. The row is touched already.
func (p *pending) cutOff() {
	p.cut = true
	for i, k := range p.keeps {
		if k.again && k.kind == keptAction {
			p.keeps[i] = kept{id: k.id.Again(), at: k.at, doubt: true, kind: keptAction}
		}
	}
}

func (k *kept) failed() bool { return k.o != nil && k.o.Failure != nil }

// made lists the calls made once that the next attempt of p may find.
func (p *pending) made() (list []engine.Made) {
	for i := range p.keeps {
		m := engine.Made{ID: p.keeps[i].id, Failed: p.keeps[i].failed(), Doubt: p.keeps[i].doubt}
		if p.keeps[i].kind == keptAction {
			m.Result = p.keeps[i].o
		}
		if s := p.keeps[i].failing; s != nil {
			m.Tries, m.Next = s.tries, s.next
		}
		if p.keeps[i].again {
			m = engine.Made{ID: m.ID.Again()}
		}
		list = append(list, m)
	}
	for i := 0; p.req.Once && p.parent != nil && i < len(p.parent.keeps); i++ {
		if k := &p.parent.keeps[i]; k.id.SameCall(p.req.ID) && k.failed() && k.o.Failure.InDoubt() {
			list = append(list, engine.Made{ID: p.req.ID, Result: k.o})
		}
	}
	for c := range p.children {
		if !c.req.Once {
			continue
		}
		list = slices.DeleteFunc(list, func(m engine.Made) bool { return m.ID.SameCall(c.req.ID) })
		list = append(list, engine.Made{ID: c.req.ID})
	}
	return list
}

// writesTo is the actor of p's writes; nil for a client, which has none.
func (p *pending) writesTo() *actor {
	if p == nil {
		return nil
	}
	return p.actor
}
