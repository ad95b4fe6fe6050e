package engine

// Poster is an optional interface of a Session whose engine is in another process: it
// accepts an outcome without waiting for the answer, so that the next request of the
// actor can run meanwhile.
//
// The next request then depends on an outcome that may still be refused, so no result
// of it may leave the worker: before an attempt calls any method of the session
// except Post, all posted outcomes of its actor must have been answered.
//
// After the engine has refused an outcome, or has called Handler.Forget, it treats
// further posted outcomes of the actor that depend on unanswered ones as undone, until
// the dispatcher calls Recalled.
type Poster interface {
	// Posts reports whether the engine accepts posted outcomes.
	Posts() bool

	// Draft prepares the record that Finish would make. It returns nil for an outcome
	// that needs Finish, because it is large or cannot be sent.
	Draft(by Attempt, of Actor, e *Effects, o *Outcome) Draft

	// Recalled answers a refusal, or Handler.Forget: it reports that the dispatcher has
	// dropped all that depended on the refused outcome or the former state. Like
	// Draft.Post it may be called from a Handler.
	Recalled(a Actor)
}

// Draft is an outcome that is ready to be posted.
type Draft interface {
	// Post sends the outcome. It does not block, and may be called with the locks held
	// that a Handler takes. Upon is true if the outcome depends on unanswered outcomes
	// of its actor. Answered is called as a Handler is, in the order of posting, when
	// the answer is committed; never, if the session ends before.
	Post(upon bool, answered func(Answer))
}

// Answer is the engine's answer to a posted outcome.
type Answer uint8

// The answers.
const (
	// Recorded: Finish would have returned no error.
	Recorded Answer = iota
	// Refused: Finish would have returned an error; a call of Finish returns it.
	Refused
	// Undone: the outcome depends on a refused one or on changed state, and has no
	// effect.
	Undone
)
