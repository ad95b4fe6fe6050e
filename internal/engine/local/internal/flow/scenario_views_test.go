package flow_test

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/engine/local/internal/flow"
)

var statuses = map[flow.Status]string{flow.Scheduled: "scheduled", flow.Parked: "parked", flow.Failed: "failed", flow.Asleep: "asleep", flow.Ended: "ended"}

// flow shows the line of each actor, and the requests beside the flow.
func (s *scene) showFlow(command) {
	lines := s.describeLines(s.flow)
	beside := slices.SortedFunc(maps.Values(s.flow.Requests), flow.ByPlace)
	for _, p := range beside {
		if r := p.Request; r.IsReport() {
			lines = append(lines, "report: "+r.After.Failure.Code)
		} else if p.Status != flow.InFlow && !p.HoldsActor() {
			lines = append(lines, "beside: "+s.describePending(p))
		}
	}
	s.say("%s", cmp.Or(strings.Join(lines, "\n"), "the flow is empty"))
}

func (s *scene) describeLines(f *flow.Flow) (lines []string) {
	for a := range f.Actors.All {
		var line facts
		for p := range a.Line.All {
			line = append(line, s.describePending(p))
		}
		if line != nil {
			lines = append(lines, *a.Type+": "+line.String())
		}
	}
	slices.Sort(lines)
	return lines
}

func (s *scene) describePending(p *flow.Pending) string {
	var f facts
	f.add(p.Request.Step > 1, "step %d", p.Request.Step)
	if p.Parent != nil {
		f.add(true, "in %s", s.nameOf(p.Parent.Request.ID))
	}
	f.add(p.HoldsActor(), "held")
	f.add(p.Status != flow.InFlow && !p.HoldsActor(), "%s", statuses[p.Status])
	if f == nil {
		return s.nameOf(p.Request.ID)
	}
	return s.nameOf(p.Request.ID) + " (" + f.String() + ")"
}

// record NAME shows what the next attempt of a method finds.
func (s *scene) showRecord(c command) {
	p := s.pending(c.word(0))
	verdict := map[bool]string{true: "is past its point of no return", false: "may still end with an error"}[p.IsPastReturn()]
	s.say("%s %s%s", c.word(0), verdict, s.describeRecord(p.Made()))
}

// describeRecord returns a line for each entry.
func (s *scene) describeRecord(list []engine.Made) (text string) {
	for _, m := range list {
		if m.ID.Hi == engine.AcceptanceNote {
			text += "\n  accepted: " + cmp.Or(string(m.Result.Value), "nothing")
			continue
		}
		if m.ID == engine.StandsIn {
			text += "\n  no code may run"
			continue
		}
		x := cmp.Or(m.Facts, &engine.StepFacts{})
		isCall, hasEnded := x.Callee != engine.Actor{}, m.Result != nil || !m.When.IsZero()
		var f facts
		f.add(isCall, "call of %s.%s", x.Callee.Type, x.Name)
		f.add(m.Doubt, "in doubt")
		f.add(!hasEnded && !m.Doubt, "no outcome")
		f.add(hasEnded && !m.Failed, "succeeded")
		f.add(m.Failed && !x.IsUndone, "failed")
		f.add(x.IsUndone, "undone")
		f.add(isCall && (hasEnded || x.Residue != engine.LeftNothing), "left %s", residues[x.Residue])
		f.add(x.HasUndo, "has an undo")
		text += "\n  " + s.nameOf(m.ID) + ": " + f.String()
	}
	return text
}

// state ACTOR
func (s *scene) showState(c command) {
	value, _, err := s.client.session.Lookup(s.t.Context(), actor(c.word(0)), engine.Key{Field: field})
	s.must(err)
	s.say("%s has %s", c.word(0), cmp.Or(string(value), "no state"))
}
