package program

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/worker/dispatch"
)

// This file checks the first four rules of the books (docs/internals/books.md) against the bank.
// Each violation begins with the number of its rule. twins.go checks the fifth.

// attemptBegins checks that a cancel has not ended the invocation. mu is held.
func (w *world) attemptBegins(r *run) {
	v := r.invocation
	waited := !v.began && r.attempt.Step() == 1 || v.retries && r.attempt.Run() == nil                 // a run wakes for its clean-up
	presumed := r.attempt.Step() == v.lateStep && r.attempt.Step() != v.step && r.attempt.Number() > 1 // see noteLateCalls
	v.late = v.late || presumed
	switch overdue := !v.deadline.IsZero() && time.Since(v.deadline) > 0; {
	case !waited || !v.dropped && !overdue:
	case w.exempt(resumedAlone, v.id, !v.dropped && v.parked):
	case w.exempt(lateCall, v.id, presumed):
	case w.exempt(cancelOnItsWay, v.id, w.p.Leaders):
	case w.exempt(cutOffBegins, v.id, v.cut):
	case v.dropped:
		w.failLocked("rule 4: %s begins, although it was cancelled while it waited to begin", r.text())
	default:
		w.failLocked("rule 4: %s begins, although its deadline has passed while it waited to begin", r.text())
	}
	switch owner := w.deferring[r.inst.id]; {
	case owner == nil || v.within(owner):
	case w.exempt(deferredLater, owner.id, owner.yields):
	case w.exempt(cutOffForgets, owner.id, owner.cut):
	default:
		w.failLocked("rule 4: %s begins before the deferred method of %s", r.text(), owner.name)
	}
	v.began, v.retries, v.step = true, false, r.attempt.Step()
}

// attemptFails notes an attempt that asks for another one, and checks that a policy counts nothing else.
func (w *world) attemptFails(r *run, repeated bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	v, policy := r.invocation, r.attempt.Backoff()
	if v.failures[r.stamp.Script]++; !r.counts() { // the engine counts the failure of a worker that it has not declared failed yet
		return
	}
	if n := v.failures[r.stamp.Script]; !repeated && policy.Timeout == 0 && n < policy.Attempts {
		w.failLocked("rule 5: %s is given up after %d failures, and its policy allows %d", r.text(), n, policy.Attempts)
	}
	v.retries = repeated
	if repeated {
		r.invocation.renews(false)
	}
}

// deferred notes that nothing else may begin on the actor of r before its deferred method.
func (w *world) deferred(r *run) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if r.counts() && !r.attempt.Request().Nested() && !r.script.tails() {
		r.invocation.yields = r.typ().Pass
		w.deferring[r.inst.id] = r.invocation
	}
}

// attemptEnds is called when the code of an attempt ends. Without a success its invocation may be parked, and then gives its actor up.
func (w *world) attemptEnds(r *run, hasSucceeded bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	r.invocation.yields = r.invocation.yields || !hasSucceeded
}

// cleanUpBegins notes an attempt of a method that cleans up, until end is called.
func (w *world) cleanUpBegins(i *instance, attempt *dispatch.Attempt) (end func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.meet(attempt, -1)
	if attempt.Method() == methodEnded {
		delete(w.deferring, i.id)
	}
	w.cleaning[attempt] = i.c
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.cleaning, attempt)
	}
}

// actionAttemptBegins checks that an attempt of an action may begin now.
func (w *world) actionAttemptBegins(r *run, action *dispatch.Action, a Act) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !r.counts() {
		return
	}
	for _, s := range r.sights {
		s.sure = true
	}
	r.show(signAction)
	r.hasRecordedSuccess = r.hasSuccess
	w.checkHolds(r)
	for _, key := range r.final {
		w.bank.of(key).final = true
	}
	w.checkLock(r, action.Name())
	w.checkRepetition(r, action.Key())
	v := r.invocation
	switch why, by := v.stopped(); {
	case why == "" || a.CleanUp:
	case w.exempt(resumedAlone, v.id, by.parked && !by.canceled):
	case w.exempt(cancelOnItsWay, v.id, w.p.Leaders && !r.actedLate):
		r.actedLate = true
	default:
		w.failLocked("rule 4: %s begins the action %s, although %s", r.text(), action.Name(), why)
	}
	if last, tried := w.lastAttempt[action.Key()]; tried && action.AttemptNumber() > 1 && v.hurried == 0 && time.Since(last) < a.After*9/10 &&
		!r.triesOnRelease(last) && !w.exempt(cutOffForgets, v.id, v.cut) {
		w.failLocked("rule 5: %s tries the action %s again after %v, and its policy says %v", r.text(), action.Name(), time.Since(last), a.After)
	}
	w.lastAttempt[action.Key()] = time.Now()
}

// attemptEnded notes the answer that an attempt has received.
func (w *world) attemptEnded(r *run, key string, answer error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	v := r.invocation
	w.noteEndedAttempt(r, key, answer)
	if !r.counts() { // the action attempt is not on record, so the next attempt does not wait for it
		delete(w.lastAttempt, key)
	}
	switch {
	case errors.Is(answer, errNoAnswer):
		if v.doubted = true; r.counts() {
			v.open = append(v.open, key)
		}
	case !r.counts(): // the answer is not recorded
		v.doubted = true
	case answer == nil:
		r.hasSuccess = true
		w.closeDoubt(key)
	}
}

// keepsLateValue notes a value that is recorded although its method has timed out, since an action with an undo runs to its answer.
func (w *world) keepsLateValue(key string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closeDoubt(key)
}

// closeDoubt notes that a key has had its value. mu is held.
func (w *world) closeDoubt(key string) {
	for _, x := range w.invocations {
		x.open = slices.DeleteFunc(x.open, func(k string) bool { return k == key })
	}
}

// losesAnswer notes an answer that the attempt could no longer record.
func (w *world) losesAnswer(r *run) {
	w.mu.Lock()
	defer w.mu.Unlock()
	r.invocation.doubted = true
}

// actionEnded checks the outcome that an action for a debt returns to its script.
func (w *world) actionEnded(r *run, debt string, o *engine.Outcome) {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case !r.counts():
	case o.Failure == nil:
		if paid := w.bank.of(string(o.Value)).debt; paid != debt {
			w.failLocked("rule 1: %s gets the receipt of the debt %s for %s", r.text(), paid, debt)
		}
	case o.Failure.InDoubt() && !w.mayDoubt(r.invocation):
		w.failLocked("rule 3: the action for %s of %s is in doubt, although all its tries have had answers", debt, r.text())
	}
}

// passesOn notes an error that a script returns unchanged. Its doubt is checked where it has arisen.
func (w *world) passesOn(r *run, f *engine.Failure) {
	w.mu.Lock()
	defer w.mu.Unlock()
	r.invocation.doubted = r.invocation.doubted || f.InDoubt()
}

// mayDoubt reports whether an action of v, or below it, may have been left without an answer. mu is held.
func (w *world) mayDoubt(v *invocation) bool {
	var unanswered, late, cut, forced, inherited bool
	for _, x := range w.invocations {
		if x.below(v) {
			unanswered, late, cut, forced = unanswered || x.doubted, late || x.late || x.lateStep > x.step, cut || x.cut, forced || x.forced
		}
		forced = forced || x.forced && v.below(x)
	}
	for _, c := range w.bank.charges {
		inherited = inherited || c.paid && c.by[0].below(v) && w.repeated(c.by[0])
	}
	return unanswered || w.exempt(inheritedKey, v.id, inherited) || w.exempt(forcedInDoubt, v.id, forced) ||
		w.exempt(lateCall, v.id, late) || w.exempt(cutOffInDoubt, v.id, cut)
}

// repeated reports whether v is a call made once that has another repetition. mu is held.
func (w *world) repeated(v *invocation) bool {
	for _, x := range w.invocations {
		if x != v && x.once != 0 && x.once == v.once {
			return true
		}
	}
	return false
}

// checkDoubt checks the failure with which an invocation has ended. mu is held.
func (w *world) checkDoubt(id engine.ID, f *engine.Failure) {
	v := w.invocation(id)
	if f.InDoubt() {
		if !w.mayDoubt(v) {
			w.failLocked("rule 3: %s (%s) ends in doubt, although all its actions have had answers: %s", v.id, v.name, f.Text())
		}
		return
	}
	for _, x := range w.invocations {
		for _, key := range x.open {
			switch c := w.bank.of(key); {
			case !x.calledBy(v):
			case w.exempt(undoneDoubt, x.id, c.undo && (x != v || w.bank.paidByAnother(c))):
				c.undoDue = true
			default:
				w.failLocked("rule 3: %s (%s) ends without doubt, although %s has had no answer: %s", v.id, v.name, c.name, f.Text())
			}
		}
	}
}

// parkingSeen checks the error of a parked invocation that the caller of a script has received.
func (w *world) parkingSeen(script int, id engine.ID, f *engine.Failure) {
	w.mu.Lock()
	defer w.mu.Unlock()
	v := w.invocation(id)
	if v.parked = true; v.script == script { // else the script has passed the error on, with its own doubt
		w.checkDoubt(id, f)
	}
}

// answerSeen checks the answer of a question or a delegate.
func (w *world) answerSeen(r *run, a engine.Answered) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if f := a.Failure; f != nil && f.Is(engine.ErrExpired) && w.offered[r.invocation.id+a.Name] && r.counts() && w.askedOnce(a.Name) {
		w.failLocked("rule 2: the question %s of %s has expired, although an offer was there before it", a.Name, r.text())
	}
}

// askedOnce reports whether the script of a question has run in one invocation, and has not asked anew. mu is held.
func (w *world) askedOnce(name string) bool {
	script, _ := strconv.Atoi(name[1:strings.Index(name, ".")])
	ids := map[string]bool{}
	for _, r := range w.begun {
		if r.stamp.Script == script {
			ids[r.invocation.id] = true
		}
	}
	return len(ids) == 1
}

// offerFrom makes the offer for a question that a script is about to ask, as a webhook would that comes early.
func (w *world) offerFrom(r *run, name string) {
	o := engine.Offer{Actor: r.inst.id, Name: name, Key: r.counted(r.invocation.id), Value: []byte(r.counted("1"))}
	err := r.inst.c.Offer(r.attempt, dispatch.Offer{Offer: o})
	w.sent(err, o)
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, known := w.offered[r.invocation.id+name]; !known {
		w.offered[r.invocation.id+name] = err == nil
	}
}

// checkBooks checks the bank at the end of a run.
func (c *checker) checkBooks() {
	for id, f := range c.failures {
		c.checkDoubt(id, f)
	}
	standing := map[string][]*charge{}
	for _, key := range slices.Sorted(maps.Keys(c.bank.charges)) {
		if x := c.bank.charges[key]; x.stands() && !c.inReportedCall(x) {
			standing[x.debt] = append(standing[x.debt], x)
		}
	}
	for debt, list := range standing {
		isKnown := func(x *charge) bool { return c.reported[x.key] || x.isChosen() || c.isChosenCall(x.by[0]) }
		if n := len(slices.DeleteFunc(slices.Clone(list), isKnown)); n > 1 {
			c.wrong("rule 2: %d charges stand for the debt %s, and none is reported", n, debt)
		}
		for i, x := range list {
			// The repetition of a call is another invocation, whose actions have the same names.
			isSame := func(y *charge) bool { return y.name == x.name && (y.by[0] == x.by[0] || !c.isChosenCall(x.by[0])) }
			if slices.ContainsFunc(list[:i], isSame) {
				c.wrong("rule 1: two charges stand for the action %s", x.name)
			}
			c.checkAsked(x, list[:i])
			if x.undoDue && !c.reported[x.key] {
				c.wrong("rule 3: %s has had no answer and stands, although an error above it has no doubt", x.name)
			}
			used := slices.ContainsFunc(x.by, func(v *invocation) bool { return c.done[v.id] })
			if last := x.by[len(x.by)-1]; x.undo && c.failed[last.id] && !used && !last.mayKeep(x.key, x.step) {
				c.wrong("rule 2: %s stands, although it has an undo and %s has failed", x.name, last.id)
			}
		}
	}
	for _, s := range c.stamps {
		c.checkUsed(s)
	}
	c.checkRuns()
	c.checkFinal()
	c.checkFreed()
}

// checkUsed checks that nothing is taken back on which a completed step relies, and that no
// delegate of it has succeeded unnoticed.
func (c *checker) checkUsed(s *stamp) {
	id, _, _ := strings.Cut(s.Key, "/")
	v := c.invocations[id]
	for _, key := range s.Paid {
		x := c.bank.of(key)
		undone := slices.ContainsFunc(x.by, func(by *invocation) bool {
			for above := by; above != nil; above = above.origin {
				if above.undone {
					return true
				}
			}
			return false
		})
		isLater := func(by *invocation) bool { return by != v && by.once != 0 && by.once == v.once }
		if !x.stands() && !undone && !c.failed[id] && !c.exempt(inheritedKey, id, len(x.by) > 0 && isLater(x.by[len(x.by)-1])) {
			c.wrong("rule 2: %s has used %s, which was taken back", v.name, x.name)
		}
	}
	for _, d := range s.Delegates {
		by := c.invocations[d.ID]
		if by == nil || by.origin != v && by.isRun || !c.done[d.ID] || by.undone || c.reported[d.ID] {
			continue
		}
		if !slices.ContainsFunc(s.Won, func(key string) bool { return strings.HasPrefix(key, d.ID+"/") }) && !c.exempt(resumedAlone, by.id, by.parked) {
			c.wrong("rule 2: the delegate %s has succeeded, and is neither used, undone nor reported", by.name)
		}
	}
}

// readOutcomes reads how the invocations have ended, and the reports of effects.
func (c *checker) readOutcomes() error {
	c.listed = map[engine.Actor]bool{}
	c.failures, c.failed, c.done = map[engine.ID]*engine.Failure{}, map[string]bool{}, map[string]bool{}
	for in, err := range c.everListed() {
		if err != nil {
			return err
		}
		c.place(in.Request)
		if c.listed[in.Request.Actor] = true; in.Request.IsReport() {
			c.note("operators have the report: %s", in.Why)
		}
		switch {
		case in.Outcome == nil:
		case in.GivenUp:
			c.invocation(in.Request.ID).parked = true
		case in.Outcome.Failure == nil:
			c.done[in.Request.ID.String()] = true
		case in.Request.Undo == nil:
			c.failures[in.Request.ID], c.failed[in.Request.ID.String()] = in.Outcome.Failure, true
		}
	}
	return nil
}
