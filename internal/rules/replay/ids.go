package replay

import (
	"cmp"
	"strconv"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// ReplyPrefix begins the name of a reply. The unique name of its question follows.
const ReplyPrefix = "reply to "

// NoteID returns the id of something of a run that is no action, call or question.
func NoteID(run *engine.Request, what, unique string) engine.ID {
	return engine.Derive(what, run.Scope().String(), strconv.Itoa(int(run.Step)), unique)
}

// WaiverID returns the id of a run's waiver with a number. The waivers are numbered from 0 without a gap, and belong to no step.
func WaiverID(run *engine.Request, n int) engine.ID { return NoteID(run, "waiver", strconv.Itoa(n)) }

// FirstID returns the id under which the engine keeps the first attempt of a step.
func (s *Step) FirstID(origin engine.Origin, run *engine.Request) engine.ID {
	switch s.Kind {
	case Action, ActionWithInput:
		return engine.ActionID(run.Keys(), run.Step, s.Unique)
	case Call:
		return engine.OnceID(run.Scope(), run.Step, s.Unique)
	case Question:
		return origin.AskID(run.Scope(), run.Step, s.Unique)
	}
	return cmp.Or(s.run, NoteID(run, s.Kind.String(), s.Unique))
}

// StartsRun records the id of the run that a delegate is, which does not follow from the name of the step.
func (r *Run) StartsRun(s *Step, id engine.ID) {
	if s.run.IsZero() {
		s.run = id
		r.write(tagStartsRun, uint64(s.number), id.Hi, id.Lo)
	}
}

// JoinID returns the id of the join whose delegates a note lists.
func JoinID(note engine.ID) engine.ID { return engine.Derive("join", note.String()) }

// UndoID returns the id of the invocation that takes back an action, a call or a delegate.
func UndoID(of engine.ID) engine.ID { return engine.Derive("undo", of.String()) }

// UndoInvocations returns the invocations that do the work of an undo, in their order. An undo for a workflow only starts a run, under
// one of two ids.
func UndoInvocations(u *engine.Request, origin engine.Origin) []engine.ID {
	if u.Method == engine.WorkflowMethod {
		return []engine.ID{u.ID, origin.RunID(u.Actor), origin.RunID(engine.RunOfUndo(u.Actor, u.Undo.Of))}
	}
	return []engine.ID{u.ID}
}
