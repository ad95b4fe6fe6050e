package fate

import (
	"time"

	"github.com/pawl-go/pawl/internal/edition"
)

// UsualKeyLife is the life of a key under a patient policy. Stripe may forget a key after 24 hours, and the last try needs some time too.
const UsualKeyLife = 23 * time.Hour

// ReliesOnKey reports whether a further try is safe only while the provider remembers the action's idempotency key. A transaction keeps
// its key in the application's database, and an action with progress goes on from there, unless its policy states the life of a key.
func ReliesOnKey(p Policy, past Past) bool {
	goesOn := past.HasProgress && (p.KeyLife == 0 || !p.Edition.Has(edition.StatedKeyLife))
	return p.Edition.Has(edition.Policies) && past.Doubt && !p.Reads && !p.Repeats && !p.Transaction && !p.AtMostOnce && !goesOn
}

// MayTry reports whether a try may begin now. If not, the invocation is parked until an operator settles the action.
func MayTry(p Policy, past Past) bool {
	life := p.KeyLife
	if life == 0 && p.Patient {
		life = UsualKeyLife
	}
	return life == 0 || past.KeyAge < life || !ReliesOnKey(p, past)
}
