package fate

import "time"

// Kind says how the code of an attempt has ended. The texts are those of docs/reference/protocol.md.
type Kind string

// The kinds. Any other text counts as Unknown.
const (
	Value     Kind = "value"
	Refusal   Kind = "refusal"   // an error by which the application declares that nothing has happened
	Listed    Kind = "listed"    // an error of a library, whose whole class the application has declared
	Network   Kind = "network"   // a connection has failed, or the client has timed out
	Aborted   Kind = "aborted"   // the client has given a request up, or could not read the answer
	Retry     Kind = "retry"     // the code asks for another attempt, or has exceeded the time-out of its policy
	NotDone   Kind = "not_done"  // the code declares that this attempt has had no effect, and asks for another
	Signal    Kind = "signal"    // an exception that is meant for the framework of an agent
	Misuse    Kind = "misuse"    // an error of Pawl that only a change of the code ends
	Abandoned Kind = "abandoned" // the method no longer waits for the action
	Unknown   Kind = "unknown"
)

// Place says which part of Pawl has run the code. It is empty for a plain action.
type Place string

// The places.
const (
	Transaction Place = "transaction"
	Agent       Place = "agent" // a tool or a callback
	Model       Place = "model" // an agent's call of its model
)

// OfAgent reports whether an adapter for agents has run the code.
func (p Place) OfAgent() bool { return p == Agent || p == Model }

// Ending describes the end of an attempt.
type Ending struct {
	Kind  Kind
	Place Place

	TimedOut bool // with Retry: a time-out or an error of the network has ended the attempt
	Expired  bool // the time limit of the attempt has ended it
	Idle     bool // with Abandoned: the code of the attempt has not begun

	Selected   bool           // the predicate of the action's policy is true for the error
	Wait       *time.Duration // the wait that the code has named, or nil
	RetryAfter *time.Duration // the wait that an HTTP server has named, or nil
	Status     int            // of an HTTP server's answer, or 0
	SQLState   string         // "" unless a database has sent the error

	// ForKey is true if a refusal also holds for all other attempts with this key: the application says so, or a transaction has closed its key.
	ForKey     bool
	KeyClosed  bool // a transaction has found its key closed, so that nothing stands or can commit under it
	Framework  bool // the framework of an agent has raised the error itself
	RolledBack bool // the database has rejected the transaction's work, and a second transaction has found that nothing is committed
	Bug        bool // the error is a panic, or has a class by which the language reports programming errors
	KeyUnread  bool // the code cannot have passed its idempotency key on. Outside of agents, a language says so only with Bug
}

// isUnreplied reports whether the partner has not replied at all, so that the request may still be on its way. The statuses 502 and 504
// are the replies of a gateway.
func (e Ending) isUnreplied() bool {
	return e.Kind == Network || e.Kind == Aborted || e.Kind == Abandoned && !e.Idle || e.TimedOut || e.Status == 502 || e.Status == 504
}
