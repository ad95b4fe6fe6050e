package local

import (
	"errors"
	"slices"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/internal/record"
)

// draft lets a large record with keys or reminders be checked in short holds and encoded without
// the mutex. It notes whether another record has used one of those keys or reminders meanwhile.
type draft struct {
	ids       map[engine.ID]bool
	reminders map[reminderKey]bool
	outdated  bool
}

// errOutdated says that a record has to be checked again.
var errOutdated = errors.New("the draft is outdated")

// mostDrafts is the number of outdated drafts after which a record is made in one hold. A reminder
// that fires very often would else prevent its own replacement.
const mostDrafts = 3

// newDraft returns nil for effects that are small, or have other requests than plain tells.
func newDraft(ef *effects) *draft {
	if !ef.isLarge() || ef.Progress != nil || slices.ContainsFunc(ef.Requests, linked) {
		return nil
	}
	d := &draft{ids: map[engine.ID]bool{}, reminders: map[reminderKey]bool{}}
	for _, r := range ef.Requests {
		if r.ID.Derived() {
			d.ids[r.ID] = true
		}
	}
	for i := range ef.Reminders {
		d.reminders[reminderKey{ef.Reminders[i].Actor, ef.Reminders[i].Name}] = true
	}
	return d
}

// prepare checks and encodes the effects of p in several holds, unless it returns ids that have to
// be looked up first. mu is held; p may have ended when it returns.
func (s *session) prepare(d *draft, p *pending, by engine.ID, ef *effects, w *record.Encoder, looked map[engine.ID]*found) (missing []engine.ID, err error) {
	e, f := s.e, s.e.mu.f
	f.drafts = append(f.drafts, d)
	defer func() { f.drafts = slices.DeleteFunc(f.drafts, func(x *draft) bool { return x == d }) }()
	k, err := s.check(p, ef, looked, e.rest)
	if err != nil || len(k.missing) > 0 {
		return k.missing, err
	}
	e.mu.Unlock()
	ef.keepNew(k.skip)
	if len(ef.Reminders) > fewTells {
		ef.lateReminders = &lateReminders{changes: ef.Reminders, keys: d.reminders}
	}
	writeEffects(w, by, ef)
	e.awaitRoom(w.Size())
	e.mu.Lock()
	if d.outdated {
		return nil, errOutdated
	}
	return nil, nil
}
