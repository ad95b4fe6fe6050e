package report

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
)

// Problems are the parked invocations and those that keep failing, by their cause.
type Problems struct {
	Parked   int        `json:"parked"`
	Causes   int        `json:"causes"`            // of the parked ones
	Reports  int        `json:"reports,omitempty"` // the reports among the parked ones
	Runs     int        `json:"runs,omitempty"`    // the runs of workflows among the parked ones
	Holding  int        `json:"holding,omitempty"` // the held methods among the parked ones: see held.go
	Items    []*Problem `json:"items"`             // the 100 largest causes of the parked ones, those of held methods first
	Retrying int        `json:"retrying"`          // an attempt or an attempt of an action has failed, and another follows
	Failing  []*Problem `json:"failing"`           // the 100 largest causes of those
	OnDisk   int        `json:"on_disk,omitempty"` // further failed tells, which are parked on disk and in no group

	Dying    bool       `json:"dying"`    // processes die repeatedly
	Deaths   int        `json:"deaths"`   // in the last 10 minutes
	Suspects []*Problem `json:"suspects"` // by method, the invocations that have run during three deaths or more

	Stalled int        `json:"stalled,omitempty"` // runs of workflows whose code neither continues nor waits for Pawl
	Stalls  []*Problem `json:"stalls,omitempty"`  // the 100 largest causes of those
	Overdue int        `json:"overdue,omitempty"` // see RunCounts

	// Blocked has the 100 largest groups of work that has no error and cannot continue: see blocked.go. No filter takes their causes.
	Blocked []*Problem `json:"blocked,omitempty"`
	// Behind has the 100 largest types with actors that fall behind: see behind.go. Count counts their queued requests. No filter takes their causes.
	Behind []*Problem `json:"behind,omitempty"`

	// Faults has the conditions of the engine itself, the oldest first. They concern no single invocation.
	Faults []Fault `json:"faults,omitempty"`

	HeldStarts int           `json:"held_starts,omitempty"` // runs that have not begun, and wait on disk until workers and engine keep up
	HeldFor    time.Duration `json:"held_for_ns,omitempty"` // the wait of the oldest of those

	HeldForMemory int  `json:"held_for_memory,omitempty"` // those of HeldStarts that wait for the leader's memory instead
	IsMemoryFull  bool `json:"memory_full,omitempty"`     // requests fill the leader's memory, so timers wait, and clients may be refused
}

// Problem is the invocations that have one cause. Name and Error are those of the oldest.
type Problem struct {
	Name
	Cause   string    `json:"cause"` // selects them in a filter
	Count   int       `json:"count"`
	GivenUp bool      `json:"given_up"` // of parked ones; false: tells that ended with an error
	Error   string    `json:"error"`
	Since   time.Time `json:"since"`            // when the oldest was parked, or its step was requested
	Actors  []string  `json:"actors"`           // at most five, of the type in Name
	Held    int       `json:"held,omitempty"`   // other calls that wait for them
	Report  *Report   `json:"report,omitempty"` // of the oldest, if they are reports
	Advice  *Advice   `json:"advice,omitempty"` // for the oldest, if they are parked runs, held methods, an outage, blocked, or were passed

	// Only parked ones have these.
	Passed engine.Passed `json:"passed,omitempty"`
	Hold   *engine.Hold  `json:"hold,omitempty"` // of the oldest, if they are held methods
	// Methods counts the invocations by method, for the first 100 methods. Only an outage has several: see engine.ProblemOf.
	Methods []MethodCount `json:"methods,omitempty"`

	// Only those that keep failing have these.
	Action   string    `json:"action,omitempty"` // empty if the method fails
	Attempts uint32    `json:"tries,omitempty"`  // the most action attempts, or attempts, that have failed for one
	Next     time.Time `json:"next,omitzero"`    // the earliest next attempt
	// InTrouble counts those whose action has failed ten times in a row, without progress or a requested wait in between.
	InTrouble int `json:"in_trouble,omitempty"`
	// InARow is Attempts without those before an action's last progress or requested wait, so it is 0 for polling.
	InARow uint32 `json:"in_a_row,omitempty"`

	Deaths uint32 `json:"deaths,omitempty"` // of suspects: the most that one has run during
}

// MethodCount counts the invocations of a Problem that have one method.
type MethodCount struct {
	Type   string `json:"type"`
	Method string `json:"method"`
	Count  int    `json:"count"`
}

func (p *Problem) countMethod(m MethodCount) {
	i, found := slices.BinarySearchFunc(p.Methods, m, func(a, b MethodCount) int {
		return cmp.Or(cmp.Compare(a.Type, b.Type), cmp.Compare(a.Method, b.Method))
	})
	if found {
		p.Methods[i].Count += m.Count
	} else if len(p.Methods) < MostCauses {
		p.Methods = slices.Insert(p.Methods, i, m)
	}
}

const mostActors = 5 // of a Problem

// MostCauses bounds each list of Problems.
const MostCauses = 100

// Report describes a parked invocation that has never run, and only asks an operator for a decision: see engine.Request.IsReport.
type Report struct {
	Code string `json:"code"` // unused_effect, unused_event, replaced_run, failed_firing, skipped_firing, dropped_start, partly_done, not_cleaned_up or input_differs
	Of   Name   `json:"of"`   // the invocation that has had the effect, or the run that has missed the event
	// Undo is true if a resume sends the undo of the effect. Otherwise the report can only be skipped.
	Undo bool `json:"undo"`
}

// AsReport returns nil unless a request is a report.
func AsReport(r *engine.Request) *Report {
	if !r.IsReport() || r.After == nil || r.After.Failure == nil {
		return nil
	}
	f := r.After.Failure
	typ, actor, _ := strings.Cut(f.Actor, "/")
	return &Report{Code: f.Code, Of: Name{f.Invocation, typ, actor, f.Method}, Undo: r.Undo.When == engine.UndoHeld}
}

// failing reports whether the call has had a failure of its own, and will try again.
func (x *Call) failing() bool {
	return x.Status == engine.StatusRetrying && x.Stop != nil && x.Stop.ActionAttempts > 0
}

// Problems groups the parked, the stalled and the failing invocations.
func (c *Census) Problems() *Problems {
	out, parked, failing := &Problems{OnDisk: c.ParkedOnDisk, Retrying: c.Runs.Retrying, Overdue: c.Runs.Overdue}, map[string]*Problem{}, map[string]*Problem{}
	out.HeldStarts, out.HeldFor = c.Runs.Held, c.Runs.HeldFor
	out.HeldForMemory, out.IsMemoryFull = c.HeldForMemory, c.IsMemoryFull
	stalls := map[string]*Problem{}
	of := make([]*Problem, len(c.Calls))
	for i := len(c.Calls) - 1; i >= 0; i-- {
		switch x := &c.Calls[i]; {
		case x.Status == engine.StatusParked:
			if out.Parked++; x.Request.IsReport() {
				out.Reports++
			} else if x.Request.IsRun() {
				out.Runs++
			} else if x.Error.Holds() {
				out.Holding++
			}
			of[i] = x.join(parked, x.Ended)
			of[i].Held += x.Backlog
			of[i].countMethod(MethodCount{x.Request.Actor.Type, x.Request.Method, 1})
		case x.Stop != nil && x.Stop.Stalled != "":
			out.Stalled++
			stalled := Call{Request: x.Request, Error: &engine.Failure{Message: x.Stop.Stalled}}
			of[i] = stalled.join(stalls, x.Since)
		case x.failing():
			out.Retrying++
			g := x.join(failing, x.Since)
			if g.Count == 1 || x.Stop.NextAttempt.Before(g.Next) {
				g.Next = x.Stop.NextAttempt
			}
			if x.Stop.Streak >= fate.TroubleAfter {
				g.InTrouble++
			}
			of[i], g.Action, g.Attempts, g.InARow = g, x.Stop.Action, max(g.Attempts, x.Stop.ActionAttempts), max(g.InARow, x.Stop.InARow)
		}
	}
	c.countHeld(of)
	c.countDeaths(out)
	out.Stalls, out.Blocked, out.Behind = largest(stalls), c.blocked(), c.behind()
	out.Causes, out.Items, out.Failing = len(parked), largest(parked), largest(failing)
	return out
}

func (x *Call) cause() (name string, isOutage bool) {
	if x.Status == engine.StatusParked {
		return engine.ProblemOf(x.Request, x.Error, x.Passed)
	}
	return engine.CauseOf(x.Request, x.Error), false
}

// join adds the call to the group of its cause, and returns that.
func (x *Call) join(groups map[string]*Problem, since int64) *Problem {
	cause, isOutage := x.cause()
	g := groups[cause]
	if g == nil {
		g = &Problem{Cause: cause, Passed: x.Passed}
		groups[cause] = g
	}
	if t := time.Unix(0, since); g.Count == 0 || t.Before(g.Since) {
		if g.Type != x.Request.Actor.Type {
			g.Actors = nil
		}
		g.Name, g.Error, g.Since, g.GivenUp = NameOf(x.Request), text(x.Error), t, x.GivenUp
		g.Report, g.Hold, g.Advice = AsReport(x.Request), HoldOf(x.Status, x.Error), joinAdvice(x.adviseGroup(isOutage), g.Advice)
	} else if g.Advice.deniesEffect() {
		g.Advice = joinAdvice(g.Advice, x.adviseGroup(isOutage))
	}
	if id := x.Request.Actor.ID; g.Type == x.Request.Actor.Type && len(g.Actors) < mostActors && !slices.Contains(g.Actors, id) {
		g.Actors = append(g.Actors, id)
	}
	g.Count++
	return g
}

// countHeld counts each waiting call for the problem at the end of its chain. of has the problem of each call, or nil.
func (c *Census) countHeld(of []*Problem) {
	visited := make([]bool, len(c.Calls))
	var end func(int32) *Problem
	end = func(i int32) *Problem {
		if on := c.Calls[i].On; on >= 0 && !visited[i] {
			visited[i] = true
			if of[i] = end(on); of[i] != nil {
				of[i].Held++
			}
		}
		return of[i]
	}
	for i := range c.Calls {
		end(int32(i))
	}
}

func largest(groups map[string]*Problem) []*Problem {
	return top(slices.AppendSeq([]*Problem{}, maps.Values(groups)), MostCauses, func(a, b *Problem) int {
		return cmp.Or(b.urgency()-a.urgency(), b.Count-a.Count, cmp.Compare(a.Cause, b.Cause))
	})
}

// urgency puts held methods before all else, since each stops an actor, and among them those for which more requests wait.
func (p *Problem) urgency() int {
	if p.Hold == nil {
		return 0
	}
	return 1 + p.Held
}
