package pawl

import (
	"github.com/pawl-go/pawl/internal/codec/errcodec"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// failureOf encodes the error of the action's code.
func (a *action) failureOf(err error) *engine.Failure {
	f := failureOf(err)
	if a.run() == nil || f.Kind != engine.FailureApp {
		return f
	}
	f.Causes = append(f.Causes, errcodec.ListReturned(err))
	return f
}

func (e *AppError) returned() errcodec.Returned {
	return errcodec.ReturnedIn(e.Code, e.Message, e.Detail)
}

// Is lets errors.Is find an unregistered error that an action of a workflow returned, such as sql.ErrNoRows. It
// compares the type and the message, so the result is the same in a replay.
func (e *AppError) Is(target error) bool { return e.returned().Has(target) }

// As lets errors.As find an unregistered error that an action of a workflow returned. That works only if the exported
// fields of the error are enough to rebuild it with the same message.
func (e *AppError) As(target any) bool { return e.returned().Restore(target) }
