package dispatch

import (
	"context"
	"errors"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/stateversion"
)

// An instance only ever sees state in the version of its code, and takes it for recorded. The writes of a conversion are added when a record
// leaves for the engine. So they are no effect of a method, and a method that fails does not discard them.

// versioned is actor.inst for a type with versions, since an actor has no room for a further field.
type versioned struct {
	Instance
	stored *stateversion.Stored
}

// Leave implements Leaver.
func (v *versioned) Leave() {
	if l, ok := v.Instance.(Leaver); ok {
		l.Leave()
	}
}

// kept returns the value of actor.inst for the attempt's new instance.
func (attempt *Attempt) kept() Instance {
	if attempt.stored == nil {
		return attempt.inst
	}
	return &versioned{attempt.inst, attempt.stored}
}

// runOn is the reverse of kept. The instance may be nil.
func (attempt *Attempt) runOn(kept Instance) {
	attempt.inst = kept
	if v, ok := kept.(*versioned); ok {
		attempt.inst, attempt.stored = v.Instance, v.stored
	}
}

// converted returns the recorded fields of the actor of a request in the version of the code, or the reason why the code must not run.
func (c *Worker) converted(ctx context.Context, k *hosted, r *engine.Request, recorded []engine.Field) ([]engine.Field, *stateversion.Stored, *engine.Failure) {
	fields, stored, err := k.Versions.Open(ctx, recorded, c.cfg.PayloadLimit)
	if errors.Is(err, stateversion.ErrInterrupted) { // wait until no outcome can be recorded
		select {
		case <-c.ended:
		case <-ctx.Done():
		}
		return nil, nil, engine.Fail(engine.ErrUnavailable, stateversion.ErrInterrupted.Error())
	}
	if err != nil {
		f := engine.Unreadable(err.Error())
		f.Actor, f.Method = r.Actor.String(), r.Method
		return nil, nil, f
	}
	return fields, stored, nil
}

// convertMethod is the Method of each engine.ConvertMethod.
var convertMethod = &Method{Name: "convert"}

// converts reports whether a method is the engine.ConvertMethod of the type.
func (t *Type) converts(method string) bool {
	return t.Versions != nil && method == engine.ConvertMethod(t.Versions.Current)
}

// convertOnly is the code of engine.ConvertMethod: its outcome records the conversion, as any other does. An actor that is not in memory
// stays so, and its Activate does not run. State that cannot be converted fails only this request, which must not hold the actor.
func (attempt *Attempt) convertOnly() Result {
	if attempt.inst != nil {
		return Result{}
	}
	res, _ := attempt.load()
	if f := res.Failure; f != nil {
		res.Failure = engine.Fail(engine.ErrBadPayload, f.Message)
	}
	return res
}
