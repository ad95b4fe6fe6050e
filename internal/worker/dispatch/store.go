package dispatch

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/contract/large"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
)

// Large values are stored apart at the last moment, so all else in the dispatcher compares and keeps plain inputs. The engine gets
// a copy of the effects with references, since other goroutines and a repetition of the record still read the original.

// apartFrom returns the size from which a value is stored apart, and inlineUpTo the largest durable field or value of a read that is not.
func (c *Worker) apartFrom() int { return cmp.Or(c.cfg.ApartFrom, large.From) }

func (c *Worker) inlineUpTo() int { return cmp.Or(c.cfg.ApartFrom, large.Inspected+1) - 1 }

// goesApart is false in a rehearsal, which records nothing.
func (c *Worker) goesApart(value []byte) bool {
	return len(value) >= c.apartFrom() && !large.Is(value) && c.rehearsal == nil
}

// weight returns the bytes with which a value counts for the limits of a run and of an outcome.
func weight(value []byte) int { return large.Weight(value, large.From) }

// storing stores the large values of one record. Its methods return their argument if nothing changes, and do nothing after an error.
type storing struct {
	c   *Worker
	ctx context.Context
	// in is the actor whose log gets the record. It is nil for a client, whose record goes to its target.
	in *engine.Actor
	// onlyLooks is true if no value is stored, and hasStored then says whether one would be.
	onlyLooks bool
	// mayExist is true if the engine may well have the values, so that it pays to ask.
	mayExist bool

	err       error
	hasStored bool
	place     large.Place // of the last reference
	chunks    []large.ID  // of all references
	renewed   time.Time
	last      []byte // the value that was stored last: many children or subscribers may get the same
	lastAs    large.Reference
}

// value returns what a record has for a value that goes to an actor. With isCompared, the engine may need the value's fingerprint.
func (s *storing) value(value []byte, to engine.Actor, isCompared bool) (_ []byte, isChanged bool) {
	if s.err != nil || !s.c.goesApart(value) && !large.Is(value) {
		return value, false
	}
	if s.in != nil {
		to = *s.in
	}
	s.place = s.c.sessionOf(to)
	r, isReference := large.Parse(value)
	lacksDigest := isCompared && r.Digest == 0 && large.Size(value) <= large.Inspected
	switch {
	case isReference && !lacksDigest:
		s.chunks = append(s.chunks, r.Chunks...)
		return value, false
	case s.onlyLooks:
		s.hasStored = true
		return value, false
	case isReference:
		value, s.err = large.Fetch(s.ctx, s.place, value)
	default:
		r = s.store(value)
	}
	if s.err != nil {
		return value, false
	}
	if lacksDigest {
		r.Digest = fingerprint.OfContent(value)
	}
	return r.Encode(), true
}

func (s *storing) store(value []byte) large.Reference {
	if len(value) == len(s.last) && &value[0] == &s.last[0] {
		return s.lastAs
	}
	if !s.hasStored {
		s.hasStored, s.renewed = true, time.Now()
	} else if time.Since(s.renewed) > large.Lease/4 {
		s.err, s.renewed = s.place.KeepChunks(s.ctx, s.chunks), time.Now()
	}
	if s.last = value; s.mayExist {
		s.lastAs = large.Describe(value)
	}
	if s.err == nil && (!s.mayExist || s.place.KeepChunks(s.ctx, s.lastAs.Chunks) != nil) {
		s.lastAs, s.err = large.Store(s.ctx, s.place, value)
	}
	s.chunks = append(s.chunks, s.lastAs.Chunks...)
	return s.lastAs
}

// replaced returns a copy of a list if replace has changed any of its items.
func replaced[T any](list []T, replace func(*T) (T, bool)) (_ []T, isChanged bool) {
	for i := range list {
		if item, differs := replace(&list[i]); differs {
			if !isChanged {
				list, isChanged = slices.Clone(list), true
			}
			list[i] = item
		}
	}
	return list, isChanged
}

// request takes a request that may be nil.
func (s *storing) request(r *engine.Request) *engine.Request {
	if r == nil {
		return nil
	}
	payload, isChanged := s.value(r.Payload, r.Actor, r.Keyed || r.Method == engine.WorkflowMethod)
	g := r.Delegation
	if g != nil {
		if undo := s.request(g.Undo); undo != g.Undo {
			g, isChanged = new(*g), true
			g.Undo = undo
		}
	}
	if isChanged {
		r = new(*r)
		r.Payload, r.Delegation = payload, g
	}
	return r
}

func (s *storing) offer(o *engine.Offer) (engine.Offer, bool) {
	with, hasValue, hasInput := *o, false, false
	switch o.Kind {
	case engine.OfferEvent, engine.OfferRequest, engine.OfferReply, engine.OfferStart: // the engine reads the values of the others
		with.Value, hasValue = s.value(o.Value, o.Actor, o.Kind == engine.OfferStart)
	}
	if o.NextRun != nil {
		var input []byte
		if input, hasInput = s.value(o.NextRun.Input, o.Actor, true); hasInput {
			with.NextRun = new(*o.NextRun)
			with.NextRun.Input = input
		}
	}
	return with, hasValue || hasInput
}

// progress takes progress that may be nil. The results of actions and of a run's reads have their references by now.
func (s *storing) progress(g *engine.Progress) *engine.Progress {
	if g == nil {
		return nil
	}
	adoptions, hasAdoptions := replaced(g.Adoptions, func(a *engine.Adoption) (engine.Adoption, bool) {
		undo := s.request(a.Undo)
		return engine.Adoption{Undo: undo, IsNew: a.IsNew}, undo != a.Undo
	})
	results, hasReads := replaced(g.Results, func(r *engine.Result) (with engine.Result, isChanged bool) {
		if r.Note == engine.NoteRead && r.Name == engine.ReadName {
			with = *r
			with.Outcome.Value, isChanged = s.value(r.Outcome.Value, engine.Actor{}, false)
		}
		return with, isChanged
	})
	if undo := s.request(g.Undo); undo != g.Undo || hasAdoptions || hasReads {
		g = new(*g)
		g.Undo, g.Adoptions, g.Results = undo, adoptions, results
	}
	return g
}

// writes takes the writes of a record that has some other bytes. Beside the fields that are too large for any record, the largest
// ones go apart until this record has room.
func (s *storing) writes(writes []engine.Write, other int) (_ []engine.Write, isChanged bool) {
	var candidates []int
	size := other
	for i := range writes {
		w := &writes[i]
		if size += len(w.Field) + len(w.Entry) + len(w.Value); s.c.goesApart(w.Value) && w.Field != stateversion.Key {
			candidates = append(candidates, i)
		}
	}
	slices.SortStableFunc(candidates, func(i, j int) int { return len(writes[j].Value) - len(writes[i].Value) })
	with := writes
	for _, i := range candidates {
		value := writes[i].Value
		if len(value) <= s.c.inlineUpTo() && size <= min(s.c.cfg.OutcomeLimit, defaultOutcomeLimit) {
			break
		}
		if !isChanged {
			with, isChanged = slices.Clone(writes), true
		}
		with[i].Value, _ = s.value(value, engine.Actor{}, false)
		size -= len(value) - weight(value)
	}
	return with, isChanged
}

// effects takes the effects of a record, and its outcome or nil.
func (s *storing) effects(e *engine.Effects, o *engine.Outcome) (*engine.Effects, *engine.Outcome) {
	requests, hasRequests := replaced(e.Requests, func(r **engine.Request) (*engine.Request, bool) {
		with := s.request(*r)
		return with, with != *r
	})
	reminders, hasReminders := replaced(e.Reminders, func(ch *engine.ReminderChange) (with engine.ReminderChange, isChanged bool) {
		with = *ch
		with.Payload, isChanged = s.value(ch.Payload, ch.Actor, true)
		return with, isChanged
	})
	offers, hasOffers := replaced(e.Offers, s.offer)
	writes, hasWrites := e.Writes, false
	if len(writes) > 0 {
		writes, hasWrites = s.writes(writes, weightBesideWrites(e, o))
	}
	if g := s.progress(e.Progress); g != e.Progress || hasRequests || hasReminders || hasOffers || hasWrites {
		e = new(*e)
		e.Progress, e.Requests, e.Reminders, e.Offers, e.Writes = g, requests, reminders, offers, writes
	}
	if o != nil {
		value, isChanged := s.value(o.Value, engine.Actor{}, false)
		if tail := s.request(o.Tail); isChanged || tail != o.Tail {
			o = &engine.Outcome{Value: value, Tail: tail}
		}
	}
	return e, o
}

// weightBesideWrites adds up the other values of a record. The outcome may be nil.
func weightBesideWrites(e *engine.Effects, o *engine.Outcome) (total int) {
	if o != nil && o.Tail != nil {
		total = weight(o.Tail.Payload)
	} else if o != nil {
		total = weight(o.Value)
	}
	for _, r := range e.Requests {
		total += weight(r.Payload)
	}
	for i := range e.Offers {
		total += weight(e.Offers[i].Value)
	}
	for i := range e.Reminders {
		total += weight(e.Reminders[i].Payload)
	}
	return total
}
