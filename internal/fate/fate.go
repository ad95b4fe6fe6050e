package fate

import "time"

// Counts has the tries of an action that have ended without an answer.
type Counts struct {
	Tries      int
	Named      int // those after which the code or the provider has named the wait
	Unexpected int // those whose error nobody has declared
}

// Past is what an action has done before the end of its present try.
type Past struct {
	Counts
	// Doubt is true if the action may have had an effect, whatever the present try says: an earlier try has had no answer, or the
	// action has saved progress or has an open request.
	Doubt bool
}

// Next says what follows a try.
type Next uint8

// The steps that can follow a try.
const (
	Record   Next = iota // the value is the action's result
	TryAgain             // after Fate.Wait, with the same key
	Give                 // the code gets the error
	Park                 // the code never sees the error, and an operator's resume allows further tries
)

// Form says as what the code gets an error.
type Form uint8

// The forms.
const (
	Itself  Form = iota
	Quoted       // only its text, so that the handler of a declined card does not try a second card
	GivenUp      // the cause of an error which says that the attempts are spent
)

// Fate is the decision on an ending.
type Fate struct {
	Next   Next
	Counts Counts // with the present try

	Wait   time.Duration // with TryAgain
	Spread bool          // the wait is the policy's: shorten it at random, so that actions which failed together do not return together

	Form       Form // with Give
	Refusal    bool // with Give: the error says that this try has had no effect
	Undeclared bool // with Give: if the code lets the error escape, that is a bug like a panic, and sends no undo

	Doubt    bool // the action may have happened
	KeepsKey bool // a further try would have the same key, and the undo stays. It is true if Doubt is
}

// unexpectedTries is the number of unexpected errors that park the invocation, unless the policy bounds all tries. With
// the default waits they take about 50 seconds.
const unexpectedTries = 10

// Decide returns the fate of an action whose try has ended.
func Decide(e Ending, p Policy, past Past) Fate {
	f := Fate{Next: Give, Counts: past.Counts, Doubt: past.Doubt, KeepsKey: past.Doubt}
	switch m := meaningOf(e, p); m {
	case happened:
		return Fate{Next: Record, Counts: past.Counts, KeepsKey: true}
	case refused:
		if f.Refusal = true; past.Doubt && p.Edition >= 2 {
			f.Form = Quoted
		}
	case catchable:
		f.Undeclared, f.Doubt, f.KeepsKey = true, past.Doubt || !e.RolledBack && !e.KeyUnread, past.Doubt || !e.KeyUnread
		if past.Doubt && e.Place != "" { // there, handlers take the error for proof that nothing has happened
			f.Form = Quoted
		}
	default:
		return withoutAnswer(m, e, p, past)
	}
	return f
}

// withoutAnswer returns the fate of a try that counts as failed.
func withoutAnswer(m meaning, e Ending, p Policy, past Past) Fate {
	f := Fate{Next: TryAgain, Counts: past.Counts, Doubt: true, KeepsKey: true}
	n := &f.Counts
	if n.Tries++; m == unexpected {
		n.Unexpected++
	}
	switch {
	case m == passedOn:
		f.Next = Give
	case m == mistaken, m == unexpected && (p.Spent(n.Tries) || p.Attempts == 0 && n.Unexpected >= unexpectedTries):
		f.Next = Park
	case p.Spent(n.Tries):
		f.Next, f.Form = Give, GivenUp
	case e.Wait != nil:
		f.Wait, n.Named = *e.Wait, n.Named+1
	case e.RetryAfter != nil && *e.RetryAfter > 0:
		f.Wait, n.Named = *e.RetryAfter, n.Named+1
	default:
		f.Wait, f.Spread = p.Wait(n.Tries-n.Named), true
	}
	return f
}
