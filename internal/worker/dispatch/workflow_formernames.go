package dispatch

import (
	"strings"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// A run keeps the name with which it has recorded a step. So a release can rename a step, or a method that runs have called, if it
// declares the former name.

// recordedName returns the name under which the run has a step, or else the present name. Worker.mu is held.
func (r *Run) recordedName(kind replay.Kind, name string) string {
	if !r.hasRecord || kind == replay.Question || r.replay.HasName(kind, name) { // senders know a question by its name
		return name
	}
	others := formerSteps(r.attempt.e.actor.typ.FormerSteps, name)
	slash, dot := strings.IndexByte(name, '/'), strings.LastIndexByte(name, '.')
	if (kind == replay.Call || kind == replay.ReadOnlyCall || kind == replay.Tell) && 0 <= slash && slash < dot {
		for _, method := range r.c.otherNames(name[:slash], name[dot+1:]) {
			others = append(others, name[:dot+1]+method)
		}
	}
	for _, other := range others {
		if r.replay.HasName(kind, other) {
			return other
		}
	}
	return name
}

// noteFormerName records the former name of a new step, by which older code knows that it must not make that step. Worker.mu is held.
func (r *Run) noteFormerName(s *replay.Step) {
	if declared := r.attempt.e.actor.typ.FormerSteps; len(declared) > 0 && s.IsNew() && s.IsNamed() {
		for _, former := range formerSteps(declared, s.Name) {
			r.replay.NoteFormerName(s, former)
		}
	}
}

// formerSteps returns the former names of a step by Type.FormerSteps.
func formerSteps(declared map[string]string, name string) (names []string) {
	if former, has := declared[name]; has {
		return []string{former}
	}
	longest := -1
	for present, former := range declared {
		prefix, isPattern := strings.CutSuffix(present, "*")
		if rest, matches := strings.CutPrefix(name, prefix); isPattern && matches && len(prefix) > longest {
			names, longest = []string{strings.TrimSuffix(former, "*") + rest}, len(prefix)
		}
	}
	return names
}

// otherNames returns the further names of a method, as this code or a living worker declares them.
func (c *Worker) otherNames(typ, method string) (names []string) {
	hosts := c.cfg.callees
	if hosts == nil {
		hosts = c.callees()
	}
	for _, t := range hosts(typ) {
		own := t.Method(method)
		for _, m := range t.Methods {
			if own != nil && m.Name != own.Name && m.Present() == own.Present() {
				names = append(names, m.Name)
			}
		}
	}
	return names
}

// callees returns the function that finds the descriptions of a type.
func (c *Worker) callees() func(typ string) []*engine.Type {
	return func(typ string) []*engine.Type { return c.session.Members().Hosting(typ) }
}

// withTypes adds the types of some code, which need not have joined, to the result of callees. Hosts may be nil.
func withTypes(types []*Type, hosts func(string) []*engine.Type) func(string) []*engine.Type {
	return func(typ string) (found []*engine.Type) {
		for _, t := range types {
			if t.Name == typ {
				found = append(found, new(t.describe()))
			}
		}
		if hosts != nil {
			found = append(found, hosts(typ)...)
		}
		return found
	}
}
