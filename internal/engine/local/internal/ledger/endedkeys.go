package ledger

import (
	"context"
	"iter"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// The journal keeps an outcome for minutes, and an idempotency key lasts for days. The outcomes are sorted by the time of their lapse, so
// that compactions and backups seldom write them again. Only a pointer of a few bytes is sorted by the id (decision 252).

// EndedKeys owns the outcomes of the ended requests that have idempotency keys. Workflows has those of runs.
type EndedKeys struct {
	// AreInJournal is true while the journal has keys that a release before format 48 has stored nowhere else.
	AreInJournal bool
	// Kept notes the ids of the calls of Keep, which outdate what the engine has read without its mutex.
	Kept Notes[struct{}]

	set setter
	due *Due
}

// EndedKey is the answer to a request that repeats a key.
type EndedKey struct {
	record.Ending
	Actor    engine.Actor // of the last step
	HasMoved bool         // the request may have named another actor, so each shard of a restore needs the key

	slot time.Time // the keys of a slot lapse together
}

// longestSlot is the longest time by which a key outlasts its life.
const longestSlot = time.Minute

// assignSlot chooses the first slot after the end of a life.
func (k *EndedKey) assignSlot(life time.Duration) {
	width := min(max(life/100, time.Millisecond), longestSlot)
	k.slot = k.Ended.Add(life).Truncate(width).Add(width)
}

// Place returns the key of the entry, which is its place in the order of the lapses.
func (k *EndedKey) Place() string { return dueKey(k.slot, k.ID) }

// store writes the entry and its pointer.
func (k *EndedKey) store(set setter) {
	w := record.NewValue()
	w.Actor(1, k.Actor)
	w.Flag(fieldHasMoved, k.HasMoved)
	w.Outcome(record.OpOutcome, &record.Ending{ID: k.ID, Step: k.Step, Outcome: k.Outcome, Ended: k.Ended, Flags: k.Flags, Finger: k.Finger})
	set(mapEndedKeys, k.Place(), w.Value())
	set(mapKeySlots, idKey(k.ID), []byte(timeKey(k.slot)))
}

const fieldHasMoved = 45

// Keep stores a key for the time of its Ending.Keep.
func (s *EndedKeys) Keep(k *EndedKey) {
	k.assignSlot(k.Keep)
	k.store(s.set)
	s.due.add(k.slot, engine.ID{}, mapEndedKeys)
	s.Kept.Add(k.ID, struct{}{})
}

// KeepKey stores a key for a time after its end.
func (x *Changes) KeepKey(k EndedKey, life time.Duration) {
	k.assignSlot(life)
	k.store(x.Set)
	x.Set(mapDue, dueKey(k.slot, engine.ID{}), []byte(mapEndedKeys))
}

// RemoveKey removes an entry, and its pointer if that leads to it: see Reader.IsNewest.
func (x *Changes) RemoveKey(k *EndedKey, isNewest bool) {
	if x.Set(mapEndedKeys, k.Place(), nil); isNewest {
		x.Set(mapKeySlots, idKey(k.ID), nil)
	}
}

// EraseKey replaces the outcome of an entry, and removes the name of its actor.
func (x *Changes) EraseKey(k EndedKey, erased *engine.Failure) {
	k.Actor, k.HasMoved, k.Outcome = engine.Actor{}, true, &engine.Outcome{Failure: erased}
	k.store(func(field, key string, value []byte) {
		if field == mapEndedKeys { // the pointer may lead to a later end
			x.Set(field, key, value)
		}
	})
}

// EndOldKeys clears EndedKeys.AreInJournal.
func (x *Changes) EndOldKeys() { x.Set(markOldKeys, "", nil) }

// LapseKeysFrom adds an entry of Due of the kind KeysLapse, for the keys of a slot from a place on.
func (x *Changes) LapseKeysFrom(t time.Time, place string) {
	id := firstID(place[numberSize:])
	x.Set(mapDue, dueKey(t, engine.ID{Hi: id.Hi ^ firstNumber(place), Lo: ^id.Lo}), []byte(mapEndedKeys+beforeEntry+place))
}

// KeysFrom returns the place from which an entry of the kind KeysLapse has work. IsBegun is false for the entry that Keep adds.
func (e *DueEntry) KeysFrom() (place string, isBegun bool) {
	if e.entry == "" {
		return dueKey(e.When, engine.ID{}), false
	}
	return e.entry, true
}

// EndedKey returns the newest end of the request with an id, or nil.
func (r Reader) EndedKey(id engine.ID) (*EndedKey, error) {
	for former := ""; ; {
		slot, err := r.state.Lookup(mapKeySlots, idKey(id))
		if slot == nil || string(slot) == former {
			return nil, err
		}
		place := string(slot) + idKey(id)
		b, err := r.state.Lookup(mapEndedKeys, place)
		if err != nil {
			return nil, err
		}
		if b != nil {
			return decodeEndedKey(record.Entry{Key: place, Value: b}.Field())
		}
		former = string(slot) // the sweep may have moved the entry between the two reads
	}
}

// IsNewest reports whether the pointer of a key leads to this entry. A failed tell that is resumed ends a second time.
func (r Reader) IsNewest(k *EndedKey) (bool, error) {
	slot, err := r.state.Lookup(mapKeySlots, idKey(k.ID))
	return string(slot) == timeKey(k.slot), err
}

// EndedKeys yields all entries from a place on.
func (r Reader) EndedKeys(ctx context.Context, from string) iter.Seq2[*EndedKey, error] {
	return each(ctx, r, mapEndedKeys, "", from, smallPage, decodeEndedKey)
}

// KeysOfSlot yields the entries from a place to the end of its slot.
func (r Reader) KeysOfSlot(from string) iter.Seq2[*EndedKey, error] {
	return each(context.Background(), r, mapEndedKeys, from[:numberSize], from, smallPage, decodeEndedKey)
}

func decodeEndedKey(c engine.Field) (*EndedKey, error) {
	x, err := decodeDeparture(c)
	if err != nil || len(c.Entry) != numberSize+idSize {
		return nil, record.ErrBad
	}
	k := &EndedKey{Ending: x.Ending, Actor: x.Actor, slot: firstTime(c.Entry)}
	for d := (record.Decoder{Rest: c.Value}); d.Next(); {
		k.HasMoved = k.HasMoved || d.Field == fieldHasMoved
	}
	return k, nil
}

func ownerOfEndedKey(e record.Entry) (Owner, error) {
	k, err := decodeEndedKey(e.Field())
	if err != nil || k.HasMoved {
		return Owner{}, err
	}
	return Owner{Actor: k.Actor}, nil
}

// IsKeyPointer reports whether an entry is the pointer of an ended key. It names no actor, so a restore into shards makes it anew: see PointerTo.
func IsKeyPointer(e record.Entry) bool { return e.Map == mapKeySlots }

// PointerTo returns the pointer that leads to an entry, if the entry is an ended key.
func PointerTo(e record.Entry) (_ record.Entry, isKey bool) {
	if e.Map != mapEndedKeys {
		return record.Entry{}, false
	}
	return record.Entry{Map: mapKeySlots, Key: e.Key[numberSize:], Value: []byte(e.Key[:numberSize])}, true
}

// endedKeyIn is TimeOrder.RunIn for the pointers.
func endedKeyIn(place string, _ []byte) (ListedRun, bool) {
	if len(place) != numberSize+idSize {
		return ListedRun{}, false
	}
	return ListedRun{ID: firstID(place[numberSize:]), Key: place[numberSize:], IndexKey: place}, true
}
