package dispatch

import "fmt"

// TryToken orders the tries of all actions of one actor. A placement belongs to one incarnation of one component, so a counter in that
// component's memory orders the tries within a placement, and nothing has to be recorded.
type TryToken struct{ placement, count uint64 }

// NewTryToken returns the token of the try that is about to run. The binding calls it once for each try.
func (a *Action) NewTryToken() TryToken {
	attempt := a.attempt
	count := attempt.c.tries.Add(1)
	if attempt.over.Load() { // a later attempt may have begun a try already, which this one must not outrank
		count = 0
	}
	return TryToken{attempt.Token(), count}
}

// String returns 36 characters, which sort in the order of the tokens. Both numbers are decimal and have a fixed width, so that every
// collation agrees. The hyphen keeps a store from taking the text for a number, which it would round.
func (t TryToken) String() string { return fmt.Sprintf("%019d-%016d", t.placement, t.count) }
