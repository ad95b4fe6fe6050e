package dispatch

import (
	"encoding/json"
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// In format 40 the repetition of a call made once had keys of its own, except those that the failure of the last
// repetition listed as in doubt. Work that is pending in that format keeps the keys that it has.

// releasedKeysMessage marks the cause of such a failure whose detail lists the keys.
const releasedKeysMessage = "an action of the call may have happened"

// releasedKeys returns that cause of the last repetition of the call, or nil. Component.mu is held.
func (attempt *Attempt) releasedKeys() *engine.Failure {
	if m := attempt.e.history.find(attempt.req.ID); m != nil && m.Result != nil && m.Result.Failure != nil {
		for _, cause := range m.Result.Failure.Causes {
			if cause.Message == releasedKeysMessage {
				return cause
			}
		}
	}
	return nil
}

// releasedKey returns the key that format 40 has given to an action of a call made once, if that is not the usual one.
func (attempt *Attempt) releasedKey(action string) (engine.Made, bool) {
	r := attempt.req
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if cause := attempt.releasedKeys(); cause != nil {
		var keys map[string]engine.ID
		_ = json.Unmarshal(cause.Detail, &keys) // a failure that was shortened has none
		if key, ok := keys[engine.ActionID(engine.ID{Hi: r.ID.Hi}, r.Step, action).String()]; ok {
			return engine.Made{ID: key, Doubt: true}, true
		}
	}
	if r.KeyScope == 0 {
		return engine.Made{}, false
	}
	own := engine.ActionID(r.Scope(), r.Step, action) // a component of format 40 may have run an earlier attempt
	return engine.Made{ID: own}, attempt.e.history.find(own) != nil
}

// withReleasedKeys passes the list on to the next repetition, with the failure f.
func (attempt *Attempt) withReleasedKeys(f *engine.Failure) *engine.Failure {
	if f == nil || !attempt.req.Once {
		return f
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	cause := attempt.releasedKeys()
	if cause == nil {
		return f
	}
	listing := *f
	listing.Causes = append(slices.Clip(f.Causes), cause)
	return &listing
}
