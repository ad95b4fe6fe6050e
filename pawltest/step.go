package pawltest

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// Step is a kind of point at which [Explore] or [World.FailNext] can crash the process.
type Step string

// The steps of a run that can fail. The exact moment of a failure between two of
// them makes no difference to Pawl's state; for external services use [MayFail].
const (
	BeforeBegin   Step = "begin"    // a method is about to begin
	AfterSend     Step = "sent"     // a method has sent a call, or opened a wait for an event
	BeforeAction  Step = "action"   // the code of an action is about to run
	BeforeResult  Step = "acted"    // it has run, and its result is not recorded
	AfterResult   Step = "result"   // its result is recorded
	BeforeOutcome Step = "outcome"  // a method has returned, its outcome is not recorded
	AfterOutcome  Step = "recorded" // the outcome is recorded, and no caller has it yet
	AtMark        Step = "mark"     // in MayFail
)

// The steps around writes and reminders that are recorded ahead of an outcome, such as a schedule that a workflow sets.
const (
	beforeChanges Step = "sync"
	afterChanges  Step = "synced"
)

// steps holds all steps, with their texts for a timeline.
var steps = map[Step]string{
	BeforeBegin:   "before %s began",
	AfterSend:     "when %s had just sent that",
	BeforeAction:  "before %s began",
	BeforeResult:  "before the result of %s was recorded",
	AfterResult:   "after the result of %s was recorded",
	BeforeOutcome: "before the outcome of %s was recorded",
	AfterOutcome:  "after the outcome of %s was recorded",
	AtMark:        "in %s",
	beforeChanges: "before the changes of %s were recorded",
	afterChanges:  "after the changes of %s were recorded",
}

// place is a place in a run. Its name consists of the step and the invocation, so
// that other runs have the same place under the same name.
type place struct {
	step    Step
	what    string // text of a mark, or name of an action
	run     *attempt
	ordinal int    // among the places with one name, from 1
	fault   *fault // at beforeAnswer: the scheduler stores the planned fault here

	atMostOnce bool // at beforeAnswer: the action has no next attempt
}

// attempt is one attempt of one step of an invocation.
type attempt struct {
	*engine.Request
	n uint32
}

// String returns "Type/id.Method", with the attempt if it is not the first.
func (a *attempt) String() string {
	if a.n > 1 {
		return fmt.Sprintf("%s (attempt %d)", nameOf(a.Request), a.n)
	}
	return nameOf(a.Request)
}

// name returns the place as schedules name it:
// "outcome:Type/id.Method/step.attempt#ordinal", with the parts escaped.
func (p *place) name() string {
	step := string(p.step)
	if p.what != "" {
		step += "=" + url.QueryEscape(p.what)
	}
	r := p.run
	name := fmt.Sprintf("%s:%s/%s.%s/%d.%d", step,
		url.QueryEscape(r.Actor.Type), url.QueryEscape(r.Actor.ID), url.QueryEscape(r.Method), r.Step, r.n)
	if p.ordinal > 1 {
		name += "#" + strconv.Itoa(p.ordinal)
	}
	return name
}

// String returns the place as a text for a timeline.
func (p *place) String() string {
	if p.step == AtMark {
		return fmt.Sprintf("at %q in %v", p.what, p.run)
	}
	if p.what != "" {
		return fmt.Sprintf(steps[p.step], fmt.Sprintf("the action %q of %v", p.what, p.run))
	}
	return fmt.Sprintf(steps[p.step], p.run)
}

// schedule determines a run: the seed selects the order of events, and failures are
// the places that fail.
type schedule struct {
	seed     uint64
	failures []failure
	replays  bool // see eachstep.go
	keeps    bool // see instances.go
}

// failure is a fault at a place.
type failure struct {
	at    string // place.name
	fault fault
}

// fault is a kind of failure. Its value marks it in the text of a schedule.
type fault string

const (
	death      fault = ""  // of the process
	deathAlone fault = "~" // of one worker
	cancel     fault = "!"
	loss       fault = "?" // of the answer to an attempt of an action
	refusal    fault = "^" // a loss, after which the next attempt is refused
)

func (f fault) loses() bool { return f == loss || f == refusal }

// count returns the number of failures with one of the faults.
func (s schedule) count(faults ...fault) (n int) {
	for _, f := range s.failures {
		if slices.Contains(faults, f.fault) {
			n++
		}
	}
	return n
}

// with returns the schedule with another failure.
func (s schedule) with(f failure) schedule {
	s.failures = append(slices.Clip(s.failures), f)
	return s
}

// String returns the schedule in the form of the flag:
// "1@outcome:Counter/c.Incr/1.1". The mark of a fault precedes its place.
func (s schedule) String() string {
	var b strings.Builder
	b.WriteString(strconv.FormatUint(s.seed, 10))
	if s.replays {
		b.WriteString(replaysMark)
	}
	if s.keeps {
		b.WriteString(keepsMark)
	}
	for _, f := range s.failures {
		b.WriteString("@" + string(f.fault) + f.at)
	}
	return b.String()
}

// parseSchedule parses the form that String returns.
func parseSchedule(text string) (schedule, error) {
	parts := strings.Split(text, "@")
	number, keeps := strings.CutSuffix(parts[0], keepsMark)
	number, replays := strings.CutSuffix(number, replaysMark)
	seed, err := strconv.ParseUint(number, 10, 64)
	if err != nil {
		return schedule{}, fmt.Errorf("schedule %q: it must begin with a number: copy the whole line that Explore has printed", text)
	}
	s := schedule{seed: seed, replays: replays, keeps: keeps}
	for _, p := range parts[1:] {
		f := failure{at: p}
		for _, marked := range []fault{deathAlone, cancel, loss, refusal} {
			if at, ok := strings.CutPrefix(p, string(marked)); ok {
				f = failure{at, marked}
			}
		}
		step, rest, _ := strings.Cut(f.at, ":")
		step, _, _ = strings.Cut(step, "=")
		known := steps[Step(step)] != ""
		if f.fault.loses() {
			known = Step(step) == beforeAnswer
		}
		if !known || rest == "" {
			return schedule{}, fmt.Errorf("schedule %q: %q is not a place: copy the whole line that Explore has printed", text, p)
		}
		s.failures = append(s.failures, f)
	}
	return s, nil
}

// compare orders places that are ready at the same time, by name and then by
// invocation: an order that does not depend on the timing of goroutines.
func (p *place) compare(q *place) int {
	return cmp.Or(
		cmp.Compare(p.step, q.step),
		cmp.Compare(p.run.Actor.Type, q.run.Actor.Type),
		cmp.Compare(p.run.Actor.ID, q.run.Actor.ID),
		cmp.Compare(p.run.Method, q.run.Method),
		p.run.ID.Compare(q.run.ID),
		cmp.Compare(p.what, q.what),
	)
}
