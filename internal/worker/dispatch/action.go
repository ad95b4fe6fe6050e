package dispatch

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/pawl-go/pawl/internal/contract/engine"
	"github.com/pawl-go/pawl/internal/rules/fate"
	"github.com/pawl-go/pawl/internal/rules/replay"
)

// Action is an action of an attempt on the outside world: the rule act. The binding runs its
// code. The actions of an attempt may run side by side, each on one goroutine.
type Action struct {
	// Kept is the outcome that an earlier attempt has recorded. If it is set, the code must not run.
	Kept *engine.Outcome

	// Handover is the wait of a run's code for the action; nil in a method.
	Handover *Handover

	// The binding sets these before Begin.
	Declared Declaration // says what going back does with the action
	Backoff  Backoff
	Language fate.Language
	// AtMostOnce and OfTool are those of fate.Policy. Begin also sets AtMostOnce if the step has that mark on record.
	AtMostOnce, OfTool bool
	// Ended, which the binding may set before the action ends, is the time to which it advances the clock of a method. It is the present by default.
	Ended time.Time
	// BeforeRetry, which the binding may set before Follow, delays a further action attempt that is due and has its permit. It blocks only within idly,
	// and returns when the attempt ends. The action attempt has not begun then, so a drain can halt the action.
	BeforeRetry func(idly func(wait func()))

	showing showing
	requesting

	attempt        *Attempt
	step           *replay.Step // nil in a method
	id             engine.ID
	name           string
	undo           *Call
	input          []byte
	next           time.Time       // when its first action attempt in this attempt is due
	outcome        *engine.Outcome // once it is recorded
	began          time.Time
	failed         fate.Counts
	declaredByCode Declaration    // is Declared without the change for AtMostOnce
	stands         bool           // its effect would stand in a type with durable fields, so it is committed before it begins
	ofAgent        bool           // see fate.Agent
	isKeyUnread    bool           // see fate.Ending.KeyUnread
	isRequest      bool           // it is a RequestStep, whose doubt ends with the other run
	doubt          bool           // an earlier attempt may have happened
	shielded       bool           // see workflow_cleanup.go
	acting         bool           // it counts in progress.acting
	ended          bool           // it has a value or a refusal
	permit         *engine.Permit // that each attempt needs; nil without a limit

	// See keys.go.
	since         time.Time // the earliest possible use of the key by an earlier attempt; zero without one
	lostSince     time.Time // the same in a lost time, or zero: see losttime.go
	runClock      time.Time
	followsResult bool
	isTransaction bool
	announced     bool // the record shows all that the next attempt could add

	recordedLife time.Duration         // engine.Made.KeyLife
	unreplied    time.Time             // engine.Result.Unreplied of the attempts that have ended
	earlier      *engine.Outcome       // see engine.Made.Happened
	isMarked     bool                  // see engine.Made.AtMostOnce
	finding      *engine.ActionFinding // see finding.go

	// See actiontimeout.go.
	defaultTimeout atomic.Int64 // of the present attempt, in nanoseconds
	isLong         atomic.Bool  // see fate.Policy
	isOnceByCode   bool         // AtMostOnce does not only come from the record
	onLong         func()       // see AttemptContext

	// Guarded by Worker.mu.
	claim      *claim      // of the present attempt
	timer      *time.Timer // while it waits for the next attempt
	stays      bool        // its wait keeps the attempt in memory
	closed     bool
	progressed bool   // the present attempt has changed the saved progress
	share      *share // counts the action from its first wait on

	onCancel func() // guarded by Worker.mu
}

// BeginAction is NewAction without an input, and Action.Begin. It accepts any finding.
func (attempt *Attempt) BeginAction(ctx context.Context, name string, undo *Call, limits ...Use) (*Action, error) {
	a, err := attempt.NewAction(name, nil, undo)
	if err == nil {
		err = a.Begin(ctx, limits...)
	}
	if err == nil && a.Finding() != nil {
		err = a.Accept(a.Finding())
	}
	if err != nil {
		return nil, err
	}
	return a, nil
}

// NewAction finds the record of an action. The input is nil if the code is a closure. It returns ErrKeyReused if a method
// has used the name before. The caller must call Begin.
func (attempt *Attempt) NewAction(name string, input []byte, undo *Call) (*Action, error) {
	kind := replay.Action
	if input != nil {
		kind = replay.ActionWithInput
	}
	step, unique, err := attempt.run.begin(kind, name, func() (in replay.Input) {
		if input != nil {
			in = in.With(input)
		}
		return withUndo(in, undo)
	})
	if err != nil {
		return nil, err
	}
	m, err := attempt.name("action", name, attempt.firstKey(unique))
	if err != nil {
		return nil, err
	}
	a := &Action{
		Kept: ofStep(m.ID, m.Result), attempt: attempt, id: m.ID, name: unique, undo: undo, input: input, step: step, next: m.Next, outcome: m.Result, closed: true,
		doubt: m.Doubt, failed: fate.Counts{Attempts: int(m.Attempts), Named: int(m.NamedWaits), Unexpected: int(m.Unexpected), Streak: int(m.Streak), Expired: int(m.Expired)},
		since: m.Since, recordedLife: m.KeyLife, announced: m.Attempts > 0 && m.Doubt, unreplied: m.Unreplied, isMarked: m.AtMostOnce,
	}
	a.isLong.Store(m.Saved != nil && !m.Happened)
	if m.Doubt || m.Result != nil {
		a.takeFinding(&m)
	}
	if m.Happened {
		a.earlier = &engine.Outcome{Value: m.Saved}
	}
	if a.doubt && a.Kept == nil && a.since.IsZero() {
		a.notePlace()
	}
	if undo != nil && a.Kept != nil { // a bug parks the invocation as in the attempt that ran the action, even if the undo is dropped by now
		attempt.markUndos()
	}
	attempt.run.noteUndo(a.id, step, undo)
	attempt.run.compareUndo(a.id, step, undo, input, "")
	if undo != nil && attempt.req.Once {
		attempt.noteUndoOnWay(a.id)
	}
	a.Handover = attempt.run.open(step, a.passDenial(a.watchHost()))
	return a, nil
}

// Begin returns when the method may continue with Kept, or else when the code of the action may run: it has a permit of the limits,
// which have passed CheckLimits, and all that the attempt has seen is committed, as is the undo, if there is one. It returns
// ErrCanceled after a cancel. The caller must call Close if the code may run. See also Finding.
func (a *Action) Begin(ctx context.Context, limits ...Use) error {
	if err := a.admit(ctx, limits); err != nil {
		return err
	}
	return cmp.Or(a.fetchKept(), a.fetchFinding())
}

// fetchKept gives Kept its value. Action.outcome keeps the reference.
func (a *Action) fetchKept() (err error) {
	a.Kept, err = a.attempt.forCode(a.Kept, nil)
	return err
}

// admit is Begin without the large values.
func (a *Action) admit(ctx context.Context, limits []Use) error {
	attempt, mayRun := a.attempt, false
	if a.shielded = shielded(ctx); a.shielded && a.Declared != CallbackStep {
		attempt.noteCleanUp(a.asCleanUp())
	}
	a.declaredByCode, a.isOnceByCode = a.Declared, a.AtMostOnce
	if a.declare(ctx); attempt.remembers() {
		if err := a.recallAction(); err != nil {
			return err
		}
	}
	a.noteUndoable()
	if a.isTransaction = isTransaction(ctx); a.Kept == nil {
		a.inheritDoubt()
		a.inheritLostTime()
	} else if a.Kept.Failure != nil {
		attempt.c.mu.Lock()
		a.watchDoubt(a.Kept, false)
		attempt.c.mu.Unlock()
	}
	defer func() {
		if !mayRun {
			a.Handover.takeIfBroken()
		}
	}()
	recorded, err := a.Handover.admit(a.Kept != nil)
	if err == nil && recorded != nil && recorded.How == replay.Abandoned {
		a.LeaveValue(Unwanted)
		return a.Handover.abandonAgain(ctx, recorded)
	}
	if err == nil && recorded != nil && recorded.How == replay.Canceled {
		err = a.withholdIfCanceled()
	}
	if err == nil && a.Kept == nil {
		err = a.obeyCancel(ctx, recorded)
	}
	if err != nil || a.Kept != nil {
		return cmp.Or(a.handOver(replay.Ended), err)
	}
	attempt.c.mu.Lock()
	a.closed = false
	attempt.progress.Load().live++
	attempt.c.mu.Unlock()
	if mayRun = a.finding != nil; mayRun {
		return nil
	}
	if a.AtMostOnce && a.doubt && attempt.c.rehearsal == nil {
		err = a.endWithoutAttempt()
		return cmp.Or(a.handOverAsKept(), err)
	}
	if a.isTransaction {
		attempt.noteTransacting()
	}
	if len(limits) > 0 {
		a.permit = permitOf(limits, attempt.req.ID, attempt.labels(ctx))
		attempt.seat.leave()
	}
	if err = cmp.Or(a.begin(ctx, a.undo, a.next), attempt.Check()); err == nil {
		mayRun = true
		return nil
	}
	if a.release(); ctx.Err() != nil && a.outcome == nil {
		return cmp.Or(a.Handover.take(abandonedBy(ctx)), err)
	}
	return cmp.Or(a.handOver(replay.Ended), err)
}

// obeyCancel is the part of Begin in which a cancel ends an action without a result. A finding goes first, as a result does, unless an
// earlier attempt has continued with the cancel.
func (a *Action) obeyCancel(ctx context.Context, recorded *replay.End) error {
	if a.finding != nil && (recorded == nil || recorded.How != replay.Canceled) {
		return nil
	}
	err := a.abandon()
	if engine.CodeOf(err) == engine.ErrCanceled && a.attempt.run.passOver(ctx, a.step) {
		a.Kept, a.outcome, a.finding = passedOver, passedOver, nil
		return nil
	}
	if err != nil && recorded == nil {
		a.logRefused()
	}
	return err
}

// handOverAsKept is handOver for an outcome that the action has received without an attempt. It sets Kept.
func (a *Action) handOverAsKept() error {
	err := a.handOver(replay.Ended)
	a.Kept = a.outcome
	return err
}

// handOver returns when the code of a run may continue behind the action. Without an outcome, the wait has ended as how says.
func (a *Action) handOver(how replay.How) error {
	if a.Handover == nil {
		return nil
	}
	end := a.attempt.run.endOf(a.id, a.outcome, a.Kept != nil)
	if a.outcome == nil {
		if end.How = how; how == replay.Ended && a.cancelHolds() {
			end.How = replay.Canceled
			a.attempt.run.passOverLater(a.step)
		}
	}
	err := a.Handover.take(end)
	if err != nil {
		a.LeaveValue(Unawaited)
	}
	return err
}

// begin returns when the first action attempt of this attempt may run, which is not before next.
func (a *Action) begin(ctx context.Context, undo *Call, next time.Time) (err error) {
	attempt := a.attempt
	var g engine.Progress
	if undo != nil {
		if g.Undo, err = attempt.undo(ctx, a.id, *undo, a.input); err != nil {
			return err
		}
		if err = attempt.checkGroup("undo", g.Undo.Actor, g.Undo.Method); err != nil {
			return err
		}
	}
	if attempt.c.rehearsal != nil {
		return a.neverBegin(ctx)
	}
	if err := a.checkTimeoutOfOnce(); err != nil {
		return err
	}
	if a.doubt {
		a.noteAging(true)
	}
	if a.failed.Unexpected == engine.NoAttemptLeft {
		return a.park(errOfLastAttempt)
	}
	if a.doubt && a.isHeld() { // an announcement would count as a further attempt
		return a.checkKey()
	}
	if time.Until(next) > 0 {
		if err := a.sleep(ctx, true); err != nil {
			return err
		}
	}
	if err := a.acquire(ctx); err != nil {
		return err
	}
	return a.commitBeforeAttempt(ctx, g)
}

// commitBeforeAttempt returns when g and the announcement of the next attempt are committed, and that attempt may run.
func (a *Action) commitBeforeAttempt(ctx context.Context, g engine.Progress) (err error) {
	attempt := a.attempt
	if a.undo != nil || a.AtMostOnce || a.stands || attempt.announcesActions() {
		err = attempt.note(g)
	} else {
		err = attempt.confirm()
	}
	if err == nil {
		err = attempt.synced(ctx, attempt.c.session.Last())
	}
	if err == nil && a.Finishes() { // its code would not notice the end of ctx
		err = context.Cause(ctx)
	}
	if err = cmp.Or(err, attempt.Check(), a.abandon()); err != nil {
		a.withdraw()
		return err
	}
	a.began = time.Now()
	return a.checkKey()
}

// withdraw takes back the announcement of an attempt that does not begin after all.
func (a *Action) withdraw() {
	attempt := a.attempt
	attempt.forgetOpen(a.id)                        // the record of another branch would otherwise announce the action again
	if !a.doubt && attempt.announcing.Load() != 0 { // if the record is refused, the action stays in doubt
		_ = attempt.note(engine.Progress{Results: []engine.Result{{ID: a.id, Name: a.name, Next: time.Now(), Withdrawn: true, NotDone: a.failed.Attempts > 0}}})
	}
}

// Close ends an action, and returns when its method may continue.
func (a *Action) Close() {
	how := replay.Unrecorded
	if a.cancelHolds() {
		how = replay.Ended
	}
	if a.release() {
		_ = a.handOver(how) // the attempt has ended, which its next step finds
	}
}

// release frees what Begin has taken, and reports whether that was still to do.
func (a *Action) release() bool {
	a.stopListening()
	c, g := a.attempt.c, a.attempt.progress.Load()
	c.mu.Lock()
	a.setActing(false)
	again := a.closed
	if a.closed = true; !again {
		g.live--
		a.share.leave()
		g.unfinished = g.unfinished || !a.ended
		if a.ended && c.mu.suspects.running == a.attempt.e {
			c.endSuspect(a.attempt.e)
		}
		a.attempt.leaveIfMisplaced()
	}
	c.mu.Unlock()
	if a.permit != nil && !again {
		a.free()
		a.attempt.seat.retake()
	}
	return !again
}

// Key returns the action's idempotency key, of 26 characters. It changes only when the record shows that
// the old key has no standing effect: the action was refused without doubt, or its undo was sent.
func (a *Action) Key() string { return a.id.String() }

// Name returns the action's name. In a run, that of a later use of the name has its number: "remind#2".
func (a *Action) Name() string { return a.name }
