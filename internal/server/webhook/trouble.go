package webhook

import (
	"crypto/rand"
	"fmt"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/report"
)

// An action that keeps failing needs nobody, but a team wants to know. Its trouble has one notice when it begins, whatever its
// errors are, further notices if it spreads (spread.go), and one when it is over or has parked its invocations.

// The events of those notices.
const (
	eventFailing = "failing"
	eventOver    = "over"
	eventGivenUp = "given_up"
)

// troublePrefix begins the name of a trouble among the causes.
const troublePrefix = "failing "

// calmIntervals is the number of intervals for which a trouble must be gone before it is over: a minute by default.
const calmIntervals = 12

// action is the subject of a trouble. Its names are not shortened, unlike those of a notice.
type action struct {
	Type   string `json:"type"`
	Method string `json:"method"`
	Name   string `json:"name"`
}

func actionOf(p *report.Problem) action {
	name, _, _ := strings.Cut(p.Action, "#")
	return action{p.Type, p.Method, name}
}

// trouble returns the name of the action's trouble among the causes.
func (x action) trouble() string {
	return fmt.Sprintf("%s%s.%s %s", troublePrefix, x.Type, x.Method, x.Name)
}

// subjects returns all that deserves a notice, by its name among the causes.
func subjects(problems *report.Problems) map[string]*report.Problem {
	all := map[string]*report.Problem{}
	for _, p := range problems.Items {
		all[p.Cause] = p
	}
	for _, p := range problems.Blocked {
		all[blockedPrefix+p.Cause] = p
	}
	for _, p := range problems.Behind {
		all[behindPrefix+p.Cause] = p
	}
	addFaults(all, problems.Faults)
	for _, p := range problems.Failing {
		name := actionOf(p).trouble()
		if sum := all[name]; sum != nil {
			sum.Count, sum.Held, sum.InTrouble = sum.Count+p.Count, sum.Held+p.Held, sum.InTrouble+p.InTrouble
		} else if p.InTrouble > 0 {
			all[name] = new(*p)
		}
	}
	return all
}

// isComplete reports whether the problems would have a cause if it existed, since they only have the most frequent ones.
func isComplete(problems *report.Problems, name string) bool {
	if strings.HasPrefix(name, troublePrefix) {
		return len(problems.Failing) < report.MostCauses
	}
	if isBlocked(name) {
		return len(problems.Blocked) < report.MostCauses
	}
	if isBehind(name) {
		return len(problems.Behind) < report.MostCauses
	}
	return isFault(name) || problems.Causes == len(problems.Items)
}

// noteEnds gives the troubles that have been gone for long enough the notice of their end, and reports whether there was one.
func (a *announcer) noteEnds(causes map[string]*cause, now time.Time) (ended bool, _ error) {
	for name, c := range causes {
		if !c.awaitsEnd() || now.Sub(c.Gone) < a.calm() {
			continue
		}
		parked, err := a.countParked(c)
		if err != nil {
			return false, err
		}
		end := &cause{Notice: rand.Text(), Trouble: c.Trouble}
		if end.Trouble.ID, end.Trouble.Event, end.Trouble.Count, end.Trouble.Held = end.Notice, eventOver, parked, 0; parked > 0 {
			end.Trouble.Event = eventGivenUp
		}
		delete(causes, name)
		causes[eventOver+" "+end.Notice], ended = end, true
	}
	return ended, nil
}

func (cfg *Config) calm() time.Duration { return calmIntervals * cfg.Interval }

// countParked counts the invocations that have been parked at the action of a trouble since its beginning. Only a run names its step.
func (a *announcer) countParked(c *cause) (n int, _ error) {
	if c.Action == (action{}) { // Pawl 0.8 has written the cause
		return 0, nil
	}
	q := engine.Query{Type: c.Action.Type, Method: c.Action.Method, Status: engine.StatusParked, WithoutValues: true}
	if q.Method == engine.WorkflowMethod {
		q.At = c.Action.Name
	}
	for in, err := range a.worker.Session().Operator().Invocations(a.life, q) {
		if err != nil {
			return 0, fmt.Errorf("list the parked invocations: %w", err)
		}
		if !in.Request.IsReport() && in.Ended.After(c.Began.Add(-a.Interval)) {
			n++
		}
	}
	return n, nil
}

// awaitsEnd reports whether c is an announced trouble that is gone.
func (c *cause) awaitsEnd() bool { return c.Trouble != nil && !c.isEnd() && !c.Gone.IsZero() }

func (c *cause) isEnd() bool { return c.Trouble != nil && c.Trouble.Event != eventFailing }

// troubleSentence is Notice.sentence for the events of a trouble.
func (n *Notice) troubleSentence() string {
	action := fmt.Sprintf("%s: the action %s of %s", plain(n.App), plain(n.Step), plain(n.Workflow+n.Method))
	if n.Event == eventOver {
		return action + " no longer keeps failing"
	}
	if n.Event == eventGivenUp {
		return fmt.Sprintf("%s is no longer retried, and %d run(s) or call(s) are parked\nThey wait for an operator. pawl problems", action, n.Count)
	}
	where := plain(n.Example)
	if n.Count > 1 {
		where += fmt.Sprintf(" and %d more", n.Count-1)
	}
	if n.Held > 0 {
		where += fmt.Sprintf(", with %d request(s) waiting", n.Held)
	}
	return fmt.Sprintf("%s keeps failing in %s: %s\nPawl keeps retrying. pawl problems", action, where, plain(n.Error))
}
