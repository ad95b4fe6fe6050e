package flow

import (
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/ledger"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Link is a reference from a row to a part of the same tree, which has to be in the same shard. It has an id or an actor.
type Link struct {
	Kind  LinkKind
	ID    engine.ID
	Actor engine.Actor
}

// LinkKind says how a row refers to the other part. It stands between the names of both in a sentence.
type LinkKind string

// The kinds of links.
const (
	CalledBy     LinkKind = "is called by"
	DelegatedBy  LinkKind = "is a child of" // the id is that of the join
	OwesUndo     LinkKind = "has an undo for"
	AskedOn      LinkKind = "made a tail call, and waits for an event of"
	AwaitsUndo   LinkKind = "waits for the end of" // the id is that of an undo or a delegate, which may have left others open
	ParkedCallOf LinkKind = "is a parked call of"
	HasParked    LinkKind = "has the parked call"
	HasResultFor LinkKind = "has the result of a child, with an undo or a report for"
)

// Links returns the links of a decoded row. Those with an id may name an invocation that has ended.
func (p *Pending) Links() (links []Link) {
	add := func(kind LinkKind, ids ...engine.ID) {
		for _, id := range ids {
			if !id.IsZero() {
				links = append(links, Link{Kind: kind, ID: id})
			}
		}
	}
	r := p.Request
	add(CalledBy, p.WaitingCaller())
	if g := r.Delegation; g != nil {
		if add(DelegatedBy, g.Join); g.Undo != nil {
			links = append(links, Link{Kind: OwesUndo, Actor: g.Undo.Actor})
		}
	}
	for _, u := range p.Undos() {
		links = append(links, Link{Kind: OwesUndo, Actor: u.Actor})
	}
	for _, a := range p.Asks() {
		links = append(links, Link{Kind: AskedOn, Actor: a.Actor})
	}
	if r.AwaitsTurn() {
		add(AwaitsUndo, r.Undo.Awaits...)
		add(AwaitsUndo, r.Undo.Follows)
	}
	if r.IsRun() {
		p.indexKeeps()
		add(AwaitsUndo, p.Trail().AwaitedUndos()...)
		add(AwaitsUndo, undosOfSpent(p.ownKeys())...)
	}
	add(ParkedCallOf, p.FormerCallers()...)
	for x := range (&keyFact{below: p.ownKeys()}).parkedBelow {
		add(HasParked, x.parked)
	}
	return links
}

// WaitingCaller returns the id of the caller or waiter of a decoded row, or zero.
func (p *Pending) WaitingCaller() engine.ID {
	switch r := p.Request; {
	case p.WaitsForOperator():
		return engine.ID{}
	case r.Caller != nil:
		return r.Caller.ID
	default:
		return r.Waiter
	}
}

// undosOfSpent returns the undos that Flow.openUndosAmong looks for.
func undosOfSpent(facts []keyFact) (ids []engine.ID) {
	for i := range facts {
		if facts[i].state == keySpent {
			ids = append(ids, replay.UndoID(facts[i].key))
		}
		ids = append(ids, undosOfSpent(facts[i].below)...)
	}
	return ids
}

// EndedJoins returns the joins of a run that have their answers. The run may still renew their failed delegates.
func (p *Pending) EndedJoins() (joins []engine.ID) {
	for i := range p.Keeps {
		if p.Keeps[i].kind == keptJoin {
			joins = append(joins, p.Keeps[i].ID)
		}
	}
	return joins
}

// DecodeCopied is DecodeStored for a row of a copy. The frames of the callers have only ids.
func DecodeCopied(row []byte) (*Pending, error) {
	var s SavedRequest
	if err := s.Decode(row, nil); err != nil {
		return nil, err
	}
	s.op.LooseRequest(s.p.Request.ID)
	return s.p, nil
}

// MayHaveMoved reports whether r has a key, and may be on another actor than its first request. A run never leaves its actor.
func MayHaveMoved(r *engine.Request) bool {
	return r.Keyed && !r.IsRun() && (r.Actor == engine.Actor{} || r.Step > 2 || r.Step == 2 && !r.InPlace)
}

// Departure returns the departure of an open invocation.
func (p *Pending) Departure() *ledger.Departure {
	id := p.Request.ID
	f := engine.Fail(engine.ErrOutcomeUnknown, "a tail call has taken the request with this key to another group, before the "+
		"application got shards: ask for its result by its id, "+id.String())
	f.Invocation = id.String()
	return &ledger.Departure{Ending: record.Ending{ID: id, Finger: p.Fingerprint, Outcome: &engine.Outcome{Failure: f}}}
}
