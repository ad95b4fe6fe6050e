package ledger

import (
	"context"
	"iter"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
)

// OfferKey is the stored idempotency key of an offer. Its value has the number of the first offer with that key. From
// format 43 on the expiry follows, and then one more byte if that offer was reported.
type OfferKey struct {
	entry    string // in mapOfferKeys
	number   uint64
	expires  time.Time // zero in format 42
	reported bool
}

func (o *Offer) key() *OfferKey {
	return &OfferKey{entry: o.slot().prefix() + o.Key, number: o.Number, expires: o.Expires}
}

// due returns the id under which the key is in Due.
func (k *OfferKey) due() engine.ID { return engine.ID{Hi: 1, Lo: k.number} }

func (x *Changes) setOfferKey(k *OfferKey) {
	value := numberKey(k.number) + timeKey(k.expires)
	if k.reported {
		value += "r"
	}
	x.Set(mapOfferKeys, k.entry, []byte(value))
}

func decodeOfferKey(c engine.Field) (*OfferKey, error) {
	value := string(c.Value)
	if len(value) < numberSize {
		return nil, record.ErrBad
	}
	k := &OfferKey{entry: c.Entry, number: firstNumber(value), reported: len(value) > 2*numberSize}
	if len(value) >= 2*numberSize {
		k.expires = firstTime(value[numberSize:])
	}
	return k, nil
}

// storedKey returns the stored key with the slot and the text of an offer's key, or nil.
func (r Reader) storedKey(o *Offer) (_ *OfferKey, err error) {
	if o.Key == "" {
		return nil, nil
	}
	c := engine.Field{Key: engine.Key{Entry: o.key().entry}}
	if c.Value, err = r.state.Lookup(mapOfferKeys, c.Entry); c.Value == nil {
		return nil, err
	}
	return decodeOfferKey(c)
}

// keyOf returns the key that an offer has claimed, or nil.
func (r Reader) keyOf(o *Offer) (*OfferKey, error) {
	if k, err := r.storedKey(o); k == nil || k.number != o.Number {
		return nil, err
	}
	return o.key(), nil
}

// ClaimKey makes an offer the first with its key. If an older offer has that key, ClaimKey reports a duplicate instead,
// and the caller must remove the offer.
func (r Reader) ClaimKey(o *Offer, x *Changes) (duplicate bool, _ error) {
	first, err := r.storedKey(o)
	if first != nil && first.number != o.Number && o.Kind != record.OfferAgain {
		x.Set(mapDue, dueKey(o.Expires, o.key().due()), nil)
		return true, nil
	}
	x.setOfferKey(o.key())
	return false, err
}

// NoteReport notes in the key that an offer has claimed that no run has received the offer.
func (r Reader) NoteReport(o *Offer, x *Changes) error {
	k, err := r.keyOf(o)
	if k != nil {
		k.reported = true
		x.setOfferKey(k)
	}
	return err
}

// WasReceived reports whether an ended run has received an offer with the name and the key of o.
func (r Reader) WasReceived(o *engine.Offer) (bool, error) {
	again := &Offer{Offer: *o}
	k, err := r.storedKey(again)
	if k == nil {
		return false, err
	}
	if unused, err := r.Offer(again.slot(), k.number); unused != nil || err != nil {
		return false, err
	}
	k, err = r.storedKey(again) // the sweep may have reported the offer between the two reads
	return k != nil && !k.reported, err
}

// OfferKeys yields the keys of a slot's offers.
func (r Reader) OfferKeys(s Slot) iter.Seq2[*OfferKey, error] {
	return each(context.Background(), r, mapOfferKeys, s.prefix(), "", smallPage, decodeOfferKey)
}

// RemoveOfferKey removes a key, and its entry of Due, which has the key's text too. It returns false and does nothing for a
// key of format 42, whose expiry only Due knows: see RemoveKeyAt.
func (x *Changes) RemoveOfferKey(k *OfferKey) bool {
	if k.expires.IsZero() {
		return false
	}
	x.Set(mapOfferKeys, k.entry, nil)
	x.Set(mapDue, dueKey(k.expires, k.due()), nil)
	return true
}

// RemoveKeyAt removes the key that lapses with an entry of Due, if that is the key of an offer of a slot with a number below end.
func (x *Changes) RemoveKeyAt(e *DueEntry, of Slot, end uint64) {
	if e.Kind == OfferLapses && e.field == mapOfferKeys && e.ID.Lo < end && strings.HasPrefix(e.entry, of.prefix()) {
		x.RemoveOfferKey(&OfferKey{entry: e.entry, number: e.ID.Lo, expires: e.When})
	}
}

// LapsingKey returns the key that lapses with an entry of Due, and the actor of its offer. It returns nil for any other entry.
func (r Reader) LapsingKey(e *DueEntry) (_ *OfferKey, of engine.Actor, err error) {
	c := engine.Field{Key: engine.Key{Entry: e.entry}}
	if e.field == mapOfferKeys {
		c.Value, err = r.state.Lookup(e.field, e.entry)
	}
	if c.Value == nil {
		return nil, of, err
	}
	k, err := decodeOfferKey(c)
	if err != nil || k.number != e.ID.Lo || k.expires.After(e.When) {
		return nil, of, err
	}
	owner, err := leadingActor(e.entry)
	return k, owner.Actor, err
}

// RenewOfferKey lets a key last until a later time. The caller removes its entry of Due.
func (x *Changes) RenewOfferKey(k *OfferKey, until time.Time) {
	k.expires = until
	x.setOfferKey(k)
	x.Set(mapDue, dueKey(until, k.due()), []byte(mapOfferKeys+beforeEntry+k.entry))
}

// KeyExpiry returns the time at which the key of a request lapses, or the zero time if it has lapsed.
func (r Reader) KeyExpiry(q *Request) (time.Time, error) {
	k, err := r.storedKey(&q.Offer)
	if k == nil {
		return time.Time{}, err
	}
	return k.expires, nil
}
