package dispatch

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/pawl-go/pawl/internal/codec/exactjson"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// The engine knows which durable fields other releases have had, and sends those that this code must not ignore with each state (engine.ForeignKey).
// An instance is not made if its actor has stored one of them.

// checkForeign returns the reason why no method may run on some fields, if there is one. Foreign is the value of engine.ForeignKey, or nil.
func (attempt *Attempt) checkForeign(fields []engine.Field, foreign []byte) (*engine.Failure, error) {
	if foreign == nil {
		return nil, nil
	}
	var names []engine.ForeignField
	if err := json.Unmarshal(foreign, &names); err != nil {
		return nil, fmt.Errorf("decode the fields of other releases: %w", err)
	}
	var lost []Lost
	accepted := attempt.AcceptedLosses()
	for _, n := range names {
		if slices.Contains(attempt.e.actor.typ.Removed, n.String()) {
			continue
		}
		switch isStored, err := attempt.hasStored(fields, n.FieldName); {
		case err != nil:
			return nil, err
		case !isStored:
		case n.Member == "" && slices.Contains(accepted, n.Name):
			attempt.dropForeign(fields, n.FieldName)
		default:
			lost = append(lost, Lost{Of: n.Name, Path: n.Member, MayBeRenamed: !n.IsAdded})
		}
	}
	return attempt.unreadable(lost), nil
}

func (attempt *Attempt) hasStored(fields []engine.Field, n engine.FieldName) (bool, error) {
	if n.IsMap {
		first, err := attempt.c.session.Scan(attempt, attempt.req.Actor, n.Name, "", 1)
		return len(first) > 0, err
	}
	return slices.ContainsFunc(fields, func(c engine.Field) bool {
		return c.Field == n.Name && (n.Member == "" || exactjson.HasMember(c.Value, strings.Split(n.Member, ".")))
	}), nil
}

// dropForeign lets the attempt delete a durable field whose loss an operator has accepted, so that later requests do not stop for it. A log has a flat
// field and entries under one name.
func (attempt *Attempt) dropForeign(fields []engine.Field, n engine.FieldName) {
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	x := attempt.extras()
	x.givenUp = append(x.givenUp, engine.Write{Op: engine.Clear, Key: engine.Key{Field: n.Name, InMap: true}})
	if !n.IsMap && slices.ContainsFunc(fields, func(c engine.Field) bool { return c.Field == n.Name }) {
		x.givenUp = append(x.givenUp, engine.Write{Op: engine.Delete, Key: engine.Key{Field: n.Name}})
	}
}

// ActivateWrote says which writes the hook Activate has made. The engine learns of their fields with the attempt's next writes.
func (attempt *Attempt) ActivateWrote(writes []engine.Write) {
	if len(writes) == 0 || !attempt.e.actor.typ.StatesFields {
		return
	}
	names := map[string]bool{}
	for _, w := range writes {
		names[w.Field] = true
	}
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	attempt.extras().activated = &engine.ActivatedFields{Type: attempt.req.Actor.Type, Names: slices.Sorted(maps.Keys(names))}
}

// activatedFields returns engine.Effects.Activated.
func (attempt *Attempt) activatedFields() *engine.ActivatedFields {
	attempt.mu.Lock()
	defer attempt.mu.Unlock()
	if attempt.mu.extras == nil {
		return nil
	}
	return attempt.mu.extras.activated
}
