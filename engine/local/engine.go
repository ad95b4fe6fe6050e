package local

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/engine"
	"github.com/pawl-go/pawl/engine/local/chronicle"
	"github.com/pawl-go/pawl/engine/local/internal/board"
	"github.com/pawl-go/pawl/engine/local/internal/completed"
	"github.com/pawl-go/pawl/engine/local/internal/pace"
	"github.com/pawl-go/pawl/engine/local/internal/record"
	"github.com/pawl-go/pawl/internal/testkit/mutant"
	"github.com/pawl-go/pawl/queue"
)

// Journal is the log to which the engine appends its records. A record is durable once it counts: once it is
// on the disk, or with as many hosts as must have it, or in the log of another system.
type Journal interface {
	Append(parts ...[]byte) (queue.Index, error) // one record
	AwaitRoom(n int)                             // returns when an Append of n bytes will not wait for the file system
	Last() queue.Index
	Durable() queue.Index
	WaitDurable(ctx context.Context, i queue.Index) error
	Read(i queue.Index) ([]byte, error)
	NewTailer(from queue.Index) Tailer
	First() queue.Index
	Cycles() []queue.CycleInfo
	ReleaseBefore(i queue.Index) error
	Unmap(before queue.Index)
	Over() <-chan struct{} // closed once Err says why nothing is recorded any more
	Err() error
	Close() error
}

// Tailer reads records in order, as queue.Tailer does.
type Tailer interface {
	Next(ctx context.Context) (queue.Index, []byte, error)
	TryNext() (queue.Index, []byte, bool, error)
	Close()
}

// Engine is the embedded engine on one directory. All methods are safe for
// concurrent use.
type Engine struct {
	set     *settings
	log     Journal
	copied  *copied // the same; nil: the journal has no copies on our hosts
	lease   lease
	st      *store
	done    *completed.Index
	erased  erased
	earlier *earlier      // keeps two earlier states for copies of the directory
	trace   *tracer       // nil: off
	again   *slog.Logger  // for errors that may repeat
	origin  engine.Origin // set before anyone joins

	strangers strangers

	// last is the newest applied record. It is stored under mu and read without.
	last atomic.Uint64

	limiter   *limiter     // that of the flow, for use without mu
	board     *board.Board // that of the flow, for use without mu
	gathering *gathering   // nil: no session of the last epoch can resume

	mu     guarded
	roster engine.Roster // of mu.members, changed with them

	alarm  chan struct{} // wakes the clock; one slot: it looks at everything then
	quit   chan struct{}
	over   chan struct{} // closed when the engine has failed
	owned  sync.WaitGroup
	reads  sync.WaitGroup // of the store; added to under mu while not closing
	opened time.Time
	pager  pager
	saver  saver
	prover prover

	// These belong to the sweep.
	askers     askers
	passed     passedOver
	offerBytes offerBytes

	indexer indexer
	past    *chronicle.Chronicle // the history

	watch    watch
	readings readings
	split    splitRecords
	walking  sync.Mutex    // taken before mu by walks over all actors: two at once would keep giving way to each other
	acting   pace.Pacer    // of the acts of operators
	acts     atomic.Uint64 // number of the acts of operators; each makes the census outdated
}

// errClosed is the cause of errors after the engine was closed.
var errClosed = errors.New("the engine is closed")

// unavailable is an error of the engine as a whole.
func unavailable(err error) error { return &engine.Error{Code: engine.ErrUnavailable, Err: err} }

// usable says why the engine takes no records. mu is held.
func (e *Engine) usable() error {
	switch {
	case e.mu.failed != nil:
		return unavailable(e.mu.failed)
	case e.mu.closing:
		return unavailable(errClosed)
	case e.mu.imported:
		return unavailable(errImported)
	}
	return nil
}

// append puts the record in w into the journal. mu is held. On an error
// nothing was recorded: a full disk is over once there is space again, a
// failed flush never.
func (e *Engine) append(w *record.Encoder) (engine.Position, error) {
	e.stamp(w)
	if w.Books && e.mayWrite(record.OpBooks) {
		w.GuardBooks()
	}
	if err := e.checkReadable(w); err != nil {
		return 0, unavailable(err)
	}
	size := w.Size()
	i, err := e.log.Append(w.Parts()...)
	if err == nil {
		if w.Call != nil {
			e.mu.f.session(w.Call)
		}
		e.mu.f.seen++
		e.mu.f.copied += size
		if size >= e.mu.refused {
			e.mu.refused = 0
		}
		if e.trace != nil {
			e.traceAppended(w, engine.Position(i))
		}
		if e.saver.bytes += int64(size) + entryOverhead; e.saver.bytes >= e.set.checkpointBytes {
			e.saver.due()
		}
		// Now, not once it is applied: an answer that applying it sends may be
		// asked for its commit at once.
		e.newest(engine.Position(i))
		return engine.Position(i), nil
	}
	switch {
	case errors.Is(err, queue.ErrTooLarge):
		return 0, &engine.Error{Code: engine.ErrTooLarge, Err: err}
	case errors.Is(err, queue.ErrFull):
		e.mu.refused = size
	default:
		e.fail(err)
	}
	return 0, unavailable(err)
}

// largeRecord is the size from which a series of records can outrun the preparation of the journal.
const largeRecord = 4 << 10

// awaitRoom makes the writer of a large record wait for the journal before it locks the mutex.
// Otherwise all calls would wait with it.
func (e *Engine) awaitRoom(size int) {
	if size >= largeRecord {
		e.log.AwaitRoom(size)
	}
}

// newest makes the record at p the newest. mu is held.
func (e *Engine) newest(p engine.Position) {
	e.mu.f.last = p
	e.last.Store(uint64(p))
}

// applied does the follow-up work after the record at p was applied. mu is held.
func (e *Engine) applied(p engine.Position) {
	e.newest(p)
	f := e.mu.f
	for len(f.placement.freed) > 0 {
		a := f.placement.freed[0]
		f.placement.freed = f.placement.freed[1:]
		if f.tryPlace(a) {
			f.deliverLine(a)
		}
	}
	for len(f.decided) > 0 {
		d := f.decided[0]
		f.decided = f.decided[1:]
		if d.status != inFlow || d.child != nil || d.hosted() && !mutant.Is(mutant.EndedAtOnce) {
			continue
		}
		if _, err := e.conclude(d, d.ending, record.FlagOperator); err != nil {
			e.set.Logger.Warn("local engine: a canceled request waits for a component", "invocation", d.req.ID.String(), "error", err)
		}
	}
}

// fail ends the engine for good: nothing is recorded and nothing commits any
// more. mu is held.
func (e *Engine) fail(err error) {
	if e.mu.failed != nil {
		return
	}
	e.mu.failed = err
	close(e.over)
	if !e.mu.closing {
		e.set.Logger.Error("local engine: failed, nothing is recorded any more", "dir", e.set.dir, "error", err)
	}
	e.fenceAll()
}

// Over is closed when the engine has failed, and records nothing more. Err says why.
func (e *Engine) Over() <-chan struct{} { return e.over }

// Err returns why the engine has failed.
func (e *Engine) Err() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.mu.failed
}

func (e *Engine) failLater(err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.fail(err)
}

// processOnly: a record counts as soon as it is handed to the operating system.
func (e *Engine) processOnly() bool { return e.set.durability == queue.Process }

// committed reports whether the record at p counts.
func (e *Engine) committed(p engine.Position) bool {
	if e.processOnly() {
		return uint64(p) <= e.last.Load()
	}
	if queue.Index(p) > e.log.Durable() || !e.lease.valid() {
		return false
	}
	if e.trace != nil {
		e.traceCommit()
	}
	return true
}

// wait returns once the record at p is committed. Callers get no answer before that: the
// guarantee NothingLost.
func (e *Engine) wait(ctx context.Context, p engine.Position) error {
	if e.processOnly() {
		if uint64(p) <= e.last.Load() {
			return nil
		}
		return unavailable(fmt.Errorf("wait for record %v: there is no such record", queue.Index(p)))
	}
	err := e.log.WaitDurable(ctx, queue.Index(p))
	switch {
	case err == nil:
		if e.trace != nil {
			e.traceCommit()
		}
		return nil
	case ctx.Err() != nil && errors.Is(err, ctx.Err()):
		return context.Cause(ctx)
	}
	if e.log.Err() != nil {
		e.failLater(err)
	}
	return unavailable(err)
}

// commit is like wait, but no caller's context can end it.
func (e *Engine) commit(p engine.Position) error {
	ctx := context.Background()
	if e.lease.Tenure != nil {
		ctx = e.lease.patience
	}
	return e.wait(ctx, p)
}

// commitWithin is commit, for no longer than ctx.
func (e *Engine) commitWithin(ctx context.Context, p engine.Position) error {
	if e.lease.Tenure != nil {
		var stop context.CancelFunc
		ctx, stop = context.WithCancel(ctx)
		defer stop()
		defer context.AfterFunc(e.lease.patience, stop)()
	}
	return e.wait(ctx, p)
}

// Join implements engine.Engine. The joining is committed before anything is
// delivered: a session's number is never used again, whatever is cut.
func (e *Engine) Join(ctx context.Context, c engine.Component, h engine.Handler) (engine.Session, error) {
	return e.join(ctx, c, h, nil)
}

func (e *Engine) join(ctx context.Context, c engine.Component, h engine.Handler, l *record.Lasting) (engine.Lasting, error) {
	if err := e.gathered(ctx); err != nil {
		return nil, err
	}
	m := newMember(c, h, e.set.Now())
	p, err := e.recordJoin(m, l)
	if err != nil {
		return nil, err
	}
	if err := e.wait(ctx, p); err != nil {
		return nil, errors.Join(err, e.end(ctx, m, true))
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.usable(); err != nil {
		return nil, err
	}
	e.mu.f.placement.add(m, e.mu.f.sessions)
	e.placeWaiting(m)
	if e.mu.joined != nil {
		close(e.mu.joined)
		e.mu.joined = nil
	}
	return e.newSession(m), nil
}

func (e *Engine) newSession(m *member) *session {
	return &session{e: e, m: m, ids: engine.NewSeries(e.set.Random)}
}

// enrol adds m to the living components. mu is held.
func (e *Engine) enrol(m *member) {
	e.mu.members = append(e.mu.members, m)
	e.roster.Change([]engine.Member{{Component: m.Component, Session: m.number, Joined: m.joined}})
}

func (e *Engine) recordJoin(m *member, l *record.Lasting) (engine.Position, error) {
	w := record.NewEncoder()
	defer w.Free()
	e.mu.Lock()
	defer e.mu.Unlock()
	if err := e.usable(); err != nil {
		return 0, err
	}
	for _, x := range e.mu.members {
		if x.Name == m.Name {
			return 0, &engine.Error{Code: engine.ErrUnavailable, Err: fmt.Errorf("join component %q: one of that name is living (session %d): end it, or give this one a name of its own", m.Name, x.number)}
		}
	}
	if err := e.impostor(&m.Component); err != nil {
		return 0, err
	}
	f := e.mu.f
	m.number = f.lastSession + 1
	op := record.JoinedOp{Number: m.number, Name: m.Name, Version: m.Version, Lasting: l}
	if b := f.placement.buildOf(m, f.sessions); b != nil {
		op.Rank = b.rank
	}
	for i := range m.Types {
		op.Types = append(op.Types, m.Types[i].Name)
	}
	w.Joined(record.OpJoined, &op)
	indexes := e.indexesWith(&m.Component)
	writeIndexed(w, record.OpIndexed, indexes)
	return e.recordOp(w, func(engine.Position) {
		f.join(op)
		f.indexes.declare(indexes)
		f.noteComing(engine.EventJoin, m.number, m.joined)
		e.enrol(m)
	})
}

// impostor refuses a component that hosts another type under the name of one
// that a living member hosts. mu is held.
func (e *Engine) impostor(c *engine.Component) error {
	for i := range c.Types {
		t := &c.Types[i]
		for _, o := range e.mu.f.placement.hosts[t.Name] {
			if o.Identity != t.Identity && o.Identity != "" && t.Identity != "" {
				return &engine.Error{Code: engine.ErrBadMethod, Actor: t.Name, Err: fmt.Errorf(
					"join component %q: it hosts %s under the name %s, and component %q hosts %s under it; give one of them another ActorType",
					c.Name, t.Identity, t.Name, o.m.Name, o.Identity)}
			}
		}
	}
	return nil
}
