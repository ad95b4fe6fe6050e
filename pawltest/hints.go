package pawltest

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// hints returns the mistakes that the events of a failed run prove, and how to fix
// them: a call that was made twice, state in a plain field, or at least the methods
// that ran again.
func (w *World) hints() []string {
	w.mu.Lock()
	events := w.mu.events
	ofMemory := w.memoryHints(events)
	w.mu.Unlock()
	early := earlyWrites(events)
	list := slices.Concat(early, callsMadeTwice(events, early != nil), ofMemory, lostAnswers(events), unconfirmedActions(events), replayHints(events))
	if len(list) > 0 {
		return list
	}
	return runAgain(events)
}

// stepOf identifies a step of an invocation.
type stepOf struct {
	id   engine.ID
	step uint32
}

func (a *attempt) step() stepOf { return stepOf{a.ID, a.Step} }

// earlyWrites returns hints for the writes that a call back has had recorded, if their attempt has not succeeded.
func earlyWrites(events []event) (hints []string) {
	for i, e := range events {
		if e.callBack == nil || e.by == nil {
			continue
		}
		succeeds := func(later event) bool {
			return later.kind == ended && later.by.step() == e.by.step() && later.by.n == e.by.n && later.outcome.Failure == nil
		}
		hint := fmt.Sprintf("%s was called back while %s waited, so Pawl recorded the waiting method's writes early. They stay if the method fails, "+
			"and count twice if it runs again. If %[3]s only reads, register its type with pawl.ReadOnly((*%[4]s).%[3]s); otherwise write after the call.",
			nameOf(e.callBack.Request), nameOf(e.by.Request), e.callBack.Method, e.callBack.Actor.Type)
		if !slices.ContainsFunc(events[i:], succeeds) && !slices.Contains(hints, hint) {
			hints = append(hints, hint)
		}
	}
	return hints
}

// made is a request of an attempt, and whether it was run.
type made struct {
	by     *attempt
	req    *engine.Request
	begun  bool
	writes bool // it, or a step that it led to, recorded something
}

// callsMadeTwice returns hints for nested calls and tells that two attempts of one
// step made, if both were run. With onlyChanging, another hint explains the failure, and
// Once for a call that changes nothing would be wrong advice.
func callsMadeTwice(events []event, onlyChanging bool) []string {
	var hints []string
	for _, pair := range repeated(requests(events)) {
		if pair.first.writes || !onlyChanging {
			hints = append(hints, pair.hint())
		}
	}
	return hints
}

// requests returns the requests that methods sent before their outcome.
func requests(events []event) []*made {
	var list []*made
	byID := map[engine.ID]*made{}
	for _, e := range events {
		switch e.kind {
		case sent:
			for _, r := range e.effects.Requests {
				if e.by != nil && !r.Once && !r.Keyed {
					m := &made{by: e.by, req: r}
					list, byID[r.ID] = append(list, m), m
				}
			}
		case begins:
			if m := byID[e.by.ID]; m != nil {
				m.begun = true
			}
		case ended:
			if m := byID[e.by.ID]; m != nil && (len(e.effects.Writes) > 0 || len(e.effects.Requests) > 0) {
				m.writes = true
			}
		default:
		}
	}
	return list
}

// twice is a request that was made by two attempts of a step.
type twice struct{ first, second *made }

// repeated returns the pairs of equal requests from two attempts of a step. If some
// of them recorded writes or requests, it returns only these.
func repeated(list []*made) []twice {
	type key struct {
		stepOf
		actor  engine.Actor
		method string
		nth    int
	}
	first, count := map[key]*made{}, map[string]int{}
	var all, changing []twice
	for _, m := range list {
		if !m.begun {
			continue
		}
		k := key{m.by.step(), m.req.Actor, m.req.Method, 0}
		of := fmt.Sprint(k, m.by.n)
		k.nth = count[of]
		count[of]++
		before := first[k]
		switch {
		case before == nil:
			first[k] = m
		case before.by.n != m.by.n:
			pair := twice{before, m}
			all = append(all, pair)
			if before.writes {
				changing = append(changing, pair)
			}
			first[k] = m
		}
	}
	if len(changing) > 0 {
		return changing
	}
	return all
}

func (t twice) hint() string {
	args := ""
	if !bytes.Equal(t.first.req.Payload, t.second.req.Payload) {
		args = fmt.Sprintf(", first with %s and then with %s", value(t.first.req.Payload), value(t.second.req.Payload))
	}
	r := t.first.req
	return fmt.Sprintf("%s called %s twice%s: in attempt %d, and again in attempt %d after a crash. "+
		"Add pawl.Once(%q) to the call, so that a retry gets the result of the first call. "+
		"If the call is the method's last statement, you can use pawl.TailCall instead.",
		nameOf(t.first.by.Request), nameOf(r), args, t.first.by.n, t.second.by.n,
		strings.ToLower(r.Method))
}

// runAgain returns hints for methods that ran more than once.
func runAgain(events []event) []string {
	var hints []string
	for i, e := range events {
		if e.kind != died || e.at == nil {
			continue
		}
		for _, later := range events[i:] {
			if later.kind == begins && later.by.n > 1 && later.by.ID == e.at.run.ID && later.by.Step == e.at.run.Step {
				if later.by.IsRun() {
					hints = append(hints, fmt.Sprintf("%s is a workflow, so its function runs again from the top after each long wait and each crash. "+
						"Move every side effect into pawl.Act, and give the service pawl.StepID(ctx) as its idempotency key. "+
						"If it takes no key, use pawl.AtMostOnce.", later.by.Actor))
					break
				}
				hints = append(hints, fmt.Sprintf("%s ran again from its beginning after a crash, "+
					"and so repeated its side effects, such as writes to a file, a service or shared memory. "+
					"Move them into pawl.Act, and give the service "+
					"pawl.StepID(ctx) as its idempotency key. Or read in one method, and pass the value with pawl.TailSelf to a second method that writes.", nameOf(later.by.Request)))
				break
			}
		}
	}
	return hints
}
