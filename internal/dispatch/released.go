package dispatch

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// In format 40 the repetition of a call made once had keys of its own, except those that the failure of the last
// repetition listed as in doubt. Work that is pending in that format keeps the keys that it has.

// releasedKeysMessage marks the cause of such a failure whose detail lists the keys.
const releasedKeysMessage = "an action of the call may have happened"

// releasedKeys returns the keys that the last repetition of the call has listed, by releasedPlace. Component.mu is held.
func (attempt *Attempt) releasedKeys() map[string]engine.ID {
	keys := map[string]engine.ID{}
	if m := attempt.e.history.find(attempt.req.ID); m != nil && m.Result != nil && m.Result.Failure != nil {
		for _, cause := range m.Result.Failure.Causes {
			var listed map[string]engine.ID
			if cause.Message == releasedKeysMessage && json.Unmarshal(cause.Detail, &listed) == nil { // a failure that was shortened has none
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
	own := engine.ActionID(r.Scope(), r.Step, action) // a component of format 40 may have run an earlier attempt
	return engine.Made{ID: own}, attempt.e.history.find(own) != nil
}

// releasedPlace names an action of the present step alike in all repetitions of the call.
func (attempt *Attempt) releasedPlace(action string) string {
	return engine.ActionID(engine.ID{Hi: attempt.req.ID.Hi}, attempt.req.Step, action).String()
}

// listsKeys reports whether the attempt has to list its keys in doubt, as during an upgrade whose keeper is still of format 40.
func (attempt *Attempt) listsKeys() bool {
	s, remote := attempt.c.session.(engine.KeyForgetter)
	return attempt.req.Once && remote && s.ForgetsKeys()
}

// noteWithoutUndo remembers an action for withReleasedKeys.
func (attempt *Attempt) noteWithoutUndo(a *Action) {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	g := attempt.progress.Load()
	if g.withoutUndo == nil {
		g.withoutUndo = map[engine.ID]string{}
	}
	g.withoutUndo[a.id] = a.name
}

// withReleasedKeys passes the list on to the next repetition, with the failure f. For an engine of format 40 it adds the
// actions of this attempt that are in doubt and have no undo.
func (attempt *Attempt) withReleasedKeys(f *engine.Failure) *engine.Failure {
	if f == nil || !attempt.req.Once {
		return f
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	keys := attempt.releasedKeys()
	if g := attempt.progress.Load(); g != nil {
		for id, name := range g.withoutUndo {
			_, open := g.open[id]
			if m := attempt.e.history.find(id); open || m != nil && m.Doubt {
				keys[attempt.releasedPlace(name)] = id
			}
		}
	}
	if len(keys) == 0 {
		return f
	}
	cause, listing := engine.Fail(engine.ErrOutcomeUnknown, releasedKeysMessage), *f
	cause.Detail, _ = json.Marshal(keys) // ids always encode
	listing.Causes = append(slices.Clip(f.Causes), cause)
	return &listing
}
