package books

import "github.com/pawl-go/pawl/internal/spec/model"

// The mutants of [Billing].
const (
	RetryRenewsAll model.Mutant = "retry-renews-all" // rule 2: a retry renews a refusal that an effect has followed
	ResumeByText   model.Mutant = "resume-by-text"   // rule 2: a resume renews each refusal that reads like the run's error
	WaitIsIgnored  model.Mutant = "wait-is-ignored"  // rule 2: only an effect makes a refusal final
)

const (
	months         = 2
	attemptsAMonth = 2
	mostRenewals   = 2
)

// Billing models a run that pays a debt for each month. All its actions have one name, so each attempt finds their records by
// counting. All refusals have the same text. The run fails or asks for a retry when the action attempts of a month are used up.
type Billing struct {
	Waits bool // the run sleeps between the attempts of a month

	// Recorded.
	action [months * attemptsAMonth]struct {
		result result
		waited bool // a sleep has followed it
		month  int8 // the debt that it has paid, which no rule reads
	}
	renewals int8
	ended    bool

	// In the memory of the attempt.
	month, attempts, next int8

	// The bank, and the history.
	paid                   [months]int8
	wrongReceipt, otherWay bool
}

// Steps implements [model.Model].
func (b Billing) Steps(m model.Mutant, step func(string, Billing)) {
	if b.ended {
		return
	}
	rule := model.Rules(b, step)
	charges := b.month < months && b.attempts < attemptsAMonth
	fresh := charges && b.action[b.next].result == none
	rule("find the result", charges && !fresh, (*Billing).goOn)
	rule("the bank pays", fresh, func(b *Billing) {
		a := &b.action[b.next]
		a.result, a.month, b.otherWay = value, b.month, b.otherWay || a.waited
		b.paid[b.month]++
		b.goOn()
	})
	rule("the bank refuses", fresh, func(b *Billing) { b.action[b.next].result = refusal; b.goOn() })
	rule("crash", b.next > 0, (*Billing).replay)
	again := !charges && b.renewals < mostRenewals
	rule("ask for a retry", again, func(b *Billing) { b.renew(m, m == RetryRenewsAll) })
	rule("fail, and be resumed", again, func(b *Billing) { b.renew(m, m == ResumeByText && b.month < months) })
	rule("end", !charges, func(b *Billing) { b.ended = true })
}

// goOn is the run's code after an action has ended.
func (b *Billing) goOn() {
	a := &b.action[b.next]
	b.next++
	if a.result == value {
		b.wrongReceipt = b.wrongReceipt || a.month != b.month
		b.month, b.attempts = b.month+1, 0
		return
	}
	b.attempts++
	a.waited = b.Waits && b.attempts < attemptsAMonth
}

func (b *Billing) replay() { b.month, b.attempts, b.next = 0, 0, 0 }

// renew forgets the refusals that no effect or wait has followed, and begins the next attempt.
func (b *Billing) renew(m model.Mutant, alsoFinal bool) {
	followed := false
	for i := len(b.action) - 1; i >= 0; i-- {
		a := &b.action[i]
		followed = followed || a.result == value || a.waited && m != WaitIsIgnored
		if a.result == refusal && (!followed || alsoFinal) {
			a.result = none
		}
	}
	b.renewals++
	b.replay()
}

// Violation implements [model.Model].
func (b Billing) Violation() string {
	switch {
	case b.paid[0] > 1 || b.paid[1] > 1:
		return "a debt is paid twice"
	case b.wrongReceipt:
		return "a debt has the receipt of another"
	case b.otherWay:
		return "the run leaves out a wait that it has made"
	}
	return ""
}

// Done implements [model.Model].
func (b Billing) Done() bool { return b.ended }
