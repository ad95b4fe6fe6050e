package host

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/pawl-go/pawl/internal/codec/args"
	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// stateless implements an instance that keeps none of the actor's state.
type stateless struct{}

func (stateless) Load([]engine.Field) error                         { return nil }
func (stateless) Writes(dst []engine.Write) ([]engine.Write, error) { return dst, nil }
func (stateless) Recorded()                                         {}
func (stateless) Discard()                                          {}
func (stateless) Settle()                                           {}

// instance is an actor in the memory of the application. Changes that a method makes by its
// own requests are recorded at once, bypassing the instance. Changes in its answer are
// recorded with its outcome.
type instance struct {
	stateless
	host    *Host
	actor   engine.Actor
	made    bool           // the application has it; changed by the attempt that has the turn
	changed []engine.Write // by an answer whose outcome is not recorded yet
	gone    *leaving       // since Leave; nil before, and if there was nothing to let go
}

// Writes are those of the answer.
func (i *instance) Writes(dst []engine.Write) ([]engine.Write, error) {
	return append(dst, i.changed...), nil
}

// Recorded says that the writes are the state's.
func (i *instance) Recorded() { i.changed = nil }

// Discard drops the writes.
func (i *instance) Discard() { i.changed = nil }

// MethodDeactivate has the application let go of an actor, wherever it is; no
// method of an application has such a name.
const MethodDeactivate = "\x00deactivate"

var (
	_ dispatch.Instance = (*instance)(nil)
	_ dispatch.Leaver   = (*instance)(nil)
)

// Activate has the application make the actor, if it has not.
func (i *instance) Activate(attempt *dispatch.Attempt) error {
	if attempt.Method() == MethodDeactivate {
		return nil
	}
	s := i.host.open(attempt)
	defer s.close()
	i.host.gone(i.actor) // not the one that is about to go
	a, err := i.host.ask(attempt, http.MethodGet, actorPath(i.actor, "", s.name), nil, nil)
	switch {
	case err != nil:
		return &dispatch.FailureError{Failure: i.host.broken(attempt, err)}
	case a.status >= 400:
		return &dispatch.FailureError{Failure: a.refusal()}
	}
	if f := a.thrown(); f != nil {
		return &dispatch.FailureError{Failure: f}
	}
	i.made = true
	return nil
}

// Invoke runs a method.
func (i *instance) Invoke(attempt *dispatch.Attempt, m *dispatch.Method, payload []byte) dispatch.Result {
	method := cmp.Or(m.Name, attempt.Method()) // as --methods spells it
	if method == MethodDeactivate {
		i.host.Forget(attempt, i.actor)
		i.made = false
		return dispatch.Result{}
	}
	if !i.made {
		if err := i.Activate(attempt); err != nil {
			f, _ := errors.AsType[*dispatch.FailureError](err) // it gives no other
			return dispatch.Result{Failure: f.Failure}
		}
	}
	r, changes := i.ask(attempt, method, payload)
	if r.Failure == nil {
		i.changed = changes.Writes()
	}
	return r
}

// ask has the application run a method. The turn is the attempt's again when it
// returns.
func (i *instance) ask(attempt *dispatch.Attempt, method string, payload []byte) (dispatch.Result, *Changes) {
	s := i.host.open(attempt)
	defer s.close()
	header := http.Header{"Content-Type": {"application/kar+json"}}
	a, err := i.host.ask(attempt, http.MethodPost, actorPath(i.actor, method, s.name), header, args.AsList(payload))
	if err != nil {
		return dispatch.Result{Failure: i.host.broken(attempt, err)}, nil
	}
	i.host.metrics.answered(i.actor.Type, "/"+method, a.status, a.took)
	return a.result(attempt)
}
