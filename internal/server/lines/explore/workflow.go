package explore

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/server/lines"
)

// The function of a workflow runs again from its top after each wait, and sends the same lines again. A timeline shows
// each of them only the first time, so that it reads as one pass through the function. A repeated line records nothing,
// so it is no point for a fault either.

// attempt is what a story knows of one attempt of a workflow's run.
type attempt struct {
	step      *step
	told      map[string]int    // how often the attempt has come to each line of the timeline
	names     map[string]string // of its sleeps and questions by id, and of its delegates by number, as a wait lists them
	sleeps    map[string]bool   // the ids of its sleeps
	delegates int
	keys      map[string]string // the idempotency keys of its present attempts, by the name of the action
	resting   bool              // it has been told to go to disk
	isReplay  bool              // see replays.go
}

// step is what the attempts of a run have in common, until its tail call.
type step struct {
	told   map[string]int // how often the timeline has each line
	onDisk bool
	ending string // the last line about an end
}

func isWorkflow(t *lines.Target) bool { return t.Method == engine.WorkflowMethod }

// beginAttempt notes the run message of a workflow, and reports whether the run comes back from disk.
func (s *story) beginAttempt(m *lines.Message) (wakes bool) {
	key := fmt.Sprint(m.Inv, m.Step)
	if s.steps[key] == nil {
		s.steps[key] = &step{told: map[string]int{}}
	}
	a := &attempt{step: s.steps[key], told: map[string]int{}, names: map[string]string{}, sleeps: map[string]bool{}, keys: map[string]string{}}
	s.attempts[m.Run] = a
	wakes, a.step.onDisk = a.step.onDisk, false
	return wakes
}

// addNew adds a line of a workflow's run, unless an earlier attempt has come as far. It reports whether one has.
func (s *story) addNew(run int64, text, where string) (repeated bool) {
	a := s.attempts[run]
	if a.told[text]++; a.told[text] <= a.step.told[text] {
		return true
	}
	if a.step.told[text]++; text != "" {
		s.add(run, text, where)
	}
	return false
}

// sentByWorkflow notes a message of a workflow's run, and reports whether an earlier attempt has sent it.
func (s *story) sentByWorkflow(a *attempt, m *lines.Message) (repeated bool) {
	switch m.Op {
	case "idle":
	case "acted":
		s.add(m.Run, describe(m), m.Where)
		s.actedTwice(m, cmp.Or(m.Key, a.keys[m.Name]))
	case "end":
		if a.step.onDisk = a.resting; a.resting {
			s.add(m.Run, "goes to disk", "")
		} else if text := ending(m); !a.isReplay || text != a.step.ending {
			a.step.ending = text
			s.add(m.Run, text, m.Where)
		}
	case "sleep":
		return s.addNew(m.Run, fmt.Sprintf("begins the sleep %q %s", m.Name, endOfSleep(m)), m.Where)
	case "wait":
		return s.addNew(m.Run, a.describeWait(m), m.Where)
	case "ask":
		return s.addNew(m.Run, fmt.Sprintf("asks for the event %q", m.Name), m.Where)
	case "delegate":
		a.names[strconv.Itoa(a.delegates)] = m.Name
		a.delegates++
		fallthrough
	default:
		return s.addNew(m.Run, describe(m), m.Where)
	}
	return false
}

// answeredToWorkflow notes the answer to a request of a workflow's run.
func (s *story) answeredToWorkflow(a *attempt, request, m *lines.Message) {
	switch {
	case m.Key != "":
		a.keys[request.Name] = m.Key
	case m.Error == nil && (request.Op == "sleep" || request.Op == "ask"):
		a.names[string(m.Value)], a.sleeps[string(m.Value)] = request.Name, request.Op == "sleep"
	case request.Op == "await", request.Op == "began", m.Error != nil && (request.Op == "wait" || request.Op == "sleep" || request.Op == "ask"):
		s.addNew(request.Run, "gets "+result(m), "")
	case request.Op == "wait":
		s.addNew(request.Run, a.describeAnswers(request, m), "")
	}
}

func endOfSleep(m *lines.Message) string {
	if m.After == nil {
		return "until " + m.At.UTC().Format(time.RFC3339)
	}
	return "of " + span(m.After.Duration())
}

// shownParts bounds the sleeps, questions and delegates that one line names.
const shownParts = 5

func listed(texts []string) string {
	if more := len(texts) - shownParts; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(texts[:shownParts], ", "), more)
	}
	return strings.Join(texts, ", ")
}

func partsOf(wait *lines.Message) []json.RawMessage {
	if wait.Any != nil {
		return wait.Any
	}
	return wait.All
}

func (a *attempt) describeWait(m *lines.Message) string {
	var names []string
	for _, part := range partsOf(m) {
		names = append(names, strconv.Quote(a.names[string(part)]))
	}
	switch {
	case len(names) == 0:
		return ""
	case len(names) == 1:
		return "waits for " + names[0]
	case m.Any != nil:
		return "waits for the first of " + listed(names)
	}
	return "waits for all of " + listed(names)
}

func (a *attempt) describeAnswers(wait, m *lines.Message) string {
	parts := partsOf(wait)
	if m.First != nil {
		parts = parts[*m.First:]
	}
	var texts []string
	for i, answer := range m.Answers {
		if a.sleeps[string(parts[i])] && answer.Error == nil {
			texts = append(texts, fmt.Sprintf("the sleep %q is over", answer.Name))
		} else if answer.Answers != nil {
			texts = append(texts, fmt.Sprintf("%q gives a batch of %d", answer.Name, len(answer.Answers)))
		} else {
			texts = append(texts, fmt.Sprintf("%q gives %s", answer.Name, result(&lines.Message{Value: answer.Value, Body: lines.Body{Error: answer.Error}})))
		}
	}
	return listed(texts)
}

// span writes a duration as Go does, and whole days as such: "3 days", "7 days 1h0m0s".
func span(d time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case d < 2*day:
		return d.String()
	case d%day == 0:
		return fmt.Sprintf("%d days", d/day)
	}
	return fmt.Sprintf("%d days %v", d/day, d%day)
}
