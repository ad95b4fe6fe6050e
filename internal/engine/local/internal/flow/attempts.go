package flow

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/report"
)

// setback is an attempt, or an attempt of an action, that has failed: why, and when the next one is due.
// It is replaced and never changed, since a checkpoint may have taken it.
type setback struct {
	cause      *engine.Failure // nil for an action that is given up
	next       time.Time
	action     string // "" for an attempt
	attempts   uint32 // counts the failed attempts of the action
	namedWaits uint32 // see engine.Result.NamedWaits
	unexpected uint32 // see engine.Result.Unexpected
	streak     uint32 // see engine.Result.Streak
	expired    uint32 // see engine.Result.Expired
	onRelease  bool   // see engine.Result.OnRelease
}

func (s *setback) encode(w *record.Encoder, field protowire.Number) {
	if s != nil {
		at := w.Open(field)
		w.Failure(1, s.cause)
		w.Time(2, s.next)
		w.Str(3, s.action)
		w.Uint(4, uint64(s.attempts))
		w.Uint(5, uint64(s.namedWaits))
		w.Uint(6, uint64(s.unexpected))
		w.Uint(7, uint64(s.streak))
		w.Flag(8, s.onRelease)
		w.Uint(9, uint64(s.expired))
		w.Shut(at)
	}
}

func decodeSetback(b []byte) (*setback, error) {
	d, s := record.Decoder{Rest: b}, &setback{}
	for d.Next() {
		switch d.Field {
		case 1:
			s.cause, d.Err = record.DecodeFailure(d.Body, 0)
		case 2:
			s.next = d.Time()
		case 3:
			s.action = string(d.Body)
		case 4:
			s.attempts = uint32(d.Num)
		case 5:
			s.namedWaits = uint32(d.Num)
		case 6:
			s.unexpected = uint32(d.Num)
		case 7:
			s.streak = uint32(d.Num)
		case 8:
			s.onRelease = d.Num != 0
		case 9:
			s.expired = uint32(d.Num)
		}
	}
	return s, d.Err
}

// Retry applies the op retry: p stays where it is, and is tried again on purpose.
func (f *Flow) Retry(p *Pending, attempt uint32, s engine.Setback) {
	f.Rows.touch(p)
	f.measureFailedAttempt(p)
	unseen := engine.SetOf(s.Unseen)
	p.renew(func(k *Kept) bool { return !s.KeepsRefusals && !unseen[k.ID] || k.temporary() })
	p.Setback = &setback{cause: f.sharedCause(s.Cause), next: s.Next}
	p.Attempts, p.Begun, p.Announced, p.Retrying = max(p.Attempts, attempt), false, 0, !s.CleansUp
	p.failures++
	p.endStay()
	if s.NamedWait && p.namedWaits < math.MaxUint16 {
		p.namedWaits++
	}
}

// result applies the op result.
func (f *Flow) result(p *Pending, x *record.ProgressOp, at engine.Position) {
	k := Kept{ID: x.ID, name: x.Name, Outcome: &x.Out, At: at, doubt: x.Kind.InDoubt(), kind: keptAction, recordedAt: record.Nanos(x.When)}
	k.atMostOnce, k.unreplied, k.lasts = x.AtMostOnce, nanosOf(x.Unreplied), x.Lasts
	k.input, k.when = x.Input, nanosOf(x.Ended)
	k.compressed, k.omitted = x.Compressed, uint32(x.Omitted)
	switch x.Kind {
	case record.TriesNow:
		p.tryNow(x.Due)
		if p.Suspended() {
			f.wake(p, x.Due, false, at)
		}
		return
	case record.Announces:
		p.Announced = actionsAnnounced
		if x.Attempt == 0 {
			p.Announced = beginAnnounced
		}
		return
	}
	if p.idle = 0; x.Kind != record.Answered || p.passesKeysOn() {
		k.since, k.keyLife = p.firstUse(x), p.KeptOf(x.ID).keyLifeAfter(x)
	}
	switch x.Kind {
	case record.Sleeps:
		p.idle = engine.Sleeps
	case record.Rests:
		p.idle, p.Attempts, p.Begun, p.Announced, p.rests = engine.Rests, max(p.Attempts, x.Attempt), false, 0, p.rests+1
	case record.Unanswered, record.Withdrawn:
		old := cmp.Or(p.KeptOf(x.ID), &Kept{})
		if k.Outcome = nil; x.SavesProgress() {
			k.saved, k.unreplied = x.Out.Value, old.unreplied
		}
		if x.Kind == record.Unanswered || x.NotDone {
			k.failing = old.failing
		}
		f.keep(p, k)
	case record.Answered, record.FailedInDoubt:
		if x.Attempts > 0 {
			k.failing = &setback{attempts: x.Attempts}
		}
		f.keep(p, k)
	case record.AttemptFailed:
		f.measureFailedAttempt(p)
		cause := CauseOf(x.Out.Failure)
		cause.Message = ofAction(x.Name) + cause.Message
		k.Outcome, k.doubt, k.failing = nil, !x.NotDone, &setback{f.sharedCause(cause), x.Due, x.Name, x.Attempts, x.NamedWaits, x.Unexpected, x.Streak, x.Expired, x.OnRelease}
		if old := p.KeptOf(x.ID); old == nil || old.failing == nil || old.failing.attempts != x.Attempts { // a record may repeat a result
			k.failedAttempts = 1
		}
		f.keep(p, k)
	}
	p.Setback = p.nextAttempt()
}

// ofAction begins the message of a failed attempt.
func ofAction(name string) string { return fmt.Sprintf("action %q: ", name) }

// failingActions yields the actions that have had a failed attempt, and get another.
func (p *Pending) failingActions(yield func(*Kept) bool) {
	for i := range p.Keeps {
		if k := &p.Keeps[i]; k.failing != nil && k.failing.cause != nil && !yield(k) {
			return
		}
	}
}

// HasFailingAction reports whether such an action is in doubt.
func (p *Pending) HasFailingAction() bool {
	for k := range p.failingActions {
		if k.doubt {
			return true
		}
	}
	return false
}

// WaitsPatientlyUntil reports whether no attempt of p is due before a time, and a new release may bring all of them forward.
func (p *Pending) WaitsPatientlyUntil(t time.Time) bool {
	for k := range p.failingActions {
		if !k.failing.onRelease {
			return false
		}
	}
	s := p.Setback
	return (p.Status == InFlow || p.Suspended()) && s != nil && s.onRelease && s.next.After(t)
}

// addStreak sets Streak and InARow of a stop that has its Action and its ActionAttempts.
func (p *Pending) addStreak(s *report.Stop) {
	if s.InARow = s.ActionAttempts; s.Action == "" {
		return
	}
	for k := range p.failingActions {
		s.Streak = max(s.Streak, k.failing.streak)
	}
	s.InARow = s.Streak
}

// sharedCause returns an equal cause in place of a new one, if it can: in an outage most are the same.
func (f *Flow) sharedCause(c *engine.Failure) *engine.Failure {
	if last := f.lastCause; c == nil || last == nil || last.Kind != c.Kind || last.Code != c.Code || last.Reason != c.Reason || last.Message != c.Message {
		f.lastCause = c
	}
	return f.lastCause
}

// nextAttempt returns the failed attempt whose action is due first, or nil.
func (p *Pending) nextAttempt() (first *setback) {
	consider := func(i int) {
		if s := p.Keeps[i].failing; s != nil && s.cause != nil && (first == nil || s.next.Before(first.next)) {
			first = s
		}
	}
	if x := p.indexed(); x != nil {
		for _, i := range x.failing {
			consider(i)
		}
		return first
	}
	for i := range p.Keeps {
		consider(i)
	}
	return first
}

// tryNow makes the next attempt and the next action attempts of p due at now. Without these it ends the sleep that would wake p next.
func (p *Pending) tryNow(now time.Time) {
	hurry := func(s *setback) *setback {
		if s == nil || !s.next.After(now) {
			return s
		}
		due := *s
		due.next = now
		return &due
	}
	waits := engine.SetOf(p.WaitsToEnd(now))
	for i := range p.Keeps {
		if k := &p.Keeps[i]; k.kind != keptSleep || waits[k.ID] {
			k.failing = hurry(k.failing)
		}
	}
	p.Setback = hurry(p.Setback)
}

// WaitsToEnd returns the waits that tryNow ends, as engine.Handler.TryNow lists them.
func (p *Pending) WaitsToEnd(now time.Time) (waits []engine.ID) {
	if p.Setback == nil {
		first := p.GoesOnAt(now)
		for i := range p.Keeps {
			if k := &p.Keeps[i]; k.kind == keptSleep && k.failing != nil && k.failing.next.Equal(first) {
				waits = append(waits, k.ID)
			}
		}
	}
	if waits == nil {
		return []engine.ID{p.Request.ID}
	}
	return waits
}

// Rests reports whether the last attempt of p has ended in order to wait outside of memory.
func (p *Pending) Rests() bool { return p.idle == engine.Rests || p.idle == engine.Suspends }

// awaitsCallsMadeOnce reports whether a lost attempt of p has left callees behind, all of which the next attempt
// would find again. That wait is like a rest, unless an operator has ended p before.
func (p *Pending) awaitsCallsMadeOnce() bool {
	for c := range p.Children {
		if !c.Request.Once {
			return false
		}
	}
	return p.Callee() != nil && p.Ending == nil
}

// sleeps reports whether the attempt of p only waits at a time, for an action attempt or as a run.
func (p *Pending) sleeps(at time.Time) bool {
	return p.idle == engine.Sleeps && p.Setback != nil && p.Setback.next.After(at) || p.WaitsInMemory(at)
}

// wait returns engine.Delivery.Wait. An attempt that was cut off runs again at once, and then waits for
// its action attempts: it may have had other work.
func (f *Flow) wait(p *Pending) time.Duration {
	if s := p.Setback; s != nil && !p.Begun && (s.action == "" || p.idle == engine.Rests) {
		return max(0, s.next.Sub(f.Now()))
	}
	return 0
}
