package dispatch

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// once gives a request that is made once its id: the same in every attempt of the step,
// so that a retry finds the outcome. If that was an error, and the code has asked for
// another attempt, it is that of the next action attempt.
func (attempt *Attempt) once(p *Wait, call *Call) error {
	r, known := attempt.req, true
	if p.req.Nested() && attempt.remembers() {
		return attempt.recallCall(p, call)
	}
	if call.Once == "" && (!r.Once || !p.req.Nested()) {
		return nil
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
		return attempt.meetEarlierCall(p, call)
	}
	return nil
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

// In format 40 the repetition of a call made once had keys of its own, except those that the failure of the last
// repetition listed as in doubt. Work that is pending in that format keeps the keys that it has.

// releasedKeys returns the keys that the last repetition of the call has listed, by releasedPlace. Worker.mu is held.
func (attempt *Attempt) releasedKeys() map[string]engine.ID {
	keys := map[string]engine.ID{}
	if m := attempt.e.history.find(attempt.req.ID); m != nil && m.Result != nil && m.Result.Failure != nil {
		for _, cause := range m.Result.Failure.Causes {
			var listed map[string]engine.ID
			if cause.IsFor(engine.ReasonReleasedKeys) && json.Unmarshal(cause.Detail, &listed) == nil { // a failure that was shortened has none
				maps.Copy(keys, listed)
			}
		}
	}
	return keys
}

// releasedKey returns the key that format 40 has given to an action of a call made once, if that is not the usual one.
func (attempt *Attempt) releasedKey(action string) (engine.Made, bool) {
	r := attempt.req
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if keys := attempt.releasedKeys(); len(keys) > 0 { // rare, and releasedPlace costs a hash
		if key, ok := keys[attempt.releasedPlace(action)]; ok {
			return engine.Made{ID: key, Doubt: true}, true
		}
	}
	if r.KeyScope == 0 {
		return engine.Made{}, false
	}
	own := engine.ActionID(r.Scope(), r.Step, action) // a worker of format 40 may have run an earlier attempt
	return engine.Made{ID: own}, attempt.e.history.find(own) != nil
}

// releasedPlace names an action of the present step alike in all repetitions of the call.
func (attempt *Attempt) releasedPlace(action string) string {
	return engine.ActionID(engine.ID{Hi: attempt.req.ID.Hi}, attempt.req.Step, action).String()
}

// withReleasedKeys passes the list on to the next repetition, with the failure f.
func (attempt *Attempt) withReleasedKeys(f *engine.Failure) *engine.Failure {
	if f == nil || !attempt.req.Once {
		return f
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	keys := attempt.releasedKeys()
	if len(keys) == 0 {
		return f
	}
	cause, listing := engine.Fail(engine.ErrOutcomeUnknown, "an action of the call may have happened").For(engine.ReasonReleasedKeys), *f
	cause.Detail, _ = json.Marshal(keys) // ids always encode
	listing.Causes = append(slices.Clip(f.Causes), cause)
	return &listing
}
