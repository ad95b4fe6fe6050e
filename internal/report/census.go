// Package report sums up an application for operators: the calls that wait and the actors that
// hold them up, the causes of parked and failing invocations, times by method, and histories.
//
// The package is pure. An engine feeds it from three sources, and returns the results as JSON
// (engine.Operator.Report), which /v1 passes on:
//
//	a Census   of the requests that have not ended   Waits, Problems, Counts
//	a Meter    that counts each step as it ends      Stats, Totals
//	events     of the journal                        History, ActorHistory
//
// Nothing here is safe for concurrent use.
package report

import (
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Call is an invocation in a census.
type Call struct {
	Request *engine.Request
	Status  engine.Status
	Error   *engine.Failure // of its last attempt
	Since   int64           // when its step was requested, in Unix nanoseconds
	Ended   int64           // when it ended or was parked; else 0
	On      int32           // index of the call that it waits for; -1: none
	InLine  bool            // it waits for its turn, not for an answer
	Several bool            // it waits for further callees
	GivenUp bool            // see engine.Info
	Passed  engine.Passed
	Lost    uint32 // attempts that have ended with their process
	Backlog int    // of a held method: the tells that wait behind it on disk
	Stored  bool   // it is on disk, and in the census only since it waits for a delegate there
	Stop    *Stop  // of a call in a line that waits for no other
}

// Stop describes the end of a chain of waiting calls.
type Stop struct {
	State          string    `json:"state"` // the status of the call, or one of the states below
	Missing        string    `json:"missing,omitempty"`
	Limit          string    `json:"limit,omitempty"`
	Began          time.Time `json:"began,omitzero"`
	Attempts       uint32    `json:"attempts,omitempty"`
	NextAttempt    time.Time `json:"next_attempt,omitzero"`
	Action         string    `json:"action,omitempty"`  // that is tried again
	ActionAttempts uint32    `json:"tries,omitempty"`   // of that action, or else attempts, that have ended with an error
	Streak         uint32    `json:"streak,omitempty"`  // see engine.Result.Streak
	Paused         bool      `json:"paused,omitempty"`  // of a limit: by an operator
	Stalled        string    `json:"stalled,omitempty"` // why a run of a workflow makes no step
	InARow         uint32    `json:"-"`                 // see Problem
	Lack           Lack      `json:"-"`                 // with Missing
}

// The states of a Stop that are not statuses.
const (
	Paused   = "paused"
	NoHost   = "no_host"
	Limited  = "limit"
	Circle   = "circle"
	Question = "question" // the call waits for the answer to one
	Overload = "overload" // runs wait on disk until their workers and the engine keep up
	Overlap  = "overlap"  // firings wait for earlier runs of their schedules
)

// Census is the result of one walk over the requests that have not ended.
type Census struct {
	At    time.Time
	Calls []Call
	Lines map[string]int // number of calls in line, by worker
	// The numbers of the queued tells and of the parked ones that are on disk, and so not in Calls.
	Backlog, ParkedOnDisk int
	Changes               []Change // the newest ones
	OnDisk                int      // counts all invocations on disk. Calls has the retrying runs among them
	Runs                  RunCounts
	Queues                []Queue
	Overruns              []Overrun
	LongQueues            []LongQueue

	HeldForMemory int  // see Problems
	IsMemoryFull  bool // likewise
}

// Queue sums up the runs that wait on disk for one cause.
type Queue struct {
	Type  string // of the oldest run, as for Why and Since
	Stop  Stop
	Why   string
	Count int
	Since time.Time
}

// AddUnwoken adds runs of a workflow that are due, and stay on disk for lack of room. The oldest has waited since a time.
func (c *Census) AddUnwoken(typ string, runs int, since time.Time) {
	i := slices.IndexFunc(c.Queues, func(q Queue) bool { return q.Type == typ && q.Stop.State == Overload })
	if i < 0 {
		why := "its runs wait on disk, because their workers or the engine do not keep up"
		i, c.Queues = len(c.Queues), append(c.Queues, Queue{Type: typ, Stop: Stop{State: Overload}, Why: why, Since: since})
	}
	q := &c.Queues[i]
	if q.Count += runs; since.Before(q.Since) {
		q.Since = since
	}
}

// RunCounts counts the runs of workflows that only wait, in memory or on disk.
type RunCounts struct {
	Sleeping int // for a time, and nothing else
	Waiting  int // for an answer or a delegate
	Retrying int // for the next attempt of an action; a census leaves out those that are among its calls
	Overdue  int // the wait has been over for OverdueAfter, and the run has not continued
	// Held counts the runs that have not begun, and wait on disk until there is room. The oldest has waited for HeldFor.
	Held    int
	HeldFor time.Duration
}

// OverdueAfter is the delay from which a run counts as overdue.
const OverdueAfter = time.Minute

// Name identifies an invocation for people.
type Name struct {
	ID     string `json:"id,omitempty"`
	Type   string `json:"type"`
	Actor  string `json:"actor"`
	Method string `json:"method,omitempty"`
}

// NameOf returns the name of a request.
func NameOf(r *engine.Request) Name { return Name{r.ID.String(), r.Actor.Type, r.Actor.ID, r.Method} }

// Select calls found with the index of each call that q selects.
func Select(calls []Call, q *engine.Query, of engine.Origin, found func(int)) {
	var in engine.Info
	for i := range calls {
		c := &calls[i]
		in.Request, in.Status, in.LastError, in.Ended = c.Request, c.Status, c.Error, time.Unix(0, c.Ended)
		if in.Passed = c.Passed; !c.Stored && q.Selects(&in, of) {
			found(i)
		}
	}
}

// MostStored is the number of invocations on disk that a count, or a list in an order, examines.
const MostStored = 100_000

// Counts are numbers of invocations.
type Counts struct {
	Total    int                   `json:"total"`
	ByStatus map[engine.Status]int `json:"by_status"`
	ByType   map[string]int        `json:"by_type"`
	// More is true if older invocations have ended that were not counted. Runs that keep their ids are always counted.
	More bool `json:"more,omitempty"`
	// EndedSince is the time from which ended invocations are counted. It is zero if the count has all that are kept.
	EndedSince time.Time `json:"ended_since,omitzero"`
	// MoreWaiting is true if more than MostStored invocations other than runs are on disk. The counts of all statuses that are not
	// over may then be too low.
	MoreWaiting bool `json:"more_waiting,omitempty"`
}

// Count counts the calls that q selects.
func Count(q *engine.Query, of engine.Origin, lists ...[]Call) *Counts {
	n := &Counts{ByStatus: map[engine.Status]int{}, ByType: map[string]int{}}
	for _, calls := range lists {
		Select(calls, q, of, func(i int) { n.Add(&calls[i]) })
	}
	return n
}

// Add counts a call.
func (n *Counts) Add(x *Call) { n.AddMany(x, 1) }

// AddMany counts several calls with the type and the status of x.
func (n *Counts) AddMany(x *Call, calls int) {
	n.Total += calls
	n.ByStatus[x.Status] += calls
	n.ByType[x.Request.Actor.Type] += calls
}

// top sorts a list, and returns at most its first n elements.
func top[T any](list []T, n int, compare func(a, b T) int) []T {
	slices.SortFunc(list, compare)
	n = min(n, len(list))
	clear(list[n:])
	return list[:n]
}

// text returns the text of a failure, which may be nil, in at most 2 KiB.
func text(f *engine.Failure) string {
	if f == nil {
		return ""
	}
	s := f.Text()
	if len(s) > 2048 {
		return strings.ToValidUTF8(s[:2048], "")
	}
	return s
}

// Change says that a worker has joined, has left or was lost.
type Change struct {
	Time    time.Time        `json:"time"`
	Event   engine.EventKind `json:"event"`
	Worker  string           `json:"component"`
	Version string           `json:"version,omitempty"`
}
