package flow

import (
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/rules/fingerprint"
)

// Effects holds the effects of one record, and the decisions on how its requests enter the flow.
type Effects struct {
	*engine.Effects
	Now  time.Time  // the present time if a request is delayed or there are stops, else zero
	late *lateTells // nil: the requests enter the flow at once

	LateReminders *LateReminders // nil: the reminders change at once

	removed *PurgedPart // firings that end with their reminders; may be nil

	Canceled       []*Pending           // the invocations of Stops, as they were loaded
	Unstarted      []engine.ID          // the ids of the stops that were left out, since nothing was open under them
	canceledStarts []*record.ProgressOp // see CancelStart

	Crossing *Crossing // nil unless the record sends parcels, or takes a parcel

	announces    *record.ProgressOp // the op for Effects.Announces, or nil
	Fingerprints fingerprints
	written      []byte // the op writes; nil if it is encoded with the rest
}

// NewEffects decides how the effects of an attempt enter the flow. It calls now only if a request is delayed.
func NewEffects(by engine.Attempt, ef *engine.Effects, now func() time.Time) Effects {
	x := Effects{Effects: ef, Fingerprints: fingerprintsOf(ef.Requests)}
	if slices.ContainsFunc(ef.Requests, func(r *engine.Request) bool { return !r.NotBefore.IsZero() }) {
		x.Now = now()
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
func (ef *Effects) isLarge() bool { return len(ef.Requests)+len(ef.Reminders) > FewTells }

// Calls returns a list that has all requests which may close a cycle.
func (ef *Effects) Calls() []*engine.Request {
	if ef.late != nil {
		return nil
	}
	return ef.Requests
}

// MayGrowBacklog reports whether ef has a tell or a reminder: nothing else can go to the backlog.
func (ef *Effects) MayGrowBacklog() bool {
	return len(ef.Reminders) > 0 || slices.ContainsFunc(ef.Requests, func(r *engine.Request) bool { return r.Kind == engine.KindTell })
}

// DependsOnFlow reports whether an id or a reminder of ef may be known already: then the record
// depends on the flow.
func DependsOnFlow(ef *engine.Effects) bool {
	for _, r := range ef.Requests {
		if r.ID.Derived() {
			return true
		}
	}
	return len(ef.Reminders) > 0
}

// EncodeWrites encodes many writes in advance, for a record that is otherwise encoded under the mutex.
func (ef *Effects) EncodeWrites(by engine.ID) {
	if len(ef.Writes) > FewTells {
		var w record.Encoder
		w.Writes(by, engine.Actor{}, ef.Writes)
		ef.written = w.Buf
	}
}

// ValueBytes estimates the size of the record of ef and o before it is encoded. o may be nil.
func (ef *Effects) ValueBytes(o *engine.Outcome) int {
	n := 0
	for i := range ef.Writes {
		n += len(ef.Writes[i].Value)
	}
	n = max(n, len(ef.written))
	for i := range ef.Reminders {
		n += len(ef.Reminders[i].Payload)
	}
	for i := range ef.Offers {
		if n += len(ef.Offers[i].Value); ef.Offers[i].NextRun != nil {
			n += len(ef.Offers[i].NextRun.Input)
		}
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

// WriteEffects writes the stops, writes, reminders and requests of e.
func WriteEffects(w *record.Encoder, by engine.ID, e *Effects) {
	w.Person = e.Person
	if e.announces != nil {
		w.Progress(record.OpResult, e.announces)
	}
	for _, x := range e.Stops {
		w.Progress(record.OpStop, CancelOp(x, e.Now))
	}
	if e.written != nil {
		w.Insert(e.written)
	} else {
		w.Writes(by, engine.Actor{}, e.Writes)
	}
	for i := range e.Reminders {
		w.Reminder(&e.Reminders[i])
	}
	e.spendNextRuns()
	for i := range e.Offers {
		w.Offer(&e.Offers[i])
	}
	for _, r := range e.Requests {
		w.Request(r, by, isScheduled(r, e.Now))
	}
	e.writeCanceledStarts(w)
	e.Crossing.write(w, by)
	w.Effected = len(w.Buf)
}

// isScheduled reports whether r stays out of the flow for now.
func isScheduled(r *engine.Request, now time.Time) bool {
	return !r.NotBefore.IsZero() && r.NotBefore.After(now)
}

// fingerprints maps the keyed requests of a record to their fingerprints. It is filled before the mutex is locked.
type fingerprints map[*engine.Request]uint64

func fingerprintsOf(requests []*engine.Request) fingerprints {
	var all fingerprints
	for _, r := range requests {
		if !r.Keyed {
			continue
		}
		if all == nil {
			all = fingerprints{}
		}
		all[r] = fingerprint.Of(r)
	}
	return all
}

// KeepNew removes the requests that are known already: they are not recorded.
func (ef *Effects) KeepNew(known []bool) {
	if !slices.Contains(known, true) {
		return
	}
	left := *ef.Effects
	left.Requests = nil
	for i, r := range ef.Requests {
		if !known[i] {
			left.Requests = append(left.Requests, r)
		}
	}
	ef.Effects = &left
	ef.late = newLateTells(ef)
}

// ApplyEffects applies the effects that a member has recorded at a position. p is the invocation of the attempt, or nil
// for a client.
func (f *Flow) ApplyEffects(m *Member, p *Pending, by engine.Attempt, ef *Effects, at engine.Position) {
	ef.Crossing.apply(f)
	if ef.removed != nil {
		ef.removed.Apply(f, at)
	}
	if p != nil {
		f.Write(p.Actor, ef.Writes)
	}
	if l := ef.LateReminders; l != nil {
		l.at, f.LateReminders, f.PutOffNow = at, l, true
	} else {
		for i := range ef.Reminders {
			f.Seen++
			f.Remind(&ef.Reminders[i], at)
		}
	}
	for i := range ef.Offers {
		o := &ef.Offers[i]
		if f.offer(o); o.Kind.AwaitsReply() && p == nil && ef.Crossing == nil { // the sender of a parcel does not wait
			f.AwaitReply(f.Origin.ReplyID(o), m)
		}
	}
	for _, x := range ef.canceledStarts {
		f.canceledStarts[x.Invocation] = x
	}
	if ef.late != nil {
		f.putOff(ef.late, at)
		return
	}
	for _, r := range ef.Requests {
		// If the caller is not in this flow, the answer goes to the session that sent the request.
		if p := f.ApplyRequest(r, ef.Fingerprints[r], by.ID, isScheduled(r, ef.Now), at); p != nil && (r.Kind == engine.KindCall || r.Nested() && by.ID.IsZero()) {
			p.wait(m)
		}
	}
}
