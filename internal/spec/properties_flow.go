package spec

import (
	"fmt"
	"maps"
)

// Stage is how far an action or a question has come, as the world outside sees it.
type Stage uint8

// The stages.
const (
	Begun      Stage = iota + 1 // the action may have happened
	Unanswered                  // so may an attempt that no result speaks for
	Done                        // it has a value on record
	Refused                     // it has an error on record
)

// outside records the stage of an action or question.
func (h *History) outside(m *Moment) {
	e := m.Event
	stage := Done + Stage(flag(e.Failed))
	switch k := m.State.kept(e.ID); {
	case e.Rule == RuleAct && m.Stage == 0:
		stage = Begun
	case e.Rule == RuleAct, e.Failed && (m.Stage == Unanswered || k != nil && k.Doubt):
		stage = Unanswered
	}
	next := map[ID]Stage{}
	maps.Copy(next, h.Outside)
	next[e.ID] = max(stage, next[e.ID])
	h.Outside = next
}

// OneResult is property 14: "No action of a live attempt begins after its result is recorded, and a
// question has one answer."
func OneResult(m *Moment) string {
	if e := m.Event; m.Stage >= Done && (e.Rule == RuleAct && !m.Was.Zombie || e.Rule == RuleReply) {
		return fmt.Sprintf("%s of %s comes after its outcome", e.Rule, e.ID)
	}
	return ""
}

// TakenBack is property 15: "The undos of an invocation enter F with its error, each once, and at no
// other time. Deferred methods, and the undos of abandoned actions, do so at every end."
func TakenBack(m *Moment) string {
	e, want, sent := m.Event, 0, 0
	switch {
	case e.Rule == RuleEnd && !e.Failed && !m.Asked.Decided:
		want = m.Always
	case e.Rule == RuleEnd, e.Rule == RuleAnswer, e.Rule == RuleSkip, e.Rule == RuleForce, e.Rule == RuleStop && m.Life.Parked:
		want = m.Undos
	}
	for at := range m.Record.Sent {
		if u := &m.Record.Sent[at]; u.Undoes != "" && u.ID != e.Of() && u.Step == 1 {
			sent++
		}
	}
	if sent != want {
		return fmt.Sprintf("%s of %s sends %d undos, not %d", e.Rule, e.Of(), sent, want)
	}
	return ""
}

// LabelsTravel is property 16: "Every request that an invocation causes has its label."
func LabelsTravel(m *Moment) string {
	for at := range m.Record.Sent {
		if q := &m.Record.Sent[at]; m.Asked.ID != "" && !q.Response && q.Label != m.Asked.Label {
			return fmt.Sprintf("%s has the label %q, but comes from %s with %q", q.ID, q.Label, m.Asked.ID, m.Asked.Label)
		}
	}
	return ""
}
