package retry

import (
	"math/bits"

	"github.com/pawl-go/pawl/internal/spec/model"
)

// The mutants of [Callee].
const (
	CallChangesKey  model.Mutant = "call-changes-key"  // a call that is made again after an error in doubt has new keys
	UndoneKeyStays  model.Mutant = "undone-key-stays"  // an action that its undo has taken back keeps its key in such a call
	RefusalEndsCall model.Mutant = "refusal-ends-call" // a refusal in such a call ends the doubt
	CallUndoStays   model.Mutant = "call-undo-stays"   // the caller's undo stays after an error in doubt
)

const mostCalls = 3

// Callee models a caller that makes a call once, with an undo, and asks for another attempt after
// its error. The callee charges by an action, and then writes a booking. The undo of the call
// removes the booking, as it may assume that the call has succeeded.
type Callee struct {
	Undo bool // the action has an undo, which cancels its key

	calls  int8 // made so far; call n has the key n
	keys   int8 // the call whose keys the next one inherits; 0 for none
	owed   bool // the caller's undo
	result int8 // of the caller: 1 for a value, -1 for an error

	charged, canceled uint8 // keys at the outside
	booked            int8
}

// Steps implements [model.Model].
func (c Callee) Steps(m model.Mutant, step func(string, Callee)) {
	rule, open := model.Rules(c, step), c.result == 0 && c.calls < mostCalls
	n := c.calls + 1
	key := uint8(1) << n
	if c.keys != 0 && (!c.Undo || m == UndoneKeyStays) {
		key = 1 << c.keys
	}
	unanswered := func(c *Callee) {
		if c.calls, c.owed = n, c.owed || m == CallUndoStays; c.Undo {
			c.canceled |= key
		}
		if c.keys == 0 && m != CallChangesKey {
			c.keys = n
		}
	}
	rule("the call succeeds", open, func(c *Callee) { c.charged, c.booked, c.result = c.charged|key, c.booked+1, 1 })
	rule("the answer is lost", open, func(c *Callee) { c.charged |= key; unanswered(c) })
	rule("the request is lost", open, unanswered)
	rule("the outside refuses", open, func(c *Callee) {
		if c.calls = n; m == RefusalEndsCall {
			c.keys = 0
		}
	})
	rule("the caller gives up", c.result == 0 && c.calls > 0, func(c *Callee) {
		if c.result = -1; c.owed {
			c.booked--
		}
	})
}

// Violation implements [model.Model].
func (c Callee) Violation() string {
	switch paid := bits.OnesCount8(c.charged &^ c.canceled); {
	case paid > 1:
		return "two charges stand"
	case c.result > 0 && paid == 0:
		return "the caller succeeds, and no charge stands"
	case c.result < 0 && paid > 0 && c.Undo:
		return "the caller fails, and a charge stands"
	case c.booked < 0:
		return "an undo removes a booking that was never made"
	}
	return ""
}

// Done implements [model.Model].
func (c Callee) Done() bool { return c.result != 0 }
