package engine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/large"
)

// Misfire determines what happens to the firings of a reminder that were due while the
// application was down.
type Misfire uint8

// The values of Misfire.
const (
	FireOnce Misfire = iota // one firing at once, then on schedule (the default)
	FireAll                 // each of them, then on schedule
	FireNone                // none of them, then on schedule
)

var misfireNames = []string{"once", "all", "none"}

// Name returns "all" or "none", and "" for the default.
func (m Misfire) Name() string {
	if m == FireOnce || m > FireNone {
		return ""
	}
	return misfireNames[m]
}

// ParseMisfire is the reverse of [Misfire.Name], and also takes "once".
func ParseMisfire(name string) (Misfire, error) {
	i := slices.Index(misfireNames, cmp.Or(name, "once"))
	if i < 0 {
		return 0, fmt.Errorf("misfire %q is not one of once, all, none", name)
	}
	return Misfire(i), nil
}

// Reminder is a durable timer of an actor. A firing is a tell whose id is derived from
// (actor, name, generation, due time), so that a firing recorded twice is one
// invocation.
type Reminder struct {
	Actor   Actor
	Name    string
	Method  string
	Payload []byte
	Due     time.Time     // the next firing, wall clock
	Every   time.Duration // 0: once
	Misfire Misfire
	Overlap Overlap `cbor:",omitempty"`
	Labels  Labels  // of its firings
	// Cron is an expression for the firings after Due, in the time zone Zone, in place of Every.
	Cron, Zone string
	// Within is the time from each firing to its deadline; 0 for none.
	Within time.Duration `cbor:",omitempty"`
	// Release is the version of the worker that has set the input of a workflow's reminder: see Request.Release.
	Release string `cbor:",omitempty"`

	// Declared is a digest of the reminder as the application's code has set it; 0 for none. To set
	// a reminder with the same digest again changes at most its labels. The digest lacks them, since they have the trace context.
	Declared uint64
	Edited   bool      // an operator has set it, and the code has not changed it since
	Paused   bool      // by Operator.PauseReminder; it stays so when it is set again
	Last     time.Time // when the last firing was due; the engine sets it
	// Retimed is the time up to which the reminder has fired at other times than its present ones; zero for never. The engine sets it.
	Retimed time.Time `cbor:",omitzero"`

	Replaced *Replacement `cbor:",omitempty"` // the engine sets it; nil unless a release has changed the declaration
	// RelabeledBy is the release whose start has last changed the labels in place; empty if that change was data. The engine sets it.
	RelabeledBy string `cbor:",omitempty"`
}

// Replacement remembers the former declarations of a reminder. While the release By or a newer one is up and not barred, the engine
// ignores these declarations from the workers of older releases that have joined after the change. It is never changed.
type Replacement struct {
	By       string   // the version of the worker that has made the last change
	Session  uint64   // the newest session at that time
	Declared []uint64 // the last few values of Reminder.Declared
	// Restorable is the number of the last of those since which only the starts of releases have changed the reminder.
	Restorable int `cbor:",omitempty"`
}

// MayReturnTo reports whether only the starts of releases have changed r since it had the declaration of another reminder.
func (r *Reminder) MayReturnTo(other *Reminder) bool {
	x := r.Replaced
	return x != nil && slices.Contains(x.Declared[len(x.Declared)-min(max(x.Restorable, 0), len(x.Declared)):], other.Declared)
}

// DiffersOnlyInRelease reports whether two releases have set the same reminder of a workflow.
func (r *Reminder) DiffersOnlyInRelease(other *Reminder) bool {
	return r.Declared != 0 && r.Declared == other.Declared && r.Release != other.Release && r.Release != "" && other.Release != ""
}

// Relabels reports whether r has the declaration of old, and a label that old lacks or has with another value.
func (r *Reminder) Relabels(old *Reminder) bool {
	return r.Declared != 0 && r.Declared == old.Declared && old.Labels.UpdatedBy(r.Labels) != old.Labels
}

// Overrules reports whether r has replaced the declaration of another reminder before a session began.
func (r *Reminder) Overrules(other *Reminder, session uint64) bool {
	return r.Replaced != nil && r.Replaced.Session < session && slices.Contains(r.Replaced.Declared, other.Declared)
}

// ReminderChange sets a reminder, which replaces one of the same name, or removes it.
//
// A removal cancels the firings that have not begun, in the same record. So does a replacement by a
// method of the reminder's own actor, unless both reminders repeat. Before any other replacement, the
// due firings of the old reminder are recorded. A new schedule that reaches back to the last of them
// continues from the present.
type ReminderChange struct {
	Reminder
	Remove bool // only Actor and Name count

	// AtStart is true for a reminder that a process sets as it starts. Such a declaration belongs to its release; any other change is data.
	AtStart bool `cbor:",omitempty"`
	// Again is true if the process repeats that declaration by itself. The engine then replaces only the declaration of another release.
	Again bool `cbor:",omitempty"`
}

// NoReminder returns the error for a reminder that does not exist.
func NoReminder(a Actor, name string) error {
	return &Error{Code: ErrNotFound, Err: fmt.Errorf("%v has no reminder %s", a, name)}
}

// Next returns the time of the next firing; zero while the reminder is paused.
func (r *Reminder) Next() time.Time {
	if r.Paused {
		return time.Time{}
	}
	return r.Due
}

// Repeats reports whether the reminder fires more than once.
func (r *Reminder) Repeats() bool { return r.Every > 0 || r.Cron != "" }

// FiringAt returns the request of a firing for a due time.
func (r *Reminder) FiringAt(id ID, due, now time.Time) Request {
	return Request{
		Frame: Frame{ID: id, Actor: r.Actor}, Step: 1, Kind: KindTell, Method: r.Method, Payload: r.Payload, Labels: r.Labels,
		Created: now, NotBefore: due, Within: r.Within, Release: r.Release,
		Reminder: r.Name, Repeats: r.Method == WorkflowMethod && r.Repeats(), Overlap: r.OverlapOfFirings(),
	}
}

// HasTimesOf reports whether two repeating reminders have the same times, apart from their beginnings.
func (r *Reminder) HasTimesOf(other *Reminder) bool {
	return r.Every == other.Every && r.Cron == other.Cron && r.Zone == other.Zone && (r.Every == 0 || r.Due.Round(0).Sub(other.Due.Round(0))%r.Every == 0)
}

// ByMonths reports whether Cron counts calendar months from a time.
func (r *Reminder) ByMonths() bool { return strings.HasPrefix(r.Cron, "@every ") }

// Declare sets Declared, if the reminder repeats. from is the time of the first firing if the
// code names one, and zero if Due is computed from the present time.
func (r *Reminder) Declare(from time.Time) {
	if !r.Repeats() {
		return
	}
	options := fmt.Sprint(int64(r.Every), int(r.Misfire), from.UnixMicro())
	if r.Overlap.MaySkip() {
		options += r.Overlap.Name()
	}
	if r.Within != 0 { // a reminder without the option has the digest that older formats have stored
		options += " " + r.Within.String()
	}
	payload := r.Payload
	if large.Size(payload) > large.Inspected { // it may be a reference
		payload = large.Identity(payload)
	}
	r.Declared = Derive("declared", r.Method, string(payload), r.Cron, r.Zone, options).Lo | 1
	if r.Overlap == OverlapAllow {
		r.Declared ^= allowsOverlap
	}
}

// allowsOverlap is the difference between two digests whose declarations differ only in OverlapAllow. Adding that option must not shift the
// times, and up to format 47 a declaration with that option had the digest of the default.
const allowsOverlap = 2

// Replacing returns the reminder that is in force when r is set in the place of old, and whether
// that is a change. The same declaration adds and changes labels, but removes none: its sender may be an older replica, or a request without them.
func (r Reminder) Replacing(old *Reminder) (_ Reminder, changed bool) {
	if r.Relabels(old) {
		relabeled := *old
		if relabeled.Labels, relabeled.RelabeledBy = old.Labels.UpdatedBy(r.Labels), r.RelabeledBy; len(relabeled.Labels) > LabelLimit {
			relabeled.Labels = r.Labels
		}
		return relabeled, true
	}
	if r.Declared != 0 && r.Declared == old.Declared {
		return *old, false
	}
	if r.Declared^old.Declared == allowsOverlap {
		kept := *old
		kept.Overlap, kept.Declared, kept.Labels, kept.RelabeledBy = r.Overlap, r.Declared, r.Labels, r.RelabeledBy
		return kept, true
	}
	if r.Paused, r.Last, r.Retimed = old.Paused, old.Last, old.Retimed; r.Edited {
		r.Declared = old.Declared
	}
	return r, true
}
