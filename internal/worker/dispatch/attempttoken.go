package dispatch

import "fmt"

// AttemptToken orders the attempts of all actions of one actor. A placement belongs to one incarnation of one worker, so a counter in that
// worker's memory orders the attempts within a placement, and nothing has to be recorded.
type AttemptToken struct{ placement, count uint64 }

// NewAttemptToken returns the token of the attempt that is about to run. The binding calls it once for each attempt.
func (a *Action) NewAttemptToken() AttemptToken {
	attempt := a.attempt
	count := attempt.c.attempts.Add(1)
	if attempt.over.Load() { // a later attempt may have begun an action attempt already, which this one must not outrank
		count = 0
	}
	return AttemptToken{attempt.Token(), count}
}

// String returns 36 characters, which sort in the order of the tokens. Both numbers are decimal and have a fixed width, so that every
// collation agrees. The hyphen keeps a store from taking the text for a number, which it would round.
func (t AttemptToken) String() string { return fmt.Sprintf("%019d-%016d", t.placement, t.count) }
