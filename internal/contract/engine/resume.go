package engine

import (
	"context"
	"time"
)

// Resumer is an engine whose sessions can outlive its process. A server uses it for the
// workers that connect to it.
//
// An engine that opens with such sessions on record gathers them first: until each has
// resumed or is given up, it places no actor and takes no call, and Join waits.
type Resumer interface {
	// Gather begins the wait for the sessions on record, which have d to call Resume and
	// then ten times as long for List. If Join is called first, no server is expected, and
	// the sessions are given up at once.
	Gather(d time.Duration)

	// JoinLasting is Join for a session that the next opening can resume.
	JoinLasting(ctx context.Context, c Claim, h Handler) (Lasting, error)

	// Resume returns the session of an earlier epoch, which continues once List has
	// returned. It returns ErrFenced if the session has ended or has seen records that are
	// lost, and ErrUnavailable if another process may have taken the engine over.
	Resume(ctx context.Context, c Claim, h Handler) (Lasting, error)
}

// Claim identifies a worker that joins or resumes. A worker that joins sets only
// Worker, Secret and Home.
type Claim struct {
	Member
	Secret []byte // proves the session; nil: it ends with its server
	// Home is true if the worker is in the engine's process. It usually dies with that
	// process, so an opening in another process does not wait for it.
	Home bool

	Epoch    uint64   // of the last opening that has welcomed the session
	Heard    Position // the newest record that the worker has heard of
	Recorded uint64   // the number of its newest posted outcome that it knows as recorded
}

// Lasting is a session that can outlive the engine's process.
type Lasting interface {
	Session

	// Epoch returns the number of this opening of the engine.
	Epoch() uint64

	// List reports the actors that a resumed worker has. It returns when all sessions
	// are gathered, and the handler has been told everything that it has missed but
	// outcomes. It returns ErrFenced if the listing is too late.
	List(ctx context.Context, actors []ListedActor) error

	// Await continues the waits of a resumed worker, after its calls were sent again.
	// It ignores unknown ids: their requests were refused, or are still to come.
	Await(waits []ListedWait) error

	// Numbered returns the session for one call or operator's act: if that succeeds with a
	// record, the record contains n. The worker sends no call below settled again.
	Numbered(n, settled uint64) Session

	// Recorded reports whether the call with number n has succeeded with a record.
	Recorded(n uint64) bool

	// Interrupted reports whether the engine has ended in this process. Errors of the
	// session then say nothing about its calls: the next opening decides.
	Interrupted() bool

	// Suspend reports that the session's server has ended. The worker is declared
	// failed after d, unless the engine closes before.
	Suspend(d time.Duration)
}

// Lister is implemented by a [Handler] whose session can be resumed.
type Lister interface {
	// List calls take with the actors and the waits of the worker. They do not change
	// until take returns; take must not block or call the handler.
	List(take func([]ListedActor, []ListedWait))
}

// ListedActor is an actor of which a worker has an instance or a request.
type ListedActor struct {
	Actor    Actor
	Token    uint64
	Paused   bool
	Requests []ListedRequest
}

// ListedRequest is a request that was delivered to a worker and has not left it.
type ListedRequest struct {
	ID         ID
	Step       uint32
	At         Position // Delivery.At
	Running    bool     // an attempt has begun, and has no outcome yet
	Postponing bool     // the worker has asked for another delivery
}

// ListedWait is an invocation for whose outcome a worker waits.
type ListedWait struct {
	ID     ID
	Nested bool // its caller waits, or a retry of its caller
}
