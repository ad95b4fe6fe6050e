package dispatch

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/pawl-go/pawl/engine"
)

// A call made once that fails is made again under a new id, so its actions get new keys. That must
// not happen to an action in doubt that no undo takes back. So the failure lists the keys of those
// actions, and the engine delivers it with the next try of the call (engine.Made). Package spec/retry
// explores this rule.

// doubtedKeys holds the keys of actions, by their places.
type doubtedKeys map[string]engine.ID

// doubtedKeysMessage marks the cause of a failure whose detail is a doubtedKeys.
const doubtedKeysMessage = "an action of the call may have happened"

// placeOf names an action of the present step alike in all tries of the call.
func (try *Attempt) placeOf(action string) string {
	return engine.ActionID(engine.ID{Hi: try.req.ID.Hi}, try.req.Step, action).String()
}

// inheritedKeys returns the keys that the earlier tries of the call have left in doubt.
// Component.mu is held.
func (try *Attempt) inheritedKeys() (keys doubtedKeys) {
	if m := try.e.made(try.req.ID); m != nil && m.Result != nil && m.Result.Failure != nil {
		for _, cause := range m.Result.Failure.Causes {
			if cause.Message == doubtedKeysMessage {
				_ = json.Unmarshal(cause.Detail, &keys) // a failure that was shortened has none
			}
		}
	}
	return keys
}

// firstKey returns the id of an action's first try in this invocation, and whether it is in doubt.
func (try *Attempt) firstKey(action string) engine.Made {
	if try.req.Once {
		try.c.mu.Lock()
		defer try.c.mu.Unlock()
		g := try.progressing()
		if g.inherited == nil {
			g.inherited = try.inheritedKeys()
		}
		if key, ok := g.inherited[try.placeOf(action)]; ok {
			return engine.Made{ID: key, Doubt: true}
		}
	}
	return engine.Made{ID: engine.ActionID(try.req.Scope(), try.req.Step, action), Doubt: try.e.d.Cut}
}

// withDoubtedKeys returns the failure with which a call made once ends.
func (try *Attempt) withDoubtedKeys(f *engine.Failure) *engine.Failure {
	if f == nil || !try.req.Once {
		return f
	}
	try.c.mu.Lock()
	defer try.c.mu.Unlock()
	keys := doubtedKeys{}
	maps.Copy(keys, try.inheritedKeys())
	if g := try.progress.Load(); g != nil {
		for _, a := range g.bare {
			if m := try.e.made(a.id); m != nil && m.Doubt || g.open[a.id] != "" {
				keys[try.placeOf(a.name)] = a.id
			}
		}
	}
	if len(keys) == 0 {
		return f
	}
	cause, doubted := engine.Fail(engine.ErrOutcomeUnknown, doubtedKeysMessage), *f
	cause.Detail, _ = json.Marshal(keys) // ids always encode
	doubted.Causes = append(slices.Clip(f.Causes), cause)
	return &doubted
}
