package dispatch

import (
	"cmp"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// history is what the attempts of a step have made so far: calls made once, actions and questions. It begins as the
// engine's engine.Delivery.Made, and follows the engine's record. Worker.mu guards it. A step that has made
// nothing has a nil map.
type history map[uint64]*made

// made is the newest attempt of one of these. All its attempts have the same ID.Hi.
type made struct {
	engine.Made
	unreached   bool // an earlier attempt has made it, and the present one has not come to it
	held        bool // see engine.HoldOf
	isForgotten bool // see reads.go
	rival       standingOfRival
	order       int // counts the entries that were made before it
}

// mayHaveHappened reports whether an action is in doubt, and does not only keep its key (fate.Fate.KeepsKey).
func (m *made) mayHaveHappened() bool {
	return m.Doubt && (m.Result == nil || m.Result.Failure == nil || m.Result.Failure.InDoubt())
}

func historyOf(list []engine.Made) (h history) {
	for _, m := range list {
		h.note(m)
	}
	return h
}

// find returns the newest attempt of an id, or nil.
func (h history) find(id engine.ID) *made { return h[id.Hi] }

// reach is find for the attempt that comes to the id.
func (h history) reach(id engine.ID) *made {
	m := h.find(id)
	if m != nil {
		m.unreached = false
	}
	return m
}

// note keeps the newest attempt.
func (h *history) note(m engine.Made) {
	if *h == nil {
		*h = history{}
	}
	order, held, rival := len(*h), false, untried
	if old := h.find(m.ID); old != nil {
		order, rival, m.AtMostOnce = old.order, old.rival, m.AtMostOnce || old.AtMostOnce
		if m.Facts == nil && !old.isRead() && !old.Facts.IsFinal() {
			m.Facts = old.Facts
		}
		if m.Doubt && old.ID == m.ID {
			m.KeyLife = cmp.Or(m.KeyLife, old.KeyLife)
			if m.Since, held = cmp.Or(m.Since, old.Since), old.held; m.Saved == nil {
				m.Saved = old.Saved
			}
		}
	}
	(*h)[m.ID.Hi] = &made{Made: m, order: order, held: held, rival: rival}
}

// ended notes the outcome of a call made once, or of a question.
func (h *history) ended(id engine.ID, f *engine.Failure) {
	when := time.Now()
	if old := h.find(id); old != nil && old.ID == id && !old.When.IsZero() { // the engine repeats a recorded outcome
		when = old.When
	}
	h.note(engine.Made{ID: id, Failed: f != nil, Temporary: f != nil && f.Temporary(), When: when})
}

// begin is called when an attempt begins.
func (h history) begin() {
	for _, m := range h {
		m.unreached = true
	}
}

// unreached returns engine.Effects.Unreached.
func (h history) unreached() (ids []engine.ID) {
	for _, m := range h {
		if m.unreached && (!m.Failed || m.Doubt) && (m.Facts == nil || m.hasHappened()) {
			ids = append(ids, m.ID)
		}
	}
	slices.SortFunc(ids, engine.ID.Compare)
	return ids
}

// renew has the next attempt make anew what has failed, as the engine does after Session.Retry. An action in doubt
// keeps its key, and counts its action attempts from the beginning.
func (h history) renew(s *engine.Setback) {
	unseen := engine.SetOf(s.Unseen)
	for _, m := range h {
		switch {
		case m.Note != 0, m.Facts.IsFinal(), s.KeepsRefusals && !m.Temporary, unseen[m.ID]:
		case m.Join:
			m.Renewed = true
		case m.Doubt, m.Attempts > 0 && m.Result == nil:
			m.Made = engine.Made{ID: m.ID, Doubt: m.Doubt, Saved: m.Saved, Since: m.Since, KeyLife: m.KeyLife, Unreplied: m.Unreplied, AtMostOnce: m.AtMostOnce, Happened: m.Happened, Facts: m.Facts}
		case m.Failed:
			m.Made = engine.Made{ID: m.ID.Again(), AtMostOnce: m.AtMostOnce, Facts: m.Facts}
		}
	}
}

// hasError reports whether the attempt has come to an action whose error has a mark.
func (h history) hasError(mark engine.Flags) bool {
	for _, m := range h {
		if !m.unreached && m.hasError(mark) {
			return true
		}
	}
	return false
}

func (m *made) hasError(mark engine.Flags) bool {
	return m.Failed && m.Result != nil && m.Result.Failure != nil && mark.IsOn(m.Result.Failure)
}

// newestResult returns the entry with a result that was made last, or nil.
func (h history) newestResult() (newest *made) {
	for _, m := range h {
		if m.unreached && (m.Result != nil || m.Note != 0) && (newest == nil || m.order > newest.order) {
			newest = m
		}
	}
	return newest
}

// happened returns the time of an answer, or the end of a sleep that is not over on record; zero if that is unknown.
func (m *made) happened() time.Time {
	if m.Note == engine.NoteSleep {
		return m.Next
	}
	return m.When
}
