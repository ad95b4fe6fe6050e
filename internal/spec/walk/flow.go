package walk

import (
	"github.com/pawl-go/pawl/internal/spec"
	"github.com/pawl-go/pawl/internal/spec/program"
)

// named returns program.View.Named for a process.
func named(s *spec.State, p *spec.Process) func(kind, n spec.ID) spec.ID {
	return func(kind, n spec.ID) spec.ID {
		step := *p
		if q := s.Request(p.ID); q != nil && q.Key != "" {
			if step.ID = q.Key; !s.Mutants.Has(spec.KeyWithoutGeneration) {
				step.ID += spec.ID("#" + digits(q.Generation))
			}
		}
		switch {
		case s.Mutants.Has(spec.KeyWithoutStep):
			step.Step = 1
		case s.Mutants.Has(spec.KeyWithoutName):
			n = ""
		case s.Mutants.Has(spec.OneNamespace):
			kind = ""
		}
		i := name(&step, 0, kind+n)
		for s.GivenUp(i) {
			i += "+"
		}
		return i
	}
}

// replies adds the possible answers to the open questions.
func (w *walker) replies(cs []choice, n *node) []choice {
	p := w.cfg.Program
	if p.MayReply != nil && !p.MayReply(program.Final{Program: p, World: n.world}) {
		return cs
	}
	for _, q := range n.world.State.Open {
		for _, v := range p.Replies {
			cs = append(cs, choice{event: spec.Event{Rule: spec.RuleReply, ID: q.ID, Value: v, Failed: v == "expired"}})
		}
	}
	return cs
}
