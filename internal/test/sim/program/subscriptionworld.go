package program

import (
	"fmt"
	"slices"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
)

// This file has the checks of the subscriptions, beside that of their lock. Each violation begins with "starts:".
//
//   - The provider enrols the input of a start with one key, which no other start has.
//   - It does so if the answer is "began", unless a cancel has followed, and never after another answer.
//   - All repetitions of the start of a new run get the same answer. A withdrawn start is in a report.
//   - The only client of an id begins a run with its first start, and with the start of a new run after its cancel.
//   - No run receives an event from before its start.

// StartCounts counts the answers to the starts of subscriptions.
type StartCounts struct{ BegunStarts, FoundStarts, AnsweredAgain int }

// signup is a start with all its repetitions.
type signup struct {
	id        string
	seed      uint64
	newRun    bool
	mustBegin bool

	// Guarded by the digestWorld.
	made, paid time.Time
	answer     engine.StartAnswer
	withdrawn  bool
	key        string // with which its run has enrolled
}

func (s *signup) String() string { return fmt.Sprintf("the start %d of %s", s.seed, s.id) }

func (w *world) signsUp(s *signup) {
	w.digests.Lock()
	defer w.digests.Unlock()
	s.made, w.digests.signups[s.seed] = time.Now(), s
}

// meddles notes an act of the operator, which may open an ended run again or withdraw a start.
func (w *world) meddles(run engine.Actor) {
	w.digests.Lock()
	defer w.digests.Unlock()
	w.digests.meddled[run.ID] = true
}

func (w *world) answersStart(s *signup, answer engine.StartAnswer, withdrawn bool) {
	w.digests.Lock()
	defer w.digests.Unlock()
	w.note("%v gets the answer %d, withdrawn: %v", s, answer, withdrawn)
	switch {
	case answer == engine.StartUnanswered && !withdrawn:
		w.fail("starts: %v has no answer", s)
	case s.answer == engine.StartUnanswered && !s.withdrawn:
		s.answer, s.withdrawn = answer, withdrawn
	case answer == s.answer:
		w.res.AnsweredAgain++
	case s.newRun || answer != engine.StartFound || !w.digests.hasOtherNewRun(s): // a plain start finds the run that has replaced its own
		w.fail("starts: %v has got the answer %d, and its repetition %d", s, s.answer, answer)
	}
}

func (x *digestWorld) hasOtherNewRun(s *signup) bool {
	for _, other := range x.signups {
		if other.id == s.id && other.newRun && other.answer != engine.StartFound {
			return true
		}
	}
	return false
}

func (w *world) enrols(d *digest, key string) {
	x := w.digests
	x.Lock()
	defer x.Unlock()
	s := x.signups[d.seed]
	w.note("%v enrols with the key %s", s, key)
	for _, other := range x.signups {
		if other.key != "" && (other == s) != (other.key == key) {
			w.fail("starts: %v enrols with the key %s, and %v has done so with %s", s, key, other, other.key)
		}
	}
	s.key, x.streams.done[d.seed] = key, true
}

func (w *world) receivesPayment(run, payer uint64) {
	x := w.digests
	x.Lock()
	defer x.Unlock()
	// An event for a free id waits for the next run.
	if s, from := x.signups[run], x.signups[payer]; !w.p.BriefKeep && !from.paid.IsZero() && from.paid.Before(s.made) {
		w.fail("starts: the run of %v receives the earlier payment of %v", s, from)
	}
}

// checkSignups is called under the mutex of the digests, with the values of the reported offers.
func (c *checker) checkSignups(reported map[string]bool) {
	x := c.digests
	for _, s := range x.signups {
		began := s.answer == engine.StartBegan
		canceled := slices.ContainsFunc(x.cancels, func(w withdrawal) bool { return w.digest == s.id && !w.returned.Before(s.made) })
		switch {
		case s.key != "" && !began:
			c.wrong("starts: %v has a run, and its answer denies that", s)
		case began && s.key == "" && !canceled:
			c.wrong("starts: %v has begun a run that has done nothing", s)
		case s.mustBegin && !began && !x.meddled[s.id]:
			c.wrong("starts: %v has begun no run, although its id had no run that goes on", s)
		case s.withdrawn && (!canceled || !reported[fmt.Sprint(s.id, " ", s.seed)]):
			c.wrong("starts: %v is withdrawn without a cancel or without a report", s)
		case began:
			c.res.BegunStarts++
		case !s.withdrawn:
			c.res.FoundStarts++
		}
	}
}
