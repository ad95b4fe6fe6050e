package fate

import "time"

// UsualKeyLife is the life of a key under a patient policy. Stripe may forget a key after 24 hours, and the last attempt needs some time too.
const UsualKeyLife = 23 * time.Hour

// Life is the life of a key as the record of its action has it: a stated duration, Unstated, or zero for no limit. The provider forgets the
// key whatever a later release says, so the record outlasts the policy.
type Life time.Duration

// Unstated stands for UsualKeyLife.
const Unstated Life = -1

// OrUsual returns the stated duration, or else UsualKeyLife.
func (l Life) OrUsual() time.Duration {
	if l > 0 {
		return time.Duration(l)
	}
	return UsualKeyLife
}

// IsOver reports whether a key of some age may be forgotten.
func (l Life) IsOver(age time.Duration) bool { return l != 0 && age >= l.OrUsual() }

// LifeOf returns the life of an action's key. Only a policy that states a life can make it longer than the recorded one.
func LifeOf(p Policy, recorded Life) Life {
	switch {
	case p.needsNoMemory():
		return 0
	case p.KeyLife > 0:
		return Life(p.KeyLife)
	case p.Patient && recorded > 0:
		return min(recorded, Life(UsualKeyLife))
	case p.Patient:
		return Unstated
	}
	return recorded
}

// needsNoMemory is true if the provider need not remember the key. A transaction keeps its key in the application's database.
func (p Policy) needsNoMemory() bool {
	isSafeToRepeat := p.Reads || p.Repeats
	return isSafeToRepeat || p.Transaction || p.AtMostOnce
}

// ReliesOnKey reports whether a further attempt is safe only while the provider remembers the action's idempotency key. An action with
// progress continues from there, unless the life of its key is stated.
func ReliesOnKey(p Policy, past Past) bool {
	goesOn := past.HasProgress && LifeOf(p, past.KeyLife) <= 0
	return past.Doubt && !p.needsNoMemory() && !goesOn
}

// MayTry reports whether an attempt may begin now. If not, the invocation is parked until an operator settles the action.
func MayTry(p Policy, past Past) bool {
	return !LifeOf(p, past.KeyLife).IsOver(past.KeyAge) || !ReliesOnKey(p, past)
}
