package engine

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Limit bounds the methods and actions that run under its name, over all workers. A zero
// field does not limit.
type Limit struct {
	Name   string        `json:"name"`
	AtOnce int           `json:"at_once,omitempty"` // so many run at once
	Rate   int           `json:"rate,omitempty"`    // so many begin in Per
	Per    time.Duration `json:"per_ns,omitempty"`  // default: a second
	Share  string        `json:"share,omitempty"`   // the key of a label whose values take turns
	Each   int           `json:"each,omitempty"`    // so many run at once for each of those values
	// RateEach is the rate for each of those values, in Per.
	RateEach int `json:"rate_each,omitempty"`
}

// longestPer bounds Limit.Per.
const longestPer = 366 * 24 * time.Hour

// Check returns ErrBadMethod for a limit that makes no sense.
func (l *Limit) Check() error {
	var why string
	switch {
	case l.Name == "" || len(l.Name) > NameLimit || len(l.Share) > NameLimit:
		why = fmt.Sprintf("needs a name, and its names have at most %d bytes", NameLimit)
	case min(l.AtOnce, l.Rate, l.Each, l.RateEach) < 0 || l.Per < 0:
		why = "has a negative number"
	case l.Per > longestPer:
		why = "has a period of more than a year"
	case l.Per > 0 && l.Rate == 0 && l.RateEach == 0:
		why = "has a period, but no rate"
	case (l.Each > 0 || l.RateEach > 0) && l.Share == "":
		why = "has a number for each share, but names no label as the share"
	default:
		return nil
	}
	return &Error{Code: ErrBadMethod, Err: fmt.Errorf("the limit %.128q %s", l.Name, why)}
}

// Override is an operator's change of a [Limit]. Its fields that are not zero replace those of
// the code; Rate and Per do so together.
type Override struct {
	AtOnce int           `json:"at_once,omitempty"`
	Rate   int           `json:"rate,omitempty"`
	Per    time.Duration `json:"per_ns,omitempty"`
	Each   int           `json:"each,omitempty"`
	Paused bool          `json:"paused,omitempty"` // nothing begins
}

// Apply returns the limit that is in force.
func (o Override) Apply(l Limit) Limit {
	l.AtOnce, l.Each = cmp.Or(o.AtOnce, l.AtOnce), cmp.Or(o.Each, l.Each)
	if o.Rate != 0 || o.Per != 0 {
		l.Rate, l.Per = o.Rate, o.Per
	}
	return l
}

// Priority orders the permits that wait for a limit; the lowest number is first.
type Priority uint8

// The priorities.
const (
	// PriorityBegun is that of a method that continues after a wait. Rates and pauses do not
	// apply to it.
	PriorityBegun Priority = iota
	PriorityHigh
	PriorityNormal
	PriorityLow
)

// Permit is the right of a method or an action to run under a limit: see [Session.Acquire].
type Permit struct {
	Limit    Limit  // as the code states it
	For      ID     // the invocation
	Share    string // the value of the label Limit.Share
	Priority Priority
	// Held is true if an earlier opening of the engine has granted the permit. It then counts at
	// once. A worker that resumes acquires these before its listing.
	Held bool
	// Cost is the number of permits as which it counts for the rates; 0 is 1.
	Cost int
	// With is the permit of a further limit, which is granted and freed with this one.
	With *Permit
	// Crowd is nil for a real permit. Otherwise nothing is granted: the engine shows the report to operators as the
	// full line of Limit, until it is freed or the next one replaces it.
	Crowd *Crowd
	// Elsewhere is true for the copy of a permit that waits in another shard. Nothing is granted: until the copy is freed, the
	// engine only knows that the invocation waits for the limit.
	Elsewhere bool `cbor:",omitempty"`
}

// Crowd reports the invocations that wait in a worker since all of its slots are taken.
type Crowd struct {
	Waiting int  // is their number
	First   []ID // names those that have waited longest
	// Type and Method are set if the slots are those for the waits of one method. Its requests do not begin then.
	Type, Method string
}

// MostLimits is the number of limits that one action may have.
const MostLimits = 4

// Check returns ErrBadMethod unless the limits of p make sense, are few enough, and differ.
func (p *Permit) Check() error {
	var names []string
	for ; p != nil; p = p.With {
		var why error
		switch name := p.Limit.Name; {
		case slices.Contains(names, name):
			why = fmt.Errorf("the action has the limit %.128q twice", name)
		case len(names) == MostLimits:
			why = fmt.Errorf("the action has more than %d limits", MostLimits)
		case p.Cost < 0:
			why = fmt.Errorf("the cost under the limit %.128q is negative", name)
		}
		if why != nil {
			return &Error{Code: ErrBadMethod, Err: why}
		}
		if err := p.Limit.Check(); err != nil {
			return err
		}
		names = append(names, p.Limit.Name)
	}
	return nil
}

// Under reports whether one of the limits of p has a name.
func (p *Permit) Under(name string) bool {
	return p != nil && (p.Limit.Name == name || p.With.Under(name))
}

// Permit returns the permit that an invocation with these labels needs.
func (l *Limit) Permit(invocation ID, labels Labels) Permit {
	p := Permit{Limit: *l, For: invocation, Priority: PriorityNormal}
	if labels == "" {
		return p
	}
	if l.Share != "" {
		p.Share = labels.Get(l.Share)
	}
	switch labels.Get(LabelPriority) {
	case "high":
		p.Priority = PriorityHigh
	case "low":
		p.Priority = PriorityLow
	}
	return p
}

// Grant is the answer of [Session.Acquire]. It tells a worker in another process how it may
// save round trips during the next milliseconds.
type Grant uint8

// The answers.
const (
	GrantLater Grant = iota // the permit waits
	GrantOnce               // it serves one run, as under a rate
	GrantRelay              // it may pass to an equal permit that waits
	GrantAmple              // it may also be kept for one, since the limit has room
)
