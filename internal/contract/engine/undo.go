package engine

import "time"

// UndoMethod is the only method of an actor type that stands for an undo function. Its argument is the input of the step that it
// takes back, and Undo.Result is the value of that step.
const UndoMethod = "@undo"

// UndoPatience is the time for which an undo that has begun holds up the next one.
const UndoPatience = time.Minute

// OpenUndosLimit bounds Info.OpenUndos.
const OpenUndosLimit = 100

// AwaitsTurn reports whether r is an undo that stays scheduled until other undos have run.
func (r *Request) AwaitsTurn() bool {
	return r.Undo != nil && (r.Undo.Awaits != nil || !r.Undo.Follows.IsZero())
}
