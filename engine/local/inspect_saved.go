package local

import (
	"errors"

	"github.com/pawl-go/pawl/engine"
)

// savedRun answers engine.SubjectSaved. A run on disk stays there.
func (e *Engine) savedRun(id engine.ID) (*engine.SavedRun, error) {
	complete, err := e.beginSaving(id)
	if err != nil {
		return nil, err
	}
	return complete(e.origin), nil
}

func (e *Engine) beginSaving(id engine.ID) (func(engine.Origin) *engine.SavedRun, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	switch p, err := e.find(id); {
	case err != nil:
		return nil, err
	case p == nil || !p.Request.IsRun():
		return nil, &engine.Error{Code: engine.ErrNotFound, Invocation: id.String(), Err: errors.New("only an open or parked run of a workflow can be saved")}
	default:
		return e.mu.flow.Save(p, true), nil
	}
}
