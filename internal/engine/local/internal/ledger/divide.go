package ledger

import (
	"bytes"
	"fmt"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/keys"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// This file has the rules by which a restore divides a ledger among shards.

// Owner decides the shard of an entry. It has an actor, or the id of an invocation, a question, a join or a request. Every shard gets
// the entries of the zero owner.
type Owner struct {
	Actor engine.Actor
	ID    engine.ID
}

// owners has the rule for each map that a copy may have.
var owners = map[string]func(record.Entry) (Owner, error){
	mapOpen: idInKey, mapByActor: idInValue, mapAnswered: everyShard,
	mapOffers: actorInKey, mapOfferKeys: actorInKey,
	mapRequests: idInKey, mapUnreplied: idInValue, mapReplied: idInValue,
	mapTallies: idInKey, mapDelegates: idInKey, mapResults: idInKey,
	mapStored: idInKey, mapParts: idInKey, mapRecent: idInValue, mapFailed: idInValue,
	mapRuns: everyShard, mapEras: everyShard, mapDeparted: everyShard, mapEndedKeys: ownerOfEndedKey, mapKeySlots: everyShard,
	mapEndedRuns: idInKey, mapEndedRows: idInKey, mapRetrying: idInKey, mapStarters: idInKey, mapHeldResults: idInKey,
	mapQueued: actorInKey, mapDelayed: actorInKey, mapReminders: actorInKey, mapTimers: ownerOfTimer,
	mapDue: ownerOfDue, mapChores: ownerOfChore, mapSetAside: idInKey, mapTickets: ownerOfTicket, mapStuck: ownerOfStuck,
}

// OwnerOf returns the owner of an entry.
func OwnerOf(e record.Entry) (Owner, error) {
	rule := owners[e.Map]
	if rule == nil {
		return Owner{}, fmt.Errorf("the ledger has the map %q, which this release cannot divide: restore with the release that has made the backup", e.Map)
	}
	o, err := rule(e)
	if err != nil {
		return o, fmt.Errorf("read an entry of the map %q of the ledger: %w", e.Map, err)
	}
	return o, nil
}

func everyShard(record.Entry) (Owner, error)   { return Owner{}, nil }
func idInKey(e record.Entry) (Owner, error)    { return leadingID(e.Key) }
func idInValue(e record.Entry) (Owner, error)  { return leadingID(string(e.Value)) }
func actorInKey(e record.Entry) (Owner, error) { return leadingActor(e.Key) }

func leadingID(key string) (Owner, error) {
	if len(key) < idSize {
		return Owner{}, record.ErrBad
	}
	return Owner{ID: firstID(key)}, nil
}

func leadingActor(key string) (Owner, error) {
	typ, rest, _ := keys.CutPart([]byte(key))
	id, _, whole := keys.CutPart(rest)
	if !whole {
		return Owner{}, record.ErrBad
	}
	return Owner{Actor: engine.Actor{Type: typ, ID: id}}, nil
}

func ownerOfTimer(e record.Entry) (Owner, error) {
	timer := e.Key[min(numberSize, len(e.Key)):]
	if string(e.Value) == mapReminders {
		return leadingActor(timer)
	}
	return leadingID(timer)
}

func ownerOfDue(e record.Entry) (Owner, error) {
	due, err := decodeDue(e.Field())
	switch {
	case err != nil:
		return Owner{}, err
	case due.Kind == OfferLapses:
		return leadingActor(due.entry)
	case due.Kind == DepartureLapses, due.Kind == KeysLapse, due.Kind == IDLapses, due.Kind == AnswerLapses && due.field == mapAnswered:
		return Owner{}, nil
	case due.Kind == AnswerLapses:
		return Owner{}, fmt.Errorf("this release cannot divide a due entry for %q", due.field)
	}
	return Owner{ID: due.ID}, nil
}

func ownerOfChore(e record.Entry) (Owner, error) {
	c, err := DecodeChore(e.Value)
	if len(e.Key) != numberSize {
		err = record.ErrBad
	}
	return Owner{Actor: c.Slot.Actor, ID: c.Join}, err
}

// BeginShare gives the empty ledger of a shard the numbers of the whole ledger that do not count entries.
func (l *Ledger) BeginShare(whole *Ledger) {
	l.Runs.any, l.Offers.any, l.Eras = whole.Runs.any, whole.Offers.any, whole.Eras
	l.Chores.first, l.Chores.end = whole.Chores.end, whole.Chores.end
	l.Due.next, l.Backlog.NextTimer, l.Backlog.Clock = whole.Due.Next(), whole.Backlog.NextTimer, whole.Backlog.Clock
}

// IsStale reports whether an entry is a chore outside of the queue, which the import of an ended run leaves.
func (l *Ledger) IsStale(e record.Entry) bool {
	return e.Map == mapChores && (firstNumber(e.Key) < l.Chores.first || firstNumber(e.Key) >= l.Chores.end)
}

// Count counts an entry that a shard gets. The tells of the backlog also need CountTell.
func (l *Ledger) Count(e record.Entry) error {
	switch e.Map {
	case mapOpen:
		x, err := record.DecodeProgress(e.Value)
		l.Questions.count(new(x.Ask()), 1)
		return err
	case mapOffers:
		l.Offers.count(e.Key, 1)
	case mapUnreplied:
		l.Requests.open++
	case mapStored:
		l.Stored.count++
	case mapFailed:
		l.Failed.count++
	case mapReminders:
		l.Backlog.Reminders++
	case mapDeparted:
		l.Departures.any = true
	case mapSetAside:
		l.SetAside.any = true
	case mapTickets:
		l.Tickets.any = true
	case mapDue:
		l.Due.next = Sooner(l.Due.next, DueKey(e.Key).Time())
	case mapChores:
		l.Chores.first = min(l.Chores.first, firstNumber(e.Key))
	}
	return nil
}

// CountTell counts a queued or delayed tell of the backlog that a shard gets.
func (b *Backlog) CountTell(r *engine.Request, delayed bool) {
	if delayed {
		b.Delayed.add(r, 1)
	} else {
		b.countQueued(r, 1)
	}
}

// StandIn returns the entry that a shard gets in place of an entry of another shard, if it needs one. Offers have the numbers of
// their chores, so no chore can move up in the queue.
func (l *Ledger) StandIn(e record.Entry) (_ record.Entry, needed bool) {
	if e.Map != mapChores || !l.Chores.Any() {
		return record.Entry{}, false
	}
	return record.Entry{Map: mapChores, Key: e.Key, Value: (&Chore{Kind: OfOtherShard}).Encode()}, true
}

// RowIn returns the row of a stored invocation if an entry has one, and otherwise nil. The row of a long run lacks its parts.
func RowIn(e record.Entry) []byte {
	if e.Map == mapQueued || e.Map == mapStored && !bytes.HasPrefix(e.Value, []byte(queuedMark)) {
		return e.Value
	}
	return nil
}

// IsLastRow reports whether an entry has the last row of an ended invocation.
func IsLastRow(e record.Entry) bool { return e.Map == mapEndedRows }
