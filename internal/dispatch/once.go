package dispatch

import (
	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/internal/replay"
)

// once gives a request that is made once its id: the same in every attempt of the step,
// so that a retry finds the outcome. If that was an error, and the code has asked for
// another attempt, it is that of the next try.
func (attempt *Attempt) once(p *Wait, call *Call) {
	r, known := attempt.req, true
	if call.Once == "" && (!r.Once || !p.req.Nested()) {
		return
	}
	if call.Once != "" {
		p.req.Once, p.req.ID = true, engine.OnceID(r.Scope(), r.Step, call.Once)
	}
	if p.req.Once && r.KeyScope != 0 && p.req.Nested() { // the engine knows the call of an earlier repetition by this half
		p.req.ID.Hi, known = engine.OnceID(r.Keys(), r.Step, call.Once).Hi, false
	}
	attempt.c.mu.Lock()
	if m := attempt.e.history.reach(p.req.ID); m != nil {
		p.req.ID, known = m.ID, true
	}
	if p.req.Nested() && attempt.run == nil { // a run has its trail
		attempt.way = append(attempt.way, waypoint{id: p.req.ID, call: p, hasUndo: call.Undo != nil})
	}
	attempt.c.mu.Unlock()
	if p.id = p.req.ID; !known {
		attempt.meetEarlierCall(p, call)
	}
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
