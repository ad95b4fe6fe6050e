package replay

import (
	"strconv"

	"github.com/pawl-go/pawl/engine"
)

// NoteID returns the id of something of a run that is no action, call or question.
func NoteID(run *engine.Request, what, unique string) engine.ID {
	return engine.Derive(what, run.Scope().String(), strconv.Itoa(int(run.Step)), unique)
}

// FirstID returns the id under which the engine keeps the first try of a step. A delegate that is a run has the id of that run instead.
func (s *Step) FirstID(origin engine.Origin, run *engine.Request) engine.ID {
	switch s.Kind {
	case Action, ActionWithInput:
		return engine.ActionID(run.Keys(), run.Step, s.Unique)
	case Call:
		return engine.OnceID(run.Scope(), run.Step, s.Unique)
	case Question:
		return origin.AskID(run.Scope(), run.Step, s.Unique)
	}
	return NoteID(run, s.Kind.String(), s.Unique)
}
