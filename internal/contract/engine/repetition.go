package engine

// A call made once that fails keeps what it has done: its next repetition finds the results of the calls that it has made once.

var (
	// StandingCalls is the first half of the id of the note (NoteRead) in which a call lists those results at a
	// failure or a tail call. The engine does not read the note.
	StandingCalls = Derive("standing calls")
	// EarlierCalls is the id under which Delivery.Made has that note of an earlier step or repetition. Made.Failed is true if
	// that repetition has had a deferred method, which may have taken the calls back.
	EarlierCalls = Derive("earlier calls")
	// EarlierEffects is the id under which Delivery.Made lists the calls that have had an effect in earlier repetitions, as the first
	// halves of their ids, each in 8 bytes of little endian. A repetition that an operator or a cancel has ended may have left no note.
	EarlierEffects = Derive("earlier effects")
	// LastLink is the id under which Delivery.Made has the step at which the last repetition has failed, if tail calls have led to
	// that step. Made.Result.Tail has its actor, method, payload and number. The earlier steps run no code, since their writes and tells stand.
	LastLink = Derive("last link")
	// EarlierChanges is in Delivery.Made of a repetition that begins at its first step, although a step of an earlier repetition has
	// recorded changes that no undo has taken back. Made.Result.Value names the actors of those steps, for a person.
	EarlierChanges = Derive("earlier changes")
	// StandsIn is in Delivery.Made of a repetition whose call an operator has resumed. Its attempt runs no code, and ends with
	// ErrParked. The engine replaces that error by the result of the resumed call, if that call has succeeded by then.
	StandsIn = Derive("stands in")
)
