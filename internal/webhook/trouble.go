package webhook

import (
	"crypto/rand"
	"fmt"
	"strings"
	"time"

	"github.com/pawl-go/pawl/engine/report"
)

// An action that keeps failing needs nobody, but a team wants to know. Its trouble has one notice when it begins, whatever its
// errors are, and one when it is over.

// The events of those notices.
const (
	eventFailing = "failing"
	eventOver    = "over"
)

// troublePrefix begins the name of a trouble among the causes.
const troublePrefix = "failing "

// calmIntervals is the number of intervals for which a trouble must be gone before it is over: a minute by default.
const calmIntervals = 12

// subjects returns all that deserves a notice, by its name among the causes.
func subjects(problems *report.Problems) map[string]*report.Problem {
	all := map[string]*report.Problem{}
	for _, p := range problems.Items {
		all[p.Cause] = p
	}
	for _, p := range problems.Failing {
		action, _, _ := strings.Cut(p.Action, "#")
		name := fmt.Sprintf("%s%s.%s %s", troublePrefix, p.Type, p.Method, action)
		if sum := all[name]; sum != nil {
			sum.Count, sum.Held = sum.Count+p.Count, sum.Held+p.Held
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
	return problems.Causes == len(problems.Items)
}

// noteEnds gives the troubles that have been gone for long enough the notice of their end, and reports whether there was one.
func (a *announcer) noteEnds(causes map[string]*cause, now time.Time) (ended bool) {
	for name, c := range causes {
		if c.awaitsEnd() && now.Sub(c.Gone) >= calmIntervals*a.Interval {
			end := &cause{Notice: rand.Text(), Trouble: c.Trouble}
			end.Trouble.ID, end.Trouble.Event, end.Trouble.Count, end.Trouble.Held = end.Notice, eventOver, 0, 0
			delete(causes, name)
			causes[eventOver+" "+end.Notice], ended = end, true
		}
	}
	return ended
}

// awaitsEnd reports whether c is an announced trouble that is gone.
func (c *cause) awaitsEnd() bool { return c.Trouble != nil && !c.isEnd() && !c.Gone.IsZero() }

func (c *cause) isEnd() bool { return c.Trouble != nil && c.Trouble.Event == eventOver }

// troubleSentence is Notice.sentence for the two events.
func (n *Notice) troubleSentence() string {
	action := fmt.Sprintf("%s: the action %s of %s", plain(n.App), plain(n.Step), plain(n.Workflow+n.Method))
	if n.Event == eventOver {
		return action + " no longer keeps failing"
	}
	where := plain(n.Example)
	if n.Count > 1 {
		where += fmt.Sprintf(" and %d more", n.Count-1)
	}
	if n.Held > 0 {
		where += fmt.Sprintf(", with %d request(s) waiting", n.Held)
	}
	return fmt.Sprintf("%s keeps failing in %s: %s\nPawl goes on trying. pawl problems", action, where, plain(n.Error))
}
