package dispatch

import (
	"cmp"
	"context"
	"crypto/rand"
	"time"

	"github.com/pawl-go/pawl/internal/contract/audit"
	"github.com/pawl-go/pawl/internal/contract/engine"
)

// markUndos notes that the code has come to a step with an undo.
func (attempt *Attempt) markUndos() {
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	attempt.e.d.Undos = true
}

// undo returns the request that takes back an action, a call or a delegate. An undo function gets the input of that step.
func (attempt *Attempt) undo(ctx context.Context, of engine.ID, call Call, input []byte) (*engine.Request, error) {
	call.labels = attempt.labels(ctx)
	if call.Method == engine.UndoMethod {
		call.To.ID, call.Payload = attempt.undoFunctionID(call.To.Type, of), input
	}
	if call.Finally || call.Method == engine.UndoMethod {
		attempt.undosNeedResults.Store(true)
	}
	if err := cmp.Or(attempt.c.check(&call), attempt.overruled()); err != nil {
		return nil, err
	}
	attempt.markUndos()
	return &engine.Request{
		Frame: engine.Frame{ID: UndoID(of), Actor: attempt.run.undoTarget(&call)},
		Step:  1, Method: call.Method, Payload: call.Payload, Labels: call.labels, Release: attempt.c.cfg.Version,
		Undo: &engine.Undo{
			Of: of, Finally: call.Finally, Ordered: attempt.run != nil, OfTransaction: isTransaction(ctx), Since: attempt.req.Created,
		},
	}, nil
}

// undoFunctionID returns the id of the actor on which an undo function runs. Each undo has an actor of its own, so that none holds up
// another. The id names the sender for operators, if it has room.
func (attempt *Attempt) undoFunctionID(function string, of engine.ID) string {
	for _, prefix := range []string{attempt.req.Actor.ID, attempt.req.Actor.Group()} {
		if id := prefix + "@" + of.String(); engine.CheckNames(engine.Actor{Type: function, ID: id}, engine.UndoMethod) == nil {
			return id
		}
		if !attempt.c.groups {
			break
		}
	}
	return of.String()
}

// FromNewer reports whether a newer release has recorded the undo that the attempt runs. The binding must then end the attempt with
// ErrBadState, before any effect, if a value of the undo would lose a member.
func (attempt *Attempt) FromNewer() bool {
	return attempt.req.Undo != nil && attempt.run == nil && attempt.e.d.FromNewer
}

// markUnreadableUndo lets the engine offer an undo function to other releases if it has ended in that way.
func (attempt *Attempt) markUnreadableUndo(f *engine.Failure) *engine.Failure {
	if attempt.req.Method != engine.UndoMethod || !f.Is(engine.ErrBadState) {
		return f
	}
	attempt.c.mu.Lock()
	defer attempt.c.mu.Unlock()
	if g := attempt.progress.Load(); g != nil && len(g.named) > 0 {
		return f
	}
	return f.Differing("")
}

// The SDKs need what follows for the rows of pawl_transactions. Package database explains that table.

// KeyOwner names the data of an application in the rows of pawl_transactions. Two applications with one name have different
// owners, and a restore keeps the owner.
func KeyOwner(s engine.Session) string {
	if prefix := KeyPrefix(s); prefix != "" {
		return prefix
	}
	return s.Origin().Derive("key owner").String()[:ownerLength]
}

// ownerLength keeps the name short, since each run of a method in another language carries it.
const ownerLength = 10

// KeyPrefix returns the text that stands before each key in that table. It is empty outside of tests.
func KeyPrefix(s engine.Session) string {
	if test, ok := s.(interface{ KeyPrefix() string }); ok {
		return test.KeyPrefix()
	}
	return ""
}

// NewKeyPrefix draws the prefix for one run of a test, which is also the owner of its rows. All runs have the same ids, so that a
// schedule repeats, but the rows of their keys stay in the database.
func NewKeyPrefix() string { return "test-" + rand.Text()[:ownerLength] + "-" }

type transactionKey struct{}

// AsTransaction returns the context for an action that commits its key. Its undo gets engine.Undo.OfTransaction.
func AsTransaction(ctx context.Context) context.Context {
	return context.WithValue(ctx, transactionKey{}, true)
}

// noteTransacting records that the attempt's type runs transactions, before the first one in this worker. An erasure then insists on
// reaching the database. If the record fails, the engine is failing too, and the next transaction tries again.
func (attempt *Attempt) noteTransacting() {
	c, typ := attempt.c, attempt.req.Actor.Type
	if _, isNoted := c.transacting.Load(typ); isNoted || c.rehearsal != nil || KeyPrefix(c.Session()) != "" {
		return
	}
	if new(audit.Writer).NoteTransacting(attempt, c.Session(), typ) == nil {
		c.transacting.Store(typ, true)
	}
}

func isTransaction(ctx context.Context) bool { return ctx.Value(transactionKey{}) != nil }

// Undone returns what the record says of the step that an undo takes back. Committed is true for a transaction that is known to
// have committed. Since is a time for PostgreSQL, before which the step had not begun.
func Undone(u *engine.Undo) (committed bool, since string) {
	if since = "-infinity"; !u.Since.IsZero() { // else an earlier release has recorded the undo
		since = u.Since.UTC().Truncate(time.Microsecond).Format(time.RFC3339Nano)
	}
	return u.OfTransaction && u.HasResult, since
}
