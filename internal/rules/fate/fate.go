package fate

import (
	"time"

	"github.com/pawl-go/pawl/internal/sys/mutant"
)

// Counts has the attempts of an action that have ended without an answer.
type Counts struct {
	Attempts   int
	Named      int // those after which the code has named the wait
	Unexpected int // the attempts that have ended with an undeclared error
	Expired    int // those that the default timeout has ended, which the policy does not count
	Streak     int // those since the last progress, and since the last wait that the code has named
}

// Past is what an action has done before the end of its present attempt.
type Past struct {
	Counts
	Doubt   bool          // an earlier attempt has had no answer
	KeyAge  time.Duration // with Doubt: the time since the key's earliest possible use
	KeyLife Life          // as it is recorded

	HasProgress bool // the action has saved progress, so a part of it has happened
	Progressed  bool // the present attempt has changed that progress
	OpenRequest bool // a request of the action to a run may still have an effect
}

// Next says what follows an attempt.
type Next uint8

// The steps that can follow an attempt.
const (
	Record   Next = iota // the value is the action's result
	TryAgain             // after Fate.Wait
	Give                 // the code gets the error
	Park                 // the code never sees the error, and an operator's resume allows further attempts
)

// Form says as what the code gets an error.
type Form uint8

// The forms.
const (
	Itself      Form = iota
	Quoted           // only its text, so that the handler of a declined card does not try a second card
	GivenUp          // the cause of an error which says that the attempts are spent
	Unconfirmed      // the text in an error which says that an action that happens at most once may have happened
	Keyless          // only with Park: the cause of an error which says that a retry could repeat the effect
)

// Fate is the decision on an ending.
type Fate struct {
	Next   Next
	Counts Counts // with the present attempt

	Wait   time.Duration // with TryAgain
	Spread bool          // the wait is the policy's: shorten it at random, so that actions which failed together do not return together
	// OnRelease is true if a new release ends the wait or the park, since it may have corrected the cause.
	OnRelease bool

	Form       Form // with Give; Unconfirmed also with Park
	Refusal    bool // with Give: the error says that this attempt has had no effect
	Undeclared bool // with Give: if the code lets the error escape, that is a bug like a panic, and sends no undo

	Doubt     bool // the action may have happened
	KeepsKey  bool // a further attempt would have the same key, and the undo stays. It is true if Doubt is
	Unreplied bool // with Doubt: the request of this attempt may still be on its way
}

// unexpectedAttempts is the number of unexpected errors that park the invocation, unless the policy is patient or bounds all attempts. With
// the default waits they take about 50 seconds.
const unexpectedAttempts = 10

// TroubleAfter is the Counts.Streak from which an action is a problem of which operators get a notice.
const TroubleAfter = 10

// Decide returns the fate of an action whose attempt has ended.
func Decide(e Ending, p Policy, past Past) Fate {
	m, doubt := meaningOf(e, p), past.Doubt
	if p.Reads || (m == refused || m == rejected) && e.ForKey {
		doubt = false
	}
	doubt = doubt || past.HasProgress || past.OpenRequest
	f := Fate{Next: Give, Counts: past.Counts, Doubt: doubt, KeepsKey: doubt}
	switch {
	case m == happened:
		return Fate{Next: Record, Counts: past.Counts, KeepsKey: true}
	case m == spent:
		return Fate{Next: TryAgain, Counts: past.Counts}
	case p.AtMostOnce && m != mistaken && m != passedOn && (doubt || m != refused && m != rejected && m != notDone):
		f = Unconfirm(p, past)
		f.Unreplied = e.isUnreplied()
	case m == passedOn && e.Idle && !past.Doubt && !doubt:
	case m == refused && doubt && p.Patient && e.Kind == Signal: // a repeated call of the tool has the same key
		f.Undeclared = true
	case m == refused, m == rejected:
		if f.Refusal, f.Undeclared = true, m == rejected; doubt {
			f.Form = Quoted
		}
	case m == catchable:
		f.Undeclared, f.Doubt, f.KeepsKey = true, doubt || !e.RolledBack && !e.KeyUnread, doubt || !e.KeyUnread
		if doubt && e.Place != "" && !p.Patient { // there, handlers take the error for proof that nothing has happened
			f.Form = Quoted
		}
	case m == notDone:
		f = withoutAnswer(m, e, p, past)
		f.Doubt, f.KeepsKey = doubt, doubt || f.Next == TryAgain
	default:
		f = withoutAnswer(m, e, p, past)
		f.Unreplied = e.isUnreplied()
	}
	return f
}

// Unconfirm returns the fate of an action in doubt that happens at most once. A model that got the error would call its tool again.
func Unconfirm(p Policy, past Past) Fate {
	f := Fate{Next: Give, Counts: past.Counts, Form: Unconfirmed, Undeclared: true, Doubt: true, KeepsKey: true}
	if p.OfTool {
		f.Next = Park
	}
	return f
}

// withoutAnswer returns the fate of an attempt that counts as failed.
func withoutAnswer(m meaning, e Ending, p Policy, past Past) Fate {
	if mutant.Is(mutant.ActionsImpatient) {
		p.Patient = false
	}
	f := Fate{Next: TryAgain, Counts: past.Counts, Doubt: true, KeepsKey: true}
	n := &f.Counts
	if n.Attempts++; m == unexpected {
		n.Unexpected++
	}
	if n.Streak++; past.Progressed || e.Wait != nil {
		n.Streak = 0
	}
	isSpent := p.Spent(n.Attempts - n.Expired)
	if e.Expired && !p.NamesTimeout() {
		n.Expired, isSpent = n.Expired+1, false
	}
	switch {
	case m == passedOn:
		f.Next = Give
	case m == mistaken:
		f.Next, f.OnRelease = Park, p.Patient && !isSpent
	case m == unrepeatable:
		f.Next, f.OnRelease, f.Form = Park, !isSpent, Keyless
	case m == unexpected && (isSpent || p.Attempts == 0 && !p.Patient && n.Unexpected >= unexpectedAttempts):
		f.Next = Park
	case isSpent:
		f.Next, f.Form = Give, GivenUp
	case e.Wait != nil:
		f.Wait, n.Named = *e.Wait, n.Named+1
	case e.RetryAfter != nil && *e.RetryAfter > 0:
		f.Wait = max(*e.RetryAfter, p.waitAfter(*n))
		f.Spread = *e.RetryAfter <= f.Wait/2
	default:
		f.Wait, f.Spread, f.OnRelease = p.waitAfter(*n), true, p.Patient && p.Attempts == 0 && p.First <= LongestWait
	}
	return f
}
