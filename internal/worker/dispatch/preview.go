package dispatch

import (
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"unicode/utf8"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// previews are the texts that the actions of a worker show; internal/spec/live is the model. A preview is a
// series of pieces, each the name of an action, its attempt and a text. Bytes that UTF-8 lacks separate them.
// The mutex is taken after all others of the dispatcher.
type previews struct {
	used atomic.Bool // an action has shown something

	mu     sync.Mutex
	actors map[engine.Actor][]*preview
}

// Separators in a preview.
const (
	AfterField = "\xfe"
	AfterPiece = "\xff"
)

// preview is that of one log.
type preview struct {
	log   string
	parts []shownPart
	size  int
	cut   bool
}

// shownPart holds consecutive pieces of one action.
type shownPart struct {
	by   *Action
	data []byte
}

// showing is the part of an action that decides whether its text counts.
type showing struct {
	turn    atomic.Int32 // the number of its action attempts that have ended in this attempt
	attempt atomic.Int64 // the number of the present one, over all attempts
	shown   atomic.Bool
	begun   map[shownIn]string // the first bytes of a character with which a text has ended; guarded by previews.mu

	// See workflow_log.go.
	hasValue atomic.Bool // the action has ended with a value
	appended appended    // by the present action attempt; guarded by Worker.mu
}

// shownIn is a log during one attempt of an action.
type shownIn struct {
	log  string
	turn int
}

// Turn identifies the present attempt of the action for Preview. It is 0 for the first one in an attempt.
func (a *Action) Turn() int { return int(a.showing.turn.Load()) }

// Preview shows text to the readers of a log of the actor, until the action attempt fails or the attempt ends.
// It does not block, and drops the text of an action attempt that is over.
func (a *Action) Preview(turn int, log, text string) {
	ps, id := &a.attempt.c.previews, a.attempt.req.Actor
	ps.used.Store(true)
	a.showing.shown.Store(true)
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if text == "" || turn != a.Turn() || a.attempt.over.Load() {
		return
	}
	if text = a.showing.wholeCharacters(shownIn{log, turn}, text); text == "" {
		return
	}
	p := ps.of(id, log)
	if p.cut {
		return
	}
	piece := []byte(valid(a.name) + AfterField + strconv.FormatInt(a.showing.attempt.Load(), 10) + AfterField + valid(text) + AfterPiece)
	if p.cut = p.size+len(piece) > engine.PreviewLimit; p.cut {
		piece = []byte(engine.PreviewCut)
	}
	if len(p.parts) == 0 || p.parts[len(p.parts)-1].by != a {
		p.parts = append(p.parts, shownPart{by: a})
	}
	last := &p.parts[len(p.parts)-1]
	last.data, p.size = append(last.data, piece...), p.size+len(piece)
	a.attempt.c.session.Preview(&engine.Preview{Actor: id, Log: log, Data: piece})
}

// wholeCharacters returns a text behind the bytes that the one before has left, and keeps back a character that
// is not complete yet: the tokens of a model may end inside one.
func (s *showing) wholeCharacters(in shownIn, text string) string {
	text = s.begun[in] + text
	delete(s.begun, in)
	last := len(text) - 1
	for last > max(len(text)-utf8.UTFMax, 0) && !utf8.RuneStart(text[last]) {
		last--
	}
	if utf8.FullRuneInString(text[last:]) {
		return text
	}
	if s.begun == nil {
		s.begun = map[shownIn]string{}
	}
	s.begun[in] = text[last:]
	return text[:last]
}

func valid(text string) string { return strings.ToValidUTF8(text, "\uFFFD") }

func (ps *previews) of(id engine.Actor, log string) *preview {
	for _, p := range ps.actors[id] {
		if p.log == log {
			return p
		}
	}
	if ps.actors == nil {
		ps.actors = map[engine.Actor][]*preview{}
	}
	p := &preview{log: log}
	ps.actors[id] = append(ps.actors[id], p)
	return p
}

// attemptChanged notes that an attempt begins or ends. Only the text of one with a value stays. Worker.mu is held.
func (a *Action) attemptChanged(begins bool) {
	if begins {
		a.showing.attempt.Store(int64(a.failed.Attempts) + 1)
		a.showing.appended = appended{}
		return
	}
	if a.showing.turn.Add(1); !a.showing.shown.Load() {
		return
	}
	if m := a.attempt.e.history.find(a.id); m == nil || m.Result == nil || m.Failed {
		a.attempt.removePreviews(engine.ResetRetry, func(by *Action) bool { return by == a })
	} else {
		a.showing.hasValue.Store(true)
	}
}

// endPreviews removes the text of an attempt. For one that has an outcome it follows the record, so
// that readers get the entries first.
func (attempt *Attempt) endPreviews(why engine.Reset) {
	if attempt.progress.Load() != nil && attempt.c.previews.used.Load() {
		attempt.removePreviews(why, func(by *Action) bool { return by.attempt == attempt })
	}
}

// removePreviews replaces each preview of the actor that has text of some actions by the rest.
func (attempt *Attempt) removePreviews(why engine.Reset, of func(*Action) bool) {
	ps, id := &attempt.c.previews, attempt.req.Actor
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for _, p := range ps.actors[id] {
		before := len(p.parts)
		if p.parts = slices.DeleteFunc(p.parts, func(x shownPart) bool { return of(x.by) }); len(p.parts) == before {
			continue
		}
		var rest []byte
		for _, x := range p.parts {
			rest = append(rest, x.data...)
		}
		if p.cut && len(rest) > 0 && !strings.HasSuffix(string(rest), engine.PreviewCut) { // the others may have lost text too
			last := &p.parts[len(p.parts)-1]
			last.data, rest = append(last.data, engine.PreviewCut...), append(rest, engine.PreviewCut...)
		}
		p.size = len(rest)
		attempt.c.session.Preview(&engine.Preview{Actor: id, Log: p.log, Reset: why, Data: rest})
	}
	if left := slices.DeleteFunc(ps.actors[id], func(p *preview) bool { return len(p.parts) == 0 }); len(left) > 0 {
		ps.actors[id] = left
	} else {
		delete(ps.actors, id)
	}
}

// resetBy returns the reason for the end of an attempt's previews.
func (attempt *Attempt) resetBy(closed error) engine.Reset {
	if closed != errEnded && closed != errCanceled && (closed != errRests || attempt.run == nil) { //nolint:errorlint // the values that close an attempt
		return engine.ResetRetry
	}
	return engine.ResetEnded
}
