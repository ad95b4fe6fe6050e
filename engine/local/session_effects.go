package local

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// effects holds the effects of one record, and the decisions on how its requests enter the flow.
type effects struct {
	*engine.Effects
	now  time.Time  // the present time if a request is delayed or there are stops, else zero
	late *lateTells // nil: the requests enter the flow at once

	lateReminders *lateReminders // nil: the reminders change at once

	removed *purgedPart // firings that end with their reminders; may be nil

	announces *record.ProgressOp // the op for Effects.Announces, or nil
	fingers   fingerprints
	written   []byte // the op writes; nil if it is encoded with the rest
}

func (e *Engine) effectsOf(by engine.Attempt, ef *engine.Effects) effects {
	if len(ef.Offers) > 0 {
		ef = e.stampOffers(ef)
	}
	x := effects{Effects: ef, fingers: fingerprintsOf(ef.Requests)}
	if slices.ContainsFunc(ef.Requests, func(r *engine.Request) bool { return !r.NotBefore.IsZero() }) {
		x.now = e.set.Now()
	}
	if ef.Announces {
		x.announces = record.StepOp(record.Announces, by, anyTime)
	}
	x.late = newLateTells(&x)
	return x
}

// anyTime is for a field that only has to be set. It is short in a record.
var anyTime = time.Unix(0, 1)

// isLarge reports whether the requests and reminders are too many for one hold.
func (ef *effects) isLarge() bool { return len(ef.Requests)+len(ef.Reminders) > fewTells }

// calls returns a list that has all requests which may close a cycle.
func (ef *effects) calls() []*engine.Request {
	if ef.late != nil {
		return nil
	}
	return ef.Requests
}

// derived reports whether an id or a reminder of ef may be known already: then the record
// depends on the flow.
func derived(ef *engine.Effects) bool {
	for _, r := range ef.Requests {
		if r.ID.Derived() {
			return true
		}
	}
	return len(ef.Reminders) > 0
}

// encodeWrites encodes many writes in advance, for a record that is otherwise encoded under the mutex.
func (ef *effects) encodeWrites(by engine.ID) {
	if len(ef.Writes) > fewTells {
		var w record.Encoder
		w.Writes(by, engine.Actor{}, ef.Writes)
		ef.written = w.Buf
	}
}

// valueBytes estimates the size of the record of ef and o before it is encoded. o may be nil.
func (ef *effects) valueBytes(o *engine.Outcome) int {
	n := 0
	for i := range ef.Writes {
		n += len(ef.Writes[i].Value)
	}
	n = max(n, len(ef.written))
	for i := range ef.Reminders {
		n += len(ef.Reminders[i].Payload)
	}
	for i := range ef.Offers {
		n += len(ef.Offers[i].Value)
	}
	for _, r := range ef.Requests {
		n += len(r.Payload)
	}
	if g := ef.Progress; g != nil {
		for i := range g.Results {
			n += len(g.Results[i].Outcome.Value)
		}
		if g.Undo != nil {
			n += len(g.Undo.Payload)
		}
		if g.Ask != nil {
			n += len(g.Ask.Subject)
		}
	}
	switch {
	case o == nil:
		return n
	case o.Tail != nil:
		return n + len(o.Tail.Payload)
	}
	return n + len(o.Value)
}

// writeEffects writes the stops, writes, reminders and requests of e.
func writeEffects(w *record.Encoder, by engine.ID, e *effects) {
	w.Person = e.Person
	if e.announces != nil {
		w.Progress(record.OpResult, e.announces)
	}
	for _, x := range e.Stops {
		w.Progress(record.OpStop, stopOp(x, e.now))
	}
	if e.written != nil {
		w.Insert(e.written)
	} else {
		w.Writes(by, engine.Actor{}, e.Writes)
	}
	for i := range e.Reminders {
		w.Reminder(&e.Reminders[i])
	}
	for i := range e.Offers {
		w.Offer(&e.Offers[i])
	}
	for _, r := range e.Requests {
		w.Request(r, by, isScheduled(r, e.now))
	}
	w.Effected = len(w.Buf)
}

// isScheduled reports whether r stays out of the flow for now.
func isScheduled(r *engine.Request, now time.Time) bool {
	return !r.NotBefore.IsZero() && r.NotBefore.After(now)
}
