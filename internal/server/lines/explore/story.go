package explore

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/wording"
	"github.com/pawl-go/pawl/internal/server/lines"
)

// shownLines bounds a timeline; its end is shown.
const shownLines = 200

// story is the timeline of a run, and the mistakes that it suggests.
type story struct {
	lines [][2]string              // subject and text; without a subject, an event of the world
	clock time.Time                // of the last line
	runs  map[int64]*lines.Message // of this life
	asked map[int64]*lines.Message // requests, by number
	made  map[string]int64         // the attempt in which a step has first made a call or an action
	hints []string
	again []*lines.Target // methods and workflows that have run again after a death
	dead  bool

	hasFields bool               // a method of an actor has run
	attempts  map[int64]*attempt // of workflows, by run
	steps     map[string]*step   // of workflows
	replays   *replays
	instances instances
	doubts    []string // see life.doubts
	parked    error    // names an invocation that was parked when the scenario failed; or nil
}

func newStory() story {
	return story{
		clock: time.Now(), runs: map[int64]*lines.Message{}, asked: map[int64]*lines.Message{}, made: map[string]int64{},
		attempts: map[int64]*attempt{}, steps: map[string]*step{}, replays: &replays{}, instances: newInstances(),
	}
}

func (s *story) add(run int64, text, where string) {
	if d := time.Since(s.clock); d >= time.Second {
		s.lines, s.clock = append(s.lines, [2]string{"", span(d.Round(time.Second)) + " later"}), time.Now()
	}
	subject := "test"
	if r := s.runs[run]; r != nil {
		subject = name(&r.Target)
	}
	if where != "" {
		text += "  (" + where + ")"
	}
	s.lines = append(s.lines, [2]string{subject, text})
}

// event adds an event of the world.
func (s *story) event(text string) { s.lines = append(s.lines, [2]string{"", text}) }

func (s *story) died(when string) {
	s.dead = true
	s.replays.due.Clear()
	s.instances.forget()
	s.event("the process dies " + when + ", and starts again")
}

// lost notes that the answer in an acted is lost.
func (s *story) lost(m *lines.Message, atMostOnce bool) {
	s.event("that answer is lost, as by a time-out")
	if atMostOnce {
		return
	}
	s.hint(fmt.Sprintf("%s: the action %q took effect, but its answer was lost. Pass its key to the service, so that the service recognizes the retry; "+
		"if it takes no key, declare the action as at most once. "+
		"If the outcome of an error is unknown, the action may have happened: give it an undo, and try nothing else in its place.", m.Where, m.Name))
}

// hint adds a hint, unless the story has it.
func (s *story) hint(hint string) {
	if !slices.Contains(s.hints, hint) {
		s.hints = append(s.hints, hint)
	}
}

// waiting adds a hint for each method that waits for a request which it has made from outside.
func (s *story) waiting(ps parties) {
	for _, run := range slices.Sorted(maps.Keys(ps.byRun)) {
		p := ps.byRun[run]
		for _, n := range slices.Sorted(maps.Keys(p.outside)) {
			if m := p.outside[n]; p.awaits && m.Op == "call" && s.runs[run] != nil {
				s.hints = append(s.hints, fmt.Sprintf("%s: %s holds its actor, and waits for %s. That call is made outside of the method, so it cannot come back to the actor.",
					m.Where, name(&s.runs[run].Target), name(&m.Target)))
			}
		}
	}
}

// sent notes a message of the application, and reports whether it is a repeated request.
func (s *story) sent(m *lines.Message) (repeated bool) {
	if m.N != 0 {
		if s.asked[m.N] != nil {
			return true
		}
		s.asked[m.N] = m
	}
	if a := s.attempts[m.Run]; a != nil {
		return s.sentByWorkflow(a, m)
	}
	s.instances.sent(m, s.runs[m.Run])
	if text := describe(m); text != "" {
		s.add(m.Run, text, m.Where)
	}
	if m.Op == "acted" && !isWorkflow(&m.Target) {
		s.actedTwice(m, "")
	}
	return false
}

func (s *story) actedTwice(m *lines.Message, use string) {
	if isNotDone(m) {
		return
	}
	s.twice(m, fmt.Sprintf("runs the action %q", m.Name), use,
		"Pass the action's key to the service, so that the service recognizes the retry. If it takes no key, declare the action as at most once.")
}

// twice adds a hint if an earlier attempt of the step has done the same. In a workflow, use tells the rounds of a loop apart.
func (s *story) twice(m *lines.Message, deed, use, remedy string) {
	r := s.runs[m.Run]
	if r == nil {
		return
	}
	key := fmt.Sprint(r.Inv, r.Step, deed, use)
	s.made[key] = cmp.Or(s.made[key], r.Attempt)
	if hint := fmt.Sprintf("%s: %s %s again in its next attempt. %s", m.Where, name(&r.Target), deed, remedy); s.made[key] != r.Attempt && !slices.Contains(s.hints, hint) {
		s.hints = append(s.hints, hint)
	}
}

// received notes a message to the application.
func (s *story) received(m *lines.Message) {
	switch request := s.asked[m.N]; {
	case m.Op == "run":
		s.begin(m)
	case m.Op == "cancel" && m.Suspended && s.attempts[m.Run] != nil:
		s.attempts[m.Run].resting = true
	case request == nil:
	case m.Error != nil && m.Error.Unconfirmed && (request.Op == "act" || request.Op == "acted"):
		s.noteUnconfirmed(request)
	case s.attempts[request.Run] != nil:
		s.answeredToWorkflow(s.attempts[request.Run], request, m)
	case request.Op == "act" && m.Key == "":
		s.add(request.Run, "skips it: its record has "+result(m), "")
	case request.Run == scenario && (request.Op == "call" || request.Op == "attach"):
		s.add(scenario, "gets "+result(m), "")
	}
}

// begin notes a run message.
func (s *story) begin(m *lines.Message) {
	s.runs[m.Run] = m
	s.instances.begin(m)
	delete(s.attempts, m.Run) // the numbers begin anew after a death
	s.hasFields = s.hasFields || !isWorkflow(&m.Target)
	key := fmt.Sprint(m.Inv, m.Step)
	s.made[key]++
	switch {
	case isWorkflow(&m.Target) && s.beginAttempt(m):
		s.add(m.Run, "wakes, and runs from its top to where it was", "")
	case s.beginReplay(m):
	case s.made[key] == 1:
		s.add(m.Run, "begins", "")
	default:
		s.add(m.Run, "begins again", "")
		if s.dead {
			s.again = append(s.again, &m.Target)
		}
	}
}

func describe(m *lines.Message) string {
	switch m.Op {
	case "call", "tell", "start", "schedule", "delegate":
		text := m.Op + "s " + call(&m.Target)
		if m.Op == "tell" && isWorkflow(&m.Target) {
			text = "starts " + call(&m.Target)
		}
		if m.After != nil {
			text += " in " + span(m.After.Duration())
		}
		if m.Op == "call" && m.Name != "" {
			text += ", once"
		}
		return text
	case "began":
		return "checks whether its start created a run"
	case "publish":
		return fmt.Sprintf("publishes %s to %s", brief(m.Input), m.Topic)
	case "put":
		return fmt.Sprintf("sets %s[%q] = %s", m.Map, m.Key, brief(m.Value))
	case "append":
		return fmt.Sprintf("appends %s to %s", brief(m.Value), cmp.Or(m.Map, "its log"))
	case "act":
		return fmt.Sprintf("reaches the action %q", m.Name)
	case "acted":
		if isNotDone(m) {
			return fmt.Sprintf("has not done the action %q: %s", m.Name, result(m))
		}
		return fmt.Sprintf("has run the action %q: %s", m.Name, result(m))
	case "progress":
		return fmt.Sprintf("saves the progress %s of the action %q", brief(m.Value), m.Name)
	case "defer":
		return "defers " + m.Method
	case "stop":
		return strings.TrimSuffix("cancels: "+m.Reason, ": ")
	case "ask":
		return fmt.Sprintf("asks %q", m.Name)
	case "reply":
		return "replies with " + brief(m.Value)
	case "request":
		return fmt.Sprintf("requests %q from %s/%s: %s", m.Name, m.To[0], m.To[1], brief(m.Value))
	case "offer":
		if m.Cancels {
			return fmt.Sprintf("sends a cancellation to %s/%s", m.To[0], m.To[1])
		}
		return fmt.Sprintf("offers the event %q to %s/%s: %s", m.Name, m.To[0], m.To[1], brief(m.Value))
	case "answer":
		return "answers with " + brief(m.Value)
	case "end":
		return ending(m)
	}
	return ""
}

func ending(m *lines.Message) string {
	parts := []string{"ends with " + result(m)}
	switch {
	case m.Retry:
		parts[0] = "asks for another attempt, after " + result(m)
	case m.Tail != nil:
		parts[0] = "continues as " + call(m.Tail)
	}
	for _, field := range slices.Sorted(maps.Keys(m.Set)) {
		parts = append(parts, field+" = "+brief(m.Set[field]))
	}
	return strings.Join(parts, "; ")
}

func name(t *lines.Target) string { return wording.Call(t.To[0], t.To[1], t.Method) }

func call(t *lines.Target) string { return name(t) + "(" + brief(t.Input) + ")" }

func result(m *lines.Message) string {
	if m.Error != nil {
		return "the error " + strings.TrimPrefix(m.Error.Code+": "+m.Error.Message, ": ")
	}
	return cmp.Or(brief(m.Value), "no value")
}

func brief(value []byte) string {
	value = bytes.TrimSpace(value) // marks are white space behind the JSON
	if short := fmt.Sprintf("%.60s", value); len(short) < len(value) {
		return short + "..."
	}
	return string(value)
}

func (s *story) write(w io.Writer, failure error) {
	shown, width := s.lines, 0
	if more := len(shown) - shownLines; more > 0 {
		shown = append([][2]string{{"", fmt.Sprint(more, " earlier lines are left out")}}, shown[more:]...)
	}
	for _, l := range shown {
		width = max(width, len(l[0]))
	}
	for _, l := range shown {
		if l[0] == "" {
			fmt.Fprintf(w, "    ------ %s\n", l[1])
		} else {
			fmt.Fprintf(w, "    %-*s  %s\n", width, l[0], l[1])
		}
	}
	if s.parked != nil {
		fmt.Fprintf(w, "\nhint: %v\n", s.parked)
	}
	for _, hint := range slices.Concat(s.doubts, s.hints, s.instances.allHints()) {
		fmt.Fprintf(w, "\nhint: %s\n", hint)
	}
	switch {
	case len(s.hints) > 0, len(s.doubts) > 0:
	case len(s.again) > 0 && isWorkflow(s.again[0]):
		fmt.Fprintf(w, "\nhint: %s ran again from its top. Use the network, the clock and random numbers only in act, and keep its state in local variables.\n", name(s.again[0]))
	case len(s.again) > 0:
		fmt.Fprintf(w, "\nhint: %s ran again from its beginning. Put its effects on the outside into act, and its state into public fields.\n", name(s.again[0]))
	case !s.dead && s.replays.last != nil && strings.Contains(fmt.Sprint(failure, s.parked), wording.Nondeterministic):
		fmt.Fprintf(w, "\nhint: explore runs %s again from its top after each step. It must take the same steps each time, so read the outside only in act.\n", name(s.replays.last))
	case s.dead && s.hasFields:
		fmt.Fprint(w, "\nhint: private fields are lost with the process. Put state into public ones.\n")
	}
}
