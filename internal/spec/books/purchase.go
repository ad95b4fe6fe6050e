package books

import (
	"math/bits"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// The mutants of [Purchase].
const (
	RepetitionHasNewKeys model.Mutant = "repetition-has-new-keys" // rule 1: a repeated call never sends an earlier key
	UndoneKeyStays       model.Mutant = "undone-key-stays"        // rule 1: a repeated call sends a key whose undo was sent
	RefusalEndsDoubt     model.Mutant = "refusal-ends-doubt"      // rule 1: a refusal spends a key that is in doubt
	TimeOutRenews        model.Mutant = "time-out-renews"         // rule 2: a time-out of the attempt renews refusals
	UnreachedStays       model.Mutant = "unreached-stays"         // rule 2: a second card that is not reached again stays
	OnlySuccessSettles   model.Mutant = "only-success-settles"    // rule 2: an error leaves an unused effect unreported
	OnlyAttemptsSettle   model.Mutant = "only-attempts-settle"    // rule 2: so does an end between two attempts
	DoubtFromCode        model.Mutant = "doubt-from-code"         // rule 3: an end between two attempts has no doubt
	BeginsUnannounced    model.Mutant = "begins-unannounced"      // rule 3: an attempt begins before it is on record
	WaitersAreCut        model.Mutant = "waiters-are-cut"         // rules 3 and 5: a crash puts an action in doubt that has not begun
	CancelLetsRun        model.Mutant = "cancel-lets-run"         // rule 4: a cancel lets the next attempt begin its action
)

const (
	cards           = 2
	mostRepetitions = 2
	mostRetries     = 1 // of a repetition, by the method's request and by time-outs together
	mostCrashes     = 1
)

// result is what a step has on record of the action on a card.
type result int8

const (
	none result = iota
	value
	refusal
)

// The places of the callee in [Purchase].
const (
	between = iota // it waits for its next attempt
	before         // its method is about to charge the card at
	trying         // that action runs
	paid           // the method has a receipt
	unpaid         // the method has none
	failed         // it has ended with an error, and the caller decides
	over
)

// Purchase models a call made once whose method charges a first card and, after a refusal without doubt, a second one.
// The method may then ask for a retry, time out, fail or succeed. Its caller may make the call again after an error.
type Purchase struct {
	Undo bool // the actions have undos

	// Recorded.
	card [cards]struct {
		key      int8 // counts the keys of the action
		result   result
		doubt    bool // an attempt has had no answer, or is announced
		inherits bool // an earlier repetition may have paid with the key
		owed     bool // its undo is on record
		renewed  bool
		fallback bool // it had begun when the first card was renewed
		reported bool
	}
	canceled             bool
	repetitions, retries int8
	succeeded, inDoubt   bool // describe the newest outcome

	// In the memory of the attempt.
	place, at int8
	reached   [cards]bool
	doubted   bool // the running action was in doubt before its attempt

	// The bank, and the history, which no rule reads.
	charged, refunded       [cards]uint8 // sets of keys
	unanswered              [cards]uint8
	crashes                 int8
	everCut                 bool // an attempt has ended without an answer
	askedAgain, beganMarked bool
}

// Steps implements [model.Model].
func (p Purchase) Steps(m model.Mutant, step func(string, Purchase)) {
	rule := model.Rules(p, step)
	runs := p.place >= before && p.place <= unpaid
	rule("begin", p.place == between && (!p.canceled || m == CancelLetsRun), func(p *Purchase) { p.place, p.at, p.reached = before, 0, [cards]bool{} })
	rule("end between two attempts", p.place == between && p.canceled, func(p *Purchase) {
		p.settleWithoutAttempt(m)
		p.fail(m)
		p.inDoubt = p.inDoubt && m != DoubtFromCode
	})
	rule("cancel", !p.canceled && p.place < failed, func(p *Purchase) { p.canceled = true })
	rule("crash", runs && p.crashes < mostCrashes, func(p *Purchase) {
		if c := &p.card[p.at]; m == WaitersAreCut && c.result == none {
			c.doubt = true
		}
		p.everCut = p.everCut || p.place == trying
		p.place, p.crashes = between, p.crashes+1
	})
	p.actionSteps(m, rule)

	ends := p.place == paid || p.place == unpaid
	rule("ask for a retry", ends && p.retries < mostRetries && !p.canceled, func(p *Purchase) { p.again(true) })
	rule("time out", ends && p.retries < mostRetries && !p.canceled, func(p *Purchase) {
		p.askedAgain = m == TimeOutRenews && p.card[0].result == refusal && !p.card[0].doubt
		p.again(m == TimeOutRenews)
	})
	rule("fail", ends, func(p *Purchase) { p.settle(m, false); p.fail(m) })
	rule("succeed", p.place == paid, func(p *Purchase) { p.settle(m, true); p.place, p.succeeded = over, true })
	rule("the caller repeats the call", p.place == failed && p.repetitions+1 < mostRepetitions && !p.canceled, func(p *Purchase) {
		p.place, p.repetitions, p.retries = between, p.repetitions+1, 0
	})
	rule("the caller gives up", p.place == failed, func(p *Purchase) { p.place = over })
}

func (p Purchase) actionSteps(m model.Mutant, rule func(string, bool, func(*Purchase))) {
	c, key := p.card[p.at], uint8(1)<<p.card[p.at].key
	rule("find the result", p.place == before && c.result != none, func(p *Purchase) { p.goOn() })
	rule("get the cancel", p.place == before && c.result == none && p.canceled && m != CancelLetsRun, func(p *Purchase) {
		p.reached[p.at], p.place = true, unpaid
	})
	rule("announce and try", p.place == before && c.result == none && (!p.canceled || m == CancelLetsRun), func(p *Purchase) {
		c := &p.card[p.at]
		p.doubted, p.beganMarked = c.doubt || c.inherits, p.beganMarked || p.canceled
		c.doubt, c.owed, p.place = c.doubt || m != BeginsUnannounced, p.Undo, trying
	})
	open := p.place == trying && p.refunded[p.at]&key == 0
	rule("the bank pays", open, func(p *Purchase) { p.charged[p.at] |= key; p.unanswered[p.at] |= key })
	rule("the receipt arrives", open && p.charged[p.at]&key != 0, func(p *Purchase) {
		p.card[p.at].result, p.card[p.at].doubt = value, false
		p.unanswered[p.at] &^= key
		p.goOn()
	})
	rule("the try is given up without an answer", p.place == trying, func(p *Purchase) {
		p.card[p.at].result, p.card[p.at].doubt, p.everCut = refusal, true, true
		p.goOn()
	})
	rule("the bank refuses", p.place == trying && (p.unanswered[p.at]&key == 0 || p.doubted), func(p *Purchase) {
		c := &p.card[p.at]
		c.result, c.doubt = refusal, p.doubted && m != RefusalEndsDoubt
		c.owed, p.everCut = c.owed && c.doubt, p.everCut || c.inherits
		p.goOn()
	})
}

// goOn is the method's code after the action on a card has ended.
func (p *Purchase) goOn() {
	p.reached[p.at] = true
	switch c := p.card[p.at]; {
	case c.result == value:
		p.place = paid
	case !c.doubt && p.at+1 < cards:
		p.place, p.at = before, p.at+1
	default:
		p.place = unpaid
	}
}

// again ends an attempt that another one follows.
func (p *Purchase) again(renews bool) {
	p.place, p.retries = between, p.retries+1
	behind := false
	firstIsFinal := p.card[1].result == refusal && p.card[1].doubt // an effect has followed, and a later refusal is renewed
	for i := range p.card {
		c := &p.card[i]
		c.fallback = c.fallback || behind && (c.result == value || c.doubt)
		if renews && c.result == refusal && (i > 0 || !firstIsFinal) {
			if !c.doubt {
				c.key, c.inherits = c.key+1, false
			}
			c.result, c.renewed, behind = none, true, true
		}
	}
}

// settle undoes or reports the effects that the attempt has not reached.
func (p *Purchase) settle(m model.Mutant, succeeds bool) {
	for i := range p.card {
		switch c := &p.card[i]; {
		case p.reached[i] || c.result != value && !c.doubt && !c.inherits || m == UnreachedStays:
		case c.owed && !succeeds: // the error sends its undo
		case !succeeds && (m == OnlySuccessSettles || c.inherits && c.result == none && !p.hasNewEffect(1-i)):
		case c.owed && c.fallback && p.card[0].renewed && p.card[0].result == value:
			p.refunded[i] |= 1 << c.key
		default:
			c.reported = true
		}
	}
}

// hasNewEffect reports whether this repetition may have charged a card that no earlier one has charged.
func (p *Purchase) hasNewEffect(card int) bool {
	c := p.card[card]
	return !c.inherits && (c.result == value || c.doubt)
}

// settleWithoutAttempt reports the effects that the record shows to be replaced.
func (p *Purchase) settleWithoutAttempt(m model.Mutant) {
	for i := range p.card {
		c := &p.card[i]
		c.reported = c.reported || !c.owed && (c.fallback || c.inherits) && p.hasNewEffect(1-i) && m != OnlyAttemptsSettle
	}
}

// fail ends a repetition with an error. It sends the undos, and leaves the keys to the next repetition.
func (p *Purchase) fail(m model.Mutant) {
	p.place, p.inDoubt = failed, p.card[0].doubt || p.card[1].doubt
	for i := range p.card {
		c := &p.card[i]
		stands := c.result == value || c.doubt || c.inherits && c.result == none
		if c.owed {
			p.refunded[i] |= 1 << c.key
		}
		spent := c.owed && m != UndoneKeyStays || c.result == refusal && !c.doubt || m == RepetitionHasNewKeys
		if spent {
			c.key, c.doubt = c.key+1, false
		}
		c.result, c.inherits, c.owed, c.renewed, c.fallback = none, stands && !spent, false, false, false
	}
}

// Violation implements [model.Model].
func (p Purchase) Violation() string {
	var standing [cards]int
	open, usable := false, false
	for i := range p.card {
		standing[i] = bits.OnesCount8(p.charged[i] &^ p.refunded[i])
		open = open || p.unanswered[i]&^p.refunded[i] != 0
		usable = usable || p.refunded[i]&(1<<p.card[i].key) != 0
	}
	switch {
	case standing[0] > 1 || standing[1] > 1:
		return "two charges stand for one name"
	case usable && p.place == trying:
		return "a key is sent after its undo"
	case p.askedAgain:
		return "a refusal is renewed, although the method has not asked"
	case p.beganMarked:
		return "an action begins after the cancel"
	case p.succeeded && standing[0]+standing[1] == 0:
		return "the call succeeds, and no charge stands"
	case p.place >= failed && standing[0]+standing[1] > 1 && !p.card[0].reported && !p.card[1].reported:
		return "both cards stand, and neither is reported"
	case p.place != failed:
	case open && !p.inDoubt:
		return "an error has no doubt, although a charge has had no answer"
	case p.inDoubt && !p.everCut:
		return "an error is in doubt, although every try has had an answer"
	case p.Undo && standing[0]+standing[1] > 0:
		return "a charge with an undo outlasts an error"
	}
	return ""
}

// Done implements [model.Model].
func (p Purchase) Done() bool { return p.place == over }
