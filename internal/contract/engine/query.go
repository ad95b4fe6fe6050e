package engine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/sys/human"
	"github.com/pawl-go/pawl/pawltype"
)

// Query selects invocations; zero fields select all.
type Query struct {
	Type, ID, Method string
	Prefix           string // of the actor's id
	Status           Status // one, or several with commas between
	Kinds            uint8  // a set, with the bit 1<<Kind for each
	Root             ID     // those with this outermost caller
	Key              string
	Error            string    // a part of the text of the last error
	Cause            string    // see CauseOf and ProblemOf
	Since            time.Time // created or ended then or later
	Until            time.Time // created before then
	By               TimeOf    `cbor:",omitempty"` // the one time that Since and Until bound instead

	// OnlyRuns leaves out the reports and firings for a workflow's method. The next three fields imply it.
	OnlyRuns bool   `cbor:",omitempty"`
	Labels   Labels `cbor:",omitempty"` // each of them is a label of the run, or else of its request
	At       string `cbor:",omitempty"` // one of Info.At, with or without its count: "remind" selects "remind#2". A * stands for any text
	Release  string `cbor:",omitempty"` // Info.Release, or NoRelease

	Only Only `cbor:",omitempty"`

	// WithoutValues lets an engine in another process leave the inputs and results out of a list.
	WithoutValues bool `cbor:",omitempty"`

	Order  Order
	Limit  int    // 0: no limit
	Behind Cursor // those after it in the list; zero: from the newest on
}

// TimeOf names a time of an invocation.
type TimeOf = pawltype.TimeOf

// The times.
const (
	TimeOfCreation = pawltype.TimeOfCreation
	TimeOfEnd      = pawltype.TimeOfEnd
)

// Only restricts a query to one sort of invocations.
type Only string

// The sorts. Counts of them are exact, however old their records are.
const (
	KeptRuns    Only = "runs"    // the runs of workflows that are open, or have ended and keep their ids
	OpenReports Only = "reports" // the reports that wait for an operator: see Request.IsReport
)

// Order is the order of a list of invocations. The zero Order is the newest first. A list in
// another order has one page, and only the newest of the ended invocations take part.
type Order string

// The other orders.
const (
	OrderOldest  Order = "oldest"
	OrderLongest Order = "longest"
)

// HasStatus reports whether q selects invocations of a status.
func (q *Query) HasStatus(s Status) bool {
	return q.Status == "" || strings.Contains(string(q.Status), string(s)) // no status is a part of another
}

// HasActor reports whether q selects invocations of an actor.
func (q *Query) HasActor(a Actor) bool {
	return (q.Type == "" || q.Type == a.Type) && (q.ID == "" || q.ID == a.ID) && strings.HasPrefix(a.ID, q.Prefix)
}

// HasEnded reports whether q may select invocations that have ended.
func (q *Query) HasEnded() bool {
	return q.Only != OpenReports && slices.ContainsFunc(Statuses, func(s Status) bool { return s.Over() && q.HasStatus(s) })
}

// LooksBack reports whether q searches the history too, which has the ended invocations that have
// left the journal: whether it names a time, the id of an actor or the runs of workflows, and no order.
func (q *Query) LooksBack() bool {
	return (!q.Since.IsZero() || !q.Until.IsZero() || q.ID != "" || q.Method == WorkflowMethod) && q.Order == "" && q.HasEnded()
}

// ParseAge reads a duration that is not negative, such as "10m", "1h30m" or "7d".
func ParseAge(text string) (time.Duration, error) {
	d, err := human.Duration(text)
	if err == nil && d < 0 {
		err = fmt.Errorf("%q is negative", text)
	}
	return d, err
}

// Selects reports whether q selects an invocation of an application. It reads Request, Status,
// LastError and Ended, and of a run Labels, At and Release.
func (q *Query) Selects(in *Info, of Origin) bool {
	r, fail := in.Request, in.LastError
	switch {
	case !q.HasStatus(in.Status),
		!q.HasActor(r.Actor),
		q.Method != "" && q.Method != r.Method,
		q.OnlyRuns && !r.IsRun(),
		q.Only == OpenReports && (!r.IsReport() || in.Status != StatusParked),
		q.Kinds != 0 && q.Kinds&(1<<r.Kind) == 0,
		!q.Root.IsZero() && q.Root != r.Root().ID,
		q.Key != "" && !of.HasKey(r.ID, q.Key),
		q.Error != "" && (fail == nil || !strings.Contains(fail.Text(), q.Error)),
		q.Cause != "" && !in.hasCause(q.Cause),
		!q.hasTimesOf(in):
		return false
	}
	return !q.FiltersRuns() || q.selectsRun(in)
}

func (q *Query) hasTimesOf(in *Info) bool {
	first, last := in.Request.Created, in.Ended
	switch {
	case q.By == TimeOfEnd && !in.Status.Over():
		return false
	case q.By == TimeOfEnd:
		first = last
	case q.By == TimeOfCreation || last.Before(first):
		last = first
	}
	return (q.Until.IsZero() || first.Before(q.Until)) && (q.Since.IsZero() || !last.Before(q.Since))
}

// NoRelease is the Query.Release of the runs whose release is not known.
const NoRelease = "none"

// FiltersRuns reports whether q selects only KeptRuns, as a filter by labels, step or release does.
func (q *Query) FiltersRuns() bool {
	return q.Only == KeptRuns || q.Labels != "" || q.At != "" || q.Release != ""
}

func (q *Query) selectsRun(in *Info) bool {
	if !in.Request.IsRun() || q.Release != "" && q.Release != cmp.Or(in.Release, NoRelease) {
		return false
	}
	for key, value := range q.Labels.All {
		if value != cmp.Or(in.Labels.Get(key), in.Request.Labels.Get(key)) {
			return false
		}
	}
	return q.At == "" || slices.ContainsFunc(in.At, func(step string) bool {
		return step == q.At || strings.HasPrefix(step, q.At+"#") || human.Matches(q.At, StepName(step))
	})
}

// StepName returns the name of a step without its count: "remind" for "remind#2".
func StepName(unique string) string {
	if i := strings.LastIndexByte(unique, '#'); i > 0 && i+1 < len(unique) && strings.Trim(unique[i+1:], "0123456789") == "" {
		return unique[:i]
	}
	return unique
}
