package dispatch

import (
	"sync"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// effects is room for the effects of one record. It is used again, since it would be much of the garbage of a call.
// Of its slices, only that of a single request is used again: the engine may keep the others (see engine.Session.Send).
type effects struct {
	engine.Effects
	request [1]*engine.Request
}

var spareEffects = sync.Pool{New: func() any { return new(effects) }}

func newEffects() *effects { return spareEffects.Get().(*effects) }

// effectsOfCall returns the effects that send the request of a call.
func effectsOfCall(r *engine.Request, call *Call) *effects {
	e := newEffects()
	e.request[0] = r
	e.Requests, e.Awaited, e.Person = e.request[:], call.Awaited, call.Person
	return e
}

// free is called when the session has returned from the last use of the effects.
func (e *effects) free() {
	*e = effects{}
	spareEffects.Put(e)
}
