package program

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file checks that every attempt of a method or a run takes the same way, and what a run sends happens once.
// Each violation begins with "a run:".

// sight is what an attempt has received from an action, a call, a tell, a read or a wait.
type sight struct {
	text     string
	failed   bool
	sealed   bool // an effect or a wait has followed it, so nothing renews it
	ofWait   bool // only a resume asks the expired questions of a run anew
	cleaning bool // it is of an act that cleans up
	hasUndo  bool // the renewal of a delegate repeats its step
	cut      bool // a failure has since cut its invocation off
	added    bool // a release may have added its step, so that the effects behind it are older
	sure     bool // an action has begun behind it, so it is committed
}

// placeOf returns the key of invocation.way for the present round.
func (r *run) placeOf(name string) string { return r.stamp.Key + " " + r.counted(name) }

// passes checks that an attempt gets at a place of its script what the earlier attempts have arrived there.
func (w *world) passes(r *run, name, text string, failed bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !r.counts() {
		return
	}
	v, place := r.invocation, r.placeOf(name)
	old := v.way[place]
	switch {
	case old == nil || old.text == text:
	case w.exempt(resumedAlone, v.id, v.parked && old.failed && strings.Contains(old.text, "error "+string(engine.ErrCanceled))):
	case w.exempt(cutOffForgets, v.id, old.cut && !old.sure):
	default:
		w.failLocked("a run: %s gets %s at %s, where an earlier attempt has got %s", r.text(), text, r.counted(name), old.text)
	}
	if old == nil || old.text != text {
		v.way[place] = &sight{text: text, failed: failed, hasUndo: r.undoing, cleaning: r.cleaning, cut: time.Now().Before(w.recoversAt)}
		v.way[place].added = editedName.MatchString(name) && v.hasSeveralBuilds()
	}
	r.sights = append(r.sights, v.way[place])
}

// seals is called for an effect or the end of a wait. It makes the refusals final that an attempt has received so far.
func (w *world) seals(r *run) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, s := range r.sights {
		s.sealed = s.sealed || r.counts() && (!s.added || s.sure) && (s.cleaning || !r.cleaning) // the last clean-ups of an attempt make no earlier refusal final
	}
}

func (s *sight) renewable() bool { return s.failed && !s.sealed }

// renews forgets the errors that the next attempt may find renewed. world.mu is held.
func (v *invocation) renews(resumed bool) {
	maps.DeleteFunc(v.way, func(_ string, s *sight) bool { return s.renewable() && (resumed || !s.ofWait) })
}

// sleepBegins notes the earliest time at which a sleep may end.
func (w *world) sleepBegins(r *run, name string, d time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, begun := w.sleeps[r.placeOf(name)]; !begun {
		w.sleeps[r.placeOf(name)] = time.Now().Add(d)
	}
}

// waitEnded checks that a sleep ends early only for an operator, and that no offer answers two questions.
func (w *world) waitEnded(r *run, answers []engine.Answered) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !r.counts() {
		return
	}
	r.sights[len(r.sights)-1].ofWait = !slices.ContainsFunc(answers, func(a engine.Answered) bool { return a.Failure != nil && !strings.HasPrefix(a.Name, "q") })
	for _, a := range answers {
		if v, place := r.invocation, r.placeOf(a.Name); time.Until(w.sleeps[place]) > 0 {
			if v.woken++; v.woken > v.hurried {
				w.failLocked("a run: the sleep %s of %s ends %v early", a.Name, r.text(), time.Until(w.sleeps[place]))
			}
			w.sleeps[place] = time.Now()
		}
		if offer := a.Name + " " + string(a.Value); a.Failure == nil && strings.HasPrefix(a.Name, "q") {
			if slices.Contains(r.offers, offer) {
				w.failLocked("a run: %s gets the offer %s twice", r.text(), offer)
			}
			r.offers = append(r.offers, offer)
		}
	}
}

// checkRuns checks what the runs have sent.
func (c *checker) checkRuns() {
	sent := map[string][]*invocation{}
	for _, v := range c.invocations {
		if v.sentAt != "" && (!v.wasCall || c.done[v.id] && !v.parked && !v.undone) { // a call that has failed may be repeated
			sent[v.sentAt] = append(sent[v.sentAt], v)
		}
		if v.hasUndo && v.above != nil && v.above.isRun && c.failed[v.above.id] && c.done[v.id] && !v.undone && !c.reported[v.id] &&
			!v.above.mayKeep(v.id, v.above.delegatedAt[v.id]) {
			c.wrong("rule 2: the delegate %s has succeeded and has an undo, and stands although its run has failed", v.name)
		}
	}
	for place, list := range sent {
		if c.resends -= len(list) - 1; len(list) > 1 && c.resends < 0 {
			c.wrong("a run: the request %s has happened %d times", place, len(list))
		}
	}
}

// isBorrowed reports whether a run has received the outcome of another debt. Such an attempt begins again or is parked
// before it has an effect, so its way does not count.
func (w *world) isBorrowed(r *run, key, debt string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	c := w.bank.charges[key]
	return r.attempt.Run() != nil && c != nil && c.debt != "" && c.debt != debt
}
