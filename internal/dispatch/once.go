package dispatch

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// once gives a request that is made once its id: the same in every attempt of the step,
// so that a retry finds the outcome. If that was an error, and the code has asked for
// another attempt, it is that of the next try.
func (attempt *Attempt) once(p *Wait, call *Call) {
	if call.Once == "" {
		return
	}
	r := attempt.req
	p.req.Once = true
	p.req.ID = engine.OnceID(r.Scope(), r.Step, call.Once)
	if r.KeyScope != 0 && p.req.Nested() { // the engine knows the call of an earlier repetition by this half
		p.req.ID.Hi = engine.OnceID(r.Keys(), r.Step, call.Once).Hi
	}
	attempt.c.mu.Lock()
	if m := attempt.e.history.reach(p.req.ID); m != nil {
		p.req.ID = m.ID
	}
	if p.req.Nested() {
		attempt.way = append(attempt.way, waypoint{id: p.req.ID})
	}
	attempt.c.mu.Unlock()
	p.id = p.req.ID
}

// firstKey returns the key of an action of which the step has nothing on record, and whether it is in doubt.
func (attempt *Attempt) firstKey(action string) engine.Made {
	r := attempt.req
	if r.Once {
		if m, ok := attempt.releasedKey(action); ok {
			return m
		}
	}
	keys := r.Keys()
	return engine.Made{ID: engine.ActionID(keys, r.Step, action), Doubt: attempt.e.d.Cut}
}

// UndoID returns the id of the invocation that takes back an action or a call.
func UndoID(of engine.ID) engine.ID { return replay.UndoID(of) }

// KeyRoot returns the outermost invocation that may cause the keys of r's actions to be sent again. The caller of a call
// made once may repeat it with the same keys.
func KeyRoot(r *engine.Request) engine.ID {
	if r.Once {
		return r.Root().ID
	}
	return r.ID
}
