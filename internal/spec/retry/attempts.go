package retry

import "github.com/pawl-go/pawl/internal/spec/model"

// The mutants of [Attempts].
const (
	CountInMemory     model.Mutant = "count-in-memory"     // a new attempt counts the action attempts from 0
	TimeInMemory      model.Mutant = "time-in-memory"      // a new attempt does not wait for the next action attempt
	GivingUpForgotten model.Mutant = "giving-up-forgotten" // the last failed attempt is not recorded
	RestIsRetry       model.Mutant = "rest-is-retry"       // a rest gives refused actions new keys
	RestCounts        model.Mutant = "rest-counts"         // a rest counts for the bound on the method's attempts
	RestRepeats       model.Mutant = "rest-repeats"        // an attempt rests after a call that is not made once
	RestBesideAction  model.Mutant = "rest-beside-action"  // an attempt rests while another of its actions runs
	RestIsCaught      model.Mutant = "rest-is-caught"      // the outcome of a method that catches its rest counts
	SleeperIsLost     model.Mutant = "sleeper-is-lost"     // a kill counts against an attempt that only waits for an action attempt
	AttemptsOverlap   model.Mutant = "tries-overlap"       // the next attempt does not wait for the code of one that has timed out
)

const (
	mostAttempts = 3 // of the action
	mostKills    = 2
	mostRests    = 3
)

// The places of the method in [Attempts].
const (
	absent   = iota // no attempt
	checking        // before an action that is refused, which the method catches
	calling         // before a call that is not made once, which it may skip
	waiting         // for an attempt of the action "charge"
	trying
	late      // the attempt has timed out, and its code still runs
	returning // Act has returned
	unwinding // the attempt rests, and its code still runs
	ended
)

// Attempts models one step: a refused action, perhaps a plain call, and then the action "charge" with
// a bound on its attempts, beside which another action may run.
type Attempts struct {
	// Recorded.
	refused, decided bool // the first action; "charge" has a result, or is given up
	count            int8 // failed attempts
	early            bool // the next attempt is not due
	attempts, lost   int8 // those that count for the bounds of the method
	besideDone       bool

	// In the memory of the attempt.
	place           int8
	known           int8 // its copy of count
	waits           bool // its copy of early
	repeats, beside bool // it has made the plain call; the other action runs

	// The history, which no rule reads.
	kills, rests, busyKills            int8
	checks, calls, besides, failed     int8 // requests to the outside
	running                            int8 // attempts whose code runs
	triedEarly, endedWithoutItsOutcome bool
}

// Steps implements [model.Model].
func (t Attempts) Steps(m model.Mutant, step func(string, Attempts)) {
	rule := model.Rules(t, step)
	rule("begin", t.place == absent, func(t *Attempts) {
		t.place, t.known, t.waits, t.repeats = checking, t.count, t.early && m != TimeInMemory, false
		if m == CountInMemory {
			t.known = 0
		}
	})
	rule("check", t.place == checking, func(t *Attempts) {
		if t.place = calling; !t.refused {
			t.refused, t.checks = true, t.checks+1
		}
	})
	rule("call", t.place == calling, func(t *Attempts) { t.place, t.repeats, t.calls = waiting, true, t.calls+1 })
	rule("skip the call", t.place == calling, func(t *Attempts) { t.place = waiting })
	rule("act beside", t.place == waiting && !t.beside && !t.besideDone, func(t *Attempts) { t.beside, t.besides = true, t.besides+1 })
	rule("result beside", t.beside, func(t *Attempts) { t.beside, t.besideDone = false, true })
	rule("end", t.place == returning && !t.beside, func(t *Attempts) { t.place = ended })
	t.attemptSteps(m, rule)
	t.restSteps(m, rule)
}

func (t Attempts) attemptSteps(m model.Mutant, rule func(string, bool, func(*Attempts))) {
	fail := func(t *Attempts) {
		t.failed, t.known = t.failed+1, t.known+1
		switch {
		case t.known < mostAttempts:
			t.place, t.count, t.early, t.waits = waiting, t.known, true, true
		default:
			t.place, t.decided = returning, m != GivingUpForgotten
		}
	}
	rule("find the result", t.place == waiting && t.decided, func(t *Attempts) { t.place = returning })
	rule("time passes, or an operator says now", t.early, func(t *Attempts) { t.early, t.waits = false, false })
	rule("try", t.place == waiting && !t.decided && !t.waits, func(t *Attempts) { t.place, t.running, t.triedEarly = trying, t.running+1, t.early })
	rule("succeed", t.place == trying, func(t *Attempts) { t.place, t.running, t.decided = returning, t.running-1, true })
	rule("fail", t.place == trying || t.place == late, func(t *Attempts) { t.running--; fail(t) })
	rule("time out", t.place == trying, func(t *Attempts) {
		if t.place = late; m == AttemptsOverlap {
			fail(t)
		}
	})
}

func (t Attempts) restSteps(m model.Mutant, rule func(string, bool, func(*Attempts))) {
	sleeps := t.place == waiting && t.waits
	may := (!t.repeats || m == RestRepeats) && (!t.beside || m == RestBesideAction)
	rule("rest", sleeps && may && t.rests < mostRests, func(t *Attempts) { t.place, t.beside, t.rests = unwinding, false, t.rests+1 })
	rule("catch the rest", t.place == unwinding && m == RestIsCaught, func(t *Attempts) { t.place, t.endedWithoutItsOutcome = ended, true })
	rule("record the rest", t.place == unwinding, func(t *Attempts) {
		if t.place, t.refused = absent, m != RestIsRetry; m == RestCounts {
			t.attempts++
		}
	})
	rule("kill", t.place != ended && t.kills < mostKills, func(t *Attempts) {
		idle := t.place == absent || (sleeps || t.place == unwinding) && !t.beside
		if !idle {
			t.busyKills++
		}
		if !idle || m == SleeperIsLost && t.place != absent {
			t.attempts, t.lost = t.attempts+1, t.lost+1
		}
		t.place, t.beside, t.running, t.kills = absent, false, 0, t.kills+1
	})
}

// Violation implements [model.Model].
func (t Attempts) Violation() string {
	switch {
	case t.failed > mostAttempts:
		return "more tries have failed than the policy allows"
	case t.triedEarly:
		return "a try is early"
	case t.running > 1:
		return "two tries run at once"
	case t.checks > 1:
		return "a refused action runs again"
	case t.calls > 1+t.kills || t.besides > 1+t.kills:
		return "something is repeated without a kill"
	case t.attempts > t.busyKills || t.lost > t.busyKills:
		return "a wait counts against the method"
	case t.endedWithoutItsOutcome:
		return "a rest has ended the invocation"
	}
	return ""
}

// Done implements [model.Model].
func (t Attempts) Done() bool { return t.place == ended }
